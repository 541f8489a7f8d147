package paxos_test

import (
	"testing"

	"raftsim/internal/paxos"
)

func settled(t *testing.T, n int) *group {
	g := newSDPaxos(t, n)
	for range 2 {
		g.tick()
		g.deliver(func(letter) bool { return true })
	}
	return g
}

// The coordinator n2 has the answers of a majority to its command. Only the sequencer and it hold the slot.
func TestWhenASlotCounts(t *testing.T) {
	for n, counts := range map[int]bool{3: true, 4: false, 5: true, 7: false} {
		g := settled(t, n)
		x := g.put(2, 0)
		g.deliver(func(l letter) bool { return l.id == x || among(1, 2)(l) })
		if answered := g.servers[2].answers > 0; answered != counts {
			t.Errorf("%d servers: answered: %v", n, answered)
		}
	}
}

func TestSlotOfTheSequencerNeedsAMajority(t *testing.T) {
	g := settled(t, 5)
	x := g.put(1, 0)
	g.deliver(func(l letter) bool { return l.id == x || among(1, 2)(l) })
	if g.servers[1].answers > 0 {
		t.Error("the sequencer answers with a slot of two servers")
	}
	if g.deliver(among(1, 3)); g.servers[1].answers == 0 {
		t.Error("the sequencer does not answer with a slot of three servers")
	}
}

// The coordinator and the sequencer are lost together. The answered write stays before a later one.
func TestHolesGoToTheSilentServer(t *testing.T) {
	g := settled(t, 5)
	x := g.put(5, 0)
	g.deliver(func(l letter) bool { return l.id == x && l.to != 2 && l.kind != paxos.Commit || among(1, 5)(l) })
	g.wantEvent(5, paxos.AnsweredWithTwo)
	g.timeout(2)
	y := g.put(2, 0)
	g.deliver(among(2, 3, 4))
	g.wantEvent(2, paxos.FilledHoles)
	g.wantOrder(2)
	g.timeout(2)
	g.deliver(among(2, 3, 4))
	g.wantEvent(2, paxos.FoundVote)
	g.wantOrder(2, x, y)
}

// The old sequencer still gives slots, but the answers to the command tell its coordinator of the new view.
func TestSlotOfAReplacedSequencerDoesNotCount(t *testing.T) {
	g := settled(t, 5)
	g.timeout(2)
	g.deliver(among(2, 3, 4))
	x := g.put(5, 0)
	g.deliver(among(1, 5))
	g.deliver(func(l letter) bool { return l.id == x })
	g.wantCommit(5, x, false)
	if g.servers[5].answers > 0 {
		t.Error("n5 answers with a slot that the new sequencer does not know of")
	}
	g.deliver(func(letter) bool { return true })
	g.wantOrder(5, x)
}

// A command that no voter has accepted becomes a no-op, and its slot does not hold up later ones.
func TestSlotWithoutACommand(t *testing.T) {
	g := settled(t, 5)
	x := g.put(5, 0)
	g.deliver(only(paxos.Accept, x, 1))
	g.deliver(among(1, 2, 3, 4))
	y := g.put(2, 0)
	g.deliver(among(1, 2, 3, 4))
	g.timeout(2)
	g.deliver(about(x, 2, 3, 4))
	g.wantEvent(2, paxos.FoundNothing)
	g.wantOrder(2, y)
}

// The old sequencer gets a snapshot whose slots have another order than its own. Its last slot names no new command.
func TestOldSlotsBehindASnapshotInventNoCommand(t *testing.T) {
	g := settled(t, 3)
	for range 6 {
		g.put(1, 1)
	}
	g.deliver(only(paxos.Accept, g.put(3, 1), 1, 2))
	g.timeout(2)
	g.deliver(among(2, 3))
	for range 5 {
		g.put(2, 1)
		g.deliver(among(2, 3))
	}
	g.servers[2].SendSnapshot(1)
	g.deliver(func(l letter) bool { return l.kind == paxos.Snapshot })
	g.wantEvent(1, paxos.Installed)
	if g.timeout(1); g.servers[1].High[3] != 1 {
		t.Errorf("n3 has proposed one command, and n1 knows of %v", g.servers[1].High)
	}
}
