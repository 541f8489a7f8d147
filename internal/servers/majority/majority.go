// Package majority says when a majority of real servers works. The key progress demands responses at such times, and package
// workload checks them.
//
// Connections and servers wait longer after each failed retry. So a server that comes back counts only after it has worked for as
// long as it was away.
package majority

import (
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/internal/run/disk"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/clusterfile"
	"raftsim/sim"
)

// Cluster is the run that a Watch looks at.
type Cluster interface {
	// Works reports whether a server is ready, and gets turns.
	Works(server sim.ProcID) bool
	Disk(server sim.ProcID) *disk.Disk
	// OtherMachines returns all machines that are not servers.
	OtherMachines() []sim.ProcID

	FaultsHaveEnded() bool
	// StruckFamilies returns the names of the families of faults that have had their time.
	StruckFamilies() []string
	HasLostMember() bool
	PlaysSetup() bool
	// LastProgress returns the last time by which both reads and writes have had a response.
	LastProgress() sim.Time
}

// Watch has what the last look at a run has shown.
type Watch struct {
	cluster  Cluster
	stage    *stage.Run
	roles    []*clusterfile.Role // by server, from n1 on
	absences []absence           // likewise
	within   time.Duration       // the key progress, or 0

	servers    []sim.ProcID // nil if too few work
	formed     sim.Time     // since then, enough have worked
	since      sim.Time     // and no fault has begun or ended
	lasted     bool         // some majority has worked for the time of the key
	silent     bool         // and reads or writes had no answer in that time
	unanswered bool         // they had none for that long while enough servers worked, with or without new faults
}

// New returns the watch of a run with so many servers.
func New(cluster Cluster, run *stage.Run, f *clusterfile.File, servers int) *Watch {
	return &Watch{cluster: cluster, stage: run, roles: f.Lineup(servers), absences: make([]absence, servers), within: f.Progress}
}

// HoldUp takes a stall of the disk or of a goroutine.
func (w *Watch) HoldUp(server sim.ProcID, length time.Duration) {
	a := &w.absences[server-1]
	a.heldUntil = max(a.heldUntil, w.stage.Kernel.Now().Add(length))
	w.Unsettle(0)
}

// HeldUntil returns the end of all those stalls of a server.
func (w *Watch) HeldUntil(server sim.ProcID) sim.Time { return w.absences[server-1].heldUntil }

// Unsettle is called after a fault or a step of a recovery. The time for an answer begins anew after the given time.
func (w *Watch) Unsettle(length time.Duration) {
	if w.within > 0 {
		w.Look()
		w.since = max(w.since, w.stage.Kernel.Now().Add(length))
	}
}

// Look returns the servers of the working majority, or nil, and since when no fault has disturbed it.
func (w *Watch) Look() ([]sim.ProcID, sim.Time) {
	now, hasFaults := w.stage.Kernel.Now(), !w.cluster.FaultsHaveEnded()
	if w.servers != nil && hasFaults && now >= w.since.Add(w.within) {
		w.lasted = true
		w.silent = w.silent || now > w.cluster.LastProgress().Add(w.within)
	}
	if w.servers == nil {
		w.formed = now
	} else if hasFaults && now > max(w.formed, w.cluster.LastProgress()).Add(w.within) {
		w.unanswered = true
	}
	var servers []sim.ProcID
	connected := w.Connected()
	for _, server := range w.stage.Servers {
		a, d := &w.absences[server-1], w.cluster.Disk(server)
		if count := d.Stats().SlowSyncs; count != a.slowSyncs {
			a.slowSyncs = count
			w.since = max(w.since, d.LastSyncEnds())
		}
		if a.isOver(now, slices.Contains(connected, server)) {
			servers = append(servers, server)
		}
	}
	if !w.isMajority(servers) || w.HasLastingExcuse() || w.cluster.PlaysSetup() {
		servers = nil
	}
	if !slices.Equal(servers, w.servers) {
		w.servers = servers
		w.since = max(w.since, now)
	}
	return w.servers, w.since
}

// HasLastingExcuse reports whether no rule may demand responses for the rest of the faults.
func (w *Watch) HasLastingExcuse() bool { return w.cluster.HasLostMember() || w.hasLastingFault() }

// lastingFamilies can hold up a server at any later time, so no answer is demanded after one has struck.
var lastingFamilies = []string{"messages", "clock", "full-disk", "failed-sync", "read-error", "rot"}

func (w *Watch) hasLastingFault() bool {
	return slices.ContainsFunc(w.cluster.StruckFamilies(), func(name string) bool { return slices.Contains(lastingFamilies, name) })
}

// Connected returns working servers without a cut among them or to a client. It leaves out those with the most cuts first.
func (w *Watch) Connected() []sim.ProcID {
	cuts := func(server sim.ProcID, others []sim.ProcID) (count int) {
		for _, other := range others {
			if w.stage.Network.Blocked(server, other) || w.stage.Network.Blocked(other, server) {
				count++
			}
		}
		return count
	}
	clients := w.cluster.OtherMachines()
	all := slices.DeleteFunc(slices.Clone(w.stage.Servers), func(server sim.ProcID) bool {
		return !w.cluster.Works(server) || w.stage.Kernel.Now() < w.HeldUntil(server) || cuts(server, clients) > 0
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
func (w *Watch) isMajority(servers []sim.ProcID) bool {
	lead := make(map[*clusterfile.Role]int)
	for i, role := range w.roles {
		if slices.Contains(servers, sim.ProcID(i+1)) {
			lead[role]++
		} else {
			lead[role]--
		}
	}
	return !slices.ContainsFunc(w.roles, func(role *clusterfile.Role) bool { return lead[role] <= 0 })
}

// Conclude names why the run has not demanded answers during its faults, or during the rest of them. foundOutage says that the
// clients have seen the demand broken.
func (w *Watch) Conclude(foundOutage bool) {
	if w.silent && !foundOutage {
		w.stage.Exempt(checker.ExemptIdleClients)
	}
	switch {
	case w.within == 0:
		w.stage.Exempt(checker.ExemptOnlyAfterFaults)
	case w.hasLastingFault():
		w.stage.Exempt(checker.ExemptSlowInFaults)
	case w.cluster.HasLostMember():
		w.stage.Exempt(checker.ExemptChangingMembers)
	case !w.lasted, w.unanswered && !w.silent:
		w.stage.Exempt(checker.ExemptShortFaults)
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
