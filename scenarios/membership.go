package scenarios

import (
	"fmt"

	"raftsim/faults"
	"raftsim/internal/cores/world"
	"raftsim/network"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// parseMembership parses "n1,n2", "n1,n2 learners n3" or "n1,n2 joint": the voters, the learners,
// and whether the change must use a joint configuration.
func parseMembership(text string, servers int) (m world.Membership, err error) {
	bad := func() (world.Membership, error) {
		return m, fmt.Errorf("%q is not a membership of n1..n%d: write voters, then optional learners, then optional joint, like: n1,n2 learners n3 joint", text, servers)
	}
	var all faults.Side
	for i := range servers {
		all |= faults.SideOf(sim.ProcID(i + 1))
	}
	words := sim.ListWords(text)
	if n := len(words); n > 0 && words[n-1] == "joint" {
		m.Joint, words = true, words[:n-1]
	}
	switch {
	case len(words) == 3 && words[1] == "learners":
		if m.Learners, err = faults.ParseSide(words[2]); err != nil {
			return bad()
		}
	case len(words) != 1:
		return bad()
	}
	if m.Voters, err = faults.ParseSide(words[0]); err != nil || m.Voters == 0 || m.Voters&m.Learners != 0 || (m.Voters|m.Learners)&^all != 0 {
		return bad()
	}
	return m, nil
}

// makeMembership makes a case in which the membership changes often: while leaders change, by a plan,
// or at random.
func makeMembership(seed uint64) *Case {
	k, of := knobs{seed}, makePlannedMembership
	if k.chance("membership.contested", 1, 2) {
		of = makeContestedMembership
	} else if k.chance("membership.random", 1, 4) {
		of = makeRandomMembership
	}
	c := of(seed)
	c.Options.Cluster.KeepDisks = k.chance("cluster.keep_disks", 1, 4)
	return c
}

// makeContestedMembership makes a short case in which a change of the membership is often not
// committed yet when the next leader is asked for another one.
func makeContestedMembership(seed uint64) *Case {
	k := knobs{seed}
	c := makeSwarm(seed, faults.ProfileMembership)
	o := &c.Options
	t := o.Cluster.ElectionTimeout
	// The quorums of two configurations that follow the same one may have no common server only if its
	// number of voters is even.
	o.Cluster.Nodes = pick(k, "membership.nodes", []int{4, 3, 5, 2, 6}, 6, 2, 1, 1, 1)
	o.Cluster.Spares = int(k.between("membership.spares", 1, 2))
	o.Run.Window = 16 * t
	once := faults.Slots{Count: 1, Chance: sim.Ratio{Num: 1, Den: 1}}
	f := &o.Faults
	if k.chance("membership.alone", 2, 3) {
		*f = faults.Knobs{Timeout: t, CutMin: t, CutMax: 4 * t, ClockDrift: f.ClockDrift}
	}
	f.Window = o.Run.Window
	f.AskLeaders, f.SplitAtChange = once, once
	f.Meet, f.MeetAt = sim.Ratio{Num: 1, Den: 1}, 2*t
	o.Workload.Clients = 2
	o.Workload.Window = min(o.Workload.Window, 2)
	o.Workload.Interval, o.Workload.Pause = 0, k.duration("membership.pause", t/20, t/5)
	k.drawRefresh(o)
	o.Workload.keepAsking(k, usual())
	o.Run.LivenessTimeouts = max(o.Run.LivenessTimeouts, 40)
	o.Cluster.letJoin()
	return c
}

// makeRandomMembership makes a case in which servers join and leave in any order, while links are
// cut and servers crash. A change can begin before the one before it is known to all.
func makeRandomMembership(seed uint64) *Case {
	k := knobs{seed}
	c := makeSwarm(seed, faults.ProfileMembership)
	o := &c.Options
	o.Cluster.Spares = int(k.between("membership.spares", 1, 3))
	o.Faults.AimMembers = faults.Slots{Count: uint32(k.between("membership.changes", 4, 12)), Chance: sim.Ratio{Num: 1, Den: 1}}
	// A client that often asks removed servers may wait longer than LIVE/quorum-without-answer allows
	// if it has more operations under way.
	o.Workload.Window = min(o.Workload.Window, 2)
	// Most of the servers that a client asks may be gone, and each costs it the time of an attempt.
	k.drawRefresh(o)
	o.Workload.keepAsking(k, usual())
	o.Run.LivenessTimeouts = max(o.Run.LivenessTimeouts, 40)
	o.Cluster.letJoin()
	return c
}

// makePlannedMembership makes a case in which a cluster of one grows to five, replaces all its members,
// and shrinks to one, or in which members leave and return. Meanwhile clients send operations and
// servers crash. Each change uses single steps or a joint configuration.
func makePlannedMembership(seed uint64) *Case {
	k := knobs{seed}
	c := makeSwarm(seed, faults.ProfileCrashes)
	o := &c.Options
	k.drawRefresh(o) // at the end, no server is left from the clients' first list
	o.Cluster.Nodes, o.Cluster.Spares = 1, 9
	var plan []string
	steps := []string{"n1,n2,n3", "n1,n2,n3,n4,n5", "n6,n7,n8,n9,n10", "n6,n7,n8", "n7"}
	if k.chance("membership.again", 1, 2) {
		// Removed servers return with empty disks, twice. Other servers may take messages of their
		// earlier life for new ones.
		steps = []string{"n1,n2,n3", "n1,n4,n5", "n1,n2,n3", "n3,n4 learners n1", "n1,n2,n3", "n2"}
		if k.chance("membership.stragglers", 1, 2) {
			// Messages of a former member arrive late, when the server with its id is a member
			// again.
			n := &o.Network
			n.FIFO, n.Late, n.LateShape, n.LateMean = false, sim.Ratio{Num: 1, Den: 20}, network.Uniform, o.Cluster.ElectionTimeout
		}
	}
	for i, voters := range steps {
		if k.chance("membership.joint."+string(rune('0'+i)), 1, 2) {
			voters += " joint"
		}
		plan = append(plan, voters)
	}
	o.Cluster.Memberships = plan
	o.Run.Settle = true
	o.Workload.keepAsking(k, usual())
	t := o.Cluster.ElectionTimeout
	o.Run.Window = 60 * t
	o.Run.LivenessTimeouts = 60
	o.Workload.Interval, o.Workload.Pause = 0, k.duration("membership.pause", t/10, t/3)
	o.Workload.Clients = int(k.between("membership.clients", 2, 4))
	for i := range o.Workload.Classes {
		o.Workload.Classes[i] = workload.ClassAppend
	}
	o.Cluster.letJoin()
	return c
}

// letJoin raises limits, so that a server that joins catches up within a few election timeouts. It
// may be the only voter.
func (c *Cluster) letJoin() {
	c.MaxEntriesPerMessage, c.MaxBytesPerMessage, c.MaxInflightBytes = 64, 1<<20, 16<<20
	c.ChunkBytes = max(c.ChunkBytes, 300)
}

// keepAsking makes clients repeat lost operations, with the usual timeouts.
func (w *Workload) keepAsking(k knobs, p pace) {
	base := k.options(p).Workload
	w.GiveUpDropped, w.AttemptTimeout, w.OperationTimeout = false, base.AttemptTimeout, base.OperationTimeout
}
