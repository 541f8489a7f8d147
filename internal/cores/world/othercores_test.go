package world_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/internal/run/contract"
	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/scenarios"
	"raftsim/sim"
)

// These tests have cores that differ from the built-in one in a way that the checkers must tell from a bug.

// plain has the features of the built-in core, and no promise beyond the paper.
func plain() *server.Abilities {
	can := server.AllAbilities()
	can.FastCatchUp, can.Strict = false, false
	return &can
}

// withoutFaults makes a case calm, with three servers.
func withoutFaults(c *scenarios.Case) {
	c.Options, c.Base = scenarios.Defaults(), scenarios.Base{}
	c.Options.Workload.Application = "kv"
}

func hasRule(res *scenarios.Result, prefix string) bool {
	return slices.ContainsFunc(res.Violations, func(v checker.Violation) bool { return strings.HasPrefix(v.Signature(), prefix) })
}

// echoingCore sends further messages. more gets each message that arrives.
type echoingCore struct {
	*buggyCore
	more    func(m *raft.Message) []raft.Message
	waiting []raft.Message
}

func newEchoing(more func(m *raft.Message) []raft.Message) server.NewCore {
	return func(cfg raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
		core, err := bug{}.newCore(cfg, now, initial)
		return &echoingCore{buggyCore: core.(*buggyCore), more: more}, err
	}
}

func (c *echoingCore) Step(now int64, m *raft.Message) error {
	c.waiting = append(c.waiting, c.more(m)...)
	return c.buggyCore.Step(now, m)
}

func (c *echoingCore) HasReady() bool { return len(c.waiting) > 0 || c.buggyCore.HasReady() }

func (c *echoingCore) Ready() *raft.Ready {
	rd := c.buggyCore.Ready()
	rd.Messages, c.waiting = slices.Concat(rd.Messages, c.waiting), nil
	return rd
}

// A leader that answers each response with a heartbeat begins a loop in each interval.
func TestStormEndsItsRun(t *testing.T) {
	again := func(m *raft.Message) []raft.Message {
		if m.Type != raft.MsgHeartbeatResp {
			return nil
		}
		return []raft.Message{{Type: raft.MsgHeartbeat, From: m.To, To: m.From, Term: m.Term, Round: m.Round}}
	}
	b := newSeedSearch(t, scenarios.Scenario{NewCore: newEchoing(again), Abilities: plain()})
	b.change = func(c *scenarios.Case) {
		withoutFaults(c)
		c.Options.Run.EarlyEnd, c.Options.Network.Delay = false, c.Options.Cluster.HeartbeatInterval/10
	}
	res := b.run(1)
	at := slices.IndexFunc(res.Violations, func(v checker.Violation) bool { return v.Identity() == "BOUND/message-storm: of the message heartbeat" })
	if at < 0 {
		t.Fatalf("%v %v", res.Verdict, res.Violations)
	}
	v := res.Violations[at]
	if !regexp.MustCompile(`^n\d has sent n\d .* heartbeat`).MatchString(v.Detail) {
		t.Errorf("the report does not name the servers and the message: %s", v.Detail)
	}
	if res.Steps != v.Step || res.Steps > 100_000 {
		t.Errorf("the storm is found in step %d, and the run ends in step %d", v.Step, res.Steps)
	}
}

// The leader keeps one loop with each follower. Duplicates of its messages begin further loops, but only a few.
func TestDuplicatesMakeNoStorm(t *testing.T) {
	const loopRound, most = 3, 5 * 10_000 // five times the length of a storm
	echoes := 0
	again := func(m *raft.Message) []raft.Message {
		if m.Type != raft.MsgHeartbeatResp || m.Round != loopRound || echoes == most {
			return nil
		}
		echoes++
		return []raft.Message{{Type: raft.MsgHeartbeat, From: m.To, To: m.From, Term: m.Term, Round: m.Round}}
	}
	b := newSeedSearch(t, scenarios.Scenario{NewCore: newEchoing(again), Abilities: plain()})
	b.change = func(c *scenarios.Case) {
		withoutFaults(c)
		n, delay := &c.Options.Network, c.Options.Cluster.HeartbeatInterval/10
		c.Options.Run.EarlyEnd, n.Delay, n.Doubled, n.DoubledDelay = false, delay, sim.Ratio{Num: 1, Den: 2}, delay
	}
	// The added heartbeats lack the commit index, which breaks another rule.
	res := b.run(1)
	hasStorm := slices.ContainsFunc(res.Violations, func(v checker.Violation) bool { return v.Signature() == "BOUND/message-storm" })
	if hasStorm || echoes < most/50 {
		t.Errorf("after %d echoes, the run has a storm: %v", echoes, hasStorm)
	}
}

