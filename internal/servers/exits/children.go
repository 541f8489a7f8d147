package exits

// This file checks the crashes of the children of a binary. A child that exits with a code is its parent's business.

import (
	"fmt"

	"raftsim/internal/engine/native"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
)

// childEnds implements native.Config.ChildEnds.
func (w *Watch) childEnds(child *native.Process) {
	if !w.isUp() || w.config.Machine.Death != stage.Alive {
		return
	}
	defer w.output.ForgetChild(child)
	defer w.followChildEnd(child)
	if !child.HasCrashed() {
		if e := w.run.Events; e != nil {
			e.Add(w.config.Machine.Proc, KindChildEnded, fmt.Sprintf("has a child that ends with %s: %s", How(child.Exit()), child.Name()), "process", child.Name(), "mark", -1)
		}
		return
	}
	w.LookAtDisk()
	w.output.EndLine()
	e := w.ending(child, child.Exit())
	w.output.ForgetCrash()
	if exemption, excused := w.exemption(e); excused {
		w.run.Exempt(exemption)
		w.doubt(w.doubtOfCrash(e))
		w.LoseChild(child)
		text := fmt.Sprintf("has a child that crashes, which is excused (%s): %s: %s", exemption, child.Name(), e.firstReason())
		w.note(KindChildEnded, text, "process", child.Name(), "mark", 1)
		return
	}
	e.note += w.adviceOnAbort(e)
	e.mark, e.text = "in a child of "+child.Program()+", "+e.mark, "in the child process "+child.Name()+", "+e.text
	e.bareMark = ""
	text := fmt.Sprintf("has a child that crashes: %s: %s", child.Name(), e.firstReason())
	w.note(kind.Panicked, text, "reason", e.reason, "stack", e.stack, "process", child.Name(), "mark", 1, FieldCrashed, 1)
	w.findCrash(e)
}

// adviceOnDaemon returns a line for a server that has ended without an error while its children ran, or "".
func (w *Watch) adviceOnDaemon(exit native.Exit) string {
	if exit != (native.Exit{}) || !w.process().LeftChildren() {
		return ""
	}
	return "its children have ended with it, as in a container: keep the server in the foreground, and let a start script end with exec\n"
}
