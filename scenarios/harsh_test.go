package scenarios

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"raftsim/faults"
	"raftsim/internal/cores/world"
	"raftsim/internal/dev/testlevel"
	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/sim"
)

// harshBites are the faults that only scenario harsh has.
func harshBites() []bite {
	cut := func(r *Result) uint64 { return r.Counts.Network.CutAtSend + r.Counts.Network.CutAtArrival }
	crashes := func(r *Result) uint64 { return r.Counts.Crashes }
	return []bite{
		{fault: "pair #0 = at 600ms for 400ms candidate-power 1", effect: func(r *Result) uint64 { return r.Counts.PowerLosses }, resolves: "power-at n"},
		{fault: "pair #1 = at 600ms for 400ms delivery-crash 1", effect: crashes, resolves: "crash-at n1 #300016"},
		{fault: "pair #0 = at 600ms for 400ms leader-returns 1", effect: func(r *Result) uint64 { return r.Counts.Elections / 3 }, resolves: "transfer #300000"},
		{fault: "pair #0 = at 600ms for 400ms stall-power 1", effect: func(r *Result) uint64 { return r.Counts.PowerLosses / 2 }, resolves: "blackout #300000"},
		{fault: "corrupt n1>n2 app t1 #7 = 17", effect: func(r *Result) uint64 { return r.Counts.Network.Refused }},
		{fault: "corrupt c1>n2 request t1.5 #0 = 1", effect: func(r *Result) uint64 { return r.Counts.Network.Refused }},
		{fault: "hold n1 #0 = at 600ms for 1s first 50ms", effect: func(r *Result) uint64 { return r.Counts.Network.Detained }},
		{fault: "hold n2 #0 = at 600ms for 1s first 50ms", effect: func(r *Result) uint64 { return r.Counts.Network.Reordered }},
		{fault: "options n1 t2 = segments", effect: func(r *Result) uint64 { return r.Fates[world.PurposeOptions].Departed }, context: []string{"crash-at n1 #0 = at 600ms for 10ms"}},
		{
			fault: "options n2 t2 = pre-vote,pipeline,parallel-append,segments,snapshots", context: []string{"crash-at n2 #0 = at 600ms for 10ms"},
			change: func(o *Options) { o.Cluster.SnapshotEntries = 0 },
			effect: func(r *Result) uint64 { return r.Counts.SnapshotsSaved },
		},
		{fault: "slow n1 #0 = at 600ms for 400ms by 2ms", effect: func(r *Result) uint64 { return r.Counts.Waited }},
		{fault: "crash-loop #0 = at 600ms for 200ms leader 1", effect: func(r *Result) uint64 { return crashes(r) / 3 }, resolves: "crash-at n1 #200000"},
		{fault: "crash-loop #1 = at 600ms for 200ms any 1", effect: crashes, resolves: "crash-at n"},
		{fault: "short-timeouts n2 = 1ms", effect: faultCount(faults.PurposeShortTimeouts), change: noLeaderYet},
		{fault: "partition #0 = at 600ms for 400ms bridge 2", effect: cut, resolves: "cut n"},
		{fault: "partition #0 = at 600ms for 400ms ring 1", effect: cut, resolves: "cut n"},
		{fault: "partition #3 = at 600ms for 400ms gradual 1", effect: cut, resolves: "cut n"},
	}
}

// wrongCore is the core of this project with a mistake.
type wrongCore struct {
	*raft.Raft
	step    func(c *wrongCore, m *raft.Message) // changes an incoming message
	message raft.Message
	now     int64
	round   uint64 // the newest round that it has sent
	boast   bool   // heartbeats have the commit index of the leader
	// A server that leads again confirms reads at the commit index that it had when it led first.
	forgetful bool
	led, old  uint64 // the first term that it led, and its commit index then
	reads     []raft.ReadState
	postponed int64 // it does not act on timeouts before
}

func (c *wrongCore) ReadIndex(now int64, context uint64, lease bool) error {
	st := c.Status()
	if !c.forgetful || st.Role != raft.StateLeader {
		return c.Raft.ReadIndex(now, context, lease)
	}
	if c.led == 0 || c.led == st.Term {
		c.led, c.old = st.Term, st.Commit
		return c.Raft.ReadIndex(now, context, lease)
	}
	c.reads = append(c.reads, raft.ReadState{Context: context, Index: c.old})
	return nil
}

