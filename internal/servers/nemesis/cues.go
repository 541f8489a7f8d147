package nemesis

// A cue is something that any program shows: a kind of log line, a milestone, a stall, a request, or its recovery from a fault.
// An aimed fault strikes at a cue, or a given time after it. So it keeps its place in the work of the server when
// shrink or a change of the code moves that work.
//
// The fates are asked once about each cue of a server, so rare cues get as many faults as frequent ones.

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/faults"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/workload"
	"raftsim/sim"
)

// cue is a kind of cue.
type cue uint8

const (
	cueLog cue = iota
	cueMilestone
	cueStall
	cueStallEnd
	cueRecovery
	cueRequest
	cueSnapshot
	cueForward
)

type cueRow struct {
	name  string
	words string // of the server and the name of the cue
	odds  int64  // one in so many cues has a fault, in a run with the lowest rate; with 0, only a profile aims at it
}

func cueRows() []cueRow {
	return []cueRow{
		cueLog:       {name: "log", odds: 256, words: "%s logs a line like %q"},
		cueMilestone: {name: "milestone", odds: 16, words: "%s reaches the milestone %q"},
		cueStall:     {name: "stall", odds: 8192, words: "a goroutine of %s is paused in %s"},
		cueStallEnd:  {name: "stall-end", odds: 2048, words: "a goroutine of %s is about to go on in %s"},
		cueRecovery:  {name: "recovery", odds: 16, words: "%s %s"},
		cueRequest:   {name: "request", words: "a client asks %s for %s"},
		cueSnapshot:  {name: "snapshot", words: "the Raft library of %s reports %s"},
		cueForward:   {name: "forward", words: "%s forwards %s"},
	}
}

// Recovery is a step with which a server gets over a fault.
type Recovery uint64

const (
	RecoveryStart Recovery = iota
	RecoveryReady
	RecoveryResume
	RecoveryHeal
)

// cues has the fates of the places and cues that a run has asked about.
type cues struct {
	since     sim.Time
	stalls    map[sim.Key]*stall    // nil if calm
	aims      map[sim.Key]sim.Value // calm after the fault has struck
	names     map[sim.Key]string    // of those that are not calm
	place     *native.Place         // that the fates are asked about
	kind      cue                   // the same
	starting  bool                  // their server is not ready
	newCall   bool                  // the place is a call of the disk that no server has made before
	restarted bool                  // a server has got ready again
	request   string                // the operation or the step of a cue that has one

	struckUntil sim.Time // the end of the last fault that the noise has drawn for a request
	answers     uint64   // to clients, until then
}

// OrdinalOf makes a hash fit into a key.
func OrdinalOf(hash uint64) uint32 { return uint32((hash ^ hash>>32) % 10_000_000) }

// Logged is the event of a log line. kind is a hash of the words that lines of its kind share.
func (n *Nemesis) Logged(server sim.ProcID, kind uint64, words func() string) []sim.Disturbance {
	return n.cue(server, cueLog, kind, 0, words)
}

// Milestone is the event of a simclient.Milestone.
func (n *Nemesis) Milestone(server sim.ProcID, name string) []sim.Disturbance {
	return n.cue(server, cueMilestone, HashOf(HashStart, name), 0, func() string { return fmt.Sprintf("%.200s", name) })
}

// Recovered is the event of a step of a recovery.
func (n *Nemesis) Recovered(server sim.ProcID, step Recovery) []sim.Disturbance {
	if step == RecoveryReady {
		n.cues.restarted = true
	}
	return n.cue(server, cueRecovery, uint64(step), 0, func() string {
		return [...]string{"starts again", "is ready again", "goes on after a pause", "is reached again after a cut"}[step]
	})
}

// cue returns the fault that is aimed at a cue, which comes after the given time.
func (n *Nemesis) cue(server sim.ProcID, kind cue, id uint64, after time.Duration, name func() string) []sim.Disturbance {
	if !n.Active() || server > stage.ClientBase || !n.fates.Active(PurposeAimed) {
		return nil
	}
	key := sim.MakeKey(PurposeAimed, sim.Subject{A: server, Kind: uint8(kind), Ordinal: OrdinalOf(id)})
	v, asked := n.cues.aims[key]
	if !asked {
		n.cues.kind, n.cues.starting = kind, kind != cueRecovery && !n.cluster.Ready(server)
		v = n.ask(key)
		if !v.Calm() {
			n.cues.names[key] = name()
		}
		n.cues.aims[key] = v
	}
	if v.Calm() || n.cluster.Now() < sim.Time(v.At) {
		return nil
	}
	n.cues.aims[key] = sim.Value{}
	return n.after(after+aimOf(v).delay, sim.Disturbance{Key: key, Value: v})
}

// after gives a time to a fault whose cue has come. The server first ends its turn. It returns nil after the window.
func (n *Nemesis) after(wait time.Duration, d sim.Disturbance) []sim.Disturbance {
	d.Value.At = int64(n.cluster.Now().Add(max(wait, 1)))
	if d.Value.At >= int64(n.Window()) {
		return nil
	}
	return []sim.Disturbance{d}
}

// isRare reports whether a cue that comes for the first time now is no part of the server's start or its steady work.
func (n *Nemesis) isRare() bool {
	return !n.cues.starting && n.cluster.Now() > n.cues.since.Add(n.config.Faults.Timeout)
}

// isCrippled reports whether faults hold up several servers.
func (n *Nemesis) isCrippled() bool {
	first := slices.IndexFunc(n.returns, func(t workload.Turn) bool { return t.At > n.cluster.Now() })
	return first >= 0 && slices.ContainsFunc(n.returns, func(t workload.Turn) bool {
		return t.At > n.cluster.Now() && t.Server != n.returns[first].Server
	})
}

