package cluster

import (
	"bytes"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/crash/dump"
	"raftsim/internal/crash/fingerprint"
	"raftsim/internal/run/contract"
	"raftsim/sim"
)

// traces has the facts of a run from which its violations get their fingerprints. No run depends on them.
type traces struct {
	lines      []firstLine // in their order
	seen       map[kindOfLine]bool
	kinds      []fingerprint.Line // see countLine
	hasKind    map[uint32]bool
	stacksAt   map[sim.ProcID]sim.Time // the waits in the stacks count until then
	stacks     map[sim.ProcID]string   // in a standstill
	standstill uint64                  // its step
}

// kindOfLine is a kind of log line of one server.
type kindOfLine struct {
	server sim.ProcID
	hash   uint64
}

// firstLine is the first line of its kind that a server writes in a run.
type firstLine struct {
	kindOfLine
	step     uint64
	template string
	atStart  bool // it came before the first answer and the faults
}

// mostFirstLines bounds them, because a server may put random words into its messages.
const mostFirstLines = 2000

// noteFirstLine notes a line if the server has written none of its kind before. Those of a panic do not count.
func (n *node) noteFirstLine(l *life, line []byte, hash uint64) {
	w, t := n.world, &n.world.traces
	kind := kindOfLine{server: n.Proc, hash: hash}
	if l.kindsOfLines[hash] > 1 || l.output.crashing || t.seen[kind] || len(t.lines) == mostFirstLines {
		return
	}
	if t.seen == nil {
		t.seen = map[kindOfLine]bool{}
	}
	t.seen[kind] = true
	words := bytes.Join(slices.Collect(template(line)), []byte(" "))
	t.lines = append(t.lines, firstLine{
		kindOfLine: kind, step: w.stage.Kernel.Steps(), template: sim.Printable(string(words)), atStart: !w.workload.Serves() && !w.faultsBegun,
	})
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

// calls returns the calls that have led to the end of a program. Those at a limit of real time differ from run to run.
func (e *ending) calls() string {
	if e.rule == "program-busy" || e.rule == "program-too-large" {
		return ""
	}
	return dump.Calls(e.stack)
}

// addFingerprints completes the fingerprints of the violations of a run, and says what it has logged.
func (w *world) addFingerprints(o *contract.Outcome) {
	o.Logged = w.traces.templates(func(firstLine) bool { return true })
	o.Lines = w.traces.linesOfRun(len(o.Violations) > 0)
	for i := range o.Violations {
		v := &o.Violations[i]
		first := v.Against.Operations[0]
		v.Fingerprint.Operation = w.workload.VerbOf(first.Client, first.Seq)
		v.Fingerprint.Lines = w.traces.linesBefore(v)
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

// linesBefore returns the kinds of lines that the servers of a violation have written before it, but not at their start.
func (t *traces) linesBefore(v *checker.Violation) string {
	return t.templates(func(l firstLine) bool { return l.step <= v.Step && isAbout(v, l.server) && !l.atStart })
}

func (t *traces) templates(counts func(firstLine) bool) string {
	var templates []string
	for _, l := range t.lines {
		if counts(l) {
			templates = append(templates, l.template)
		}
	}
	return fingerprint.Set(templates)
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
