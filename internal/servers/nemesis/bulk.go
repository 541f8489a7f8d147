package nemesis

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"raftsim/internal/servers/bulk"
	"raftsim/sim"
)

// Clients may write as much as they like. So the line "bulk" belongs to no family, and needs no permission. It has the class of
// faults, because tools must treat it like one: it has a time, and shrink tries a case without it.

func bulkFault() ownFault {
	return ownFault{timing: onlyListed, spec: sim.Spec{
		Purpose: PurposeBulk, Name: "bulk", Fault: true, Timed: true, Fields: sim.FieldOrdinal, Value: bulkFormat{},
		Doc: "further clients write to keys of their own, at once or over a time, and read them back later",
		Words: func(_ *sim.Vocabulary, d sim.Disturbance) string {
			if d.Value.For > 0 {
				return fmt.Sprintf("further clients make up to %d bulk writes over %s", d.Value.N, lengthOf(d))
			}
			return fmt.Sprintf("further clients make %d bulk writes, as quickly as they can", d.Value.N)
		},
	}}
}

// bulkFormat is "at 1.2s 12000 writes", or "at 1.2s 100 writes over 20s". It implements sim.ValueFormat.
type bulkFormat struct{}

func (bulkFormat) Form() string {
	return fmt.Sprintf("like at 1.2s 12000 writes (1 to %d), which may end with over 20s", bulk.MostWrites)
}

func (bulkFormat) Append(dst []byte, v sim.Value) []byte {
	if v.Calm() {
		return append(dst, "calm"...)
	}
	dst = fmt.Appendf(dst, "at %v %d writes", time.Duration(v.At), v.N)
	if v.For > 0 {
		dst = fmt.Appendf(dst, " over %v", time.Duration(v.For))
	}
	return dst
}

func (f bulkFormat) Parse(text string) (sim.Value, error) {
	if text == "calm" {
		return sim.Value{}, nil
	}
	words := strings.Fields(text)
	if len(words) == 4 {
		words = append(words, "over", "0s")
	}
	if len(words) == 6 && words[0] == "at" && words[3] == "writes" && words[4] == "over" {
		at, wrongTime := time.ParseDuration(words[1])
		writes, wrongCount := strconv.ParseInt(words[2], 10, 64)
		over, wrongLength := time.ParseDuration(words[5])
		isInRange := at >= 0 && over >= 0 && writes >= 1 && writes <= bulk.MostWrites
		if cmp.Or(wrongTime, wrongCount, wrongLength) == nil && isInRange {
			return sim.Value{At: int64(at), N: writes, For: int64(over)}, nil
		}
	}
	return sim.Value{}, fmt.Errorf("value %q: must be %s, or calm", text, f.Form())
}
