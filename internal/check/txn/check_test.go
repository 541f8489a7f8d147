package txn

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
)

// parse reads transactions of one client, like "wx1 ry; ? ex1 wx2". A step is a kind, a key, and a value or items.
func parse(text string) (all []Transaction) {
	for id, part := range strings.Split(text, ";") {
		t := Transaction{ID: id, Start: int64(id), End: int64(id), Outcome: Committed}
		for _, word := range strings.Fields(part) {
			switch kind := StepKind(strings.IndexByte("rwedal", word[0])); {
			case word == "?":
				t.Outcome = Unknown
			case word == "failed":
				t.Outcome = Aborted
			case kind == ReadList:
				t.Steps = append(t.Steps, Step{Kind: kind, Key: word[1:2], List: strings.Split(word[2:], "")})
			default:
				t.Steps = append(t.Steps, Step{Kind: kind, Key: word[1:2], Value: Value{Present: len(word) > 2, Text: word[2:]}})
			}
		}
		all = append(all, t)
	}
	return all
}

func TestNames(t *testing.T) {
	for _, c := range []struct {
		level         Level
		history, want string
	}{
		{ReadCommitted, "rx1", "garbage-read [0]"},
		{ReadCommitted, "ax1; lx11", "duplicate-elements [1]"},
		{ReadCommitted, "ax1; ax2; lx12; lx21", "incompatible-order [3 2]"},
		{ReadCommitted, "ax1 ax2; lx2", "missing-append [1 0]"},
		{ReadCommitted, "ax1 ay1; ax2 ay2; lx12 ly21", "G0 [0 1]"},
		{ReadCommitted, "failed wx1; rx1", "G1a [1 0]"},
		{ReadCommitted, "wx1 wx2; rx1", "G1b [1 0]"},
		{ReadCommitted, "wx1 ry1; wy1 rx1", "G1c [0 1]"},
		{ReadCommitted, "rx1 wx1", "future-read [0]"},
		{ReadCommitted, "wx1 rx", "internal [0]"},
		{ReadCommitted, "failed wx1; wx; dx", "no-order [2]"},
		{ReadCommitted, "? wx1; dx; dx1", ""},
		{Snapshot, "wx1; rx rx1", "P2 [1]"},
		{Snapshot, "rx wx1; rx wx2", "P4 [0 1]"},
		{Snapshot, "? ex wx1; ex wx2; rx1", "P4 [0 1]"},
		{Snapshot, "? ex wx1; ex wx2; rx2", ""},
		{Snapshot, "wx1 wy1; rx1 ry", "G-single [1 0]"},
		{Snapshot, "wx1 wy1; wx2 wy2; rx1 ry2", "G-single [2 1]"},
		{StrictSerializable, "wx1 wy1; wx2 wy2; rx1 ry2", "G-single [2 1]"},
		{Snapshot, "wx1; wy1; rx1 ry; rx ry1", "G-nonadjacent [2 1 3 0]"},
		{Snapshot, "rx wy1; ry wx1", ""},
		{Serializable, "rx wy1; ry wx1", "G2-item [0 1]"},
		{Serializable, "wx1; wx2; rx1", ""},
		{SessionSnapshot, "wx1; wx2; wy1; rx1", "G-single-process [3 1]"},
		{StrictSerializable, "wx1; wx2; rx1 wx3", "G-single-realtime [2 1]"},
		{StrictSerializable, "wx1; wx; wx2; rx", "G-single-realtime [3 2]"},
		{StrictSerializable, "wx1; ? wx; wx2; rx", ""},
		{StrictSerializable, "wx1; rx1; dx1; ry", "no-order [2]"},
	} {
		got := ""
		for _, a := range historyOf(t, parse(c.history)).Check(c.level, manySteps).Anomalies {
			got += fmt.Sprint(a.Code(), " ", a.Transactions)
		}
		if got != c.want {
			t.Errorf("%s, %s: got %q, want %q", c.history, c.level, got, c.want)
		}
	}
}

// BenchmarkHard has histories on which a plain search for cycles takes quadratic time.
func BenchmarkHard(b *testing.B) {
	skew := func(read, write int) []Step {
		return []Step{{Key: strconv.Itoa(read)}, {Kind: Write, Key: strconv.Itoa(write), Value: Text("1")}}
	}
	for _, shape := range []struct {
		name  string
		steps func(i, size int) []Step
	}{
		{"one cycle", func(i, size int) []Step { return skew(i, (i+1)%size) }},
		{"small cycles", func(i, _ int) []Step { return skew(i, i-i%4+(i+1)%4) }},
		{"one key", func(i, _ int) []Step { return []Step{{}, {Kind: Write, Value: Text(strconv.Itoa(i))}}[i%2:][:1] }},
	} {
		for _, size := range []int{100_000, 1_000_000} {
			b.Run(fmt.Sprint(shape.name, "/", size), func(b *testing.B) {
				for b.Loop() {
					var h History
					for i := range size {
						if err := h.Add(Transaction{ID: i, Outcome: Committed, Steps: shape.steps(i, size)}); err != nil {
							b.Fatal(err)
						}
					}
					h.Check(StrictSerializable, 0)
				}
			})
		}
	}
}
