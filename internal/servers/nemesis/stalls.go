package nemesis

// Stalls. A goroutine may stand still for any time at any place, because a thread may lose its processor. The
// places before locks, channel operations, atomics and calls of the disk are those at which others can notice it.
//
// The fates are asked once about each place of a server. So a place that a run passes once gets a stall as often as
// one that it passes a million times.

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftsim/internal/engine/native"
	"raftsim/internal/run/stage"
	"raftsim/sim"
)

// stall is the fate of a place. It strikes at the first passages from Value.At on, and Value.N counts those after
// the first one.
type stall struct {
	sim.Disturbance
	passed int64
}

const mostPassages = 1000

// Passage says what happens to a goroutine that has reached a place.
type Passage struct {
	Key  sim.Key
	From sim.Time // goroutines pass freely before this time, which may be sim.Never

	Length time.Duration     // for which this goroutine is paused
	Times  int64             // the most goroutines that are paused here
	First  bool              // it is the first one, so the caller must call Stalled
	Faults []sim.Disturbance // with First: the stall as a timed fault, for the record
}

// Reached is the event of a goroutine at a place. Call it only after Begin.
func (n *Nemesis) Reached(server sim.ProcID, p *native.Place) Passage {
	key, now := sim.MakeKey(PurposeGoroutine, sim.Subject{A: server, Ordinal: OrdinalOf(p.ID)}), n.cluster.Now()
	s, asked := n.cues.stalls[key]
	n.cues.place = p
	if !asked {
		s = n.askStall(key, p)
		n.cues.stalls[key] = s
	}
	passage := Passage{Key: key, From: sim.Never}
	left := n.Window() - time.Duration(now)
	if s == nil || s.passed > s.Value.N || left <= 0 {
		return passage
	}
	passage.From = sim.Time(s.Value.At)
	if now < passage.From {
		return passage
	}
	s.passed++
	passage.Times = s.Value.N + 1
	passage.Length, passage.First = min(time.Duration(s.Value.For), left), s.passed == 1
	if passage.First {
		passage.Faults = n.after(0, s.Disturbance)
	}
	return passage
}

// askStall returns nil if the place has no stall.
func (n *Nemesis) askStall(key sim.Key, p *native.Place) *stall {
	n.cues.starting = !n.cluster.Ready(key.Subject().A)
	if isDiskCall(p) {
		known := len(n.crashPoints.crashes)
		n.crashPoints.crashes.Add(p.Name, 0)
		n.cues.newCall = len(n.crashPoints.crashes) > known
	}
	v := n.ask(key)
	if v.Calm() {
		return nil
	}
	n.cues.names[key] = p.Name
	return &stall{Disturbance: sim.Disturbance{Key: key, Value: v}}
}

// Stalled is the event of the first goroutine that is paused at a place.
func (n *Nemesis) Stalled(server sim.ProcID, p *native.Place, length time.Duration) []sim.Disturbance {
	name := func() string { return p.Name }
	atStart := n.cue(server, cueStall, p.ID, 0, name)
	return append(atStart, n.cue(server, cueStallEnd, p.ID, length, name)...)
}

// drawStall draws the fate of the place that is asked about. A run has many short stalls or a few long ones.
func (n *Nemesis) drawStall(words *sim.Words) sim.Value {
	if v := n.drawSureStall(words); !v.Calm() {
		return v
	}
	if n.focus.atPlace != nil {
		if v, handled := n.focus.atPlace(n, words); handled {
			return v
		}
	}
	v, chosen := n.choosePlace(words)
	if !chosen {
		return v
	}
	rarity, timeout := n.draw.StallRarity(), int64(n.config.Faults.Timeout)
	longest := timeout * rarity / 32
	if n.isRare() {
		longest = min(4*longest, 8*timeout)
	}
	v.For = LogBelow(words, longest, 9)
	if words.Below(512) < uint64(rarity) { // a slow place, which makes queues grow
		v.N = min(LogBelow(words, 4*timeout, 4)/v.For, mostPassages-1)
	}
	return v
}

