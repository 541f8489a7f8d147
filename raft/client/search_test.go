package client

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// fakeCluster has one leader, which executes the commands of a session in order. Followers redirect, and other servers are silent.
type fakeCluster struct {
	leader    uint64
	followers []uint64
	requests  []inbox
	done      uint64            // the highest command that is executed or given up
	kept      map[uint64]uint64 // the predecessors of the commands that wait
	executed  bool
}

func (f *fakeCluster) SendRequest(server uint64, r *Request) {
	f.requests = append(f.requests, inbox{server: server, last: *r})
}
func (*fakeCluster) Completed(*Reply)         {}
func (*fakeCluster) Abandoned(uint64, Reason) {}

// serve handles the requests that are under way. Until the election is over, no server answers.
func (f *fakeCluster) serve(c *Client, now int64, elected bool) {
	requests := f.requests
	f.requests = nil
	for _, sent := range requests {
		r := sent.last
		reply := Reply{Client: r.Client, Seq: r.Seq, Attempt: r.Attempt, Status: ReplyOK, Leader: f.leader}
		switch {
		case !elected:
		case slices.Contains(f.followers, sent.server):
			reply.Status = ReplyRedirect
			c.HandleReply(now, &reply, f)
		case sent.server == f.leader && r.Kind == KindRead:
			c.HandleReply(now, &reply, f)
		case sent.server == f.leader:
			f.kept[r.Seq], f.done = r.Prev, max(f.done, r.Ack-1)
			for seq, prev := range f.kept {
				f.executed = f.executed || seq > f.done && prev <= f.done
			}
		}
	}
}

// waitForEffect returns how long commands are under way after the election, until one takes effect.
func waitForEffect(t *testing.T, cfg Config, f *fakeCluster, random *rand.Rand) (waited time.Duration) {
	const tick, limit = 10 * time.Millisecond, 20 * time.Second
	c := mustNew(t, cfg)
	giveSession(c)
	election, pause, reads := time.Duration(random.IntN(200))*tick, time.Duration(1+random.IntN(20))*tick, random.IntN(3)
	for now, next := time.Duration(0), time.Duration(0); !f.executed && waited < limit; now += tick {
		f.serve(c, int64(now), now >= election)
		c.Tick(int64(now), f)
		if now >= next && c.CanBegin(ReadLog) {
			read := ReadLog
			if random.IntN(3) < reads {
				read = ReadLeader
			}
			c.Begin(int64(now), read, nil, f)
			next = now + pause
		}
		if now >= election && c.firstCommand() != nil {
			waited += tick
		}
	}
	return waited
}

// However the times fall, a command reaches the leader together with those before it.
func TestACommandTakesEffectAmongSilentServers(t *testing.T) {
	for seed := range uint64(5000) {
		random := rand.New(rand.NewPCG(seed, 0))
		cfg, f := testConfig(), &fakeCluster{kept: map[uint64]uint64{}}
		cfg.Servers = []uint64{1, 2, 3, 4, 5, 6, 7, 8}[:2+random.IntN(7)]
		cfg.AttemptTimeout, cfg.OperationTimeout = time.Duration(15+random.IntN(16))*10*time.Millisecond, 500*time.Millisecond
		cfg.Window, cfg.Ways, cfg.Sticky, cfg.RetryDelay = 1+random.IntN(4), random.IntN(2) == 0, random.IntN(2) == 0, 0
		order := random.Perm(len(cfg.Servers))
		f.leader = cfg.Servers[order[0]]
		for _, i := range order[1:min(len(order), 1+random.IntN(3))] {
			f.followers = append(f.followers, cfg.Servers[i])
		}
		silent := len(cfg.Servers) - 1 - len(f.followers)
		allowed := time.Duration(2+2*silent) * cfg.AttemptTimeout
		if waited := waitForEffect(t, cfg, f, random); waited > allowed {
			t.Fatalf("seed %d: with %d silent servers and a window of %d, the client has waited for %v, more than %v", seed, silent, cfg.Window, waited, allowed)
		}
	}
}

// n1 has been replaced by n3, and does not know it. It is busy, unavailable or silent. The servers that follow it answer lookups first.
func TestALookupFindsTheLaterLeader(t *testing.T) {
	const replaced, leader, registry, tick = 1, 3, 100, int64(time.Millisecond)
	for _, tc := range []struct {
		name    string
		locate  Locate
		refusal ReplyStatus // of n1; 0 for silence
		lag     int64       // of the answers of n3 to lookups
	}{
		{"registry, busy", LocateRegistry, ReplyBusy, 0},
		{"servers, busy", LocateServers, ReplyBusy, 0},
		{"servers, silent", LocateServers, 0, 0},
		{"servers, n3 answers before the refusal", LocateServers, ReplyUnavailable, 0},
		{"servers, n3 answers after the refusal", LocateServers, ReplyUnavailable, 3 * tick},
	} {
		cfg := testConfig()
		cfg.Servers, cfg.Locate, cfg.Registries = []uint64{replaced, 2, leader}, tc.locate, []uint64{registry}
		c, e := mustNew(t, cfg), &sentRequests{}
		giveSession(c)
		c.routes.leader = replaced
		c.Begin(0, ReadLog, nil, e)
		reached, late := false, map[int64]Reply{} // by the time of arrival
		for now := int64(0); now < 3*int64(cfg.AttemptTimeout); now += tick {
			due := e.open
			e.open = nil
			if reply, ok := late[now]; ok {
				c.HandleReply(now, &reply, e)
			}
			for _, sent := range due {
				reply := Reply{Client: cfg.Client, Seq: sent.last.Seq, Attempt: sent.last.Attempt, Status: ReplyWho, Leader: replaced, Term: 1}
				if sent.server == leader || sent.server == registry {
					reply.Leader, reply.Term = leader, 2
				}
				switch {
				case sent.last.Kind == KindWho && sent.server == leader && tc.lag > 0:
					late[now+tc.lag] = reply
				case sent.last.Kind == KindWho:
					c.HandleReply(now, &reply, e)
				case sent.server == leader:
					reached = true
				case tc.refusal != 0:
					c.HandleReply(now, &Reply{Client: cfg.Client, Seq: reply.Seq, Attempt: reply.Attempt, Status: tc.refusal}, e)
				}
			}
			c.Tick(now, e)
		}
		if !reached {
			t.Errorf("%s: the command has not reached the leader", tc.name)
		}
	}
}
