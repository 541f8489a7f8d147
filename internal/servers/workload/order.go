package workload

import (
	"cmp"
	"slices"

	"raftsim/checker"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/judge"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// dated is a violation with the time at which it happened. A judge may have seen it much later.
type dated struct {
	checker.Violation
	at sim.Time
}

// inOrder returns all violations in the order in which they happened. seen are those that the run had at once, and
// judged those of the history.
func (w *Workload) inOrder(seen, judged []checker.Violation) (ordered []checker.Violation) {
	var all []dated
	var before sim.Time
	for _, v := range seen {
		at := sim.Time(v.At)
		v = w.Named(v)
		if v.Rule == replicasDiffer { // the wrong answers since the server last agreed are likely to come from its state
			at = max(before, w.Replicas.states.since[v.Mark])
		}
		all, before = append(all, dated{Violation: v, at: at}), at
	}
	for _, v := range judged {
		all = append(all, dated{Violation: v, at: w.happened(v)})
	}
	slices.SortStableFunc(all, func(a, b dated) int { return cmp.Compare(a.at, b.at) })
	for _, d := range all {
		ordered = append(ordered, d.Violation)
	}
	return ordered
}

// Named returns a violation of the run with the name that Conclude would give it now.
func (run *runState) Named(v checker.Violation) checker.Violation {
	// A standstill that needs no fault is not the one that a fault causes.
	isStandstill := v.Property == checker.Liveness && v.Rule != workplan.LeaseNeverEnds
	if isStandstill && len(run.config.Cluster.StruckFamilies()) == 0 {
		v.Mark, v.Parts.Headline = checker.CalmMark, checker.CalmMark
	}
	return v
}

// When returns the time of a violation, and whether that was before the last phase.
func (w *Workload) When(v checker.Violation) (at sim.Time, isInFaults bool) {
	at = cmp.Or(sim.Time(v.At), w.happened(v))
	return at, !w.final || at < w.finalAt
}

// LastServed returns the latest time from which on each kind of final operation has still begun and got a response, or 0.
func (w *Workload) LastServed() sim.Time {
	latest := map[string]sim.Time{}
	for _, o := range w.History {
		if o.Outcome == history.Answered {
			latest[o.Name] = o.Began
		}
	}
	served := w.Now()
	for _, verb := range w.Plan.Final {
		served = min(served, latest[w.Plan.Verbs[verb].Name])
	}
	return served
}

// HasServed reports whether a server has responded to an operation that began at some time, or later.
func (w *Workload) HasServed(server sim.ProcID, since sim.Time) bool {
	name := stage.NameOf(server)
	for _, o := range w.History {
		if o.Outcome == history.Answered && o.Began >= since && o.EndedAt == name {
			return true
		}
	}
	return false
}

// ResponseTimes returns those of the history, sorted.
func (w *Workload) ResponseTimes() (times []int64) {
	for _, o := range w.History {
		if o.Outcome == history.Answered {
			times = append(times, int64(o.Ended))
		}
	}
	slices.Sort(times)
	return times
}

// LinesOf returns the operations that a violation names, as lines of the first client with their times. Bulk writes get the
// first key, and bulk reads are left out.
func (w *Workload) LinesOf(v checker.Violation) (lines []sim.Disturbance) {
	isNamed := func(client, number uint64) bool {
		return slices.Contains(v.Against.Operations[:], struct{ Client, Seq uint64 }{Client: client, Seq: number})
	}
	add := func(c workplan.Choice, began sim.Time) {
		lines = append(lines, sim.Disturbance{Value: sim.Value{N: c.Number(), At: int64(began)}})
	}
	for _, o := range w.History {
		if verb := workplan.IndexOf(w.Plan.Verbs, o.Name); verb >= 0 && isNamed(o.ClientID, o.Number) {
			add(workplan.Choice{Verb: verb, Key: o.KeyNumber, Server: o.Asked}, o.Began)
		}
	}
	for _, o := range w.Bulk.WritesAmong(isNamed) {
		add(workplan.Choice{Verb: workplan.IndexOf(w.Plan.Verbs, o.Name), Server: o.Asked}, o.Began)
	}
	slices.SortStableFunc(lines, func(a, b sim.Disturbance) int { return cmp.Compare(a.Value.At, b.Value.At) })
	for i := range lines {
		lines[i].Key = sim.MakeKey(workplan.PurposeOperation, sim.Subject{A: stage.ClientBase + 1, Epoch: uint64(i)})
	}
	return lines
}

// happened returns the time of a violation in the history. A built-in model names the wrong answer first. The judge of
// a client may not know which answer is wrong, so its contradiction exists once all its operations have ended.
func (run *runState) happened(v checker.Violation) (at sim.Time) {
	named := v.Against.Operations[:]
	if v.Rule != judge.OwnJudge {
		named = named[:1]
	}
	for _, o := range run.History {
		if slices.Contains(named, struct{ Client, Seq uint64 }{Client: o.ClientID, Seq: o.Number}) {
			at = max(at, o.Began, o.Ended)
		}
	}
	return cmp.Or(at, run.Now())
}

// WritesOf returns the acknowledged writes that a violation names.
func (w *Workload) WritesOf(v checker.Violation) []judge.Span { return w.judges.WritesOf(v) }
