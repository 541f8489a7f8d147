package world_test

import (
	"testing"
	"time"

	"raftsim/faults"
	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/scenarios"
)

// chattyCore sends each of its messages that need not wait for the disk twelve times.
type chattyCore struct {
	*raft.Raft
	ready raft.Ready
}

func (c *chattyCore) Ready() *raft.Ready {
	c.ready = *c.Raft.Ready()
	once := c.ready.Messages
	c.ready.Messages = nil
	for range 12 {
		c.ready.Messages = append(c.ready.Messages, once...)
	}
	return &c.ready
}

// A run ends early if the cluster has shown all, and goes on if a rule may still be broken.
func TestEarlyEnd(t *testing.T) {
	chatty := func(cfg raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
		r, err := raft.New(cfg, now, initial)
		return &chattyCore{Raft: r}, err
	}
	for _, tc := range []struct {
		name     string
		core     server.NewCore
		lines    []string
		absent   faults.Side
		restarts uint64
		broken   string // this rule needs a calm of 8 election timeouts
	}{
		{name: "no faults"},
		{name: "all were down", lines: []string{"blackout #0 = at 100ms for 100h side n1,n2,n3"}, restarts: 3},
		{name: "the leader is absent", absent: faults.SideOf(1), restarts: 1},
		{name: "a membership is owed", lines: []string{"members #0 = at 190ms to n2,n3"}},
		{name: "too many messages", core: chatty, broken: "BOUND/messages-without-need"},
	} {
		cat, err := scenarios.NewCatalogue(scenarios.Scenario{
			Name: "calm", NewCore: tc.core, Make: func(uint64) *scenarios.Case { return &scenarios.Case{Options: scenarios.Defaults()} },
		})
		if err != nil {
			t.Fatal(err)
		}
		c := quietCase(t, cat, "calm", tc.lines...)
		o := &c.Options
		o.Run.Window, o.Run.EarlyEnd, o.Run.Absent, o.Run.Settle, o.Workload.FinalReads = 200*time.Millisecond, true, tc.absent, true, true
		res, err := scenarios.NewRunner(cat).Run(c, scenarios.RunOptions{CheckOnce: true})
		if err != nil {
			t.Fatal(err)
		}
		if res.Signature != tc.broken || res.Unfinished || res.Verdict == scenarios.Inconclusive || res.Counts.Restarts != tc.restarts {
			t.Errorf("%s: %v %q with %d restarts, want %q with %d", tc.name, res.Verdict, res.Signature, res.Counts.Restarts, tc.broken, tc.restarts)
		}
		timeouts := int((time.Duration(res.Virtual) - o.Run.Window) / o.Cluster.ElectionTimeout)
		if timeouts < 2 || (timeouts >= 8) != (tc.broken != "") {
			t.Errorf("%s: the run ended %d election timeouts after the faults", tc.name, timeouts)
		}
	}
}
