package nemesis

// A goroutine that reads the state of its server, and acts on it later, is wrong if the state has changed in between. Work takes no
// virtual time, so that gap has the width zero unless the search opens it. A line hold-goroutine keeps goroutines in a gap
// during one round of races.go. A thread may lose its processor for any time, so a correct server must survive that.
//
// The line names no server, but a phase of its round. So it keeps its meaning when a search deletes the rounds before it.

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/engine/native"
	"raftsim/sim"
)

// Phase is what a server does in a part of a round.
type Phase uint8

// The rows of phaseRows have this order.
const (
	Leading Phase = iota
	Following
	Loaded
	Alone
	Returning
	Campaigning
	Voting
	CatchingUp
	Stopping
	NoPhase
)

type phaseRow struct{ name, words string }

func phaseRows() [NoPhase]phaseRow {
	return [...]phaseRow{
		{"leading", "leads"}, {"following", "follows"}, {"loaded", "gets many writes"}, {"alone", "leads and is cut off"},
		{"returning", "learns of its successor"}, {"campaigning", "campaigns"}, {"voting", "is asked for its vote"},
		{"catching-up", "catches up"}, {"stopping", "shuts down"},
	}
}

// Hold is a line hold-goroutine.
type Hold struct {
	Line sim.Disturbance
	Phase
	Gap   uint32 // see OrdinalOfGap
	Times int    // the first so many goroutines are held
	// IsFirst lets them go on before the others. They may have kept their server from changing, and the others should see that change.
	IsFirst bool
}

func holdOf(d sim.Disturbance) Hold {
	at := d.Key.Subject()
	return Hold{Line: d, Phase: Phase(at.Kind), Gap: at.Ordinal, Times: int(d.Value.N >> 1), IsFirst: d.Value.N&1 != 0}
}

func valueOfHold(times int, isFirst bool) sim.Value {
	v := sim.Value{N: int64(times) << 1}
	if isFirst {
		v.N++
	}
	return v
}

// RoundOf returns the number of the round to which a hold belongs.
func RoundOf(hold sim.Key) uint32 { return uint32(hold.Subject().Epoch) }

// LacksRound reports whether a line is a hold whose round is not among the lines of its case.
func LacksRound(d sim.Disturbance, lines []sim.Disturbance) bool {
	isItsRound := func(line sim.Disturbance) bool {
		return IsRace(line.Key.Purpose()) && line.Key.Subject().Ordinal == RoundOf(d.Key) && !line.Value.Calm()
	}
	return d.Key.Purpose() == PurposeHold && !d.Value.Calm() && !slices.ContainsFunc(lines, isItsRound)
}

// OrdinalOfGap returns 0 for a gap that is not worth a hold.
func OrdinalOfGap(g native.Gap) uint32 {
	isDeepInLibrary := !g.Direct && !g.Disk
	if isDeepInLibrary || isPlumbing(g.Package) || initializes.MatchString(g.Name) {
		return 0
	}
	return max(OrdinalOf(g.ID+uint64(g.Operation)), 1)
}

// addHolds takes lines that the fates have given.
func (n *Nemesis) addHolds(lines []sim.Disturbance) {
	for _, d := range lines {
		n.TookEffect(d.Key, false)
		n.holds = append(n.holds, holdOf(d))
	}
}

// HoldsOf returns the holds of the round with a number.
func (n *Nemesis) HoldsOf(round uint32) (all []Hold) {
	for _, h := range n.holds {
		if RoundOf(h.Line.Key) == round {
			all = append(all, h)
		}
	}
	return all
}

// Caught is the event of the first goroutine that a line holds. It returns the line as a timed fault, for the record.
func (n *Nemesis) Caught(h Hold) []sim.Disturbance {
	n.gaps.countHold(h)
	n.TookEffect(h.Line.Key, true)
	h.Line.Value.At = int64(n.cluster.Now()) + 1
	return []sim.Disturbance{h.Line}
}

func holdFault() ownFault {
	var phases []string
	for _, row := range phaseRows() {
		phases = append(phases, row.name)
	}
	return ownFault{spec: sim.Spec{
		Purpose: PurposeHold, Name: "hold-goroutine", Fault: true, Timed: true, Fields: sim.FieldKind | sim.FieldEpoch | sim.FieldOrdinal, Kinds: phases,
		Value: native.PlaceFormat{ValueFormat: holdFormat{}},
		Doc:   "in the round with the number after t, goroutines are held in a gap of the code while their server changes; the last number is a hash of the gap",
		Words: func(_ *sim.Vocabulary, d sim.Disturbance) string {
			h := holdOf(d)
			place := cmp.Or(d.Value.Text, fmt.Sprint("the gap ", h.Gap))
			return fmt.Sprintf("a goroutine is held at a gap in %s, while its server %s", place, phaseRows()[h.Phase].words)
		},
	}}
}

// simplerHolds returns the line with a single goroutine.
func simplerHolds(d sim.Disturbance) []sim.Disturbance {
	h := holdOf(d)
	if h.Times == 1 {
		return nil
	}
	d.Value.N = valueOfHold(1, h.IsFirst).N
	return []sim.Disturbance{d}
}

// holdFormat is "times 2", or "times 2 first". It implements sim.ValueFormat.
type holdFormat struct{}

const wordFirst = " first"

func (holdFormat) Form() string {
	return fmt.Sprintf("times 2 (1 to %d), which may end with%s", mostTimes, wordFirst)
}

func (holdFormat) Append(dst []byte, v sim.Value) []byte {
	if v.Calm() {
		return append(dst, "calm"...)
	}
	h := holdOf(sim.Disturbance{Value: v})
	dst = fmt.Append(dst, "times ", h.Times)
	if h.IsFirst {
		dst = append(dst, wordFirst...)
	}
	return dst
}

func (f holdFormat) Parse(text string) (sim.Value, error) {
	if text == "calm" {
		return sim.Value{}, nil
	}
	rest, isFirst := strings.CutSuffix(strings.Join(strings.Fields(text), " "), wordFirst)
	count, hasCount := strings.CutPrefix(rest, "times ")
	times, err := strconv.Atoi(count)
	if !hasCount || err != nil || times < 1 || times > mostTimes {
		return sim.Value{}, fmt.Errorf("value %q: must be %s; or calm", text, f.Form())
	}
	return valueOfHold(times, isFirst), nil
}
