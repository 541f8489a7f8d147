package world

import (
	"slices"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/internal/run/contract"
	"raftsim/raft"
	"raftsim/raft/client"
	"raftsim/raft/front"
	"raftsim/raft/server"
)

// newFindings returns the signatures of the violations since the last call.
func (p *play) newFindings() (signatures []string) {
	for _, v := range p.stage.Findings.All() {
		signatures = append(signatures, v.Signature())
	}
	p.stage.Findings.Reset()
	return signatures
}

// firstOperation is a meter that keeps the first operation with an answer.
type firstOperation struct{ contract.Metered }

func (f *firstOperation) Operation(o contract.Metered) {
	if f.Seq == 0 && !o.Unknown {
		f.Metered = o
	}
}

func (f *firstOperation) Ended(client.Counters) {}

// The judge of routes compares the actions of servers and fronts on a request with their knowledge.
func TestWaysAreJudged(t *testing.T) {
	done := new(firstOperation)
	p := newPlay(t, func(c *Config) {
		c.Routing = Routing{Strategy: StrategyBalancer, Fronts: 1, Front: front.Config{KeepAlive: playTimeout, Patience: playTimeout, Queue: 4}}
		c.Meter = done
	}).runCleanly()
	lead := p.status(1).Lead
	leader, follower, other := p.nodes[lead-1].watch, p.nodes[lead%3].watch, p.nodes[(lead+1)%3].watch
	elsewhere := p.nodes[(lead+1)%3].id
	const seq = 1 << 20 // a number that no operation of the run has
	r := &client.Request{Kind: client.KindCommand, Client: done.Client, Seq: seq, Attempt: 1, Session: 1, Prev: done.Seq, Ack: 1}
	open := &client.Request{Kind: client.KindOpen, Client: r.Client, Seq: seq + 7, Attempt: 1}
	first, later := *r, *r
	first.Seq, first.Prev = seq+8, seq+7 // in the session that open opens
	later.Seq, later.Prev = seq+9, seq+8
	forwarded := *r
	forwarded.Seq, forwarded.Hops = seq+1, 1
	f := p.fronts[0]
	f.watch.BeaconArrived(&client.Beacon{Leader: lead, Term: 99})
	ok := client.Reply{Client: r.Client, Seq: seq, Attempt: 1, Status: client.ReplyOK, Session: 1}
	named, misnamed := ok, ok
	named.Leader, misnamed.Leader = lead, elsewhere
	redirect := &client.Reply{Client: r.Client, Seq: seq, Attempt: 1, Status: client.ReplyRedirect, Leader: lead}
	busy := &client.Reply{Client: r.Client, Seq: seq, Attempt: 1, Status: client.ReplyBusy}
	for _, tc := range []struct {
		name string
		do   func()
		want string
	}{
		{"passed on", func() { follower.RequestArrived(r); follower.RequestForwarded(lead, r); follower.RequestHandled(r) }, ""},
		{"refused", func() { follower.RequestArrived(r); follower.ReplySent(redirect); follower.RequestHandled(r) }, ""},
		{"refused with free places", func() { follower.RequestArrived(r); follower.ReplySent(busy); follower.RequestHandled(r) }, "LIVE/stopped-below-limit"},
		{"passed on to somebody else", func() { follower.RequestArrived(r); follower.RequestForwarded(elsewhere, r) }, "ROUTE/forwarded-elsewhere"},
		{"passed on twice", func() { follower.RequestArrived(&forwarded); follower.RequestForwarded(lead, &forwarded) }, "ROUTE/forwarded-twice"},
		{"dropped", func() { follower.RequestArrived(r); follower.RequestHandled(r) }, "ROUTE/request-swallowed"},
		{"the first of a session, dropped", func() {
			follower.RequestArrived(open)
			follower.RequestArrived(&first)
			follower.RequestHandled(&first)
		}, "ROUTE/request-swallowed"},
		{"one that waits for that", func() { follower.RequestArrived(&later); follower.RequestHandled(&later) }, ""},
		{"dropped by who got it from another", func() { follower.RequestArrived(&forwarded); follower.RequestHandled(&forwarded) }, "ROUTE/request-swallowed"},
		{"kept by the leader", func() { leader.RequestArrived(r); leader.RequestHandled(r) }, ""},
		{"answered", func() { follower.ReplySent(&ok) }, ""},
		{"answered, with the leader", func() { follower.ReplySent(&named) }, ""},
		{"answered, with somebody else for the leader", func() { follower.ReplySent(&misnamed) }, "ROUTE/named-elsewhere"},
		{"answered by another", func() { other.ReplySent(&ok) }, "ROUTE/answered-by-another"},
		{"sent to the leader", func() { follower.ReplySent(&client.Reply{Status: client.ReplyRedirect, Leader: lead}) }, ""},
		{"sent elsewhere", func() { follower.ReplySent(&client.Reply{Status: client.ReplyRedirect, Leader: elsewhere}) }, "ROUTE/named-elsewhere"},
		{"told of somebody else", func() { follower.ReplySent(&client.Reply{Status: client.ReplyWho, Leader: elsewhere}) }, "ROUTE/named-elsewhere"},
		{"balanced", func() { f.watch.RequestSent(lead, r) }, ""},
		{"balanced elsewhere", func() { f.watch.RequestSent(elsewhere, r) }, "ROUTE/balanced-elsewhere"},
		{"a front fails", func() { f.callFront(func() { panic("front: too much") }) }, "CRASH/panic-front-too-much"},
	} {
		p.newFindings()
		tc.do()
		// These replies are made up, and have only the fields that say where they go.
		found := slices.DeleteFunc(p.newFindings(), func(s string) bool { return strings.HasSuffix(s, "-untrue") })
		if got := strings.Join(found, " "); got != tc.want {
			t.Errorf("%s: found %q, want %q", tc.name, got, tc.want)
		}
	}
	defer func() {
		if recover() == nil {
			t.Error("a panic of the harness was taken for one of a front")
		}
	}()
	f.callFront(func() { f.SendReply(nil) })
}

// silentLeader is a core that leads without sending heartbeats.
type silentLeader struct{ *raft.Raft }

func (m silentLeader) Ready() *raft.Ready {
	rd := *m.Raft.Ready()
	if m.Status().Role == raft.StateLeader && m.Status().Commit > 5 {
		rd.Messages = nil
	}
	return &rd
}

// A running leader that sends nothing is found. A leader without followers need not send anything.
func TestSilentLeaderIsFoundOut(t *testing.T) {
	for _, servers := range []int{3, 1} {
		p := newPlay(t, func(c *Config) {
			c.Servers, c.Raft.DisableCheckQuorum = servers, true
			c.NewCore = func(cfg raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
				core, err := raft.New(cfg, now, initial)
				return silentLeader{core}, err
			}
		}).run()
		found := slices.ContainsFunc(p.stage.Findings.All(), func(v checker.Violation) bool { return v.Signature() == "LIVE/silent-leader" })
		if found != (servers > 1) {
			t.Errorf("%d servers: found %v: %v", servers, found, p.outcome.Violations)
		}
	}
}
