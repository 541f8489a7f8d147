package cluster

import (
	"bytes"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/fingerprint"
	"raftsim/internal/servers/dump"
	"raftsim/sim"
)

// traces has the facts of a run from which its violations get their fingerprints. No run depends on them.
type traces struct {
	lines      []firstLine // in their order
	seen       map[kindOfLine]bool
	stacks     map[sim.ProcID]string // in a standstill
	standstill uint64                // its step
}

// kindOfLine is a kind of log line of one server.
type kindOfLine struct {
	server sim.ProcID
	hash   uint64
}

// firstLine is the first line of its kind in a run.
type firstLine struct {
	kindOfLine
	step     uint64
	template string // "" for a line before the first answer
}

// rareLines is the most log lines of a fingerprint.
const rareLines = 6

// noteRareLine notes a line if the server has written none of its kind before. Those of a panic do not count.
func (n *node) noteRareLine(l *life, line []byte, hash uint64) {
	w, t := n.world, &n.world.traces
	kind := kindOfLine{server: n.Proc, hash: hash}
	if l.kindsOfLines[hash] > 1 || l.output.crashing || t.seen[kind] {
		return
	}
	if t.seen == nil {
		t.seen = map[kindOfLine]bool{}
	}
	t.seen[kind] = true
	first := firstLine{kindOfLine: kind, step: w.stage.Kernel.Steps()}
	if w.workload.Serves() || w.faultsBegun {
		first.template = sim.Printable(string(bytes.Join(slices.Collect(template(line)), []byte(" "))))
	}
	t.lines = append(t.lines, first)
}

// noteWaits takes the stacks of a process in a standstill.
func (n *node) noteWaits(stacks string) {
	t := &n.world.traces
	t.standstill = n.world.stage.Kernel.Steps()
	if t.stacks == nil {
		t.stacks = map[sim.ProcID]string{}
	}
	t.stacks[n.Proc] = stacks
}

// calls returns the calls that have led to the end of a program. Those at a limit of real time differ from run to run.
func (e *ending) calls() string {
	if e.rule == "program-busy" || e.rule == "program-too-large" {
		return ""
	}
	return dump.Calls(e.stack)
}

// addFingerprints completes the fingerprints of the violations of a run.
func (w *world) addFingerprints(violations []checker.Violation) {
	for i := range violations {
		v := &violations[i]
		first := v.Against.Operations[0]
		v.Fingerprint.Operation = w.workload.VerbOf(first.Client, first.Seq)
		v.Fingerprint.Lines = w.traces.linesBefore(v)
		if v.Step == w.traces.standstill && (v.Property == checker.Liveness || v.Property == checker.Bound) {
			v.Fingerprint.Calls = w.waitsOf(v)
		}
	}
}

// isAbout reports whether a violation names a server, or names none.
func isAbout(v *checker.Violation, server sim.ProcID) bool {
	return v.Node == 0 || v.Node == uint64(server)
}

// linesBefore returns the last kinds of lines that were new before a violation. So it lacks the lines of each start, and
// those that a server writes all the time.
func (t *traces) linesBefore(v *checker.Violation) string {
	var templates []string
	seen := map[uint64]bool{}
	for _, l := range t.lines {
		if l.step <= v.Step && isAbout(v, l.server) && !seen[l.hash] {
			seen[l.hash] = true
			templates = append(templates, l.template)
		}
	}
	return fingerprint.Set(templates[max(0, len(templates)-rareLines):])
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
