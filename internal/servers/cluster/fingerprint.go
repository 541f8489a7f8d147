package cluster

import (
	"strings"

	"raftsim/checker"
	"raftsim/internal/crash/dump"
	"raftsim/internal/crash/fingerprint"
	"raftsim/internal/run/contract"
	"raftsim/sim"
)

// traces has the stacks of a run from which its violations get their fingerprints. No run depends on them.
type traces struct {
	stacksAt   map[sim.ProcID]sim.Time // the waits in the stacks count until then
	stacks     map[sim.ProcID]string   // in a standstill
	standstill uint64                  // its step
}

// noteWaits takes the stacks of a process in a standstill.
func (n *node) noteWaits(stacks string) {
	t := &n.world.traces
	t.standstill = n.world.stage.Kernel.Steps()
	if t.stacks == nil {
		t.stacks, t.stacksAt = map[sim.ProcID]string{}, map[sim.ProcID]sim.Time{}
	}
	t.stacks[n.Proc], t.stacksAt[n.Proc] = stacks, n.lastTurn
}

// addFingerprints completes the fingerprints of the violations of a run, and says what it has logged.
func (w *world) addFingerprints(o *contract.Outcome) {
	w.logged.AddTo(o)
	for i := range o.Violations {
		v := &o.Violations[i]
		first := v.Against.Operations[0]
		v.Fingerprint.Operation = w.workload.VerbOf(first.Client, first.Seq)
		if v.Step == w.traces.standstill && (v.Property == checker.Liveness || v.Property == checker.Bound) {
			v.Fingerprint.Calls = w.waitsOf(v)
			others := w.nameByLocks(v)
			o.Violations = append(o.Violations, others...)
		}
	}
}

// isAbout reports whether a violation names a server, or names none.
func isAbout(v *checker.Violation, server sim.ProcID) bool {
	return v.Node == 0 || v.Node == uint64(server)
}

// waitsOf returns where the servers of a violation wait in its standstill.
func (w *world) waitsOf(v *checker.Violation) string {
	var stacks []string
	for _, n := range w.servers() {
		if isAbout(v, n.Proc) {
			stacks = append(stacks, w.traces.stacks[n.Proc])
		}
	}
	return fingerprint.Set(dump.Waits(strings.Join(stacks, "\n\n")))
}
