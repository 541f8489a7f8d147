package cluster

// Stalls. A goroutine may stand still for any time at any place, because a thread may lose its processor. The
// places before locks, channel operations, atomics and calls of the disk are those at which others can notice it.
//
// The fates are asked once about each place of a server. So a place that a run passes once gets a stall as often as
// one that it passes a million times.

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftsim/internal/sentences"
	"raftsim/internal/servers/draw"
	"raftsim/internal/servers/native"
	"raftsim/scenarios/stage"
	"raftsim/sim"
)

// stall is the fate of a place. It strikes at the first passages from Value.At on, and Value.N counts those after
// the first one.
type stall struct {
	sim.Disturbance
	passed int64
}

const (
	mostPassages = 1000
	longStall    = 8 // a stall of more than this part of a timeout triggers operations
)

// askPlaces reports whether the servers of the run report their places. The reports are a third of the switches between
// processes, so a seed without stalls has a line that turns them off. They take virtual time, so its recorded case has it, too.
func (w *world) askPlaces() bool {
	listsStalls := slices.ContainsFunc(w.config.Overrides, func(d sim.Disturbance) bool { return d.Key.Purpose() == purposeGoroutine })
	return !w.askFlag(purposeNoPlaces) || listsStalls
}

// atPlace implements native.Config.AtPlace.
func (n *node) atPlace(p *native.Place) (length time.Duration, again int64) {
	w, now := n.world, n.world.stage.Kernel.Now()
	key := sim.MakeKey(purposeGoroutine, sim.Subject{A: n.Proc, Ordinal: ordinalOf(p.ID)})
	s, asked := w.cues.stalls[key]
	w.cues.place = p
	if !asked {
		w.cues.starting = !n.life.ready
		if isDiskCall(p) {
			known := len(w.diskCalls)
			w.diskCalls.Add(p.Name, 0)
			w.cues.newCall = len(w.diskCalls) > known
		}
		if v := w.stage.Fates.Ask(key, now, 0); !v.Calm() {
			s = &stall{Disturbance: sim.Disturbance{Key: key, Value: v}}
			w.cues.names[key] = p.Name
			w.rename(key, p)
		}
		w.cues.stalls[key] = s
	}
	switch left := sim.Time(w.config.Window) - now; {
	case s == nil || s.passed > s.Value.N || left <= 0:
		return 0, math.MaxInt64
	case now < sim.Time(s.Value.At):
		return 0, n.now() + s.Value.At - int64(now)
	default:
		length = time.Duration(min(s.Value.For, int64(left)))
	}
	w.counts.goroutines++
	n.holdUp(length)
	n.life.trouble.skip(n, length)
	if w.stage.Events != nil || w.config.Narrator != nil || p.Disk {
		n.life.stalled = append(n.life.stalled, stalled{place: p, until: now.Add(length)})
	}
	if s.passed++; s.passed == 1 {
		w.layAfter(0, s.Disturbance)
		w.note(n.Proc, kindGoroutine, fmt.Sprintf("has a goroutine that stands still for %s in %s", sentences.Roughly(length), p.Name), "place", p.Name, "for", int64(length))
		if length > w.file.Timeout/longStall {
			w.workload.Cue(n.Proc, false)
		}
		n.cue(cueStall, p.ID, 0, func() string { return p.Name })
		n.cue(cueStallEnd, p.ID, length, func() string { return p.Name })
	}
	return length, 0
}

// stalled is a goroutine that has begun to stand still.
type stalled struct {
	place *native.Place
	until sim.Time
}

// noteStalled names the goroutines that stand still when their process ends, and counts a power loss at a call of the disk.
func (n *node) noteStalled() {
	for _, s := range n.life.stalled {
		if s.until < n.world.stage.Kernel.Now() {
			continue
		}
		n.world.note(n.Proc, kindStalledAtEnd, "ends while a goroutine stands still in "+s.place.Name, "place", s.place.Name)
		if n.Death == stage.PowerLost && isDiskCall(s.place) {
			n.world.diskCalls.Add(s.place.Name, 1)
		}
	}
}

// drawStall draws the fate of the place that is asked about. A run has many short stalls or a few long ones.
func (w *world) drawStall(words *sim.Words) sim.Value {
	if v := w.drawSureStall(words); !v.Calm() {
		return v
	}
	if w.focus == draw.FocusDisk && isDiskCall(w.cues.place) {
		return w.drawStallAtDisk(words)
	}
	rarity, timeout := w.draw.StallRarity(w.config.Servers), int64(w.config.Faults.Timeout)
	odds := rarity
	if isPlumbing(w.cues.place.Package) {
		odds *= 8
	}
	if w.cues.place.Operation == native.Atomic { // most are counters
		odds *= 4
	}
	at, chosen := w.drawCue(words, odds)
	if !chosen || initializes.MatchString(w.cues.place.Name) {
		return sim.Value{}
	}
	name := ""
	if !w.programs.runtime1 {
		name = w.cues.place.Name
	}
	if w.focus == draw.FocusPlaces {
		return sim.Value{At: at, For: logBelow(words, timeout, 6), Text: name}
	}
	longest := timeout * rarity / 32
	if w.isRare() {
		longest = min(4*longest, 8*timeout)
	}
	v := sim.Value{At: at, For: logBelow(words, longest, 9), Text: name}
	if words.Below(512) < uint64(rarity) { // a slow place, which makes queues grow
		v.N = min(logBelow(words, 4*timeout, 4)/v.For, mostPassages-1)
	}
	return v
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

// logBelow draws a length of time up to longest. So many powers of two are equally likely.
func logBelow(words *sim.Words, longest int64, powers uint64) int64 {
	high := max(longest>>words.Below(powers), 2)
	return words.Between(high/2, high)
}

func stallSpec() sim.Spec {
	return sim.Spec{
		Purpose: purposeGoroutine, Name: "goroutine", Fault: true, Timed: true, Fields: sim.FieldA | sim.FieldOrdinal, Value: native.PlaceFormat{ValueFormat: stallFormat{}},
		Doc: "from the given time on, the next goroutines that come to a place in the code stand still; the number is a hash of the place",
		Words: func(_ *sim.Vocabulary, d sim.Disturbance) string {
			return stallWords(d, cmp.Or(d.Value.Text, fmt.Sprint("the place ", d.Key.Subject().Ordinal)))
		},
	}
}

func stallWords(d sim.Disturbance, place string) string {
	text := fmt.Sprintf("a goroutine of %s stands still for %s in %s", stage.NameOf(d.Key.Subject().A), lengthOf(d), place)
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