// drawCue chooses one in so many places or cues, and the time from which it counts. A rare one is more likely, and
// often counts at once, because it may never come again.
//
// Each fault brings new cues, so faults could keep a cluster down for the whole run. Therefore only one run in three has
// many at the start of a server, and the cues of a crippled cluster are less likely.
func (n *Nemesis) drawCue(words *sim.Words, odds int64) (at int64, chosen bool) {
	switch {
	case n.cues.starting && !n.draw.StrikesStarts:
		odds *= 24
	case n.cues.starting:
		odds *= 3
	case n.isCrippled():
		odds *= 2
	case n.isRare():
		odds = max(odds/2, 1)
	}
	if words.Below(uint64(odds)) != 0 {
		return 0, false
	}
	now := int64(n.cluster.Now())
	if (n.isRare() || n.cues.starting) && words.Below(3) != 0 {
		return 0, true
	}
	return words.Between(now, max(now, n.faultsEnd()-1)), true
}

// drawAimed draws the fate of the cue that is asked about. It takes any fault that the file permits, because a run
// with few other faults is the best ground for it.
func (n *Nemesis) drawAimed(words *sim.Words) sim.Value {
	if n.cues.kind == cueSnapshot {
		return n.drawAtSnapshot(words)
	}
	if n.focus.atCue != nil {
		if v, handled := n.focus.atCue(n, words); handled {
			return v
		}
	}
	if cueRows()[n.cues.kind].odds == 0 {
		return sim.Value{}
	}
	odds := n.oddsOfCue()
	if n.focus.isFocused {
		odds *= 6
	}
	return n.drawAim(words, odds, func() (uint8, bool) { return drawBlow(n.file, words, usualBlows) })
}

func (c cue) isStall() bool { return c == cueStall || c == cueStallEnd }

// oddsOfCue returns one in how many cues like the one that is asked about have a fault.
func (n *Nemesis) oddsOfCue() int64 {
	odds := cueRows()[n.cues.kind].odds >> n.draw.TriggerDoubles
	if n.cues.kind.isStall() {
		return max(odds/n.draw.StallRarity(), 1)
	}
	return odds
}

// drawAim gives a fault to one in so many cues.
func (n *Nemesis) drawAim(words *sim.Words, odds int64, nextBlow func() (blow uint8, some bool)) sim.Value {
	at, chosen := n.drawCue(words, odds)
	if !chosen {
		return sim.Value{}
	}
	blow, some := nextBlow()
	if !some {
		return sim.Value{}
	}
	k, a := &n.config.Faults, aim{blow: blow}
	a.target = [...]target{targetLeader, targetLeader, targetOthers, targetAll, 9: targetSelf}[words.Below(10)]
	if a.target == targetLeader && !n.knowsLeaders() {
		a.target = targetSelf
	}
	if n.cues.kind.isStall() {
		at = 0 // a stall has one cue
	}
	if words.Below(2) == 0 {
		a.delay = drawDelay(words, k.Timeout)
	}
	length := LogBelow(words, int64(k.PauseMax), 3)
	if p := blows()[a.blow].purpose; p == faults.PurposeCrashAt || p == faults.PurposePowerAt || p == PurposeTermAt {
		length = LogBelow(words, int64(k.DownMax), 5)
	}
	return sim.Value{N: a.number(), At: at, For: length}
}

// drawDelay draws the time from a cue to its fault.
func drawDelay(words *sim.Words, timeout time.Duration) time.Duration {
	return time.Duration(LogBelow(words, int64(timeout), 11))
}

// Words returns the words of a stall or an aimed fault, or "". Its key has only a hash of the place or cue.
func (n *Nemesis) Words(d sim.Disturbance) string {
	switch name := n.cues.names[d.Key]; {
	case d.Key.Purpose() == PurposeAtSend:
		return n.atSendWords(d)
	case name == "":
		return ""
	case d.Key.Purpose() == PurposeGoroutine:
		return stallWords(d, name)
	default:
		return atCueWords(d, name)
	}
}

func aimedFault() ownFault {
	return ownFault{spec: aimedSpec(), noise: func(n *Nemesis) sim.Noise { return always(n.drawAimed) }}
}

func aimedSpec() sim.Spec {
	s := sim.Spec{
		Purpose: PurposeAimed, Name: "aimed", Fault: true, Timed: true, Fields: sim.FieldA | sim.FieldKind | sim.FieldOrdinal, Value: aimFormat{},
		Doc: "a fault is injected when a server next shows a trigger, from the given time on; the number is a hash of the trigger",
		Words: func(_ *sim.Vocabulary, d sim.Disturbance) string {
			return atCueWords(d, fmt.Sprint("#", d.Key.Subject().Ordinal))
		},
	}
	for _, row := range cueRows() {
		s.Kinds = append(s.Kinds, row.name)
	}
	return s
}

func atCueWords(d sim.Disturbance, name string) string {
	s := d.Key.Subject()
	server := stage.NameOf(s.A)
	words := strings.Replace(cueRows()[int(s.Kind)%len(cueRows())].words, "goroutine", native.NounAt(name), 1)
	return aimedWords(d, fmt.Sprintf(words, server, name), server)
}

// HashStart is the hash of no text.
const HashStart = 14695981039346656037

// HashOf adds a text to a hash (FNV-1a).
func HashOf[Text string | []byte](hash uint64, text Text) uint64 {
	for i := range len(text) {
		hash = (hash ^ uint64(text[i])) * 1099511628211
	}
	return hash
}
