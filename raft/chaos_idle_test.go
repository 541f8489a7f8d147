package raft

import (
	"fmt"
	"testing"

	"raftsim/internal/dev/testlevel"
)

// After any faults, a cluster comes to rest without any request of a client: every member has the
// whole log of the leader, and nothing is left to do. A member whose log was damaged has it again.
func TestConfChaosComesToRest(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	led, damaged := 0, 0
	for seed := range uint64(250) {
		choose := choices(seed)
		c := newConfChaos(choose)
		fragile := uint64(choose(chaosServers + 1)) // None in one of seven runs
		st, _, err := playConfChaos(c, 200+choose(800), choose, fragile)
		if err != nil {
			t.Errorf("seed %d: %v", seed, err)
			continue
		}
		c.endFaults()
		for range 500 {
			if err := c.pass(); err != nil {
				t.Fatalf("seed %d: %v", seed, err)
			}
		}
		if lead := c.newestLeader(); lead != nil {
			led++
			damaged += st.damaged
			if err := c.busy(lead); err != nil {
				t.Errorf("seed %d: %v", seed, err)
			}
		} else if st.damaged == 0 && !c.cfg.DisablePreVote && !c.cfg.DisableCheckQuorum {
			// A damaged log may be the only one, and without these two, removed servers disturb.
			t.Errorf("seed %d: no leader", seed)
		}
	}
	if led < 200 || damaged < 100 {
		t.Errorf("250 runs had %d leaders at the end, and %d losses of entries", led, damaged)
	}
}

// busy returns an error that says what is left to do in an idle cluster, or nil.
func (c *cluster) busy(lead *testNode) error {
	l := lead.r.Status()
	conf := lead.r.ConfState(l.LastIndex)
	if l.Commit != l.LastIndex || l.Transferee != None || conf.AutoLeave {
		return fmt.Errorf("%s of %s", DescribeStatus(nil, l), confText(lead.r))
	}
	for _, n := range c.nodes {
		s := n.r.Status()
		switch {
		case !conf.IsMember(n.id):
		case s.Term != l.Term || s.Lead != l.ID || s.LastIndex != l.LastIndex || s.Applied != l.LastIndex || s.Abstaining:
			return fmt.Errorf("%s, with the leader %s", DescribeStatus(nil, s), DescribeStatus(nil, l))
		case n.r.HasReady() || len(n.r.reads.forwarded)+len(n.r.reads.pending)+len(n.r.pinned) > 0:
			return fmt.Errorf("n%d has work, reads or snapshots: %+v, %v", n.id, n.r.reads, n.r.pinned)
		}
	}
	return nil
}
