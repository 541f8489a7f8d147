package campaign

import (
	"fmt"
	"strconv"
	"strings"
)

// Shard is the part of a campaign that one of several machines runs: every Count-th seed, beginning
// with seed number Number. The shards 1 to Count together have all seeds, and each seed is in only
// one of them. The zero value is the whole campaign.
type Shard struct{ Number, Count uint64 }

// ParseShard parses "2/3", the second of three shards.
func ParseShard(s string) (Shard, error) {
	number, count, _ := strings.Cut(s, "/")
	var shard Shard
	var errs [2]error
	shard.Number, errs[0] = strconv.ParseUint(number, 10, 64)
	shard.Count, errs[1] = strconv.ParseUint(count, 10, 64)
	if errs != [2]error{} || shard.Number < 1 || shard.Number > shard.Count {
		return Shard{}, fmt.Errorf("%q: must be I/N, from 1/N to N/N, like 2/3", s)
	}
	return shard, nil
}

// String returns the shard in the format of ParseShard, or "" for the whole campaign.
func (s Shard) String() string {
	if s == (Shard{}) {
		return ""
	}
	return fmt.Sprintf("%d/%d", s.Number, s.Count)
}

// seeds returns the number of seeds of r in the shard. It returns 0 for 2^64 seeds. ok is false if
// the shard has no seeds.
func (s Shard) seeds(r Range) (n uint64, ok bool) {
	skipped, span := max(s.Number, 1)-1, r.Last-r.First
	if skipped > span {
		return 0, false
	}
	return (span-skipped)/max(s.Count, 1) + 1, true
}

// seed returns seed i of the shard, from 0.
func (s Shard) seed(r Range, i uint64) uint64 {
	return r.First + max(s.Number, 1) - 1 + i*max(s.Count, 1)
}

// alone returns 1/1 for the zero value, which has the same seeds.
func (s Shard) alone() Shard { return Shard{Number: max(s.Number, 1), Count: max(s.Count, 1)} }
