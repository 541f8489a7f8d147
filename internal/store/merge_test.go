package store

import (
	"flag"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	_ "raftsim/internal/dev/fixedseed" // fixes the draws of rapid
	"raftsim/internal/dev/testlevel"
)

// TestMain makes few cases of each property, because they write many files.
func TestMain(m *testing.M) {
	checks := "25"
	if testlevel.Long() {
		checks = "500"
	}
	for name, value := range map[string]string{"rapid.checks": checks, "rapid.nofailfile": "true"} {
		if err := flag.Set(name, value); err != nil {
			panic(err)
		}
	}
	os.Exit(m.Run())
}

// drawStores returns three stores with some checkpoints and cases of four nights with three shards.
// A shard may have written to several stores, and with different results.
func drawStores(t *rapid.T) []*Store {
	stores := []*Store{newStore(t), newStore(t), newStore(t)}
	bug := rapid.SampledFrom([]string{bugA, bugB})
	for range rapid.IntRange(4, 20).Draw(t, "writes") {
		s, n := stores[rapid.IntRange(0, 2).Draw(t, "store")], rapid.IntRange(1, 4).Draw(t, "night")
		if rapid.IntRange(0, 3).Draw(t, "kind") == 3 {
			addCase(t, s, n, bug.Draw(t, "bug"), rapid.Uint64Range(1, 3).Draw(t, "size"))
			continue
		}
		c := checkpoint(n, rapid.IntRange(1, 3).Draw(t, "shard"), 3, 20*rapid.Uint64Range(1, 3).Draw(t, "runs"))
		c.Plan.Known, c.Ended = []Entry{broad}, rapid.IntRange(0, 3).Draw(t, "ended") < 3
		switch rapid.IntRange(0, 5).Draw(t, "result") {
		case 0:
			c.show(bug.Draw(t, "bug"), "calm", 10, "")
		case 1:
			c.show(bug.Draw(t, "bug"), "calm", 10, broad.Place)
		case 2:
			replays(rapid.SampledFrom([]Outcome{Reproduced, Passes}).Draw(t, "outcome"), "")(c)
		case 3:
			c.Code, c.Problem = 70, "broken"
		}
		must(t, s.Save(c))
	}
	return stores
}

func merged(t failer, into *Store, e Expect, from ...*Store) *Merged {
	t.Helper()
	m, err := into.Merge(from, e)
	must(t, err)
	return m
}

func TestMergeDoesNotDependOnOrderOrDuplicates(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		stores := drawStores(t)
		expect := rapid.SampledFrom([]Expect{{}, {Night: nightName(4), Shards: 3}, {Night: "dead", Shards: 3}}).Draw(t, "expect")
		plain, copied := newStore(t), newStore(t)
		want := merged(t, plain, expect, stores...).History.Verdict()

		for _, s := range stores {
			copyInto(t, copied, filesOf(t, s))
		}
		merged(t, copied, expect)
		same(t, "copies", filesOf(t, plain), filesOf(t, copied))

		again := rapid.SliceOfN(rapid.IntRange(0, 2), 0, 3).Draw(t, "duplicates")
		var from []*Store
		for _, i := range rapid.Permutation(append(again, 0, 1, 2)).Draw(t, "order") {
			from = append(from, stores[i])
		}
		into := stores[rapid.IntRange(0, 2).Draw(t, "out")]
		same(t, "verdict", want, merged(t, into, expect, from...).History.Verdict())
		same(t, "files", filesOf(t, plain), filesOf(t, into))
		same(t, "files of a second merge", 0, merged(t, into, expect, from...).Copied)
		same(t, "files after a second merge", filesOf(t, plain), filesOf(t, into))
	})
}

func TestPruneKeepsTheHistory(t *testing.T) {
	testlevel.Costly(t, "writes many files")
	rapid.Check(t, func(t *rapid.T) {
		s := newStore(t)
		merged(t, s, Expect{}, drawStores(t)...)
		want, old := history(t, s), filesOf(t, s)
		keep := rapid.IntRange(1, 3).Draw(t, "keep")
		_, err := s.Prune(keep)
		must(t, err)
		same(t, "after prune", want, history(t, s))
		pruned := filesOf(t, s)

		// An old cache brings some files back. A prune that is killed leaves such a store too.
		for _, name := range slices.Sorted(maps.Keys(old)) {
			if _, has := pruned[name]; !has && rapid.Bool().Draw(t, "stays away") && !strings.Contains(name, "/seed-") {
				delete(old, name)
			}
		}
		copyInto(t, s, old)
		same(t, "with old files", want, history(t, s))
		_, err = s.Prune(keep)
		must(t, err)
		same(t, "after a second prune", want, history(t, s))
	})
}

func kinds(t failer, s *Store, n int) string {
	var all []string
	for name := range filesOf(t, s) {
		if base, ok := strings.CutPrefix(name, folderOf(nightName(n))+"/"); ok {
			all = append(all, parseName(base).kind)
		}
	}
	slices.Sort(all)
	return strings.Join(all, " ")
}

