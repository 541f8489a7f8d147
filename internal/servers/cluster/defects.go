package cluster

import (
	"raftsim/checker"
	"raftsim/internal/run/contract"
	"raftsim/internal/servers/defects"
)

// pointToDefects adds a note to each violation that looks like a listed defect of the servers' Raft library. The detail stays
// the same, because lists of known violations match it.
func (w *world) pointToDefects(o *contract.Outcome) {
	for i := range o.Violations {
		v := &o.Violations[i]
		f := defects.Finding{Violation: *v, Servers: len(w.servers()), LostPower: o.Counts.PowerLosses > 0, RanInOldRead: w.ranInOldRead(v)}
		for _, n := range w.servers() {
			if isAbout(v, n.Proc) {
				w.programs.AddCode(&f, n.role)
				f.Ran = append(f.Ran, n.raft.ranIn(0, v.Step)...)
			}
		}
		f.Logged = w.logged.TemplatesUntil(v.Step)
		if hint := f.Hint(); hint != "" {
			v.Limitations += hint + "\n"
		}
	}
}

// ranInOldRead returns defects.Finding.RanInOldRead. The server must not have led again during the read.
func (w *world) ranInOldRead(v *checker.Violation) []string {
	read, found := w.workload.WrongRead(v)
	if !found || !w.leaders.WasDeposed(read.Server, read.Began, read.Ended) {
		return nil
	}
	return w.node(read.Server).raft.ranIn(read.Began, read.Ended)
}
