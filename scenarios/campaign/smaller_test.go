package campaign

import (
	"testing"
	"time"

	"raftsim/internal/sweep"
	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/scenarios"
	"raftsim/scenarios/shrink"
)

// halting is a core that panics once its leader has committed some entries. With another election
// timeout than that of seed 1, it never returns instead.
type halting struct {
	*raft.Raft
	timeout time.Duration
}

func (c halting) Step(now int64, m *raft.Message) error {
	if c.Raft.Status().Commit > 2 {
		if c.timeout != haltingTimeout {
			select {}
		}
		panic("enough")
	}
	return c.Raft.Step(now, m)
}

const haltingTimeout = 200 * time.Millisecond

// The search for a smaller case tries the next seeds, too. If one of them hangs, the campaign ends
// all the same.
func TestSearchThatHangs(t *testing.T) {
	cat := catalogue(t, scenarios.Scenario{
		Name: "halting",
		Make: func(seed uint64) *scenarios.Case {
			c := scenarios.MakeMixed(1)
			c.Base = scenarios.Base{}
			c.Options.Run.Window, c.Options.Run.LivenessTimeouts = time.Second, 20
			if c.Options.Cluster.ElectionTimeout = haltingTimeout; seed > 1 {
				c.Options.Cluster.ElectionTimeout++
			}
			return c
		},
		NewCore: func(c raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
			core, err := raft.New(c, now, initial)
			return halting{core, c.ElectionTimeout}, err
		},
	})
	shrinking := time.Duration(sweep.Size(5, 30)) * time.Second // only this time ends the search, and the race detector is slow
	done := make(chan *Summary, 1)
	go func() {
		s, _ := Do(t.Context(), Config{
			Catalogue: cat, Scenarios: []string{"halting"}, Seeds: Range{1, 1}, Workers: 1, Out: t.TempDir(), Hang: 2 * shrinking, Shrink: shrinking,
		})
		done <- s
	}()
	select {
	case s := <-done:
		if len(s.Kept) != 1 || s.Kept[0].Small == "" {
			t.Errorf("kept %+v", s.Kept)
		}
	case <-time.After(3 * time.Minute):
		t.Fatal("the campaign does not end")
	}
}

func TestALargeCaseThatDoesNotShrinkIsNotFinished(t *testing.T) {
	for size, want := range map[shrink.Size]bool{{Faults: 3}: true, {Faults: 40}: false, {Operations: 400}: false} {
		found, err := search(t.Context(), shrink.Config{Runs: 100}, 0, func(shrink.Config) (*shrink.Result, error) {
			return &shrink.Result{Runs: 100, Before: size, After: size}, nil
		})
		if err != nil || len(found) != 1 || found[0].Whole != want {
			t.Errorf("%v: %v, %v; want finished: %v", size, found, err, want)
		}
	}
}
