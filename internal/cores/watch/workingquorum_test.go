package watch

import (
	"math/bits"
	"math/rand/v2"
	"testing"
	"time"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// connected finds a group exactly if there is one: a search through all groups agrees.
func TestConnected(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 5000 {
		servers, size := 1+r.IntN(9), 1+r.IntN(6)
		var links [32]uint32
		for a := 1; a <= servers; a++ {
			for b := 1; b < a; b++ {
				if r.IntN(3) > 0 {
					links[a] |= 1 << b
					links[b] |= 1 << a
				}
			}
		}
		complete := func(group uint32) bool {
			for rest := group; rest != 0; rest &= rest - 1 {
				if id := bits.TrailingZeros32(rest); group&^links[id] != 1<<id {
					return false
				}
			}
			return bits.OnesCount32(group) == size
		}
		all := uint32(1)<<(servers+1) - 2
		exists := false
		for group := uint32(0); group <= all && !exists; group += 2 {
			exists = complete(group)
		}
		if got := connected(&links, all, size); got != 0 && !complete(got) || got != 0 != exists {
			t.Fatalf("%d of %d servers with links %b: found %b, and there is a group: %v", size, servers, links, got, exists)
		}
	}
}

// calmRun is a run with three voters in which only the time changes.
type calmRun struct{ clock }

func (calmRun) ReliableSince(sim.ProcID, sim.ProcID) sim.Time { return 0 }
func (calmRun) CutSince(sim.ProcID, sim.ProcID) sim.Time      { return sim.Never }
func (calmRun) MembershipSettled() bool                       { return true }
func (calmRun) Leader() sim.ProcID                            { return 0 }
func (calmRun) Voters() faults.Side                           { return faults.SideOf(1, 2, 3) }

// runningHost is a server that works.
type runningHost struct{ Host }

func (runningHost) Running() bool { return true }
func (runningHost) Paused() bool  { return false }

// waitingClient is a client that waits for a command all the time.
type waitingClient struct {
	Client
	id     uint64
	waits  workload.Waits
	awaits uint64 // the command that it waits for
}

func (c *waitingClient) ID() uint64             { return c.id }
func (c *waitingClient) Waits() workload.Waits  { return c.waits }
func (c *waitingClient) Awaits(seq uint64) bool { return seq == c.awaits }

// newWaitingRun returns the watcher of a run with two clients that wait from the beginning.
func newWaitingRun() (*Watcher, *calmRun, []*waitingClient) {
	run := &calmRun{}
	w := &Watcher{run: run, findings: new(checker.Findings), config: Config{Abilities: server.AllAbilities(), Raft: raft.Config{ElectionTimeout: time.Second}}}
	for id := range sim.ProcID(3) {
		w.servers = append(w.servers, &Server{watcher: w, host: runningHost{}, proc: id + 1, id: uint64(id + 1)})
	}
	clients := []*waitingClient{{id: 1}, {id: 2}}
	for _, c := range clients {
		w.AddClient(c)
	}
	w.progress.reset(w)
	return w, run, clients
}

// pass lets both clients wait for so many seconds more.
func (r *calmRun) pass(w *Watcher, clients []*waitingClient, seconds int) {
	for range seconds {
		r.now = r.now.Add(time.Second)
		for _, c := range clients {
			c.waits.Total += time.Second
		}
		w.updateTime()
	}
}

// A client may wait for answerTimeouts election timeouts since its last answer. A refusal by a busy
// leader is an answer if a command of any client took effect.
func TestWaitsAreBounded(t *testing.T) {
	found := func(w *Watcher) int { return len(w.findings.All()) }
	w, run, clients := newWaitingRun()
	run.pass(w, clients, answerTimeouts)
	if found(w) != 0 {
		t.Errorf("reported after %v", run.now)
	}
	if run.pass(w, clients, 1); found(w) != 1 {
		t.Errorf("%d reports after %v", found(w), run.now)
	}

	w, run, clients = newWaitingRun()
	for seq := range uint64(5) {
		run.pass(w, clients, answerTimeouts-2)
		w.judges.Executed(1, seq+1, 3, seq+1)
		run.pass(w, clients, 1)
		clients[0].waits.Answered, clients[1].waits.Busy = run.now, run.now
	}
	if found(w) != 0 {
		t.Errorf("reported although one client was answered, and the other one refused while a command took effect: %v", w.findings.All())
	}
	for range 5 {
		run.pass(w, clients, answerTimeouts-1)
		clients[0].waits.Busy, clients[1].waits.Busy = run.now, run.now
	}
	if found(w) != 1 {
		t.Errorf("%d reports although a leader refuses all clients as busy", found(w))
	}

	for awaited, want := range map[uint64]int{1: 0, 2: 1} {
		w, run, clients = newWaitingRun()
		for range 3 {
			run.pass(w, clients, answerTimeouts-1)
			for _, c := range clients {
				c.awaits = awaited
				w.tookEffect(c.id, 2)
			}
		}
		if found(w) != want {
			t.Errorf("%d reports, want %d: command 2 takes effect while clients wait for command %d", found(w), want, awaited)
		}
	}
}

// Clients that wait long for each answer need more time to find the leader.
func TestLongAttemptsNeedTime(t *testing.T) {
	const attempt = 20 // seconds
	w, run, clients := newWaitingRun()
	w.config.AttemptTimeout = attempt * time.Second
	w.progress.reset(w)
	const patience = answerTimeouts - askedServers + askedServers*attempt
	if run.pass(w, clients, patience); len(w.findings.All()) != 0 {
		t.Errorf("reported after %v", run.now)
	}
	if run.pass(w, clients, attempt); len(w.findings.All()) != 1 {
		t.Errorf("%d reports after %v", len(w.findings.All()), run.now)
	}
}

// A server that did not work all the time does not belong to a working quorum.
func TestServersMustWorkAllTheTime(t *testing.T) {
	for name, disturb := range map[string]func(n *Server){
		"a disk stalled":     func(n *Server) { n.DiskDisturbed(sim.Time(5 * time.Second)) },
		"a disk was damaged": func(n *Server) { n.health.damaged = true },
	} {
		w, run, clients := newWaitingRun()
		disturb(w.servers[0])
		disturb(w.servers[1])
		run.pass(w, clients, answerTimeouts+2)
		if found := w.findings.All(); len(found) > 0 {
			t.Errorf("%s: %v", name, found)
		}
	}
}

// Judging waits allocates nothing in a run that reuses the memory of one before.
func TestWaitsAllocateNothing(t *testing.T) {
	w, run, clients := newWaitingRun()
	run.pass(w, clients, 2)
	// So that a quorum is looked for in vain.
	w.servers[0].health.damaged, w.servers[1].health.damaged = true, true
	if n := testing.AllocsPerRun(100, func() { run.pass(w, clients, 1) }); n != 0 {
		t.Errorf("%v allocations per sample", n)
	}
}