func (c *wrongCore) Tick(now int64) {
	if c.postponed = min(c.postponed, now+int64(time.Second)); now >= c.postponed {
		c.Raft.Tick(now)
	}
}

func (c *wrongCore) Deadline() int64 { return max(c.postponed, c.Raft.Deadline()) }

func (c *wrongCore) HasReady() bool { return len(c.reads) > 0 || c.Raft.HasReady() }

func (c *wrongCore) Ready() *raft.Ready {
	rd := new(raft.Ready)
	if c.Raft.HasReady() {
		rd = c.Raft.Ready()
	}
	rd.Reads = append(rd.Reads, c.reads...)
	c.reads = nil
	for i := range rd.Messages {
		if m := &rd.Messages[i]; m.Type == raft.MsgApp || m.Type == raft.MsgHeartbeat {
			c.round = m.Round
			if c.boast && m.Type == raft.MsgHeartbeat {
				m.Commit = c.Status().Commit
			}
		}
	}
	return rd
}

func (c *wrongCore) Step(now int64, m *raft.Message) error {
	if c.step == nil {
		return c.Raft.Step(now, m)
	}
	c.now, c.message = now, *m
	c.step(c, &c.message)
	return c.Raft.Step(now, &c.message)
}

// twoSlots has the last two states that the starts of each server have found.
type twoSlots [8][2]raft.HardState

func (s *twoSlots) recover(id uint64, initial *raft.InitialState) {
	slots, found := &s[id], initial.HardState
	switch {
	case found.Term == 0: // the first start of a run
		*slots = [2]raft.HardState{}
	case found == slots[1]:
		initial.HardState = slots[0]
	default:
		slots[0], slots[1] = slots[1], found
	}
}

// leaseReads returns the lines of n lease reads of every client.
func leaseReads(n int) (lines []string) {
	for client := 1; client <= Defaults().Workload.Clients; client++ {
		for i := range n {
			lines = append(lines, fmt.Sprintf("op c%d t%d = get-lease k0 after 1ms", client, i))
		}
	}
	return lines
}

