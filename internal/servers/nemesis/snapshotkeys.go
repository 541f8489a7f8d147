package nemesis

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"raftsim/internal/servers/bulk"
	"raftsim/internal/servers/clusterfile"
	"raftsim/sim"
)

// A case has a line for each of these keys of [snapshots] that its file had set. A run reads them from the case, so a lower value in
// the file cannot make a stored failure pass.

func snapshotKeySpecs() []sim.Spec {
	spec := func(p sim.Purpose, name string, format keyFormat) sim.Spec {
		key := strings.ReplaceAll(strings.TrimPrefix(name, "key-"), "-", "_")
		return sim.Spec{
			Purpose: p, Name: name, Class: sim.ClassSetting, Value: format, Doc: "the value of " + key + " in cluster.toml",
			Words: func(_ *sim.Vocabulary, d sim.Disturbance) string { return key + " is " + format.text(d.Value.N) },
		}
	}
	return []sim.Spec{
		spec(purposeKeyWrites, "key-bulk-writes", keyFormat{most: bulk.MostWrites}),
		spec(purposeKeyBytes, "key-bulk-bytes", keyFormat{most: bulk.MostBytes}),
		spec(purposeKeyJump, "key-time-jump", keyFormat{most: int64(clusterfile.LongestTimeJump), isTime: true}),
	}
}

// keyFormat has the values of such a key: "4096", or "48h". It implements sim.ValueFormat.
type keyFormat struct {
	most   int64
	isTime bool
}

func (f keyFormat) text(n int64) string {
	if f.isTime {
		return time.Duration(n).String()
	}
	return strconv.FormatInt(n, 10)
}

func (f keyFormat) Form() string { return f.text(0) + " to " + f.text(f.most) }

func (f keyFormat) Append(dst []byte, v sim.Value) []byte { return append(dst, f.text(v.N)...) }

func (f keyFormat) Parse(text string) (sim.Value, error) {
	if text == "calm" {
		return sim.Value{}, nil
	}
	n, err := strconv.ParseInt(text, 10, 64)
	if f.isTime {
		var length time.Duration
		length, err = time.ParseDuration(text)
		n = int64(length)
	}
	if err != nil || n < 0 || n > f.most {
		return sim.Value{}, fmt.Errorf("value %q: must be %s", text, f.Form())
	}
	return sim.Value{N: n}, nil
}

// snapshotKeyLines returns the lines for a file.
func snapshotKeyLines(f *clusterfile.File) (all []sim.Disturbance) {
	add := func(p sim.Purpose, n int64) {
		all = append(all, sim.Disturbance{Key: keyOf(p), Value: sim.Value{N: n}})
	}
	if writes := f.Snapshots.BulkWrites; writes != nil {
		add(purposeKeyWrites, *writes)
	}
	if f.Snapshots.BulkBytes > 0 {
		add(purposeKeyBytes, f.Snapshots.BulkBytes)
	}
	if jump := f.Snapshots.TimeJump; jump != nil {
		add(purposeKeyJump, int64(*jump))
	}
	return all
}

// WithKeysOf returns a copy of a file with the keys that the lines of a case give.
func WithKeysOf(f *clusterfile.File, lines []sim.Disturbance) *clusterfile.File {
	copied := *f
	keys := &copied.Snapshots
	keys.BulkWrites, keys.BulkBytes, keys.TimeJump = nil, 0, nil
	for _, d := range lines {
		switch d.Key.Purpose() {
		case purposeKeyWrites:
			keys.BulkWrites = new(d.Value.N)
		case purposeKeyBytes:
			keys.BulkBytes = d.Value.N
		case purposeKeyJump:
			keys.TimeJump = new(time.Duration(d.Value.N))
		}
	}
	return &copied
}
