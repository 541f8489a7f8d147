package probe

import (
	"slices"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/cores/watch/facts"
	"raftsim/sim"
)

// clientRules are the rules whose judges see only what clients ask and are answered, and when. The
// rules of progress also know which faults the simulator makes, but not what servers do.
var clientRules = []string{
	"LIN/not-linearizable",
	"LIN/answer-makes-no-sense",
	"LIN/dropped-took-effect",
	"LIN/index-went-back",
	"LIN/index-taken-twice",
	"LIN/states-differ-at-index",
	"LIN/index-without-state",
	"LIN/timestamp-taken-twice",
	"SESS/read-went-back",
	"SESS/session-ended-early",
	"LIVE/no-progress",
	"LIVE/no-final-reads",
	"LIVE/operation-without-end",
	"LIVE/quorum-without-answer",
}

// seenByClients reports whether a violation is found by a judge that sees only what clients see. The
// judges of locks compare the answers that clients got. A client also notices its own panic.
func seenByClients(v checker.Violation) bool {
	panicked := v.Property == checker.Crash && faults.SideOf(sim.ProcID(v.Node))>>32 != 0 // a side has clients from bit 32 on
	return panicked || v.Property == checker.LockSafety || slices.Contains(clientRules, v.Signature())
}

// clientsOnly switches off the judges of logs, disks and messages.
var clientsOnly = facts.Selection{NoLogs: true, NoPromises: true, NoDisks: true, NoRecoveries: true, NoSituations: true, OnlyClients: true}
