package world

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/crash/panicstack"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// A panic of the system under test is a violation. A panic of the simulator ends the run with an
// internal error. A panic of a user-defined application is reported as an error of that
// application. World.stage.Code says which code runs, and panics of applications have the type
// *workload.ApplicationError.

// enterTestedCode marks that the system under test runs from now on. It returns the mark to
// restore.
func (w *World) enterTestedCode() (caller sim.Code) {
	caller, w.stage.Code = w.stage.Code, sim.TestedCode
	return caller
}

// reportPanic records a recovered panic as a violation by a server or a front. It passes on panics
// of the simulator and of applications. during is the part of the text that says which call of the
// state machine panicked; it may be empty.
func (w *World) reportPanic(node uint64, cause any, during string) {
	if _, own := cause.(*workload.ApplicationError); own || w.stage.Code != sim.TestedCode {
		panic(cause)
	}
	w.stage.Code = sim.HarnessCode
	text := fmt.Sprint(cause)
	if w.events != nil {
		w.events.Add(sim.ProcID(node), kind.Panicked, "fails: "+text+during, "reason", text+during, "stack", panicstack.Text(), "mark", 1)
	}
	w.stage.AddMarked(checker.Crash, PanicRule(text), panicMark(), node, text+during+panicLocation())
}

// reportMalformed records that a process has sent a message which the receiver cannot decode, although
// the network has not damaged it.
func (w *World) reportMalformed(from, to sim.ProcID, problem error) {
	w.stage.AddFinding(checker.Crash, "malformed-message", uint64(from),
		fmt.Sprintf("%s cannot decode a message of %s: %v", w.stage.Vocabulary.AppendProc(nil, to), w.stage.Vocabulary.AppendProc(nil, from), problem))
}

// PanicRule derives the name of a rule from the text of a panic. It leaves out words with digits,
// so the name contains the broken invariant and not the values.
func PanicRule(text string) string {
	var slug strings.Builder
	for _, word := range strings.FieldsFunc(text, func(r rune) bool { return (r < 'a' || r > 'z') && (r < 'A' || r > 'Z') && (r < '0' || r > '9') }) {
		if strings.ContainsAny(word, "0123456789") {
			continue
		}
		if slug.Len() > 0 {
			slug.WriteByte('-')
		}
		slug.WriteString(strings.ToLower(word))
		if slug.Len() > 48 {
			break
		}
	}
	return "panic-" + slug.String()
}

func (n *node) recoverPanic() {
	cause := recover()
	if cause == nil {
		return
	}
	if endless, ok := cause.(endlessTurns); ok {
		n.world.stage.Code = sim.HarnessCode
		n.world.stage.AddFinding(checker.Bound, "turns-without-end", n.id, endless.String())
		n.Death = stage.Halted
		return
	}
	n.world.reportPanic(n.id, cause, n.asked.describe(n.world.session))
	n.asked = machineCall{}
	n.Panics++
	n.Death, n.Downtime = stage.Panicked, 2*n.world.config.Raft.ElectionTimeout
}

// endlessTurns is the panic value that ends a call in which the core returns one Ready after
// another. Virtual time stands still in such a call, and the kernel's bound on steps does not apply
// within it.
type endlessTurns uint64

func (e endlessTurns) String() string {
	return fmt.Sprintf("bound reached: %d turns of the server for one event", uint64(e))
}

// panicLocation returns the end of a sentence that says where the current panic began: the
// panicking function and its caller, with file and line. It returns "" if the stack does not tell.
// The text is for people, and no decision depends on it.
func panicLocation() string {
	if where := Frames(panicstack.Lines()); where != "" {
		return "; in " + where
	}
	return ""
}

// panicMark names the functions of the tested code in which the current panic began.
func panicMark() string {
	stack := panicstack.Lines()
	if at := slices.IndexFunc(stack, isRecorder); at >= 0 {
		stack = stack[:at]
	}
	return panicstack.Mark(stack, nil)
}

// haltMark says why a server cannot go on: the innermost error, without its values.
func haltMark(err error) string {
	for errors.Unwrap(err) != nil {
		err = errors.Unwrap(err)
	}
	return panicstack.Gist(err.Error())
}

// Frames returns the first two functions of a stack in the format of package runtime, with file and
// line but without folders. It skips functions of package runtime itself. It ends at a
// method of a recorder, because only the simulator is above it.
func Frames(stack []string) string {
	var places []string
	for i := 0; i+1 < len(stack) && len(places) < 2 && !isRecorder(stack[i]); i += 2 {
		called := strings.LastIndexByte(stack[i], '(')
		file, _, _ := strings.Cut(strings.TrimSpace(stack[i+1]), " +0x")
		if called > 0 && !strings.HasPrefix(stack[i], "runtime.") {
			places = append(places, cutFolders(stack[i][:called])+" ("+cutFolders(file)+")")
		}
	}
	return strings.Join(places, ", called by ")
}

// isRecorder reports whether a line of a stack is a method of a recorder.
func isRecorder(line string) bool {
	return strings.Contains(line, "/world.(*recorder).") || strings.Contains(line, "/world.snapshotRecorder.") ||
		strings.Contains(line, "/world.readRecorder.")
}

func cutFolders(path string) string { return path[strings.LastIndexByte(path, '/')+1:] }