// A burst of equal messages, each duplicated by the network, gets a burst of equal responses.
func TestBurstIsNoStorm(t *testing.T) {
	const burst = 12_000
	sendBurst := func(w *buggyCore, rd *raft.Ready) {
		if !w.skipped && slices.ContainsFunc(rd.Messages, func(m raft.Message) bool { return m.Type == raft.MsgHeartbeat }) {
			w.skipped = true
			repeating(raft.MsgHeartbeat, burst)(w, rd)
		}
	}
	b := newSeedSearch(t, scenarios.Scenario{NewCore: bug{ready: sendBurst}.newCore, Abilities: plain()})
	b.change = func(c *scenarios.Case) {
		withoutFaults(c)
		c.Base.Noisy = true
		c.Options.Network.Doubled, c.Options.Network.DoubledDelay = sim.Ratio{Num: 1, Den: 1}, c.Options.Network.Delay
	}
	if res := b.run(1); res.Verdict != scenarios.Pass || res.Counts.Messages[raft.MsgHeartbeatResp] < 2*burst {
		t.Errorf("%v %v, after %d responses", res.Verdict, res.Violations, res.Counts.Messages[raft.MsgHeartbeatResp])
	}
}

// resigningCore stops leading in the call that appends each tenth entry.
type resigningCore struct{ *buggyCore }

func (c resigningCore) Propose(now int64, data []byte) (index, term uint64, err error) {
	index, term, err = c.buggyCore.Propose(now, data)
	if err == nil && index%10 == 0 {
		_ = c.Raft.Step(now, &raft.Message{Type: raft.MsgHeartbeatResp, From: c.id%3 + 1, To: c.id, Term: term + 1})
	}
	return index, term, err
}

// The last entry of a leader is its own. An entry that it makes up after it has stepped down is not.
func TestLeaderStepsDownAsItAppends(t *testing.T) {
	makeUp := func(w *buggyCore, rd *raft.Ready) {
		st := w.Raft.Status()
		if st.Role == raft.StateLeader || st.LastIndex%10 != 0 || st.LastTerm == st.Term {
			w.skipped = false
			return
		}
		if w.skipped && len(rd.Entries) == 0 && rd.Ticket != 0 { // the checkers have seen it as a follower
			rd.Entries = []raft.Entry{{Index: st.LastIndex + 1, Term: st.LastTerm}}
		}
		w.skipped = true
	}
	for _, b := range []bug{{}, {ready: makeUp}} {
		newCore := func(cfg raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
			core, err := b.newCore(cfg, now, initial)
			return resigningCore{core.(*buggyCore)}, err
		}
		search := newSeedSearch(t, scenarios.Scenario{NewCore: newCore, Abilities: plain()})
		search.change = withoutFaults
		res, isWrong := search.run(1), b.ready != nil
		if hasRule(res, "LM/entry-not-of-leader") != isWrong || !isWrong && (hasRule(res, "LM/") || res.Counts.StepDowns == 0) {
			t.Errorf("makes up an entry: %v; %d leaders have stepped down; %v", isWrong, res.Counts.StepDowns, res.Violations)
		}
	}
}

// leaderReadCore answers reads only while it leads.
type leaderReadCore struct{ *buggyCore }

func (c leaderReadCore) ReadIndex(now int64, context uint64, lease bool) error {
	if c.Raft.Status().Role != raft.StateLeader {
		return raft.ErrNotLeader
	}
	return c.buggyCore.ReadIndex(now, context, lease)
}

func newLeaderReadSearch(t *testing.T, b bug) *seedSearch {
	can := plain()
	can.ReadIndex, can.LeaderReads = false, true
	return newSeedSearch(t, scenarios.Scenario{Abilities: can, NewCore: func(cfg raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
		core, err := b.newCore(cfg, now, initial)
		return leaderReadCore{core.(*buggyCore)}, err
	}})
}

func TestReadsOnTheLeaderAlone(t *testing.T) {
	search := newLeaderReadSearch(t, bug{})
	var reads uint64
	var untried contract.Untried
	for seed := range uint64(20) {
		res := search.run(seed + 1)
		if res.Verdict != scenarios.Pass {
			t.Errorf("seed %d: %v %v", seed+1, res.Verdict, res.Violations)
		}
		reads, untried = reads+res.Counts.Reads, untried|res.Untried
	}
	if reads == 0 || untried != contract.UntriedFollowerReads {
		t.Errorf("%d reads outside the log; left out: %v", reads, untried.Names())
	}
}

func TestStaleReadsOfTheLeaderAloneAreFound(t *testing.T) {
	search := newLeaderReadSearch(t, bug{read: func(*buggyCore, bool) bool { return true }})
	search.change = readOften
	search.expect([]string{"LIN/read-without-quorum", "LIN/read-behind-commit", "LIN/not-linearizable"}, []string{"LIN/"})
}
