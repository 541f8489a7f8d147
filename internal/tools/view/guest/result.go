package guest

import (
	"cmp"
	"slices"

	"raftsim/checker"
	"raftsim/internal/run/recordfile"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/explain"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// Done is the result of a run.
type Done struct {
	Title      string   `json:"title"` // "mixed seed 7"
	Verdict    string   `json:"verdict"`
	Signature  string   `json:"signature"`
	Broken     []Broken `json:"broken"`
	Undecided  string   `json:"undecided"`
	NotJudged  []string `json:"notJudged"` // a line for each exemption that the run used
	Digest     string   `json:"digest"`
	Steps      uint64   `json:"steps"`
	End        int64    `json:"end"`
	FaultsEnd  int64    `json:"faultsEnd"`  // later disturbances have no effect
	Differs    int64    `json:"differs"`    // with changes: when the first event differs; -1 if none does
	New        int64    `json:"new"`        // the same, compared with Request.Last
	Overrides  []string `json:"overrides"`  // the lines of the case
	Replaced   []int    `json:"replaced"`   // the IDs of the changes that a later one deletes or replaces
	File       string   `json:"file"`       // its seed file
	ListedOnly bool     `json:"listedOnly"` // clients do only the operations in the lines
	// Processes are those of the run. Listed has the numbers of the operations in the lines, by client.
	Processes []record.Process    `json:"processes"`
	Listed    map[string][]uint64 `json:"listed"`
	// Dropped events are left out of a long run. The page has all events from WholeFrom to WholeUntil.
	Dropped    uint64 `json:"dropped"`
	WholeFrom  int64  `json:"wholeFrom"`
	WholeUntil int64  `json:"wholeUntil"`
}

// Broken is a broken rule. The first one names the run.
type Broken struct {
	Signature string `json:"signature"`
	Harm      string `json:"harm"` // the headline: "a write was lost after a restart"
	Promise   string `json:"promise"`
	Detail    string `json:"detail"`
	Cause     string `json:"cause,omitempty"` // the sentences about a missing sync
	At        int64  `json:"at"`
	Server    uint64 `json:"server"` // 0: no single server
	Step      uint64 `json:"step"`
	Proc      string `json:"proc"` // the process that shows it: the server, or the client with the wrong answer
}

// Why is the causal past of a violation.
type Why struct {
	Needs  []string `json:"needs"`
	Broken []string `json:"broken"`
	Steps  []uint64 `json:"steps"` // all steps in the past
	// Key has the few events that show the cause. Contradicts has the numbers of the events that the
	// violation contradicts, and Shows is that of the event that shows it.
	Key         []WhyEvent `json:"key"`
	Contradicts []uint64   `json:"contradicts"`
	Shows       uint64     `json:"shows"`
	// Operations has those that the explanation names, like "c2#4". Wrong is the one whose response shows the violation, or "".
	Operations []string `json:"operations"`
	Wrong      string   `json:"wrong"`
	// Stopped is when the answers stopped at a standstill, or 0.
	Stopped int64 `json:"stopped"`
	// Unanswered is that of explain.Explanation.
	Unanswered string `json:"unanswered"`
	// Cause is the position in Key of the most likely cause.
	Cause int `json:"cause"`
	// Sections has the whole text of the command explain.
	Sections []explain.Section `json:"sections"`
}

// WhyEvent is an event in the causal past.
type WhyEvent struct {
	At     int64    `json:"at"`
	Procs  []string `json:"procs"`
	Text   string   `json:"text"`
	Number uint64   `json:"number"` // in the record
}

// Play calls send with the messages that show a saved record in a page. It makes no run.
func Play(rec *record.Record, send func(message string)) {
	newReel(0, send).replay(rec)
	(&Guest{send: send}).conclude(0, rec, summary(rec))
}

// PlayFile is Play for the file of a record, which it returns. Only the explanation of a violation needs the events after they
// were sent, so the record of another run has none.
func PlayFile(path string, send func(message string)) (*record.Record, error) {
	r := newReel(0, send)
	rec, err := recordfile.ReadPart(path, func(s *record.Summary) record.Filter {
		add := r.adder(s)
		return func(e *record.Event) bool {
			add(e)
			return len(s.Findings) > 0 && explain.Trim(e)
		}
	})
	if err != nil {
		return nil, err
	}
	r.finish()
	(&Guest{send: send}).conclude(0, rec, summary(rec))
	return rec, nil
}

// conclude sends the result of a run, after the explanation of the violation that names it.
func (g *Guest) conclude(id int, rec *record.Record, done *Done) {
	if e, err := explain.FromRecord(rec, ""); err == nil {
		f := &rec.Findings[0]
		e.Shrunk = e.Shrunk && !rec.CutShort
		why := Why{
			Needs: e.Needs, Broken: e.Broken, Steps: e.Past, Key: whyEvents(e.Key),
			Contradicts: f.Contradicts, Shows: f.Shows, Stopped: int64(e.Stopped), Unanswered: e.Unanswered,
			Cause: causeOf(rec, e), Sections: e.Sections(explain.TextOptions{CutShort: rec.CutShort, AsFound: !rec.Searched}),
		}
		for _, o := range e.Operations {
			why.Operations = append(why.Operations, o.Name)
			if o.Wrong {
				why.Wrong = o.Name
			}
		}
		last := e.Key[len(e.Key)-1]
		showsInResponse := last.Number > f.Shows || why.Wrong != "" // the explanation can choose another one than the checker
		if showsInResponse && len(last.Procs) > 0 && last.At != sim.Never {
			done.Broken[0].At, done.Broken[0].Proc = int64(last.At), last.Procs[0]
		}
		g.tell(id, "why", why)
	} else if len(rec.Findings) > 0 {
		g.tell(id, "why", Why{Broken: []string{sim.Printable(err.Error())}})
	}
	g.tell(id, "done", done)
}

func whyEvents(events []explain.Event) (all []WhyEvent) {
	for _, e := range events {
		all = append(all, WhyEvent{At: int64(e.At), Procs: e.Procs, Text: e.Text, Number: e.Number})
	}
	return all
}

// notJudged returns a line for each exemption of a record. One that only another release has gets just its name.
func notJudged(rec *record.Record) []string {
	var used checker.Exemptions
	others := slices.Clone(rec.Exemptions)
	for e := range checker.AllExemptions.All() {
		if at := slices.Index(others, e.String()); at >= 0 {
			used.Add(e)
			others = slices.Delete(others, at, at+1)
		}
	}
	lines := campaign.NotJudged(used)
	for _, name := range others {
		lines = append(lines, "a rule was not checked ("+name+")")
	}
	return lines
}

// summary returns what a record says about the result of its run.
func summary(rec *record.Record) *Done {
	d := &Done{
		Title: rec.Scenario + " seed " + scenarios.FormatSeed(rec.Seed), Verdict: rec.Verdict, Undecided: rec.Undecided, NotJudged: notJudged(rec),
		Digest: scenarios.FormatDigest(rec.Digest), Steps: rec.Steps, End: int64(rec.End), FaultsEnd: int64(rec.FaultsEnd), Differs: -1, New: -1,
		Broken: []Broken{}, Overrides: []string{}, File: rec.Case, ListedOnly: rec.ListedOperations, Processes: rec.Processes,
		Dropped: rec.Dropped, WholeFrom: int64(rec.WholeFrom), WholeUntil: int64(rec.WholeUntil),
	}
	for _, f := range rec.Findings {
		b := BrokenBy(rec, &f)
		d.Signature, d.Broken = cmp.Or(d.Signature, b.Signature), append(d.Broken, b)
	}
	return d
}

// addLines adds what a page needs to change the case.
func (d *Done) addLines(c *scenarios.Case, v *sim.Vocabulary) {
	d.Listed = make(map[string][]uint64)
	for _, o := range c.Overrides {
		d.Overrides = append(d.Overrides, v.Line(o))
		if s := o.Key.Subject(); v.Class(o) == sim.ClassOperation {
			client := string(v.AppendProc(nil, s.A))
			d.Listed[client] = append(d.Listed[client], uint64(s.Epoch))
		}
	}
}

// WithoutEvents returns the part of a record that names a run and its result, for a run that wrote none.
func WithoutEvents(cat *scenarios.Catalogue, c *scenarios.Case, res *scenarios.Result) *record.Record {
	s := record.Summary{
		Scenario: c.Scenario, Seed: c.Seed, ListedOperations: c.ListedOperations, FaultsEnd: sim.Time(c.Options.Run.Window),
		Verdict: res.Verdict.String(), Undecided: res.Undecided, Digest: res.Digest, Steps: res.Steps, End: res.Virtual,
	}
	for e := range res.Exemptions.All() {
		s.Exemptions = append(s.Exemptions, e.String())
	}
	primary, _ := res.Primary()
	for _, broken := range res.Violations {
		rule, _ := cat.RuleOf(c.Scenario, broken.Signature())
		at := len(s.Findings)
		if broken == primary {
			at = 0
		}
		s.Findings = slices.Insert(s.Findings, at, record.Finding{Violation: broken, Promise: rule.Doc})
	}
	return &record.Record{Summary: s}
}
