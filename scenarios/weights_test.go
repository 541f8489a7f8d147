package scenarios

import (
	"os"
	"regexp"
	"testing"

	"raftsim/internal/dev/testlevel"
)

// If each scenario finds its bugs in a time that is inverse to its share, the geometric mean of all these times is
// lowest when the shares are in proportion to the numbers of the bugs. Each scenario counts for four more, because it
// may find bugs that were never planted. Steps stand for CPU time, because they are the same on every machine.
func TestWeightsFollowThePlantedBugs(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	t.Parallel()
	page, err := os.ReadFile("../testdata/mutants/README.md")
	if err != nil {
		t.Fatal(err)
	}
	bugs := make(map[string]uint64)
	for _, row := range regexp.MustCompile("(?m)\\| `([a-z-]+)` \\| yes \\|$").FindAllSubmatch(page, -1) {
		bugs[string(row[1])]++
	}
	cat := builtin(t)
	r := NewRunner(cat)
	perStep := func(name string) float64 {
		var steps uint64
		for seed := range uint64(20) {
			res, err := r.Run(mustCase(t, cat, name, seed), RunOptions{NoDigest: true})
			if err != nil {
				t.Fatal(err)
			}
			steps += res.Steps
		}
		return float64(bugs[name]+4) / float64(steps)
	}
	mixed, _ := cat.Lookup("mixed")
	unit := float64(mixed.Weight) / perStep("mixed")
	for _, name := range cat.Names(false) {
		s, _ := cat.Lookup(name)
		want := max(1, unit*perStep(name))
		if t.Logf("%s: %d bugs, weight %d, best %.1f", name, bugs[name], s.Weight, want); float64(s.Weight) > 2*want || float64(s.Weight) < want/2 {
			t.Errorf("the weight of %s is %d, and should be about %.0f", name, s.Weight, want)
		}
	}
}
