package scenarios

import (
	"fmt"
	"time"

	"raftsim/checker"
	"raftsim/internal/run/contract"
	"raftsim/sim"
)

// stepsExplained is the number of steps that judgeLength allows for each client operation and each
// heartbeat interval, or each attempt_timeout if that is shorter. Normal runs need 10 to 70.
const stepsExplained = 1000

// judgeLength reports a violation if a run reached its limit of steps with far more steps than its
// operations, attempts and heartbeats explain. Its processes then keep each other busy. Any other
// run at the limit was only too long.
func judgeLength(o *contract.Outcome, heartbeat, attempt time.Duration) {
	if o.Unfinished == nil || o.Unfinished.Bound != sim.BoundSteps {
		return
	}
	interval := max(heartbeat, time.Millisecond)
	if attempt > 0 {
		interval = min(interval, attempt)
	}
	beats := uint64(time.Duration(o.End) / interval)
	if o.Steps/stepsExplained <= o.Counts.Operations.Invoked+beats {
		return
	}
	o.Violations = append(o.Violations, checker.Violation{
		Property: checker.Bound, Rule: "steps-per-run", Step: o.Steps, At: int64(o.End),
		Detail: fmt.Sprintf("%v; clients have begun %d operations until then", o.Unfinished, o.Counts.Operations.Invoked),
	})
	o.Unfinished = nil
}

// tooLong says why a run ended early, and which option to change.
func tooLong(o *contract.Outcome, whole time.Duration) string {
	text := fmt.Sprintf("the run ended at %v of %v of virtual time: ", sim.Time(time.Duration(o.End).Round(time.Millisecond)), sim.Time(whole))
	if o.Unfinished.Bound != sim.BoundSteps {
		return text + fmt.Sprintf("it has more than %d %s. Use a shorter run.window", o.Unfinished.Limit, o.Unfinished.Bound)
	}
	text += fmt.Sprintf("it needs more than the %d steps that run.max_steps allows. ", o.Unfinished.Limit)
	if enough := stepsFor(o.Steps, time.Duration(o.End), whole); enough > 0 {
		return text + fmt.Sprintf("run.max_steps=%d may be enough", enough)
	}
	return text + "Use a larger one, or a shorter run.window"
}

// stepsFor estimates the steps of a whole run from its beginning. It adds a half and rounds up to
// one digit and zeros. It returns 0 if the beginning is too short for an estimate.
func stepsFor(steps uint64, done, whole time.Duration) uint64 {
	if done < whole/100 || done < time.Second || steps > 1<<38 {
		return 0
	}
	want := steps * 3 / 2 * uint64(whole/time.Millisecond) / uint64(done/time.Millisecond)
	unit := uint64(1)
	for want/unit >= 10 {
		unit *= 10
	}
	return (want/unit + 1) * unit
}
