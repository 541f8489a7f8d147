package scenarios

import (
	"fmt"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/internal/dev/testlevel"
	"raftsim/raft"
	"raftsim/raft/client"
	"raftsim/raft/server"
)

// neverElects does not stand for election.
type neverElects struct{ *raft.Raft }

func (neverElects) Deadline() int64 { return raft.NoDeadline }
func (neverElects) Campaign(int64)  {}

// neverCommits does not hear that a follower has its entries. As a single voter, it loses all commands.
type neverCommits struct{ *raft.Raft }

func (c neverCommits) Step(now int64, m *raft.Message) error {
	if m.Type == raft.MsgAppResp {
		return nil
	}
	return c.Raft.Step(now, m)
}

func (c neverCommits) Propose(now int64, data []byte) (index, term uint64, err error) {
	if c.Status().Commit > 0 {
		return 0, 0, raft.ErrProposalDropped
	}
	return c.Raft.Propose(now, data)
}

// neverReads takes each read and forgets it.
type neverReads struct{ *raft.Raft }

func (neverReads) ReadIndex(int64, uint64, bool) error { return nil }

// deadRafts are Rafts that lack one ability. needs reports whether the correct Raft has used it.
var deadRafts = []struct {
	name  string
	wrap  func(*raft.Raft) server.Core
	needs func(answered []uint64) bool
}{
	{"never-elects", func(r *raft.Raft) server.Core { return neverElects{r} }, answersCommands},
	{"never-commits", func(r *raft.Raft) server.Core { return neverCommits{r} }, answersCommands},
	{"never-reads", func(r *raft.Raft) server.Core { return neverReads{r} }, func(answered []uint64) bool {
		return answered[client.ReadLeader]+answered[client.ReadLease]+answered[client.ReadFollower] > 0
	}},
}

func answersCommands(answered []uint64) bool { return answered[client.ReadLog] > 0 }

// strainingOptions has values for each option that an exemption depends on.
var strainingOptions = []string{
	"network.bandwidth=2000|5000|50000", "network.delay=1ms|20ms|100ms", "network.doubled=1", "network.lost=3/5",
	"disk.sync_per_byte=10us|500us|2500us", "disk.sync_latency=20ms|200ms", "disk.slow=1 disk.slow_min=200ms disk.slow_max=1s",
	"cluster.step_cost=100us|1ms|3ms|5ms", "cluster.apply_cost=1ms|20ms|50ms", "cluster.async_apply=true cluster.apply_delay=50ms", "cluster.apply_batch=1|1000",
	"cluster.pre_vote=false", "cluster.lease_reads=false cluster.check_quorum=false", "cluster.pipeline=false", "cluster.max_entries_per_message=1",
	"cluster.chunk_bytes=1|8", "cluster.spares=3|20", "cluster.max_waiting=1|2", "cluster.max_uncommitted=1", "cluster.max_reads=1|8", "cluster.nodes=1|2|3|5",
	"workload.attempt_timeout=2ms|20ms|400ms", "workload.clients=1|12|30", "workload.window=1|8", "workload.final_reads=false", "workload.read_leader=1",
	"faults.clock_drift=900000", "run.liveness_timeouts=4|14", "run.decode_disks=false",
}

// drawStrainedCase draws a seed of a scenario with a short window and up to four straining options. The
// options may contradict each other.
func drawStrainedCase(t *testing.T, cat *Catalogue, number uint64) (c *Case, command string) {
	w := knobs{number}.words("dead")
	one := func(of []string) string { return of[w.Below(uint64(len(of)))] }
	scenario := one([]string{"calm", "calm", "partitions", "crashes", "mixed", "routing", "membership", "clocks", "damage", "harsh", "limits"})
	set := "run.window=" + one([]string{"300ms", "1s", "3s"})
	for range 1 + w.Below(4) {
		options := one(strainingOptions)
		at := strings.LastIndex(options, "=") + 1
		set += " " + options[:at] + one(strings.Split(options[at:], "|"))
	}
	return caseWith(t, cat, scenario, number, set), fmt.Sprintf("%s seed %d with %s", scenario, number, set)
}

// No options let a Raft pass that cannot do what the correct Raft does with them. A Raft that commits
// nothing does not pass even if all its violations are known.
func TestDeadRafts(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	var dead []Scenario
	for _, d := range deadRafts {
		dead = append(dead, Scenario{Name: d.name, Doc: "a dead Raft", Make: makeCalm, NewCore: func(cfg raft.Config, now int64, in raft.InitialState) (server.Core, error) {
			r, err := raft.New(cfg, now, in)
			return d.wrap(r), err
		}})
	}
	cat, runner := builtinRunner(t, dead...)
	sets, verdicts := testlevel.Size(20, 500), make([][Violation + 1]int, len(deadRafts))
	tried := func(i int) int { return verdicts[i][Pass] + verdicts[i][Inconclusive] + verdicts[i][Violation] }
	for number := uint64(1); tried(0) < sets || tried(1) < sets || tried(2) < sets; number++ {
		c, what := drawStrainedCase(t, cat, number)
		correct, err := runner.Run(c, RunOptions{})
		if err != nil {
			if number > uint64(10*sets) {
				t.Fatalf("%s: %v", what, err)
			}
			continue
		}
		if correct.Verdict == Violation {
			t.Logf("the correct Raft, %s: %v", what, correct.Violations[0])
		}
		for i, d := range deadRafts {
			if tried(i) == sets || !d.needs(correct.Counts.ReadsBy[:]) {
				continue
			}
			c.Scenario = d.name
			res, err := runner.Run(c, RunOptions{})
			if err != nil {
				t.Fatalf("%s, %s: %v", d.name, what, err)
			}
			verdicts[i][res.Verdict]++
			if d.name != "never-reads" {
				res.Accept(func(checker.Violation) bool { return true })
			}
			if res.Verdict == Pass {
				t.Errorf("%s, %s: %v after %d known violations, with exemptions %s", d.name, what, res.Verdict, len(res.Known), exemptionNames(res.Exemptions))
			}
		}
	}
	for i, d := range deadRafts {
		t.Logf("%s: %d violations, %d inconclusive, %d passes", d.name, verdicts[i][Violation], verdicts[i][Inconclusive], verdicts[i][Pass])
	}
}
