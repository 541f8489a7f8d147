package watch

import (
	"cmp"
	"errors"
	"slices"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/run/counters"
	"raftsim/network"
	"raftsim/raft/front"
	"raftsim/scenarios/workload"
)

// Conclude makes the final checks after the end of a run. The answers that clients received are
// judged here.
func (w *Watcher) Conclude() (judgement workload.Judgement) {
	if w == nil {
		return judgement
	}
	w.Story.Finish()
	w.situations.ResolveProposals(w.Nodes[0], true)
	w.Checker.Close()
	for _, cl := range w.Clients {
		if malformed := new(workload.MalformedError); errors.As(cl.Err(), &malformed) {
			w.AddFinding(checker.Crash, "malformed-message", uint64(malformed.From), malformed.Error())
		} else if err := cl.Err(); err != nil {
			w.AddMarked(checker.Evidence{}, checker.Linearizability, "answer-makes-no-sense", markOfError(err), 0, err.Error())
		}
		stays, err := cl.Strayed()
		if w.Tally.Practice.Stays += stays; err != nil {
			w.AddFinding(checker.Routing, "left-its-server", 0, err.Error())
		}
		if err := cl.Bounced(); err != nil {
			w.AddFinding(checker.Routing, "too-many-redirects", 0, err.Error())
		}
		if err := cl.Conduct(); err != nil {
			w.AddFinding(checker.Routing, "asked-otherwise", 0, err.Error())
		}
		if err := cl.EndedEarly(); err != nil && !w.HasBrokenClocks {
			w.AddFinding(checker.SessionOrder, "session-ended-early", 0, err.Error())
		}
		for _, seq := range cl.Undone() {
			w.Checker.Undone(cl.ID(), seq)
			w.Tally.Undone++
		}
	}
	if !w.Config.NoAnswers && !w.Config.NoStates {
		judgement = w.Config.Session.Judge(w.Checker.Executions(), w.Config.Budget)
		w.Tally.Locks = judgement.Locks
	}
	w.progress.Conclude()
	w.addFinalCounts()
	return judgement
}

// addFinalCounts adds the counters that servers, disks and clients keep themselves.
func (w *Watcher) addFinalCounts() {
	c := &w.Tally
	for _, n := range w.servers {
		n.traceEnd()
		if n.Host.Up() {
			counters := n.Host.Counters()
			addServerCounts(c, counters)
			n.judgeUpkeep(&counters)
		}
		stats := n.Disk.Stats()
		c.Disk.Add(&stats)
		c.Delayed += n.Host.DelayedMessages()
	}
	for _, cl := range w.Clients {
		n := cl.Counters()
		addClientCounts(&c.Routing, &n, cl.DirectoryReads(), w.Config.Strategy, w.Config.Front.Mode == front.Registry)
		c.Detours += n.Detours
		for kind, answered := range n.Answered {
			c.ReadsBy[kind] += answered
		}
	}
}

// Violations returns the violations that judges and hosts have found, together with others, in the
// order of their steps.
func (w *Watcher) Violations(hosts, others []checker.Violation) (all []checker.Violation) {
	if w != nil {
		all = append(all, w.Checker.Findings.All()...)
	}
	all = append(append(all, hosts...), others...)
	slices.SortStableFunc(all, func(a, b checker.Violation) int { return cmp.Compare(a.Step, b.Step) })
	return all
}

// RunCounts holds the counts that every run has, even without watchers.
type RunCounts struct {
	Network    network.Stats
	Faults     faults.Counts
	Operations workload.Operations
}

// Counts returns all counts. Without watchers, these are only the counts of the run itself.
func (w *Watcher) Counts(kept RunCounts) counters.Counts {
	if w == nil {
		return counters.Counts{Network: kept.Network, Faults: kept.Faults, Operations: kept.Operations}
	}
	c := &w.Tally
	c.Network, c.Faults, c.Operations = kept.Network, kept.Faults, kept.Operations
	c.Committed = w.Checker.LedgerEnd()
	c.GapsGivenUp = w.Checker.GapsGivenUp()
	c.Situations[counters.SituationOutcomeUnknown] = c.Operations.Abandoned
	c.Executed = uint64(len(w.Checker.Executions()))
	return *c
}

// markOfError returns the mark that an error of a client has, or "".
func markOfError(err error) string {
	if marked := interface{ Mark() string }(nil); errors.As(err, &marked) {
		return marked.Mark()
	}
	return ""
}
