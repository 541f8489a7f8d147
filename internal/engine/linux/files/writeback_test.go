package files

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"raftsim/internal/dev/fixedseed"
	"raftsim/internal/dev/testlevel"
	"raftsim/internal/engine/linux"
	"raftsim/internal/run/disk"
	"raftsim/sim"
)

// example is a script such as "write a 100 10; fsync a", and a state as state.String writes it. A write has an offset
// and a length. The first step writes the byte a, and the second one b.
type example struct{ name, script, left string }

// seenOnExt4 has a state for each rule that the real ext4 has taught the model.
var seenOnExt4 = []example{
	{"a rename over a file survives with zeros", "write t 0 10; rename t a; fsync .", "/a=10_"},
	{"a preallocated file is empty after it", "preallocate t 0 4096; write t 0 10; rename t a; fsync .", "/a="},
	{"bytes that were overwritten since", "write a 0 10; writeback a 0 4096; write a 0 10", "/a=10a4990A"},
	{"pages of different times", "write a 0 5000; writeback a 0 8192; write a 0 5000; writeback a 0 4096; write a 0 5000", "/a=4096c904a"},
	{"a size between the old and the new one", "truncate a 0 6000; commit; truncate a 0 7000", "/a=5000A1000_"},
	{"a size that ends with a page, without its bytes", "append a 0 6000; commit", "/a=5000A3192_"},
	{"a size that ends with an allocated range", "write b 0 9000; fallocate b 0 700; commit", "/a=5000A /b=700_"},
	{"a size that ends in a hole", "write b 0 700; write b 13000 10; zero b 0 9000; commit", "/a=5000A /b=9000_"},
	{"a lost truncation has cleared the rest of its page", "truncate a 0 100; writeback a 0 4096", "/a=100A3996_904A"},
	{"a sync of an overwrite commits nothing within a tick", "write a 0 1; fsync a; write b 0 1; write a 0 1; fsync a", "/a=1d4999A"},
}

func (e example) steps() (steps []step) {
	for command := range strings.SplitSeq(e.script, ";") {
		words := append(strings.Fields(command), "", "", "")
		s := step{does: words[0], path: words[1], to: words[2], fill: byte('a' + len(steps))}
		s.off, _ = strconv.ParseInt(words[2], 10, 64)
		s.length, _ = strconv.ParseInt(words[3], 10, 64)
		if mode, ok := map[string]int{"preallocate": keepSize, "zero": keepSize | zeroRange}[s.does]; ok {
			s.does, s.mode = "fallocate", mode
		}
		steps = append(steps, s)
	}
	return steps
}

func (e example) state() state {
	s := state{"/": ""}
	for _, file := range strings.Fields(e.left) {
		path, runs, _ := strings.Cut(file, "=")
		for s[path] = ""; runs != ""; {
			rest := strings.TrimLeft(runs, "0123456789")
			count, _ := strconv.Atoi(runs[:len(runs)-len(rest)])
			s[path] += strings.Repeat(strings.ReplaceAll(rest[:1], "_", "\x00"), count)
			runs = rest[1:]
		}
	}
	return s
}

func TestBothModelsAllowWhatExt4HasLeft(t *testing.T) {
	for _, e := range seenOnExt4 {
		for _, model := range []Model{POSIX, Ext4} {
			if !(history{t: t, model: model, steps: e.steps()}).allows(e.state()) {
				t.Errorf("%s: model %d cannot leave %s", e.name, model, e.left)
			}
		}
	}
	if e := seenOnExt4[0]; (history{t: t, model: Ext4, steps: e.steps(), oldRename: true}).allows(e.state()) {
		t.Errorf("%s, although the rename keeps its bytes", e.name)
	}
}

func TestExt4KeepsItsPromises(t *testing.T) {
	for _, e := range []example{
		{"synced bytes are lost", "write a 0 10; fdatasync a", "/a=5000A"},
		{"bytes that were synced after a rename are lost", "write t 0 10; rename t a; fsync a", "/a=10_"},
		{"a size below all that the file had", "append a 0 6000; append a 0 10", "/a=4096A"},
		{"a later name without an earlier one", "write b 0 1; write c 0 1", "/a=5000A /c="},
		{"bytes that a surviving truncation removed", "truncate a 0 100; truncate a 0 6000", "/a=5000A1000_"},
		{"new bytes after the page that a lost truncation has cut", "truncate a 0 100; write a 4096 10", "/a=4096A10b894A"},
		{"a sync in a later tick commits nothing", "write a 0 1; fsync a; write b 0 1; pause; write a 0 1; fsync a", "/a=1e4999A"},
	} {
		if (history{t: t, model: Ext4, steps: e.steps()}).allows(e.state()) {
			t.Errorf("%s: the model can leave %s", e.name, e.left)
		}
	}
}

// TestWriteBackInventsNothing draws the early writes as a campaign does. After a power loss, each byte must be one that
// its place has had since the last completed sync.
func TestWriteBackInventsNothing(t *testing.T) {
	var early uint64
	fixedseed.Check(t, testlevel.Size(200, 5000), func(t *rapid.T) {
		m := newMachine(t, Model(rapid.IntRange(0, 1).Draw(t, "model")))
		draws := map[sim.Purpose]func(*sim.Words) sim.Value{disk.EarlySize: disk.DrawEarlySize, disk.EarlyPages: disk.DrawNames}
		noise := func(p sim.Purpose) sim.Noise { return sim.Noise{Chance: sim.Ratio{Num: 1, Den: 2}, Draw: draws[p]} }
		if err := m.fates.Reset(sim.FatesConfig{Vocabulary: vocabulary, Noisy: true, Seed: rapid.Uint64().Draw(t, "seed"), Noise: noise, CheckOnce: true}); err != nil {
			t.Fatal(err)
		}
		m.do("put f")
		f, versions, synced := m.create("f"), []string{""}, 0
		offsets := rapid.SampledFrom([]int64{0, 100, BlockSize, 5000, 13_000, 30_000})
		for i := range 20 {
			switch rapid.IntRange(0, 6).Draw(t, "call") {
			case 0, 1:
				m.writeAt(f, strings.Repeat(string(rune('a'+i)), 1+int(offsets.Draw(t, "length"))), offsets.Draw(t, "offset"))
			case 2:
				m.must(f.Truncate(offsets.Draw(t, "size")))
			case 3:
				m.must(f.Allocate(0, 0, 1+offsets.Draw(t, "length")))
			case 4:
				version := len(versions) - 1
				f.Sync(true, func(linux.Errno) { synced = version })
			case 5:
				_ = m.kernel.Run(m.kernel.Now().Add(time.Millisecond))
			case 6:
				m.do("ln f t; write u; mv t u; rm u")
			}
			versions = append(versions, m.readAt(f, int(f.Stat().Size), 0))
		}
		m.disk.PowerLoss()
		early += m.fates.Counts(disk.EarlySize).Departed
		f, versions = m.create("f"), versions[synced:]
		left := m.readAt(f, int(f.Stat().Size), 0)
		if !slices.ContainsFunc(versions, func(v string) bool { return len(v) <= len(left) }) {
			t.Fatalf("the file has only %d bytes", len(left))
		}
		for at := range len(left) {
			if !slices.ContainsFunc(versions, func(v string) bool { return at < len(v) && v[at] == left[at] || at >= len(v) && left[at] == 0 }) {
				t.Fatalf("offset %d never had %q", at, left[at])
			}
		}
	})
	if early == 0 {
		t.Error("no size was written early")
	}
}
