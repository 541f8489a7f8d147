package store

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/cespare/xxhash/v2"
)

const (
	magic   = "simrun store "
	version = 1
)

var (
	errDamaged = errors.New("it is damaged or half copied: its checksum is wrong")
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
	Night    string        `json:"night"`
	Plan     string        `json:"plan"`
	Of       int           `json:"of"`     // Plan.Shards, so that a part counts even without its plan
	Shards   []int         `json:"shards"` // ascending
	Start    uint64        `json:"start"`
	Next     uint64        `json:"next,omitempty"`
	Ended    bool          `json:"ended"`
	Used     time.Duration `json:"used_ns"`
	Failures []Failure     `json:"failures,omitempty"`
	Tally    Tally         `json:"tally"`
	Replays  []Replay      `json:"replays,omitempty"`

	// A year has millions of counters. So they are not JSON, and a part that was read keeps them in
	// lists, and not in the maps of its tally.
	counters, asked []count
	state           []byte
}

type count struct {
	name string
	n    uint64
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
	data := encode(kind, p)
	for _, counts := range []map[string]uint64{p.Tally.Counters, p.Tally.Asked} {
		for _, name := range slices.Sorted(maps.Keys(counts)) {
			n := counts[name]
			if strings.ContainsAny(name, "\n\"") {
				name = strconv.Quote(name)
			}
			data = fmt.Appendf(data, "%d %s\n", n, name)
		}
		data = append(data, '\n')
	}
	return append(data, p.state...)
}

// decode reads the file f of a night. It reuses the lists of p, and p.state is a part of data.
func (p *part) decode(night string, f file, data []byte) error {
	*p = part{counters: p.counters[:0], asked: p.asked[:0]}
	rest, err := decode(f.kind, data, p)
	if err != nil {
		return err
	}
	if err := p.check(); err != nil {
		return err
	}
	if p.Night != night || p.file(f.kind).withSum(f.sum) != f || f.kind == kindShard && len(p.Shards) > 1 {
		return errRenamed
	}
	if p.counters, rest, err = decodeCounts(p.counters, rest); err != nil {
		return err
	}
	p.asked, p.state, err = decodeCounts(p.asked, rest)
	return err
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

// decodeCounts reads lines "NUMBER NAME" up to an empty line.
func decodeCounts(counts []count, data []byte) (_ []count, rest []byte, err error) {
	if rest, empty := bytes.CutPrefix(data, []byte("\n")); empty {
		return counts, rest, nil
	}
	block, rest, ok := bytes.Cut(data, []byte("\n\n"))
	if !ok {
		return nil, nil, errors.New("its counters have no end")
	}
	for line := range strings.SplitSeq(string(block), "\n") {
		digits, name, _ := strings.Cut(line, " ")
		n, err := strconv.ParseUint(digits, 10, 64)
		if err == nil && strings.HasPrefix(name, `"`) {
			name, err = strconv.Unquote(name)
		}
		if err != nil {
			return nil, nil, fmt.Errorf("counter %.40q: must be a number and a name", line)
		}
		counts = append(counts, count{name, n})
	}
	return counts, rest, nil
}

// addTo adds the tally of a part that was read to t.
func (p *part) addTo(t *Tally) {
	t.Add(&p.Tally)
	addCounts(&t.Counters, p.counters)
	addCounts(&t.Asked, p.asked)
}

func addCounts(into *map[string]uint64, counts []count) {
	if *into == nil && len(counts) > 0 {
		*into = make(map[string]uint64, len(counts))
	}
	for _, c := range counts {
		(*into)[c.name] = plus((*into)[c.name], c.n)
	}
}