func TestPruneLeavesSumsAndSmallestCases(t *testing.T) {
	s := newStore(t)
	for n := 1; n <= 3; n++ {
		for shard := 1; shard <= 3; shard++ {
			begun := checkpoint(n, shard, 3, 0)
			begun.Ended = false
			must(t, s.Save(begun))
			if n != 2 || shard != 3 {
				must(t, s.Save(checkpoint(n, shard, 3, 100).show(bugA, "calm", 1, "")))
			}
		}
		addCase(t, s, n, bugA, uint64(10*n))
		addCase(t, s, n, bugA, 99)
	}
	old := filesOf(t, s)
	for range 2 {
		_, err := s.Prune(1)
		must(t, err)
		same(t, "the night of the smallest case", "case page plan seed sum", kinds(t, s, 1))
		same(t, "the night with a dead shard", "plan shard sum", kinds(t, s, 2))
		same(t, "the last night", "case case page page plan seed seed shard shard shard words", kinds(t, s, 3))
		copyInto(t, s, old)
	}

	must(t, s.Save(checkpoint(2, 3, 3, 100)))
	_, err := s.Prune(1)
	must(t, err)
	same(t, "after the shard has ended late", "plan sum", kinds(t, s, 2))
	same(t, "its runs", Runs{Passed: 298, Violated: 2}, history(t, s).Nights[1].Tally.Total())
}

func TestSumsOfStoresThatWerePrunedApart(t *testing.T) {
	pruned := func(shards ...int) *Store {
		s := newStore(t)
		for _, shard := range shards {
			must(t, s.Save(checkpoint(1, shard, 4, 100)))
		}
		must(t, s.Save(checkpoint(2, 1, 1, 100)))
		_, err := s.Prune(1)
		must(t, err)
		return s
	}
	h := merged(t, newStore(t), Expect{}, pruned(1, 2), pruned(2), pruned(3, 4)).History
	same(t, "runs", Runs{Passed: 400}, h.Nights[0].Tally.Total())
	same(t, "skipped", 0, len(h.Skipped))

	s := pruned(1, 2, 3)
	h = merged(t, s, Expect{}, pruned(3, 4)).History
	same(t, "runs with an overlap", Runs{Passed: 300}, h.Nights[0].Tally.Total())
	same(t, "skipped", 1, len(h.Skipped))
	_, err := s.Prune(1)
	must(t, err)
	same(t, "after prune", h, history(t, s))
}

func TestADeadNightStaysInTheStore(t *testing.T) {
	s := newStore(t)
	must(t, s.Save(checkpoint(1, 1, 1, 100)))
	merged(t, s, Expect{Night: nightName(2), Shards: 2})
	merged(t, s, Expect{Night: nightName(3), Shards: 2})
	same(t, "without an expectation", []string{"all 2 shards of night 997 are missing"}, reasons(history(t, s).Verdict()))

	must(t, s.Save(checkpoint(3, 1, 1, 100)))
	var codes []int
	for _, n := range history(t, s).Nights {
		codes = append(codes, n.Verdict.Code)
	}
	same(t, "codes after a second attempt", []int{0, 3, 0}, codes)
}

func TestTalliesAddUpInAnyOrder(t *testing.T) {
	number := rapid.SampledFrom([]uint64{0, 1, 2, 1 << 63})
	name := rapid.SampledFrom([]string{"a", "b"})
	counts := rapid.MapOfN(name, number, 0, 2)
	tally := rapid.Custom(func(t *rapid.T) *Tally {
		return &Tally{
			Scenarios: map[string]Runs{name.Draw(t, ""): {Passed: number.Draw(t, "")}}, Digest: number.Draw(t, ""),
			Counters: counts.Draw(t, ""), Peaks: counts.Draw(t, ""), Asked: counts.Draw(t, ""), Exempt: counts.Draw(t, ""),
			Sightings: []Sighting{{Identity: name.Draw(t, ""), Runs: number.Draw(t, ""), Seed: number.Draw(t, ""), Detail: name.Draw(t, "")}},
		}
	})
	rapid.Check(t, func(t *rapid.T) {
		all := rapid.SliceOfN(tally, 3, 6).Draw(t, "tallies")
		var want Tally
		var halves [2]Tally
		for i, other := range rapid.Permutation(all).Draw(t, "order") {
			want.Add(all[i])
			halves[i%2].Add(other)
		}
		halves[0].Add(&halves[1])
		same(t, "sum", want, halves[0])
	})
}

func TestAFindingKeepsOnePage(t *testing.T) {
	s := newStore(t)
	for n := 1; n <= 3; n++ {
		must(t, s.Save(checkpoint(n, 1, 1, 100).show(bugA, "calm", 1, "")))
	}
	viewed := addCase(t, s, 1, bugA, 20)
	addCase(t, s, 1, bugA, 30)
	small := &Case{Identity: bugA, Night: nightName(1), Build: viewed.Build, Size: 5}
	must(t, s.AddCase(small, []byte("small"), nil))
	small.Shrunk = true // the second record of a seed file wins
	must(t, s.AddCase(small, []byte("small"), nil))
	_, err := s.Prune(1)
	must(t, err)
	same(t, "cases", []Case{*small, *viewed}, s.CasesOf(bugA))
	small.Page = viewed.Page
	same(t, "the case of the report", small, history(t, s).Findings[0].Case)
}
