package cluster

// Faults that strike before a cluster has formed test only its start. So the fault window of a drawn case waits. The
// cluster has formed when it has answered a read and a write, and meets the keys formed of its file.
//
// Only a case with the line "formed" has these rules, so that earlier cases keep their runs.

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/seedflags"
	"raftsim/internal/servers/clusterfile"
	"raftsim/scenarios/stage"
	"raftsim/sim"
)

const (
	purposeWaits  sim.Purpose = seedflags.PurposeWindowWaits
	purposeWaited sim.Purpose = seedflags.PurposeWindowWaited
)

// window says how far the start of the faults is.
type window struct {
	seesForming bool          // the case has the line "formed"
	early       bool          // the faults begin at once, to test the start
	waits       bool          // the window has yet to begin
	movesFault  bool          // and the single long fault of the case with it
	waited      time.Duration // world.config.Window includes it
	formedAt    sim.Time      // sim.Never before
	formedLate  bool          // after the end of the faults
}

func (s *window) formed() bool { return s.formedAt != sim.Never }

func keyOfWaited() sim.Key { return sim.MakeKey(purposeWaited, sim.Subject{}) }

// waitedIn returns the time in the recorded line of a case, or 0.
func waitedIn(overrides []sim.Disturbance) time.Duration {
	if at := slices.IndexFunc(overrides, func(d sim.Disturbance) bool { return d.Key == keyOfWaited() }); at >= 0 {
		return time.Duration(overrides[at].Value.For)
	}
	return 0
}

// openWindow asks the fates when the faults begin, and queues those that the case lists.
func (w *world) openWindow() {
	c := &w.config
	listsFaults := slices.ContainsFunc(c.Overrides, func(d sim.Disturbance) bool { return w.stage.Vocabulary.Spec(d.Key.Purpose()).Fault })
	// A single long fault moves with the window. Any other fault that a case lists has its own time, so the window stays.
	waits := w.askFlag(purposeWaits) && w.window.seesForming && c.Noisy && (!listsFaults || c.Faults.Window == 0)
	if w.window.waited > 0 {
		w.stage.Fates.Ask(keyOfWaited(), 0, 0) // so that a recorded case has it
		waits = false
	}
	w.window.movesFault = waits && listsFaults
	if !w.window.movesFault {
		w.layGiven()
	}
	w.window.early = w.askFlag(purposeEarly)
	w.window.waits = waits && (listsFaults || !w.window.early)
	if w.window.early && !w.window.waits && w.isSetUp() { // a lost answer could end the cluster before it begins
		w.beginFaults()
	}
}

// playWindow makes the steps until the faults end, and reports whether the run has come that far. The referee gets its timer
// only then, so that the explicit case, which knows the time from the start, has the same order of events.
func (w *world) playWindow() (ends bool, err error) {
	if w.window.waits {
		last := sim.Time(w.config.Window+w.recovery()) - 1
		if err := w.stage.RunUntil(last); err != nil || w.window.waits && w.stage.Kernel.Now() < last {
			return false, err
		}
	}
	if w.window.waits {
		w.postponeWindow(w.recovery())
	}
	if err := w.beginControl(); err != nil {
		return false, err
	}
	last := sim.Time(w.config.Window) - 1
	if err := w.stage.RunUntil(last); err != nil || w.stage.Kernel.Now() < last || w.stage.Unfinished != nil {
		return false, err
	}
	w.referee.Schedule(w.config.Window)
	return true, nil
}

// postponeWindow ends the wait.
func (w *world) postponeWindow(by time.Duration) {
	w.window.waits, w.window.waited = false, by
	w.config.Window += by
	w.stage.Fates.Postpone(by)
	w.stage.Fates.Emit(sim.Disturbance{Key: keyOfWaited(), Value: sim.Value{For: int64(by)}})
}

// faultsEnd returns the time before which all drawn faults begin. Faults.Window is the length over which they are drawn.
func (w *world) faultsEnd() int64 { return int64(w.config.Faults.Window + w.window.waited) }

// serves takes the first answer to a client.
func (w *world) serves() {
	w.counts.lateAnswer = w.faultsEnded
	if !w.window.seesForming {
		w.form()
	}
}

// checkFormed is called after each answer or line that the cluster has waited for.
func (w *world) checkFormed() {
	if w.window.seesForming && !w.window.formed() && w.workload.Formed() && w.lacksLine() == nil {
		w.tell(0, "the cluster has formed")
		w.form()
	}
}

func (w *world) form() {
	w.window.formedAt, w.window.formedLate = w.stage.Kernel.Now(), w.faultsEnded
	w.struckBefore = w.felt()
	w.beginSureFaults()
	if w.window.waits {
		w.postponeWindow(time.Duration(w.stage.Kernel.Now()).Truncate(time.Millisecond) + time.Millisecond)
		if w.window.movesFault {
			w.layGiven()
		}
		w.stage.Kernel.Stop() // playWindow goes on with the new end
	}
	w.beginFaults()
}

// lacksLine returns the first server whose line of the key formed is still to come, or nil.
func (w *world) lacksLine() *node {
	if at := slices.IndexFunc(w.servers(), func(n *node) bool { return n.formedLog != "" }); at >= 0 {
		return w.nodes[at]
	}
	return nil
}

// noteForming takes a line of a server.
func (n *node) noteForming(line []byte) {
	w := n.world
	if w.window.formed() {
		return
	}
	for _, about := range w.servers() {
		if (about == n || !about.role.Formed.Each) && clusterfile.LineHas(line, about.formedLog) {
			about.formedLog = ""
		}
	}
	w.checkFormed()
}

// neverFormed says why a run that has given the cluster all its time has tested nothing, or returns "".
func (w *world) neverFormed() string {
	s := &w.window
	if !s.seesForming || s.early || !w.faultsEnded || s.formed() && !s.formedLate || w.config.Window <= w.recovery() {
		return ""
	}
	text := fmt.Sprintf("the cluster had not formed after %v, so no fault met it", w.config.Window)
	n := w.lacksLine()
	switch {
	case s.formed():
		return text + ": it formed later, so raise recovery under [faults]"
	case n != nil && n.role.Formed.Each:
		text += fmt.Sprintf(": %s has written no line with %q", stage.NameOf(n.Proc), n.formedLog)
	case n != nil:
		text += fmt.Sprintf(": no server has written a line with %q", n.formedLog)
	default:
		text += ": " + w.workload.LackToForm()
	}
	return text + ". Check the key formed, or raise recovery under [faults]"
}

// awaitsLateHarm reports whether the run must go on, because its last answer is less than a timeout old. Servers put off
// work until they are idle, and may crash in it.
func (w *world) awaitsLateHarm() bool {
	return w.window.seesForming && w.stage.Kernel.Now() < w.workload.LastAnswer().Add(w.file.Timeout)
}
