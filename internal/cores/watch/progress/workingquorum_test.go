package progress

import (
	"math/bits"
	"math/rand/v2"
	"testing"
	"time"

	"raftsim/internal/cores/watch/facts"
	"raftsim/internal/cores/watch/facts/factstest"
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

// waitingClient is a client that waits for a command all the time.
type waitingClient struct {
	facts.Client
	id     uint64
	waits  workload.Waits
	awaits uint64 // the command that it waits for
}

func (c *waitingClient) ID() uint64             { return c.id }
func (c *waitingClient) Waits() workload.Waits  { return c.waits }
func (c *waitingClient) Awaits(seq uint64) bool { return seq == c.awaits }

// newWaitingRun returns the judge of a run with two clients that wait from the beginning.
func newWaitingRun() (*Judge, *factstest.CalmRun, []*waitingClient) {
	c, run := factstest.NewCluster()
	j := new(Judge)
	j.Reset(c)
	for _, n := range c.Nodes {
		j.AddServer(new(Server), n, nil)
	}
	clients := []*waitingClient{{id: 1}, {id: 2}}
	c.Clients = []facts.Client{clients[0], clients[1]}
	return j, run, clients
}

// pass lets both clients wait for so many seconds more.
func pass(r *factstest.CalmRun, j *Judge, clients []*waitingClient, seconds int) {
	for range seconds {
		r.Time = r.Time.Add(time.Second)
		for _, c := range clients {
			c.waits.Total += time.Second
		}
		j.TimeIs(r.Time)
	}
}

// A client may wait for answerTimeouts election timeouts since its last answer. A refusal by a busy
// leader is an answer if a command of any client took effect.
func TestWaitsAreBounded(t *testing.T) {
	found := func(j *Judge) int { return len(j.Config.Findings.All()) }
	j, run, clients := newWaitingRun()
	pass(run, j, clients, answerTimeouts)
	if found(j) != 0 {
		t.Errorf("reported after %v", run.Time)
	}
	if pass(run, j, clients, 1); found(j) != 1 {
		t.Errorf("%d reports after %v", found(j), run.Time)
	}

	j, run, clients = newWaitingRun()
	for seq := range uint64(5) {
		pass(run, j, clients, answerTimeouts-2)
		j.Checker.Executed(1, seq+1, 3, seq+1)
		pass(run, j, clients, 1)
		clients[0].waits.Answered, clients[1].waits.Busy = run.Time, run.Time
	}
	if found(j) != 0 {
		t.Errorf("reported although one client was answered, and the other one refused while a command took effect: %v", j.Config.Findings.All())
	}
	for range 5 {
		pass(run, j, clients, answerTimeouts-1)
		clients[0].waits.Busy, clients[1].waits.Busy = run.Time, run.Time
	}
	if found(j) != 1 {
		t.Errorf("%d reports although a leader refuses all clients as busy", found(j))
	}

	for awaited, want := range map[uint64]int{1: 0, 2: 1} {
		j, run, clients = newWaitingRun()
		for range 3 {
			pass(run, j, clients, answerTimeouts-1)
			for _, c := range clients {
				c.awaits = awaited
				j.TookEffect(c.id, 2)
			}
		}
		if found(j) != want {
			t.Errorf("%d reports, want %d: command 2 takes effect while clients wait for command %d", found(j), want, awaited)
		}
	}
}

// Clients that wait long for each answer need more time to find the leader.
func TestLongAttemptsNeedTime(t *testing.T) {
	const attempt = 20 // seconds
	j, run, clients := newWaitingRun()
	j.Config.AttemptTimeout = attempt * time.Second
	j.waits.reset(j)
	const patience = answerTimeouts - askedServers + askedServers*attempt
	if pass(run, j, clients, patience); len(j.Config.Findings.All()) != 0 {
		t.Errorf("reported after %v", run.Time)
	}
	if pass(run, j, clients, attempt); len(j.Config.Findings.All()) != 1 {
		t.Errorf("%d reports after %v", len(j.Config.Findings.All()), run.Time)
	}
}

// A server that did not work all the time does not belong to a working quorum.
func TestServersMustWorkAllTheTime(t *testing.T) {
	for name, disturb := range map[string]func(n *Server){
		"a disk stalled":     func(n *Server) { n.Health.Disturbed(sim.Time(5 * time.Second)) },
		"a disk was damaged": func(n *Server) { n.Health.Damaged = true },
	} {
		j, run, clients := newWaitingRun()
		disturb(j.servers[0])
		disturb(j.servers[1])
		pass(run, j, clients, answerTimeouts+2)
		if found := j.Config.Findings.All(); len(found) > 0 {
			t.Errorf("%s: %v", name, found)
		}
	}
}

// Judging waits allocates nothing in a run that reuses the memory of one before.
func TestWaitsAllocateNothing(t *testing.T) {
	j, run, clients := newWaitingRun()
	pass(run, j, clients, 2)
	// So that a quorum is looked for in vain.
	j.servers[0].Health.Damaged, j.servers[1].Health.Damaged = true, true
	if n := testing.AllocsPerRun(100, func() { pass(run, j, clients, 1) }); n != 0 {
		t.Errorf("%v allocations per sample", n)
	}
}
