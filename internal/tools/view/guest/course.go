package guest

import (
	"encoding/binary"

	"github.com/cespare/xxhash/v2"

	"raftsim/internal/run/kind"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// course is what happens in a run, in a form that is small and can be compared.
type course []happening

type happening struct {
	at   sim.Time
	hash uint64
}

// add adds an event. A fault counts only by its effects: one that has none makes no difference.
func (c *course) add(e *record.Event) {
	if e.Kind == kind.Fault {
		return
	}
	var room [512]byte
	b := append(append(append(room[:0], e.Proc...), e.Kind...), e.Text...)
	for _, v := range e.Values {
		switch is := v.Is.(type) {
		case int64:
			b = binary.AppendVarint(b, is)
		case string:
			b = append(b, is...)
		case []int64:
			for _, n := range is {
				b = binary.AppendVarint(b, n)
			}
		case []string:
			for _, s := range is {
				b = append(b, s...)
			}
		}
		b = append(b, 0)
	}
	*c = append(*c, happening{e.At, xxhash.Sum64(b)})
}

// firstDifference returns the time of the first event that only one of two runs has, or -1.
func (c course) firstDifference(other course) int64 {
	if len(other) < len(c) {
		c, other = other, c
	}
	for i, h := range c {
		if h != other[i] {
			return int64(min(h.at, other[i].at))
		}
	}
	if len(other) > len(c) {
		return int64(other[len(c)].at)
	}
	return -1
}
