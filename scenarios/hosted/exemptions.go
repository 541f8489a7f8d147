package hosted

import (
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/crash/logs"
	"raftsim/sim"
)

// noteExemptions notes what the judges could not check in a run that has ended.
func (w *World) noteExemptions() {
	note := func(e checker.Exemption, applies bool) {
		if applies {
			w.stage.Exempt(e)
		}
	}
	w.stage.Exempt(checker.ExemptOnlyAfterFaults)
	j := &w.judge
	note(checker.ExemptHungServer, w.hung != 0)
	note(checker.ExemptNoElected, len(j.leaders) == 0)
	note(checker.ExemptNoApplied, len(j.entries) == 0)
	note(checker.ExemptNoRestored, len(j.entries) > 0 && !j.restores)
	note(checker.ExemptNoAnswerInFaults, w.silentInFaults && w.counts.Operations.Completed > 0)
}

// givingUp is the time that a program has to end after its disk has refused a write.
const givingUp = time.Second

// refusal is the last time that the full disk refused a write of a process. A program may give up then.
type refusal struct {
	count uint64   // of all refusals of the disk so far
	until sim.Time // an exit before this time is excused
}

// note takes the number of refusals after a turn of the process.
func (r *refusal) note(count uint64, now sim.Time) {
	if count > r.count {
		r.count, r.until = count, now.Add(givingUp)
	}
}

// extend takes a pause of the process, which does not use up its time.
func (r *refusal) extend(from, to sim.Time) {
	if from < r.until {
		r.until += to - from
	}
}

// excuses reports whether the refusal explains the end of a program with this output. It explains a
// panic only if the panic has the error of the disk. It never explains an error that Go has raised, even
// if the program has recovered from it.
func (r *refusal) excuses(now sim.Time, output string) bool {
	recovered := slices.Concat(logs.Recovered(output))
	if now >= r.until || slices.ContainsFunc(recovered, func(p logs.Panic) bool { return p.OfRuntime() }) {
		return false
	}
	crash := logs.Crash(output)
	return crash == nil || !crash.OfRuntime() && strings.Contains(strings.ToLower(crash.Text), "no space left on device")
}
