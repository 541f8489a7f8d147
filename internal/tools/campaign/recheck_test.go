package campaign

import (
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
)

// built is reseeded with the hash of a program.
type built struct {
	reseeded
	hash *string
}

func (b built) Describe() scenarios.Description {
	d := b.reseeded.Describe()
	d.Prepare = func(*scenarios.Case) (string, error) { return *b.hash, nil }
	return d
}

func TestAnUnchangedProgramIsNeverFixed(t *testing.T) {
	var isLost atomic.Bool
	c, hash := reseededConfig(t, func(scenarios.Task) bool { return !isLost.Load() }), "first+keys"
	scenario := c.Catalogue.Scenarios()[0]
	scenario.Protocol = built{scenario.Protocol.(reseeded), &hash}
	cat, err := scenarios.NewCatalogue(scenario)
	if err != nil {
		t.Fatal(err)
	}
	c.Catalogue = cat
	s, err := Do(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(s.Kept[0].File)
	if err != nil {
		t.Fatal(err)
	}
	isLost.Store(true)
	replay := func(text string) *Replayed {
		file, err := cat.ParseSeedFile("a.seed", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		r, err := Replay(cat, file, scenarios.RunOptions{}, 0)
		if err == nil {
			err = r.Recheck(t.Context(), file, SearchOf(cat, file, 10))
		}
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	if r := replay(string(text)); r.Outcome != CannotTell || !r.Similar.Unchanged || r.Similar.Now.Runs+r.Similar.Unclear == 0 {
		t.Errorf("the same program gives %s", r.Summary())
	}
	if r := replay(strings.Replace(string(text), `seed = "1"`, `seed = "2"`, 1)); r.Outcome != PassesNow {
		t.Errorf("an edited file gives %s", r.Summary())
	}
	hash = "second+keys"
	if r := replay(string(text)); r.Similar.Unchanged {
		t.Errorf("another program gives %s", r.Summary())
	}
	enough := shrink.Comparison{Before: scenarios.Share{Failed: 5, Runs: 5}, Now: scenarios.Share{Runs: 60}}
	same := enough
	same.Unchanged = true
	if enough.Answer() != shrink.Fixed || same.Answer() != shrink.CannotTell {
		t.Error("only a changed program can be fixed")
	}
}
