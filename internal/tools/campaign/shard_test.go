package campaign

import (
	"math"
	"slices"
	"testing"
)

// The shards of a campaign make each of its runs once.
func TestShardsMakeAllRuns(t *testing.T) {
	type run struct {
		scenario int
		seed     uint64
	}
	runs := func(c Config) (all []run) {
		for i := range c.total() {
			scenario, seed := (&team{config: c, turns: c.round()}).at(i)
			all = append(all, run{scenario, seed})
		}
		return all
	}
	for _, seeds := range []Range{{1, 1}, {1, 2}, {5, 16}, {0, 9}, {math.MaxUint64 - 6, math.MaxUint64}} {
		whole := Config{Seeds: seeds, Scenarios: make([]string, 3)}
		for count := uint64(1); count <= 14; count++ {
			var together []run
			for number := uint64(1); number <= count; number++ {
				part := whole
				part.Shard = Shard{number, count}
				together = append(together, runs(part)...)
			}
			slices.SortFunc(together, func(a, b run) int {
				if a.seed != b.seed {
					return int(a.seed - b.seed)
				}
				return a.scenario - b.scenario
			})
			if want := runs(whole); !slices.Equal(together, want) {
				t.Errorf("%d shards of seeds %s make %v, want %v", count, seeds, together, want)
			}
		}
	}
}

// Seeds without an end are divided, too.
func TestShardsOfOpenRanges(t *testing.T) {
	for number := uint64(1); number <= 3; number++ {
		c := Config{Seeds: Range{7, math.MaxUint64}, Shard: Shard{number, 3}, Scenarios: []string{"calm"}}
		for i := range uint64(5) {
			if _, seed := (&team{config: c, turns: c.round()}).at(i); seed != 6+number+3*i {
				t.Errorf("shard %s: run %d has seed %d, want %d", c.Shard, i, seed, 6+number+3*i)
			}
		}
		if _, last := (&team{config: c, turns: c.round()}).at(c.total() - 1); last < math.MaxUint64-2 {
			t.Errorf("shard %s ends at seed %d", c.Shard, last)
		}
	}
}

func TestParseShard(t *testing.T) {
	for text, want := range map[string]Shard{"1/1": {1, 1}, "2/3": {2, 3}, "20/20": {20, 20}} {
		if got, err := ParseShard(text); got != want || err != nil || got.String() != text {
			t.Errorf("ParseShard(%q) = %v, %v", text, got, err)
		}
	}
	for _, text := range []string{"", "1", "0/3", "4/3", "1/0", "0/0", "-1/3", "1/3/4", "a/b", "1/", "/2", "1 / 2"} {
		if got, err := ParseShard(text); err == nil {
			t.Errorf("ParseShard(%q) = %v", text, got)
		}
	}
}
