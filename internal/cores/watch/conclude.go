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
	w.story.Finish()
	w.resolveProposals(w.servers[0], true)
	w.judges.Close()
	for _, cl := range w.clients {
		if malformed := new(workload.MalformedError); errors.As(cl.Err(), &malformed) {
			w.addFinding(checker.Crash, "malformed-message", uint64(malformed.From), malformed.Error())
		} else if err := cl.Err(); err != nil {
			w.addMarked(checker.Evidence{}, checker.Linearizability, "answer-makes-no-sense", markOfError(err), 0, err.Error())
		}
		stays, err := cl.Strayed()
		if w.counts.Practice.Stays += stays; err != nil {
			w.addFinding(checker.Routing, "left-its-server", 0, err.Error())
		}
		if err := cl.Bounced(); err != nil {
			w.addFinding(checker.Routing, "too-many-redirects", 0, err.Error())
		}
		if err := cl.Conduct(); err != nil {
			w.addFinding(checker.Routing, "asked-otherwise", 0, err.Error())
		}
		if err := cl.EndedEarly(); err != nil && !w.clocksBroken {
			w.addFinding(checker.SessionOrder, "session-ended-early", 0, err.Error())
		}
		for _, seq := range cl.Undone() {
			if session, ok := w.session.(workload.Undoer); w.config.OnlyClients && ok {
				session.Undone(cl.ID(), seq)
			} else {
				w.judges.Undone(cl.ID(), seq)
			}
			w.counts.Undone++
		}
	}
	if !w.config.NoAnswers && !w.config.NoStates {
		judgement = w.session.Judge(w.judges.Executions(), w.config.Budget)
		w.counts.Locks = judgement.Locks
	}
	w.concludeWaits()
	w.addFinalCounts()
	return judgement
}

// addFinalCounts adds the counters that servers, disks and clients keep themselves.
func (w *Watcher) addFinalCounts() {
	c := &w.counts
	for _, n := range w.servers {
		n.traceEnd()
		if n.host.Up() {
			counters := n.host.Counters()
			addServerCounts(c, counters)
			n.judgeUpkeep(&counters)
		}
		stats := n.disk.Stats()
		c.Disk.Add(&stats)
		c.Delayed += n.host.DelayedMessages()
	}
	for _, cl := range w.clients {
		n := cl.Counters()
		addClientCounts(&c.Routing, &n, cl.DirectoryReads(), w.config.Strategy, w.config.Front.Mode == front.Registry)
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
		all = append(all, w.judges.Findings.All()...)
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
	c := &w.counts
	c.Network, c.Faults, c.Operations = kept.Network, kept.Faults, kept.Operations
	c.Committed = w.judges.LedgerEnd()
	c.GapsGivenUp = w.judges.GapsGivenUp()
	c.Situations[counters.SituationOutcomeUnknown] = c.Operations.Abandoned
	c.Executed = uint64(len(w.judges.Executions()))
	return *c
}
