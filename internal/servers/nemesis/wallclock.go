package nemesis

import (
	"fmt"
	"strings"
	"time"

	"raftsim/internal/report/sentences"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/clusterfile"
	"raftsim/sim"
)

// An operator or NTP may set the wall clock of a machine forward or back at any time. The monotonic clock
// does not notice, and the wall clock keeps its error.

// longestStep bounds one step.
const longestStep = 24 * time.Hour

func wallStepFault() ownFault {
	return ownFault{spec: wallStepSpec(), timing: slotsOfServers, noise: func(n *Nemesis) sim.Noise {
		return sim.Noise{Chance: n.draw.Always(n.config.Servers).Chance, Draw: func(words *sim.Words) sim.Value {
			return sim.Value{At: n.anyTime(words), N: drawStep(words, n.config.Faults.Timeout)}
		}}
	}}
}

func wallStepSpec() sim.Spec {
	return sim.Spec{
		Purpose: PurposeWallStep, Name: "wall-step", Fault: true, Timed: true, Fields: sim.FieldA | sim.FieldOrdinal, Value: stepFormat{},
		Doc: "the wall clock of a server is set forward or back, and its monotonic clock goes on",
		Words: func(_ *sim.Vocabulary, d sim.Disturbance) string {
			by, way := time.Duration(d.Value.N), "forward"
			if by < 0 {
				way = "back"
			}
			return fmt.Sprintf("the wall clock of %s is set %s by %s", stage.NameOf(d.Key.Subject().A), way, sentences.Roughly(by.Abs()))
		},
	}
}

// drawStep draws a step from a sixteenth of the timeout to 64 timeouts, in either direction.
func drawStep(words *sim.Words, timeout time.Duration) int64 {
	by := min(max(int64(timeout)/16, 1)<<words.Between(0, 10), int64(longestStep))
	return by * (2*words.Between(0, 1) - 1)
}

// stepFormat is the value of a step: "at 1.2s by -5s". It implements sim.ValueFormat.
type stepFormat struct{ onlyForward bool }

func (f stepFormat) Form() string {
	if f.onlyForward {
		return fmt.Sprintf("like at 1.2s by 5m (in s, m or h; at most %dh)", clusterfile.LongestTimeJump/time.Hour)
	}
	return "at 1.2s by -5s or at 1.2s by 5s (at most 24h)"
}

func (f stepFormat) takes(by time.Duration) bool {
	if f.onlyForward {
		return by > 0 && by <= clusterfile.LongestTimeJump
	}
	return by != 0 && by.Abs() <= longestStep
}

func (stepFormat) Append(dst []byte, v sim.Value) []byte {
	if v.Calm() {
		return append(dst, "calm"...)
	}
	return fmt.Appendf(dst, "at %v by %v", time.Duration(v.At), time.Duration(v.N))
}

func (f stepFormat) Parse(text string) (sim.Value, error) {
	if text == "calm" {
		return sim.Value{}, nil
	}
	if words := strings.Fields(text); len(words) == 4 && words[0] == "at" && words[2] == "by" {
		at, wrongTime := time.ParseDuration(words[1])
		by, wrongStep := time.ParseDuration(words[3])
		if wrongTime == nil && wrongStep == nil && at >= 0 && f.takes(by) {
			return sim.Value{At: int64(at), N: int64(by)}, nil
		}
	}
	return sim.Value{}, fmt.Errorf("value %q: must be %s, or calm", text, f.Form())
}
