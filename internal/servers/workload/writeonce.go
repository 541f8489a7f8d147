package workload

// If reads may be old, a later write of a key covers the loss of an earlier one. So the noise writes the last keys of most
// runs once, and then only reads them: one key at the start, and perhaps one during the faults. These are ordinary
// operations, which a recorded case lists.

import (
	"slices"

	"raftsim/internal/servers/history"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// onceKey is such a key.
type onceKey struct {
	due     sim.Time // since the cluster has formed
	writer  *client  // it repeats the write until that is acknowledged; nil before
	written bool
}

// planOnceKeys needs Config.Forms.
func (w *Workload) planOnceKeys() {
	const oneKeyOdds = 4 // one run in so many gives its only key for it
	c, words := &w.config, sim.KnobWords(w.config.Seed, "written once")
	count := min(c.Keys-1, workplan.OneOf(&words, 0, 1, 1, 2, 2))
	general := !slices.ContainsFunc(w.clients, func(c client) bool { return c.kind.Only != nil })
	if c.Keys == 1 && w.Plan.Weak() && general && c.Progress == nil && words.Below(oneKeyOdds) == 0 {
		count = 1
	}
	keysRest := c.Beat > 0 && !w.Plan.Weak()
	if !w.Plan.HasValues() || c.Control || keysRest {
		count = 0
	}
	if w.Plan.HasTransactions() {
		count = min(count, w.TransactionKeys()-w.Plan.FewestKeys())
	}
	w.once = make([]onceKey, count)
	if count > 1 {
		w.once[1].due = sim.Time(words.Between(0, int64(c.Window)*3/4))
	}
}

// busyKeys returns the number of the other keys, which come first.
func (run *runState) busyKeys() int { return run.config.Keys - len(run.once) }

// drawOnce returns the write of a key whose time has come, if the client makes it.
func (c *client) drawOnce() (v sim.Value, has bool) {
	w := c.workload
	for i := range w.once {
		k := &w.once[i]
		if k.written || c.kind.Only != nil || k.writer != nil && k.writer != c || k.due > 0 && w.Now()-k.due < w.formedAt() {
			continue
		}
		k.writer = c
		return c.repeated(w.Plan.FirstWrite(), w.busyKeys()+i, c.servers), true
	}
	return v, false
}

// noteOnce takes an answer.
func (w *Workload) noteOnce(o *history.Operation) {
	if at := o.KeyNumber - w.busyKeys(); at >= 0 && at < len(w.once) && o.Written() != "" {
		w.once[at].written = true
	}
}

// sparingOnceKeys moves a drawn write to a busy key. Without one, it becomes a read.
func (w *Workload) sparingOnceKeys(v sim.Value) sim.Value {
	chosen := workplan.ChoiceOf(v.N)
	switch does := w.Plan.Verbs[chosen.Verb].Does; {
	case chosen.Key < w.busyKeys(), does == workplan.Unjudged, does == workplan.Reads, does == workplan.ReadsLog:
	case does == workplan.Enqueues, does == workplan.Acks: // only a take could cover a loss in a queue
	case w.busyKeys() == 0:
		chosen.Verb = w.Plan.Final[0]
	default:
		chosen.Key %= w.busyKeys()
	}
	v.N = chosen.Number()
	return v
}
