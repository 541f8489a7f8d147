package shrink

import (
	"encoding/json"
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// A core that has lost its bug gets all runs of Nearby, in one piece or in several.
func TestNearbyGoesOnWhereItHasPaused(t *testing.T) {
	cat := catalogue(t, 0, 0)
	c, err := cat.Case("counter", 3)
	if err != nil {
		t.Fatal(err)
	}
	c.Options.Run.Window = 3e8
	c, err = Pinned(t.Context(), cat, c)
	if err != nil {
		t.Fatal(err)
	}
	state, made := []byte("{}"), []int(nil)
	for isPaused := true; isPaused; {
		p, waves := new(Progress), 0
		if err := json.Unmarshal(state, p); err != nil {
			t.Fatal(err)
		}
		p.MustPause = func() bool {
			waves++
			return waves > 3
		}
		_, err := Nearby(t.Context(), Config{Catalogue: cat, Case: c, Signature: "ES/two-leaders-in-term", Runs: 8, Workers: 1, Progress: p})
		if !errors.Is(err, ErrPasses) {
			t.Fatal(err)
		}
		state, _ = json.Marshal(p)
		isPaused, made = p.IsPaused, append(made, p.Runs())
	}
	if diff := cmp.Diff([]int{3, 6, 8}, made); diff != "" {
		t.Errorf("runs after each piece (-want +got):\n%s", diff)
	}
}
