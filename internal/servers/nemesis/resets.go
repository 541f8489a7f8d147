package nemesis

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/internal/run/stage"
	"raftsim/sim"
)

// A firewall or a proxy may reset a TCP connection at any time. TCP hides lost packets, so this is how a program loses
// messages while both ends go on. A reset within a cut loses all that was sent since the cut began.

// These are the values of N: the connections that a reset ends.
const (
	ResetServers = 1 + iota
	ResetClients
	ResetHalf
)

func resetChoices() []string { return []string{"servers", "clients", "half"} }

func resetFault() ownFault {
	return ownFault{spec: resetSpec(), timing: slotsOfServers, noise: func(n *Nemesis) sim.Noise {
		return sim.Noise{Chance: sim.Ratio{Num: 1, Den: 2}, Draw: func(words *sim.Words) sim.Value {
			return sim.Value{At: n.anyTime(words), N: 1 + words.Between(0, 3)%3}
		}}
	}}
}

func resetSpec() sim.Spec {
	return sim.Spec{
		Purpose: PurposeReset, Name: "reset", Fault: true, Timed: true, Fields: sim.FieldA | sim.FieldOrdinal, Value: resetFormat{},
		Doc: "the TCP connections of a server are reset: those with servers, those with clients, or every second one",
		Words: func(_ *sim.Vocabulary, d sim.Disturbance) string {
			return fmt.Sprintf([...]string{
				"the connections between %s and the other servers are reset", "the connections between %s and its clients are reset", "half of the connections of %s are reset",
			}[max(d.Value.N-1, 0)%3], stage.NameOf(d.Key.Subject().A))
		},
	}
}

// resetFormat is "at 1.2s servers". It implements sim.ValueFormat.
type resetFormat struct{}

func (resetFormat) Form() string { return "at 1.2s " + strings.Join(resetChoices(), "|") }

func (resetFormat) Append(dst []byte, v sim.Value) []byte {
	if v.N < ResetServers || v.N > ResetHalf {
		return append(dst, "calm"...)
	}
	return fmt.Appendf(dst, "at %v %s", time.Duration(v.At), resetChoices()[v.N-1])
}

func (f resetFormat) Parse(text string) (sim.Value, error) {
	if text == "calm" {
		return sim.Value{}, nil
	}
	if words := strings.Fields(text); len(words) == 3 && words[0] == "at" {
		at, err := time.ParseDuration(words[1])
		if which := slices.Index(resetChoices(), words[2]); err == nil && at >= 0 && which >= 0 {
			return sim.Value{At: int64(at), N: int64(which + 1)}, nil
		}
	}
	return sim.Value{}, fmt.Errorf("value %q: must be %s, or calm", text, f.Form())
}
