package workplan

import (
	"slices"

	"raftsim/internal/check/evidence"
)

// Tested returns the demands of the plan.
func (p *Plan) Tested() *evidence.Tested {
	t := new(evidence.Tested)
	t.AddPromise(evidence.AllRules(), "model "+p.Model, 1)
	t.AddSearch("workload.keys", int64(p.Keys))
	t.AddSearch("workload.pause", -int64(p.Pause))
	t.AddPromise(evidence.Rules{"LIVE/"}, "workload.timeout", -int64(p.Timeout))
	for at, v := range p.Verbs {
		t.AddSearch("operation "+v.Name, v.frequency())
		t.AddSearch("check of "+v.Name, int64(evidence.One(v.Optional)))
		t.AddPromise(evidence.AllRules(), "final "+v.Name, int64(evidence.One(slices.Contains(p.Final, at))))
	}
	for _, k := range features() {
		if k.promises != nil {
			k.promises(p, t)
		}
	}
	return t
}

// RulesOfResponses has the rules about the responses to clients. Their checks build on each other, so a promise of one counts for all.
func RulesOfResponses() evidence.Rules {
	return evidence.Rules{"LIN/", "SESS/", "DUR/", "SMS/servers-disagree", "LIVE/" + LeaseNeverEnds}
}

func (p *Plan) readPromises(t *evidence.Tested) {
	t.AddPromise(RulesOfResponses(), "workload.reads", int64(slices.Index([]string{Stale, Monotonic, Linearizable}, p.Reads)))
	t.NoteLoose(evidence.Rules{"LIN/"}, "workload.reads", p.Reads != Linearizable)
	t.NoteLoose(evidence.Rules{"SESS/read-went-back"}, "workload.reads", p.Reads == Stale)
}

func (p *Plan) assertionPromises(t *evidence.Tested) {
	for _, name := range slices.Compact(slices.Sorted(slices.Values(p.Ignored))) {
		t.AddPromise(evidence.Rules{"CRASH/assertion-" + Slug(name)}, "ignored_assertions "+name, -1)
	}
}

// frequency is larger for a verb that more seeds draw, and 0 if no seed does.
func (v *Verb) frequency() int64 {
	switch {
	case v.Weight == 0:
		return 0
	case v.seldom:
		return 1
	case v.always:
		return 3
	}
	return 2
}
