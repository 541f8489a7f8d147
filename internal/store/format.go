package store

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/cespare/xxhash/v2"
)

const (
	magic   = "simrun store "
	version = 1
)

var (
	errDamaged = errors.New("it is corrupted or half copied: its checksum is wrong")
	errForeign = errors.New("it is not a file of a store")
	errRenamed = errors.New("its name or folder does not fit its content")
	errNewer   = errors.New("a newer simrun wrote it")
)

func checksum(data []byte) string { return fmt.Sprintf("%016x", xxhash.Sum64(data)) }

// encode returns the first two lines of a file: its version and kind, and v as JSON.
func encode(kind string, v any) []byte {
	body, err := json.Marshal(v)
	if err != nil {
		panic("store: a record has no JSON: " + err.Error())
	}
	return fmt.Appendf(nil, "%s%d %s\n%s\n", magic, version, kind, body)
}

// afterHead checks the first line of a file, and returns the others.
func afterHead(kind string, data []byte) ([]byte, error) {
	head, rest, _ := bytes.Cut(data, []byte("\n"))
	words, ours := bytes.CutPrefix(head, []byte(magic))
	number, has, _ := bytes.Cut(words, []byte(" "))
	switch n, err := strconv.Atoi(string(number)); {
	case ours && err == nil && n > version:
		return nil, fmt.Errorf("%w: it has version %d, and this one reads version %d", errNewer, n, version)
	case !ours || n != version || kind == "" || string(has) != kind:
		return nil, errForeign
	}
	return rest, nil
}

// decode is the inverse of encode. It returns what follows the two lines.
func decode(kind string, data []byte, v any) (rest []byte, err error) {
	if rest, err = afterHead(kind, data); err != nil {
		return nil, err
	}
	body, rest, _ := bytes.Cut(rest, []byte("\n"))
	if err := json.Unmarshal(body, v); err != nil {
		return nil, fmt.Errorf("line 2: %w", err)
	}
	return rest, nil
}

// part has the results of some shards of a plan: a checkpoint has one shard, and a sum has several.
type part struct {
	Night       string        `json:"night"`
	Plan        string        `json:"plan"`
	Of          int           `json:"of"`     // Plan.Shards, so that a part counts even without its plan
	Shards      []int         `json:"shards"` // ascending
	Start       uint64        `json:"start"`
	Saved       uint64        `json:"saved,omitempty"` // Unix time of a checkpoint, or of the latest one in a sum; older releases have none
	Next        uint64        `json:"next,omitempty"`
	Ended       bool          `json:"ended"`
	Used        time.Duration `json:"used_ns"`
	BeforeSeeds time.Duration `json:"before_seeds_ns,omitempty"` // of a checkpoint
	Failures    []Failure     `json:"failures,omitempty"`
	Tally       Tally         `json:"tally"`
	Replays     []Replay      `json:"-"`

	// A part that was read has its counters here, and not in the maps of its tally.
	counters, asked []count
	state           []byte
}

// file returns the facts that the name of p has.
func (p *part) file(kind string) file {
	f := file{kind: kind, plan: p.Plan, start: p.Start}
	if kind == kindShard {
		f.shard, f.next, f.replays, f.used = uint64(p.Shards[0]), p.Next, uint64(len(p.Replays)), uint64(max(p.Used, 0).Milliseconds())
		if p.Ended {
			f.ended = 1
		}
	}
	return f
}

func (p *part) encode(kind string) []byte {
	return append(p.appendTables(encode(kind, p)), p.state...)
}

// decode reads the file f of a night. It reuses the memory of p, and p.state is a part of data.
func (p *part) decode(night string, f file, data []byte) error {
	t := Tally{Scenarios: p.Tally.Scenarios, Sightings: p.Tally.Sightings[:0]}
	if t.Scenarios == nil {
		t.Scenarios = make(map[string]Runs)
	}
	*p = part{Tally: t, Replays: p.Replays[:0], counters: p.counters, asked: p.asked}
	rest, err := decode(f.kind, data, p)
	if err == nil {
		p.state, err = p.readTables(rest)
	}
	if err = cmp.Or(err, p.check()); err != nil {
		return err
	}
	if p.Night != night || p.file(f.kind).withSum(f.sum) != f || f.kind == kindShard && len(p.Shards) > 1 {
		return errRenamed
	}
	return nil
}

func (p *part) check() error {
	if p.Of < 1 || p.Of > MaxShards {
		return fmt.Errorf("%d shards: a store takes 1 to %d", p.Of, MaxShards)
	}
	last := 0
	for _, shard := range p.Shards {
		if shard <= last || shard > p.Of {
			return fmt.Errorf("shard %d: must be from %d to %d", shard, last+1, p.Of)
		}
		last = shard
	}
	if last == 0 {
		return errors.New("it has no shard")
	}
	return nil
}

// total adds up parts that were read.
type total struct {
	part
	counterSum, askedSum counterSum
	lastReplays          []Replay // the shards of a plan usually have the same
}

func (t *total) add(p *part) {
	t.Shards, t.Used, t.Failures = append(t.Shards, p.Shards...), t.Used+p.Used, append(t.Failures, p.Failures...)
	t.Saved = max(t.Saved, p.Saved)
	t.Tally.Add(&p.Tally)
	t.counterSum.add(p.counters)
	t.askedSum.add(p.asked)
	if !slices.Equal(t.lastReplays, p.Replays) {
		t.Replays, t.lastReplays = addReplays(t.Replays, p.Replays), slices.Clone(p.Replays)
	}
}

// sum returns a part with the sums, and with its counters in its tally.
func (t *total) sum() part {
	t.Tally.Counters, t.Tally.Asked = t.counterSum.byName(), t.askedSum.byName()
	slices.Sort(t.Shards)
	slices.SortFunc(t.Failures, byShard)
	return t.part
}

func byShard(a, b Failure) int { return a.Shard - b.Shard }
