package shrink

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"raftsim/scenarios"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// begun returns a search for a smaller case of a seed.
func begun(t *testing.T, c *scenarios.Case, signature string) *search {
	t.Helper()
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	s, err := newSearch(context.Background(), &Config{Catalogue: cat, Case: c, Signature: signature, Workers: 1})
	if err != nil {
		t.Fatal(err)
	}
	s.best = c
	return s
}

func caseOf(t *testing.T, scenario string, seed uint64) *scenarios.Case {
	t.Helper()
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	c, err := cat.Case(scenario, seed)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// Servers that join later can go, too, and the rest of the plan stays.
func TestServersThatJoinCanGo(t *testing.T) {
	c := caseOf(t, "membership", 1)
	c.Options.Cluster.Nodes, c.Options.Cluster.Spares = 1, 9
	c.Options.Cluster.Memberships = []string{"n1,n2,n3", "n1,n4,n5 joint", "n7"}
	s := begun(t, c, "")
	small := s.renumbered("n", []int{1, 2, 5})
	o := small.Options.Cluster
	if o.Nodes != 1 || o.Spares != 2 {
		t.Errorf("%d members and %d other servers, want 1 and 2", o.Nodes, o.Spares)
	}
	if diff := cmp.Diff([]string{"n1,n2", "n1,n3 joint"}, o.Memberships); diff != "" {
		t.Errorf("plan (-want +got):\n%s", diff)
	}
}

// Cases of other seeds have at most three servers, and their options fit together.
func TestCasesWithThreeServers(t *testing.T) {
	for _, scenario := range []string{"mixed", "membership"} {
		s := begun(t, caseOf(t, scenario, 1), "")
		joining := 0
		for seed := uint64(1); seed <= 60; seed++ {
			c := s.withServers(3, seed, nil)
			if err := s.config.Catalogue.Check(c); err != nil {
				t.Errorf("%s %d: %v", scenario, seed, err)
			}
			o := c.Options.Cluster
			if o.Nodes+o.Spares > 3 || o.Nodes < 1 {
				t.Errorf("%s %d: %d members and %d other servers", scenario, seed, o.Nodes, o.Spares)
			}
			joining += o.Spares
		}
		if joining == 0 {
			t.Errorf("%s: no server joins", scenario)
		}
	}
}

// A case with more than three servers is replaced by one of another seed with three.
func TestOtherSeeds(t *testing.T) {
	c := caseOf(t, "canary", 3)
	for seed := uint64(4); c.Options.Cluster.Nodes <= 3; seed++ {
		c = caseOf(t, "canary", seed)
	}
	s := begun(t, c, "")
	if err := s.begin(); err != nil {
		t.Fatal(err)
	}
	s.otherSeeds()
	if after := s.size(s.best); after.Servers > 3 || !s.shows(0, s.best) {
		t.Errorf("%d servers, then %+v", c.Options.Cluster.Nodes, after)
	}
}

// If operations are drawn, reads outside the log are among them when the old ones had some.
func TestRedrawnOperationsKeepTheirReads(t *testing.T) {
	c := caseOf(t, "calm", 1)
	c.Options.Workload.ReadLeader = 0
	s := begun(t, c, "")
	for _, text := range []string{"op c1 t0 = get-leader k0 after 1ms", "op c1 t1 = put k0 after 1ms"} {
		d, err := s.vocabulary.ParseLine(text)
		if err != nil {
			t.Fatal(err)
		}
		c.Overrides = append(c.Overrides, d)
	}
	drawn := s.redrawn(c, 1, sim.ClassOperation)
	if len(drawn.Overrides) != 0 || drawn.ListedOperations || drawn.Options.Workload.ReadLeader == 0 || c.Options.Workload.ReadLeader != 0 {
		t.Errorf("%d lines, weight %d", len(drawn.Overrides), drawn.Options.Workload.ReadLeader)
	}
}

// Rounder times make a case simpler, other times do not.
func TestSimpler(t *testing.T) {
	c := caseOf(t, "calm", 1)
	s := begun(t, c, "")
	at := func(d time.Duration) *scenarios.Case {
		moved := *c
		moved.Overrides = []sim.Disturbance{{Key: sim.MakeKey(workload.PurposeOperation, sim.Subject{}), Value: sim.Value{For: int64(d)}}}
		return &moved
	}
	rounder, other, long := at(20*time.Millisecond), at(10*time.Millisecond), at(23*time.Millisecond)
	if !s.simpler(rounder, long) || s.simpler(long, rounder) || s.simpler(rounder, other) || s.simpler(other, rounder) {
		t.Error("the order of times is wrong")
	}
	more := *rounder
	more.Overrides = slices.Concat(rounder.Overrides, rounder.Overrides)
	if s.simpler(&more, long) || !s.simpler(long, &more) {
		t.Error("a case with more lines counts as simpler")
	}
}

// Limits are lowered only to values that the scenario uses, and together with fewer operations.
func TestLowerLimits(t *testing.T) {
	c := caseOf(t, "membership", 1)
	c.Options.Cluster.ChunkBytes = 64 << 10
	s := begun(t, c, "")
	chunks := 0
	for _, setting := range s.lowerNumbers() {
		c := *s.best
		if err := c.Options.Set(setting); err != nil {
			t.Fatal(err)
		}
		if n := c.Options.Cluster.ChunkBytes; n < 64<<10 {
			chunks++
			if n < 300 {
				t.Errorf("%s: snapshots would take too long to join a cluster", setting)
			}
		}
	}
	if chunks == 0 {
		t.Error("no lower limit of chunks is tried")
	}
}
