package paxos_test

import (
	"slices"
	"testing"

	"raftsim/internal/paxos"
)

func TestFastQuorums(t *testing.T) {
	for n, fast := range map[int]int{1: 1, 3: 2, 4: 3, 5: 3, 7: 5} {
		g := newEPaxos(t, n)
		x := g.put(1, 0)
		var heard []int
		for server := 1; server <= n; server++ {
			heard = append(heard, server)
			g.deliver(about(x, heard...))
			if committed := g.servers[1].Get(x).Phase == paxos.Committed; committed != (server >= fast) {
				t.Errorf("%d of %d servers agree; committed: %v", server, n, committed)
			}
		}
	}
}

func TestMajorityOfSevenTakesTheSlowPath(t *testing.T) {
	g := newEPaxos(t, 7)
	x := g.put(1, 0)
	g.deliver(among(1, 2, 3, 4))
	g.tick()
	g.deliver(among(1, 2, 3, 4))
	g.wantEvent(1, paxos.SlowPath)
	g.wantCommit(4, x, false)
}

func TestCycleHasOneOrder(t *testing.T) {
	g := newEPaxos(t, 3)
	y, x := g.put(2, 0), g.put(1, 0)
	g.deliver(among(1, 2))
	g.deliver(among(1, 2, 3))
	for server := 1; server <= 3; server++ {
		g.wantEvent(server, paxos.Cycle)
		g.wantOrder(server, x, y)
	}
}

func TestOtherKeysDoNotWait(t *testing.T) {
	g := newEPaxos(t, 3)
	x, y, z := g.put(1, 0), g.put(1, 1), g.put(1, 0)
	g.deliver(about(z, 1, 2))
	g.deliver(about(y, 1, 2))
	g.wantOrder(1, y)
	g.deliver(about(x, 1, 2))
	g.wantOrder(1, y, x, z)
}

// Each case leads the recovery of n1's command x among five servers into one branch. y conflicts with x.
func TestRulesOfRecovery(t *testing.T) {
	// rivals lets x and y reach some servers first. No answer reaches their coordinators.
	rivals := func(g *group, x paxos.ID, withX []int, coordinator int, withY ...int) paxos.ID {
		y := g.put(coordinator, 0)
		g.deliver(only(paxos.PreAccept, x, withX...))
		g.deliver(only(paxos.PreAccept, y, withY...))
		return y
	}
	// waiting makes n2 wait for y, with the majority n2, n3, n4.
	waiting := func(g *group, x paxos.ID) {
		g.timeout(2)
		g.deliver(about(x, 2, 3, 4))
		g.wantEvent(2, paxos.Waits)
	}
	for _, c := range []struct {
		name  string
		event paxos.Event
		noop  bool
		play  func(g *group, x paxos.ID)
	}{
		{"1, commit", paxos.FoundCommit, false, func(g *group, x paxos.ID) {
			g.deliver(only(paxos.PreAccept, x, 2))
			g.mail = slices.DeleteFunc(g.mail, func(l letter) bool { return l.from == 2 })
			g.deliver(about(x, 1, 3, 4))
			g.timeout(2)
		}},
		{"1, vote", paxos.FoundVote, false, func(g *group, x paxos.ID) {
			rivals(g, x, []int{2}, 3)
			g.deliver(only(paxos.PreAccept, x, 3))
			g.deliver(only(paxos.PreAcceptOK, x, 1))
			g.deliver(only(paxos.Accept, x, 3))
			g.timeout(2)
		}},
		{"2", paxos.FoundCoordinator, true, func(g *group, x paxos.ID) {
			g.deliver(only(paxos.PreAccept, x, 2, 3))
			g.timeout(2)
			g.deliver(about(x, 1, 2, 3))
		}},
		{"3", paxos.FoundTooFew, true, func(g *group, x paxos.ID) {
			rivals(g, x, nil, 2)
			g.deliver(only(paxos.PreAccept, x, 2))
			g.timeout(2)
		}},
		{"5, no obstacle", paxos.FoundNoObstacle, false, func(g *group, x paxos.ID) {
			g.deliver(only(paxos.PreAccept, x, 2))
			g.timeout(2)
		}},
		{"5, committed obstacle", paxos.FoundCommittedObstacle, true, func(g *group, x paxos.ID) {
			g.deliver(about(rivals(g, x, []int{2}, 3), 3, 4, 5))
			g.timeout(2)
		}},
		{"5, pruned obstacle", paxos.FoundCommittedObstacle, true, func(g *group, x paxos.ID) {
			y := rivals(g, x, []int{2}, 3)
			for range 6 {
				g.put(3, 1)
			}
			if g.deliver(among(3, 4, 5)); g.servers[3].Get(y) != nil {
				g.t.Fatal("y is not pruned")
			}
			g.timeout(2)
		}},
		{"5, coordinator outside", paxos.FoundOutsideObstacle, true, func(g *group, x paxos.ID) {
			rivals(g, x, []int{2}, 5, 3)
			g.timeout(2)
		}},
		{"6, obstacle becomes a no-op", paxos.ObstaclesGone, false, func(g *group, x paxos.ID) {
			y := rivals(g, x, []int{2}, 3)
			waiting(g, x)
			g.timeout(3)
			g.deliver(about(y, 2, 3, 4))
		}},
		{"6, obstacle commits", paxos.ObstacleCommitted, true, func(g *group, x paxos.ID) {
			y := rivals(g, x, []int{2}, 3, 4, 5)
			answers := slices.Clone(g.mail)
			waiting(g, x)
			g.mail = answers
			g.deliver(only(paxos.PreAcceptOK, y, 3))
			g.deliver(only(paxos.Commit, y, 2))
		}},
		{"6, obstacle waits", paxos.ObstacleWaits, true, func(g *group, x paxos.ID) {
			y := rivals(g, x, []int{2}, 3, 4, 5)
			waiting(g, x)
			g.timeout(5)
			g.deliver(about(y, 2, 4, 5))
		}},
		{"6, late coordinator", paxos.LateCoordinator, true, func(g *group, x paxos.ID) {
			rivals(g, x, []int{2}, 3)
			waiting(g, x)
			g.deliver(about(x, 1, 2))
		}},
		{"6, late vote", paxos.LateVote, false, func(g *group, x paxos.ID) {
			rivals(g, x, []int{2}, 3)
			g.deliver(only(paxos.PreAccept, x, 3))
			g.deliver(only(paxos.PreAcceptOK, x, 1))
			waiting(g, x)
			g.deliver(about(x, 1, 2))
		}},
		{"6, late commit", paxos.LateCommit, false, func(g *group, x paxos.ID) {
			rivals(g, x, []int{2, 5}, 3)
			g.deliver(only(paxos.PreAcceptOK, x, 1))
			waiting(g, x)
			g.deliver(about(x, 1, 2))
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			g := newEPaxos(t, 5)
			x := g.put(1, 0)
			c.play(g, x)
			g.deliver(about(x, 2, 3, 4))
			g.wantEvent(2, c.event)
			g.wantCommit(2, x, c.noop)
		})
	}
}

