package campaign

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"raftsim/internal/tools/shrink"
	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/scenarios"
)

// halting is a core that panics once its leader has committed some entries. With another election
// timeout than that of seed 1, it hangs instead.
type halting struct {
	*raft.Raft
	timeout time.Duration
	ended   chan struct{} // closed after the test
}

func (c halting) Step(now int64, m *raft.Message) error {
	if c.Raft.Status().Commit > 2 {
		if c.timeout != haltingTimeout {
			<-c.ended
		}
		panic("enough")
	}
	return c.Raft.Step(now, m)
}

const haltingTimeout = 200 * time.Millisecond

// The search for a smaller case tries the next seeds, too. If one of them hangs, the campaign ends
// all the same.
func TestSearchThatHangs(t *testing.T) { synctest.Test(t, searchThatHangs) }

func searchThatHangs(t *testing.T) {
	ended := make(chan struct{})
	defer close(ended)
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
			return halting{Raft: core, timeout: c.ElectionTimeout, ended: ended}, err
		},
	})
	const shrinking = 5 * time.Second // only this time ends the search
	began := time.Now()
	ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
	defer cancel()
	s, _ := Do(ctx, Config{
		Catalogue: cat, Scenarios: []string{"halting"}, Seeds: Range{1, 1}, Workers: 1, Out: t.TempDir(), Hang: 2 * shrinking, Shrink: shrinking,
	})
	if virtual := time.Since(began); virtual < shrinking || virtual > 3*time.Minute {
		t.Errorf("the campaign ends after %v of the test's clock, which moves only while a run hangs", virtual)
	}
	if len(s.Kept) != 1 || s.Kept[0].Small == "" {
		t.Errorf("kept %+v", s.Kept)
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
