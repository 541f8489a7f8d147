package cluster

// This file says when a majority of the servers works. The key progress demands responses at such times, and package workload
// checks them.
//
// Connections and servers wait longer after each failed retry. So a server that comes back counts only after it has worked for as
// long as it was away.

import (
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/internal/servers/clusterfile"
	"raftsim/sim"
)

// majorityWatch has what the last look at a run has shown.
type majorityWatch struct {
	*world

	working    []sim.ProcID // nil if too few work
	formed     sim.Time     // since then, enough have worked
	since      sim.Time     // and no fault has begun or ended
	lasted     bool         // some majority has worked for the time of the key
	silent     bool         // and reads or writes had no answer in that time
	unanswered bool         // they had none for that long while enough servers worked, with or without new faults
}

// holdUp takes a stall of the disk or of a goroutine.
func (n *node) holdUp(length time.Duration) {
	n.absence.heldUntil = max(n.absence.heldUntil, n.world.Now().Add(length))
	n.world.majority.unsettle(0)
}

// unsettle is called after a fault or a step of a recovery. The time for an answer begins anew after the given time.
func (m *majorityWatch) unsettle(length time.Duration) {
	if m.file.Progress > 0 {
		m.look()
		m.since = max(m.since, m.Now().Add(length))
	}
}

// look returns the servers of the working majority, or nil, and since when no fault has disturbed it.
func (m *majorityWatch) look() ([]sim.ProcID, sim.Time) {
	now, hasFaults := m.Now(), !m.faultsEnded
	if m.working != nil && hasFaults && now >= m.since.Add(m.file.Progress) {
		m.lasted = true
		m.silent = m.silent || now > m.workload.Progress.LastProgress().Add(m.file.Progress)
	}
	if m.working == nil {
		m.formed = now
	} else if hasFaults && now > max(m.formed, m.workload.Progress.LastProgress()).Add(m.file.Progress) {
		m.unanswered = true
	}
	var servers []sim.ProcID
	connected := m.connected()
	for _, n := range m.servers() {
		a, d := &n.absence, n.Disk
		if count := d.Stats().SlowSyncs; count != a.slowSyncs {
			a.slowSyncs = count
			m.since = max(m.since, d.LastSyncEnds())
		}
		if a.isOver(now, slices.Contains(connected, n.Proc)) {
			servers = append(servers, n.Proc)
		}
	}
	if !m.isMajority(servers) || m.hasLastingExcuse() || m.setups.playing != nil {
		servers = nil
	}
	if !slices.Equal(servers, m.working) {
		m.working = servers
		m.since = max(m.since, now)
	}
	return m.working, m.since
}

// hasLastingExcuse reports whether no rule may demand responses for the rest of the faults.
func (w *world) hasLastingExcuse() bool { return w.hasLostMember() || w.hasLastingFault() }

func (w *world) hasLostMember() bool { return len(w.memberships) > 0 }

// lastingFamilies can hold up a server at any later time, so no answer is demanded after one has struck.
var lastingFamilies = []string{"messages", "clock", "full-disk", "failed-sync", "read-error", "rot"}

func (w *world) hasLastingFault() bool {
	return slices.ContainsFunc(w.StruckFamilies(), func(name string) bool { return slices.Contains(lastingFamilies, name) })
}

// connected returns working servers without a cut among them or to a client. It leaves out those with the most cuts first.
func (w *world) connected() []sim.ProcID {
	isCut := func(a, b sim.ProcID) bool { return w.stage.Network.Blocked(a, b) || w.stage.Network.Blocked(b, a) }
	cuts := func(server sim.ProcID, others []sim.ProcID) (count int) {
		for _, other := range others {
			if isCut(server, other) {
				count++
			}
		}
		return count
	}
	all := slices.DeleteFunc(slices.Clone(w.stage.Servers), func(server sim.ProcID) bool {
		n := w.node(server)
		works := n.mayRun() && n.life.ready && w.Now() >= n.absence.heldUntil
		return !works || slices.ContainsFunc(w.nodes[w.config.Servers:], func(client *node) bool { return isCut(server, client.Proc) })
	})
	for len(all) > 0 {
		worst := slices.MaxFunc(all, func(a, b sim.ProcID) int { return cuts(a, all) - cuts(b, all) })
		if cuts(worst, all) == 0 {
			break
		}
		all = slices.DeleteFunc(all, func(server sim.ProcID) bool { return server == worst })
	}
	return all
}

// isMajority reports whether the servers are more than half of each kind.
func (w *world) isMajority(servers []sim.ProcID) bool {
	lead := make(map[*clusterfile.Role]int)
	for _, n := range w.servers() {
		if slices.Contains(servers, n.Proc) {
			lead[n.role]++
		} else {
			lead[n.role]--
		}
	}
	return !slices.ContainsFunc(w.servers(), func(n *node) bool { return lead[n.role] <= 0 })
}

// addExemptions names why the run has not demanded answers during its faults, or during the rest of them.
func (m *majorityWatch) addExemptions() {
	if m.silent && !m.workload.Progress.FoundOutage() {
		m.stage.Exempt(checker.ExemptIdleClients)
	}
	switch {
	case m.file.Progress == 0:
		m.stage.Exempt(checker.ExemptOnlyAfterFaults)
	case m.hasLastingFault():
		m.stage.Exempt(checker.ExemptSlowInFaults)
	case m.hasLostMember():
		m.stage.Exempt(checker.ExemptChangingMembers)
	case !m.lasted, m.unanswered && !m.silent:
		m.stage.Exempt(checker.ExemptShortFaults)
	}
}

// noteOutage records what the servers wait for, in the step in which the run breaks the demand of the key progress.
func (w *world) noteOutage() {
	isWanted := w.stage.Events != nil && w.file.Progress > 0 && !w.hasNotedOutage
	if !isWanted || !w.workload.Progress.FoundOutage() {
		return
	}
	w.hasNotedOutage = true
	for _, n := range w.servers() {
		if n.up() {
			n.recordWaits(n.life.stacks())
		}
	}
}

// absence is the last time in which a server did not work, or was cut off.
type absence struct {
	from, until sim.Time // until is sim.Never while it lasts
	heldUntil   sim.Time // the end of the stalls of its disk and its goroutines
	slowSyncs   uint64   // at the last look
}

// isOver takes whether the server works now, and reports whether it has done so for as long as it was away.
func (a *absence) isOver(now sim.Time, works bool) bool {
	away := a.until == sim.Never
	over := !away && now-a.until >= a.until-a.from
	switch {
	case !works && over:
		a.from, a.until = now, sim.Never
	case !works:
		a.until = sim.Never
	case away:
		a.until = now
	}
	return works && over
}
