// Package eventtext describes the events that the servers of all simulated protocols share.
package eventtext

import (
	"fmt"

	"raftsim/internal/run/stage"
	"raftsim/sim"
)

// Append appends what happens to a server in an event, and the machine's remarks. The caller describes messages and its own kinds first.
func Append(dst []byte, m *stage.Machine, ev sim.Event) []byte {
	switch ev.Kind {
	case stage.EventTimer:
		dst = append(dst, "timer"...)
	case stage.EventSync:
		dst = append(dst, "sync done"...)
		if done, ok := m.Disk.Pending(ev.Payload); ok && done.Err != nil {
			dst = fmt.Appendf(dst, ": %v", done.Err)
		}
	case stage.EventRestart:
		dst = append(dst, "restart"...)
	}
	described := len(dst)
	if dst = m.AppendRemarks(dst, ev); ev.Kind == stage.EventMessage && len(dst) == described {
		dst = m.Run.Network.AppendLoss(dst, ev.Payload)
	}
	return dst
}
