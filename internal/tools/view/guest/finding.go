package guest

import (
	"cmp"
	"strings"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// BrokenBy describes a finding of a record for a page.
func BrokenBy(rec *record.Record, f *record.Finding) Broken {
	b := Broken{
		Signature: f.Signature(), Promise: f.Promise, Detail: sim.Printable(f.Detail), Cause: names.Cause(f.Violation),
		At: cmp.Or(f.At, int64(rec.End)), Server: f.Node, Step: f.Step,
	}
	if e := rec.Event(f.Shows); e != nil {
		b.At, b.Proc = int64(e.At), e.Proc
	}
	b.Harm = sim.Printable(harmOf(&f.Violation, b.Proc))
	return b
}

// harmOf says what has gone wrong. Most checkers say that in the detail. The built-in checkers of responses list
// operations there, and name the harm in the rule or the mark.
func harmOf(v *checker.Violation, proc string) string {
	detail := cmp.Or(v.WithoutRemark().Detail, v.Signature())
	switch {
	case v.Rule == "write-lost":
		return "a write was lost"
	case v.Rule == "not-linearizable":
		return cmp.Or(v.Parts.Headline, "a client got a wrong response")
	case v.Rule == "own-judge", v.Rule == "wrong-delivery":
		return cmp.Or(v.Parts.Headline, detail)
	case v.Node == 0 || proc == "" || strings.HasPrefix(detail, proc+" "):
		return detail
	case v.Property == checker.Crash:
		return proc + " failed: " + detail
	}
	return proc + ": " + detail
}
