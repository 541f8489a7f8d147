package store

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestCasesWithOtherNeedsStay(t *testing.T) {
	s, err := Create(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	// Each night has one case, which is larger than those before. The last one is not small.
	for i, faults := range []string{"kill", "power", "kill pause", "rot", "clock", ""} {
		night := fmt.Sprint(i)
		checkpoint := &Checkpoint{Plan: Plan{Night: night, Shards: 1}, Shard: 1, Started: time.Unix(int64(1+i), 0), Next: 1, Ended: true}
		checkpoint.Tally.See(Sighting{Identity: "APP/x", Runs: 1})
		c := &Case{Identity: "APP/x", Night: night, Size: uint64(i)}
		if faults != "" {
			c.Needs = &Needs{Faults: strings.Fields(faults)}
		}
		if err := errors.Join(s.Save(checkpoint), s.AddCase(c, []byte(night), nil)); err != nil {
			t.Fatal(err)
		}
	}
	needs := func(cases []Case) (all []string) {
		for _, c := range cases {
			all = append(all, c.Needs.String())
		}
		return all
	}
	if _, err := s.Prune(1); err != nil {
		t.Fatal(err)
	}
	h, _ := s.History(Expect{})
	if got := needs(h.Findings[0].Others); !slices.Equal(got, []string{"power", "rot"}) {
		t.Errorf("the other cases need %q", got)
	}
	replayed, _ := s.Cases("next")
	if got := needs(replayed); !slices.Equal(got, []string{"kill", "", "power", "rot"}) {
		t.Errorf("the cases to replay need %q", got)
	}
}
