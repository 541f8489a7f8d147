package store

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"time"
)

var (
	yearFolder      = flag.String("year", "", "folder that keeps the stores of BenchmarkYear, so that a second process can measure its memory")
	yearCheckpoints = flag.Int("checkpoints", 1, "checkpoints of each shard in BenchmarkYear/unpruned")
)

// BenchmarkYear reads 365 nights of 256 shards: as campaigns have written them, and after prune.
func BenchmarkYear(b *testing.B) {
	if *yearFolder == "" {
		*yearFolder = b.TempDir()
	}
	for _, name := range []string{"pruned", "unpruned"} {
		b.Run(name, func(b *testing.B) {
			s, err := Create(filepath.Join(*yearFolder, name))
			must(b, err)
			defer s.Close()
			if _, err := s.root.Stat(nightsFolder); err != nil {
				if name == "unpruned" {
					writeYear(b, s, *yearCheckpoints)
				} else {
					writeYear(b, s, 1)
					_, err = s.Prune(7)
					must(b, err)
				}
			}
			for b.Loop() {
				h := history(b, s)
				same(b, "nights, findings and skipped files", []int{365, 40, 0}, []int{len(h.Nights), len(h.Findings), len(h.Skipped)})
				same(b, "runs", uint64(256*12*1000), h.Nights[0].Tally.Total().Judged())
			}
		})
	}
}

// writeYear writes a year with 12 scenarios and 400 counters. A new finding comes every nine nights,
// and shows in four scenarios of each shard for a month. Each shard replays the cases of all
// findings so far. It does not sync, because that would take hours.
func writeYear(b *testing.B, s *Store, checkpoints int) {
	random := rand.New(rand.NewPCG(1, 2))
	var words []Word
	for i := range 400 {
		words = append(words, Word{Name: fmt.Sprint("case_of_a_counter_", i), Group: "cases", Doc: "times that a server has reached a situation that users should understand"})
	}
	identity := func(bug int) string { return fmt.Sprint(bugA, " ", bug) }
	const detail = "key k3: get by c2 answered 17 at 1.234s, but no order of the 41 operations of the history allows this answer"
	state := make([]byte, 4<<10)
	for n := 1; n <= 365; n++ {
		c := checkpoint(n, 1, 256, 12_000)
		c.Words, c.Plan.Scenarios, c.Tally.Scenarios, c.Tally.Asked = words, nil, map[string]Runs{}, map[string]uint64{}
		for i := range 12 {
			c.Plan.Scenarios = append(c.Plan.Scenarios, fmt.Sprint("scenario-", i))
			c.Tally.Scenarios[c.Plan.Scenarios[i]] = Runs{Passed: 1000}
		}
		for bug := range min(n/9+1, 40) {
			outcome := Passes
			if n < 9*bug+30 {
				outcome = Reproduced
				for _, scenario := range c.Plan.Scenarios[bug%8:][:4] {
					c.Tally.See(Sighting{Identity: identity(bug), Scenario: scenario, Runs: 3, Seed: random.Uint64N(1e9), Detail: detail})
				}
			}
			c.Replays = append(c.Replays, Replay{Case: checksum([]byte(identity(bug))), Identity: identity(bug), Scenario: "scenario-1", Outcome: outcome})
		}
		must(b, s.Save(c))
		addCase(b, s, n, identity(min(n/9, 39)), uint64(n))
		for shard := 2; shard <= 256; shard++ {
			for i, w := range words {
				if c.Tally.Counters[w.Name] = random.Uint64N(1e8); i < 40 {
					c.Tally.Asked[w.Name] = random.Uint64N(1e8)
				}
			}
			p := part{
				Night: c.Plan.Night, Plan: c.Plan.ID(), Of: 256, Shards: []int{shard}, Start: uint64(c.Started.Unix()), Next: c.Next, Ended: true,
				Used: time.Hour, Tally: c.Tally, Replays: c.Replays, state: state,
			}
			data := p.encode(kindShard)
			f := p.file(kindShard).named(data)
			folder := s.Path(folderOf(p.Night))
			must(b, os.WriteFile(filepath.Join(folder, f.name), data, 0o666))
			// Only the names of replaced checkpoints are read, apart from the last night. Links save the disk.
			for i := 1; i < checkpoints && n < 365; i++ {
				older := f
				older.next, older.ended = uint64(i), 0
				must(b, os.Link(filepath.Join(folder, f.name), filepath.Join(folder, older.withSum(f.sum).name)))
			}
		}
	}
}