// A fault reveals a mistake: with it, the judges find a violation in some of the seeds, and without
// it in none. The core without the mistake is silent in both.
func TestHarshFaultsRevealMistakes(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	t.Parallel()
	for _, tc := range []struct {
		name    string
		wrong   wrongCore
		recover func(id uint64, initial *raft.InitialState) // changes the state that a start finds
		change  func(*Options)
		calm    []string // lines of the runs without the faults, too
		faults  []string
		noise   func(*Options) // further faults
		want    string         // the beginning of a signature
	}{
		{
			// Each half is a majority together with the server in the middle, which hears both.
			name: "a server votes although it hears a leader",
			wrong: wrongCore{step: func(_ *wrongCore, m *raft.Message) {
				m.Transfer = m.Transfer || m.Type == raft.MsgPreVote || m.Type == raft.MsgVote
			}},
			change: func(o *Options) {
				o.Cluster.Nodes, o.Cluster.LeaseReads, o.Network.Delay = 5, true, 5*time.Millisecond
			},
			calm:   leaseReads(200), // without writes, all servers can win
			faults: []string{"partition #0 = at 400ms for 700ms bridge 1", "partition #1 = at 1.2s for 700ms bridge 3"},
			want:   "LIN/lease-overlaps-leader",
		},
		{
			name: "a server accepts appends of earlier terms",
			wrong: wrongCore{step: func(c *wrongCore, m *raft.Message) {
				if m.Type == raft.MsgApp && c.Status().Role == raft.StateFollower {
					m.Term = max(m.Term, c.Status().Term)
				}
			}},
			calm:   []string{"transfer #0 = at 900ms to n2"},
			faults: []string{"hold n1 #0 = at 800ms for 700ms first 90ms"},
			want:   "CRASH/panic-raft-and-both-lead-term",
		},
		{
			name: "a lease begins with the newest heartbeat, not with the one that was answered",
			wrong: wrongCore{step: func(c *wrongCore, m *raft.Message) {
				if m.Type == raft.MsgAppResp || m.Type == raft.MsgHeartbeatResp {
					m.Round = c.round
				}
			}},
			change: func(o *Options) { o.Cluster.LeaseReads, o.Workload.ReadLease = true, 10 },
			calm:   []string{"isolate n1 #0 = at 800ms for 700ms both"},
			faults: []string{"slow n1 #0 = at 650ms for 800ms by 30ms"},
			want:   "LIN/lease-overlaps-leader",
		},
		{
			name:  "a server that leads again confirms reads at the index that it knew when it led first",
			wrong: wrongCore{forgetful: true},
			change: func(o *Options) {
				w := &o.Workload
				w.Clients, w.ReadLog, w.ReadLeader, w.Pause = 10, 1, 5, 2*time.Millisecond
				o.Cluster.AsyncApply, o.Cluster.ApplyDelay = true, 30*time.Millisecond
			},
			faults: []string{"pair #0 = at 500ms for 400ms leader-returns 1"},
			want:   "LIN/",
		},
		{
			// n3 lacks entries and cannot win. n1 is down.
			name: "a server postpones its own election at each request for a vote, also if it refuses",
			wrong: wrongCore{step: func(c *wrongCore, m *raft.Message) {
				if m.Type == raft.MsgPreVote && c.Status().Role == raft.StateFollower {
					c.postponed = c.now + int64(155*time.Millisecond)
				}
			}},
			change: func(o *Options) { o.Run.Window = 5 * time.Second },
			calm:   []string{"isolate n3 #0 = at 300ms for 305ms both", "crash-at n1 #0 = at 600ms for 4s"},
			faults: []string{"short-timeouts n3 = 1ms"},
			want:   "LIVE/quorum-without-answer",
		},
		{
			name:    "a server that starts twice without writing anything in between reads its state before the last",
			recover: new(twoSlots).recover,
			calm:    append(leaseReads(100), "crash-at n2 #0 = at 400ms for 10ms"),
			faults:  []string{"crash-loop #0 = at 600ms for 300ms any 1", "crash-loop #1 = at 1s for 300ms any 2", "crash-loop #2 = at 1.4s for 300ms any 5"},
			want:    "DUR/server-halted",
		},
		{
			name:   "a heartbeat tells a follower of committed entries that it may lack",
			wrong:  wrongCore{boast: true},
			faults: []string{},
			noise: func(o *Options) {
				o.Network.LostKinds, o.Network.Lost = "app", sim.Ratio{Num: 1, Den: 3}
			},
			want: "CRASH/panic-raft-is-told-that-entry-is-committed-but-its-log-ends",
		},
	} {
		found, other := map[bool]int{}, ""
		for _, mistaken := range []bool{false, true} {
			cat, err := NewCatalogue(Scenario{Name: "calm", Make: makeCalm, NewCore: func(c raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
				if mistaken && tc.recover != nil {
					tc.recover(c.ID, &initial)
				}
				core, err := raft.New(c, now, initial)
				if !mistaken {
					return core, err
				}
				w := tc.wrong
				w.Raft = core
				return &w, err
			}})
			if err != nil {
				t.Fatal(err)
			}
			r := NewRunner(cat)
			for _, lines := range [][]string{nil, tc.faults} {
				last := uint64(20)
				if !mistaken || lines == nil {
					last = few(10, 3)
				}
				// The short form ends when it has found the mistake.
				for seed := uint64(1); seed <= last && (testlevel.Long() || found[true] == 0); seed++ {
					c := calmCase(t, cat, tc.change, append(tc.calm[:len(tc.calm):len(tc.calm)], lines...)...)
					c.ListedOperations = len(tc.calm) > 0 && strings.HasPrefix(tc.calm[0], "op ")
					c.Base = Base{Noisy: true, Seed: seed}
					if tc.noise != nil && lines != nil {
						tc.noise(&c.Options)
					}
					res := mustRun(t, r, c)
					if res.Verdict == Pass {
						continue
					}
					if !mistaken || lines == nil {
						t.Errorf("%s: mistaken %v, with the faults %v, seed %d: %v", tc.name, mistaken, lines != nil, seed, res.Violations)
					}
					found[strings.HasPrefix(res.Signature, tc.want)]++
					other = res.Signature
				}
			}
		}
		if found[true] == 0 {
			t.Errorf("%s: not found, but %d other violations, such as %s", tc.name, found[false], other)
		}
	}
}
