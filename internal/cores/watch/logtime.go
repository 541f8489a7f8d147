package watch

import (
	"fmt"
	"time"

	"raftsim/checker"
	"raftsim/raft"
	"raftsim/raft/statemachine"
	"raftsim/scenarios/workload"
)

// reportStamp tells the judges the log time of an entry, once per entry.
func (w *Watcher) reportStamp(e *raft.Entry) {
	if e.Index <= w.lastStamped || e.Type != raft.EntryNormal {
		return
	}
	w.lastStamped = e.Index
	var envelope statemachine.Envelope
	if len(e.Data) > 0 && statemachine.DecodeEnvelope(e.Data, &envelope) == nil {
		w.Checker.Stamped(e.Index, envelope.Stamp)
		if w.Config.NoRequests {
			return
		}
		w.Checker.Numbered(envelope.Client, workload.Operation(envelope.Seq), workload.Operation(envelope.Prev), workload.Operation(envelope.Ack))
		w.judgeLogTime(e.Index, envelope.Stamp)
	}
}

const million = 1_000_000

// judgeLogTime checks that log time does not pass faster than the fastest clock that is allowed.
// Otherwise sessions, and the locks that rest on them, would end too early.
func (w *Watcher) judgeLogTime(index uint64, stamp int64) {
	now := int64(w.Run.Now())
	drift := int64(w.Config.Raft.MaxClockDriftPPM)
	if most := now + now/million*drift + now%million*drift/million + 1; stamp > most && !w.HasBrokenClocks {
		w.AddFinding(checker.SessionOrder, "log-time-leapt", 0, fmt.Sprintf("entry %d has the log time %v, but only %v have passed",
			index, time.Duration(stamp), time.Duration(now)))
	}
}
