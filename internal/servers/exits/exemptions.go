package exits

import (
	"fmt"
	"strings"

	"raftsim/checker"
	"raftsim/internal/crash/logs"
	"raftsim/internal/servers/journal"
)

// exemption returns why a server may end. Nothing excuses a runtime error. An error of the disk explains another
// panic only if the program has named the error with it, if a thread aborts at its own error, or if may_exit declares it.
func (w *Watch) exemption(e ending) (checker.Exemption, bool) {
	t, planned := &w.trouble, e.panic == nil
	explains := func(until int64, errorText string) bool {
		isMeant := planned || hasError(e.panic.Text, errorText) || w.abortsAtError(e) || w.isDeclaredAbort(e)
		return t.awake < until && isMeant
	}
	switch {
	case !planned && e.panic.OfRuntime() && !w.trapsAtError(e):
		return 0, false
	case w.machine.HasReadDamage():
		return checker.ExemptDamagedServer, true
	case w.state().Retired && planned:
		return checker.ExemptRetiredServer, true
	case planned && w.mayStopAfterChild():
		return checker.ExemptExitAfterChild, true
	case explains(t.fullUntil, journal.TextOfENOSPC):
		return checker.ExemptExitOnFullDisk, true
	case explains(t.errorUntil, journal.TextOfEIO):
		return checker.ExemptExitOnDiskError, true
	}
	return checker.ExemptExitAllowed, planned && w.config.Role.MayExit.Covers(strings.Join(e.lastLines, "\n"))
}

// hasError reports whether a message has the text of an error. Node.js has its own words for EIO.
func hasError(message, text string) bool {
	return strings.Contains(strings.ToLower(message), text) || text == journal.TextOfEIO && strings.Contains(message, "EIO: i/o error")
}

// isNamedBy reports whether the root cause of a failure has an error that the disk has given within the timeout.
func (t *diskTrouble) isNamedBy(p *logs.Panic) bool {
	names := func(until int64, text string) bool {
		return t.awake < until && hasError(p.Root(), text)
	}
	return names(t.fullUntil, journal.TextOfENOSPC) || names(t.errorUntil, journal.TextOfEIO)
}

// doubtOfCrash says why a run is inconclusive although a fault of the disk may excuse a crash. Otherwise it returns "".
// Outside Go, no list has all runtime errors.
func (w *Watch) doubtOfCrash(e ending) string {
	if !e.isForeign {
		return ""
	}
	isExplained := !e.mayBeByLibc && (w.trouble.isNamedBy(e.panic) || w.abortsAtError(e) || w.isDeclaredAbort(e))
	if isExplained || w.trapsAtError(e) || w.config.Role.MayExit.Covers(e.panic.Root()+"\n"+e.mark) {
		return ""
	}
	return fmt.Sprintf("%s crashed after a fault of its disk, perhaps for another reason. If it does so on purpose, add %q to may_exit",
		w.name(), e.mark)
}

// doubtLastTraces is doubtOfCrash for the exceptions that a binary has caught before its exit. It asks
// for may_recover, because may_exit would also excuse that exit without a fault.
func (w *Watch) doubtLastTraces(e ending) {
	for _, r := range e.caught {
		if !w.trouble.isNamedBy(&r.Trace.Panic) && !w.config.Role.MayExit.Covers(r.Text()) {
			w.doubtReport(r)
		}
	}
}

// doubtPlannedExit makes the run inconclusive if the server went on after the line that may_exit declares. A later line
// like "the loop has stopped" may belong to that shutdown, or to another failure.
func (w *Watch) doubtPlannedExit(e ending) {
	later := logs.Overtaking(logs.Entries(strings.Join(e.lastLines, "\n")), w.output.Age, w.config.Role.MayExit.Covers)
	if later == nil {
		return
	}
	w.doubt(fmt.Sprintf("%s went on after a line of may_exit, and exited after %.200q. "+
		"If it writes that only before planned exits, add %q to may_exit. Otherwise let it log its reason last",
		w.name(), briefly(later.Line), logs.SteadyPart(later.Line)))
}