// choosePlace decides whether that place gets a stall. The value lacks the length.
func (n *Nemesis) choosePlace(words *sim.Words) (v sim.Value, chosen bool) {
	odds := n.draw.StallRarity()
	if isPlumbing(n.cues.place.Package) {
		odds *= 8
	}
	if n.cues.place.Operation == native.Atomic { // most are counters
		odds *= 4
	}
	v.At, chosen = n.drawCue(words, odds)
	if !chosen || initializes.MatchString(n.cues.place.Name) {
		return sim.Value{}, false
	}
	v.Text = n.cues.place.Name
	return v, true
}

// initializes matches places in the initializer of a package, where a stall mostly only delays the start.
var initializes = regexp.MustCompile(`(^| )[^. ]+\.init(\.\d+)? \(`)

// isPlumbing reports whether a package is the standard library, or a common one for calls, logs or metrics. A stall
// there mostly delays a message, which other faults do, too.
func isPlumbing(pkg string) bool {
	return pkg == "" || slices.ContainsFunc([]string{
		"golang.org/x/", "google.golang.org/", "go.uber.org/", "go.opentelemetry.io/", "github.com/prometheus/", "github.com/grpc-ecosystem/",
		"github.com/sirupsen/logrus", "github.com/hashicorp/go-hclog", "github.com/hashicorp/go-metrics", "github.com/armon/go-metrics",
		"raftsim/scenarios/hosted/simclient",
	}, func(prefix string) bool { return strings.HasPrefix(pkg, prefix) })
}

// LogBelow draws a length of time up to longest. So many powers of two are equally likely.
func LogBelow(words *sim.Words, longest int64, powers uint64) int64 {
	high := max(longest>>words.Below(powers), 2)
	return words.Between(high/2, high)
}

func stallFault() ownFault {
	return ownFault{spec: stallSpec(), noise: func(n *Nemesis) sim.Noise { return always(n.drawStall) }}
}

func stallSpec() sim.Spec {
	return sim.Spec{
		Purpose: PurposeGoroutine, Name: "goroutine", Fault: true, Timed: true, Fields: sim.FieldA | sim.FieldOrdinal, Value: native.PlaceFormat{ValueFormat: stallFormat{}},
		Doc: "from the given time on, the next goroutines that come to a place in the code are paused; the number is a hash of the place",
		Words: func(_ *sim.Vocabulary, d sim.Disturbance) string {
			return stallWords(d, cmp.Or(d.Value.Text, fmt.Sprint("the place ", d.Key.Subject().Ordinal)))
		},
	}
}

func stallWords(d sim.Disturbance, place string) string {
	text := fmt.Sprintf("a %s of %s is paused for %s in %s", native.NounAt(place), stage.NameOf(d.Key.Subject().A), lengthOf(d), place)
	if d.Value.N > 0 {
		text += fmt.Sprintf(", up to %d times", d.Value.N+1)
	}
	return text
}

// stallFormat is "at 1.2s for 30ms", with "times 5" for more than one passage.
type stallFormat struct{}

// Form implements sim.ValueFormat.
func (stallFormat) Form() string {
	return fmt.Sprintf("at 1.2s for 30ms, which may end with times 2 to times %d", mostPassages)
}

// Append implements sim.ValueFormat.
func (stallFormat) Append(dst []byte, v sim.Value) []byte {
	if dst = (sim.SpanFormat{}).Append(dst, v); v.N != 0 {
		dst = fmt.Append(dst, " times ", v.N+1)
	}
	return dst
}

// Parse implements sim.ValueFormat.
func (f stallFormat) Parse(s string) (sim.Value, error) {
	span, count, repeats := strings.Cut(strings.Join(strings.Fields(s), " "), " times ")
	v, err := sim.SpanFormat{}.Parse(span)
	if err == nil && repeats {
		v.N, err = strconv.ParseInt(count, 10, 64)
		v.N--
	}
	if err != nil || repeats && (v.N < 1 || v.N >= mostPassages || v.For == 0) {
		return sim.Value{}, fmt.Errorf("value %q: must be %s, or calm", s, f.Form())
	}
	return v, nil
}
