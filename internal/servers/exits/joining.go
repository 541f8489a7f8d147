package exits

// A server that joins a cluster may fail and try again.

import "raftsim/checker"

// Joining is what a cluster knows about the entry of a server.
type Joining struct {
	Lives         uint64 // its processes so far
	Servers       int
	IsJoining     bool // it has not been ready, or no client has had a response
	Rejoins       bool // an operator has given it an empty disk, and has yet to make it a member
	FollowsLeader bool // the key after_leader applies
	HadJoined     bool // when its files were written
	ClusterServes bool
	HasAnswered   bool // a client
	InFaults      bool
}

// maxRetries is how often a server may fail to join while no faults strike.
const maxRetries = 10

// joinTimeouts is how many timeouts a join may take to fail.
const joinTimeouts = 3

// mayRetry reports whether an exit without a panic can be a failed join. If the file does not say that a server joins others,
// an exit after a kill, a power loss or an error of its disk is more likely a failed recovery.
func (w *Watch) mayRetry() bool {
	c, j := w.config, w.config.Host.Joining()
	if !c.Role.Restart || w.machine.calmRetries == maxRetries {
		return false
	}
	if j.Rejoins {
		return true
	}
	if j.FollowsLeader {
		isNew := !j.HadJoined && w.run.Kernel.Now() < w.began.Add(joinTimeouts*c.Timeout)
		return j.IsJoining || isNew && !j.HasAnswered
	}
	s := c.Machine.Disk.Stats()
	struck := j.Lives > w.machine.retries+1 || s.NoSpace > 0 || s.ReadErrors > 0 || c.Files.SyncErrors() > 0
	return j.IsJoining && (c.Role.After != nil || j.Servers > 1 && !struck)
}

// retry notes a failed join.
func (w *Watch) retry(e ending) {
	w.machine.retries++
	if !w.config.Host.Joining().InFaults {
		w.machine.calmRetries++
	}
	w.run.Exempt(checker.ExemptExitAllowed)
	text := "ends by itself before it has joined, and tries again: " + e.firstReason()
	w.note(KindExcused, text, "exemption", checker.ExemptExitAllowed.String(), "reason", e.reason, "mark", 1)
}

// Rejoin lets a server that an operator has replaced fail as often as a new one.
func (m *Machine) Rejoin() { m.calmRetries = 0 }

// adviceOnJoin returns a note for a deliberate exit of a server that looked ready, but may not have joined. Otherwise it returns "".
func (w *Watch) adviceOnJoin(e ending) string {
	j := w.config.Host.Joining()
	isLeftOut := j.ClusterServes && !j.HasAnswered
	mayHaveChosen := e.panic == nil && !e.bySignal
	if !isLeftOut || !mayHaveChosen || w.config.Role.ReadyLog != "" {
		return ""
	}
	return "this server had not yet completed an operation of a client; if it was still joining, let ready.log wait for the line that says that it has joined\n"
}
