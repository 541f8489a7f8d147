package summary

import (
	"cmp"
	"fmt"
	"strings"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/run/stage"
	"raftsim/sim"
)

// CauseTitle begins the item of Brief that has the cause.
const CauseTitle = "cause: "

// Brief returns the items below the name of a finding: its cause if that is known, what the clients saw, and remarks.
func Brief(v checker.Violation) (items []string) {
	add := func(title, text string) {
		if text = strings.TrimSpace(text); text != "" {
			items = append(items, title+sim.Printable(text))
		}
	}
	add(CauseTitle, cmp.Or(names.BriefCause(v), v.Parts.Locks))
	add(symptom(v))
	for line := range strings.Lines(v.Limitations) {
		add("note: ", line)
	}
	add("", v.Parts.OnCase)
	return items
}

func symptom(v checker.Violation) (title, text string) {
	const seen = "seen: "
	m, detail := v.MissingSync, v.WithoutRemark().Detail
	switch {
	case v.Parts.Locks != "" && names.BriefCause(v) == "":
		return seen, names.AfterLocks(v.WithoutRemark())
	case names.OfTrials(v) != "" && !m.InTrial && v.Parts.Headline != "":
		return seen, v.Parts.Headline + v.Parts.Advice
	case v.Rule == "not-linearizable" && !m.InTrial && v.Parts.Advice == "" && v.Parts.Headline != "":
		return seen, "a response that fits no order of the clients' operations"
	case v.Parts.Operations != "":
		return seen, strings.Replace(detail, v.Parts.Operations, operationNames(v), 1)
	case v.Node != 0:
		return "seen on " + stage.NameOf(sim.ProcID(v.Node)) + ": ", detail
	}
	return seen, detail
}

// operationNames replaces Parts.Operations, which has the numbers of steps.
func operationNames(v checker.Violation) string {
	var all []string
	for _, o := range v.Against.Operations {
		if o.Client != 0 {
			all = append(all, fmt.Sprintf("c%d#%d", o.Client, o.Seq))
		}
	}
	return " (" + strings.Join(all, ", ") + ")"
}

// KnownBefore says how to list a violation that may follow from a known one.
func KnownBefore(rule string) string {
	return fmt.Sprintf("Before that, the run broke %s, which is known. If that is the reason, list this violation with the line: with = %q", sim.Printable(rule), rule)
}

// Items returns the lines below the name of a finding.
func Items(items []string) string {
	var text strings.Builder
	for _, item := range items {
		text.WriteString(Wrapped("  ", item))
	}
	return text.String()
}
