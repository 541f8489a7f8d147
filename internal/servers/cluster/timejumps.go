package cluster

import (
	"fmt"
	"time"

	"raftsim/internal/check/evidence"
	"raftsim/internal/run/kind"
)

// jumpTime moves all clocks alike. The timers of TCP go on as before, as if the network had been paused too.
//
// In a burst, the jump waits for the last writes. So a case still reaches a threshold first if a change makes its burst slower.
func (w *world) jumpTime(by time.Duration) {
	if w.workload.Bulk.IsFarFromEnd() {
		w.bulk.lateJump += by
		return
	}
	w.bulk.lateJump = 0
	w.bulk.jumps++
	w.bulk.skipped += by
	for _, n := range w.servers() {
		if e := w.stage.Events; e != nil && n.up() {
			e.Add(n.Proc, kind.Told, fmt.Sprintf("sees its clocks skip %v", by), "mark", 1)
		}
	}
	for _, n := range w.nodes {
		n.clock.Step(w.stage.Kernel.Now(), int64(by))
		n.setAlarm()
	}
	w.noteClocks()
	w.workload.TimeJumps(by)
}

// addJumpEvidence counts the jumps. It says why no seed lets minutes pass, unless the user has turned that off.
func (w *world) addJumpEvidence(c *evidence.Counts) {
	c.Snapshots.TimeJumps = w.bulk.jumps
	if c.WithFaults == 0 && w.bulk.lateJump > 0 {
		c.Unfelt.Add("time-jump (it waited for the end of a burst)", 1)
	}
	if c.WithFaults > 0 && w.file.Snapshots.TimeJump == nil && w.file.TimeJump() == 0 {
		c.AddNeed(evidence.Need{
			Name: "slow-timers", Text: "timers of minutes or hours", Optional: true,
			Help: "set time_jump under [snapshots] to less than your sessions and tokens last",
		})
	}
}

// catchUpOnJump follows each turn of a process.
func (w *world) catchUpOnJump() {
	if w.bulk.lateJump > 0 && !w.workload.Bulk.IsFarFromEnd() && !w.faultsEnded {
		w.jumpTime(w.bulk.lateJump)
	}
}