// A server that has promised a high ballot reports the low one of its vote (Sutra 2019).
func TestOldVoteDoesNotLookNew(t *testing.T) {
	g := newEPaxos(t, 3)
	x, y := g.put(1, 0), g.put(2, 0)
	g.deliver(only(paxos.PreAccept, x, 2))
	g.deliver(only(paxos.PreAcceptOK, x, 1)) // only n1 votes for x with y
	g.timeout(2)
	g.deliver(func(l letter) bool { return about(x, 2, 3)(l) && l.kind != paxos.Commit })
	g.wantCommit(2, x, true)
	for range 3 {
		g.timeout(1)
	}
	g.deliver(about(x, 1, 3))
	g.wantCommit(1, x, true)
	if g.servers[1].Get(y) != nil {
		t.Error("n1 waits for a dependency of a no-op")
	}
}

// A server that is down does not make the logs of the others grow. It catches up by a snapshot, and keeps the key in
// which it is ahead.
func TestPruningAndSnapshot(t *testing.T) {
	g := newEPaxos(t, 3)
	own := g.put(3, 1)
	g.deliver(func(l letter) bool { return about(own, 2, 3)(l) && l.kind != paxos.Commit })
	for range 100 {
		g.put(1, 0)
		g.deliver(among(1, 2))
	}
	if held := g.servers[1].Held(); held != 4 {
		t.Errorf("n1 holds %d commands", held)
	}
	g.mail = nil
	for range 4 {
		g.tick()
		g.deliver(among(1, 2, 3))
	}
	g.wantEvent(3, paxos.Installed)
	g.wantOrder(3, own)
	g.start(3)
	if a, b := g.servers[1], g.servers[3]; a.Executed != b.Executed || a.Store.Hash() != b.Store.Hash() || a.Executed.Len() != 101 {
		t.Errorf("n1 has executed %v, and n3 %v", a.Executed, b.Executed)
	}
}
