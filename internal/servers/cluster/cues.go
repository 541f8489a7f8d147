package cluster

// A cue is something that any program shows: a kind of log line, a milestone, a stall, a request, or its recovery from a fault.
// An aimed fault strikes at a cue, or a given time after it. So it keeps its place in the work of the server when
// shrink or a change of the code moves that work.
//
// The fates are asked once about each cue of a server, so rare cues get as many faults as frequent ones.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/faults"
	"raftsim/internal/sentences"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/draw"
	"raftsim/internal/servers/native"
	"raftsim/internal/servers/workload"
	"raftsim/scenarios/stage"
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
)

type cueRow struct {
	name  string
	words string // of the server and the name of the cue
	odds  int64  // one in so many cues has a fault, in a run with the lowest rate
}

func cueRows() []cueRow {
	return []cueRow{
		cueLog:       {name: "log", odds: 256, words: "%s logs a line like %q"},
		cueMilestone: {name: "milestone", odds: 16, words: "%s reaches the milestone %q"},
		cueStall:     {name: "stall", odds: 8192, words: "a goroutine of %s begins to stand still in %s"},
		cueStallEnd:  {name: "stall-end", odds: 2048, words: "a goroutine of %s is about to go on in %s"},
		cueRecovery:  {name: "recovery", odds: 16, words: "%s %s"},
		cueRequest:   {name: "request", words: "a client asks %s for %s"},
	}
}

// These are the cues of the kind cueRecovery.
const (
	recoveryStart = iota
	recoveryReady
	recoveryResume
	recoveryHeal
)

// blow is what an aimed fault does.
type blow struct {
	name, words string
	purpose     sim.Purpose // of the timed fault that it becomes
	n           int64       // of that fault
	weights     byFocus
}

// byFocus has a weight for each focus that draws blows.
type byFocus [draw.FocusRequests + 1]uint64

func blows() []blow {
	return []blow{
		{name: "kill", purpose: faults.PurposeCrashAt, weights: byFocus{draw.NoFocus: 4, draw.FocusPlaces: 1, draw.FocusLog: 4, draw.FocusLeader: 1, draw.FocusRequests: 3},
			words: "is killed, and is back after %s"},
		{name: "power", purpose: faults.PurposePowerAt, weights: byFocus{draw.NoFocus: 4, draw.FocusPlaces: 1, draw.FocusLog: 4, draw.FocusLeader: 2, draw.FocusRequests: 2},
			words: "loses power, and is back after %s"},
		{name: "term", purpose: purposeTermAt, weights: byFocus{draw.NoFocus: 2, draw.FocusLog: 1, draw.FocusRequests: 2},
			words: "gets SIGTERM, and is back %s after its exit"},
		{name: "pause", purpose: faults.PurposePause, weights: byFocus{draw.NoFocus: 1, draw.FocusLog: 1, draw.FocusLeader: 1},
			words: "stands still for %s"},
		{name: "isolate", purpose: faults.PurposeIsolate, weights: byFocus{draw.NoFocus: 2, draw.FocusLog: 2, draw.FocusLeader: 2, draw.FocusRequests: 3},
			words: "is cut off from the other servers for %s"},
		{name: "deafen", purpose: faults.PurposeIsolate, n: 1, weights: byFocus{draw.NoFocus: 1, draw.FocusLog: 1, draw.FocusLeader: 1},
			words: "gets nothing from the other servers for %s"},
		{name: "mute", purpose: faults.PurposeIsolate, n: 2, weights: byFocus{draw.NoFocus: 1, draw.FocusLog: 1, draw.FocusLeader: 1},
			words: "cannot reach the other servers for %s"},
		{name: "stall", purpose: faults.PurposeStall, weights: byFocus{draw.NoFocus: 1, draw.FocusLog: 1, draw.FocusLeader: 2},
			words: "completes no sync for %s"},
		{name: "reset", purpose: purposeReset, n: resetServers, weights: byFocus{draw.NoFocus: 2, draw.FocusLog: 1},
			words: "has its connections with the other servers reset%.0s"},
		{name: "freeze", purpose: faults.PurposePause, n: frozen, weights: byFocus{draw.NoFocus: 1, draw.FocusLog: 1, draw.FocusLeader: 4},
			words: "stands still for %s, and gets the packets of the other servers only after that"},
	}
}

// These are positions in blows.
const (
	blowKill = iota
	blowPower
)

// drawBlow draws one of the blows that the file permits, with the weights of a focus.
func drawBlow(f *clusterfile.File, words *sim.Words, focus draw.Focus) (blow uint8, some bool) {
	var sum uint64
	for i, b := range blows() {
		if weight := b.weights[focus]; weight > 0 && permits(f, b.purpose) {
			if sum += weight; words.Below(sum) < weight {
				blow = uint8(i)
			}
		}
	}
	return blow, sum > 0
}

// blowOfFocus draws a blow at what the profile aims at. Two of three runs have only one.
func (w *world) blowOfFocus(words *sim.Words, focus draw.Focus) (blow uint8, some bool) {
	if same := sim.KnobWords(w.config.Seed, "focus.blow"); same.Below(3) != 0 {
		words = &same
	}
	return drawBlow(w.file, words, focus)
}

// target says whom an aimed fault strikes.
type target uint8

const (
	targetSelf target = iota
	targetLeader
	targetOthers
	targetAll
)

func targetNames() []string { return []string{"itself", "leader", "others", "all"} }

// aim is what Value.N of an aimed fault holds. Value.At is the time from which the cue counts.
type aim struct {
	blow   uint8
	target target
	delay  time.Duration
}

func (a aim) number() int64 { return int64(a.delay)<<8 | int64(a.target)<<4 | int64(a.blow) }

func aimOf(v sim.Value) aim {
	return aim{uint8(v.N&15) % uint8(len(blows())), target(v.N >> 4 & 3), time.Duration(v.N >> 8)}
}

// cues has the fates of the places and cues that a run has asked about.
type cues struct {
	watching  bool
	since     sim.Time
	stalls    map[sim.Key]*stall    // nil if calm
	aims      map[sim.Key]sim.Value // calm after the fault has struck
	names     map[sim.Key]string    // of those that are not calm
	place     *native.Place         // that the fates are asked about
	kind      cue                   // the same
	starting  bool                  // their server is not ready
	newCall   bool                  // the place is a call of the disk that no server has made before
	restarted bool                  // a server has got ready again
	request   string                // the operation of a cueRequest

	struckUntil sim.Time // the end of the last fault that the noise has drawn for a request
	answers     uint64   // to clients, until then
}

// watch begins or ends the time in which stalls and aimed faults strike.
func (w *world) watch(on bool) {
	if w.cues.watching == on {
		return
	}
	if on {
		w.cues = cues{since: w.stage.Kernel.Now(), stalls: map[sim.Key]*stall{}, aims: map[sim.Key]sim.Value{}, names: map[sim.Key]string{}}
	}
	w.cues.watching = on
	for _, n := range w.servers() {
		if n.up() {
			n.life.process.Watch(on && w.hasPlaces)
		}
	}
}

// ordinalOf makes a hash fit into a key.
func ordinalOf(hash uint64) uint32 { return uint32((hash ^ hash>>32) % 10_000_000) }

// hasCues reports whether a fault can be aimed at what the node shows now.
func (n *node) hasCues() bool {
	return n.world.cues.watching && !n.isClient() && n.world.stage.Fates.Active(purposeAimed)
}

// cue lays the fault that is aimed at a cue, which comes after the given time.
func (n *node) cue(kind cue, id uint64, after time.Duration, name func() string) {
	w := n.world
	if !n.hasCues() {
		return
	}
	key, now := sim.MakeKey(purposeAimed, sim.Subject{A: n.Proc, Kind: uint8(kind), Ordinal: ordinalOf(id)}), w.stage.Kernel.Now()
	v, asked := w.cues.aims[key]
	if !asked {
		w.cues.kind, w.cues.starting = kind, kind != cueRecovery && !(n.up() && n.life.ready)
		if v = w.stage.Fates.Ask(key, now, 0); !v.Calm() {
			w.cues.names[key] = name()
		}
		w.cues.aims[key] = v
	}
	if !v.Calm() && now >= sim.Time(v.At) {
		w.cues.aims[key] = sim.Value{}
		w.layAfter(after+aimOf(v).delay, sim.Disturbance{Key: key, Value: v})
	}
}

// reached is the cue of a milestone.
func (w *world) reached(who sim.ProcID, name string) {
	w.workload.Cue(who, false)
	w.node(who).cue(cueMilestone, hashOf(hashStart, name), 0, func() string { return fmt.Sprintf("%.200s", name) })
}

// recovers is the cue of a step with which a server gets over a fault. It also calls for an inspection.
func (n *node) recovers(step uint64) {
	n.world.unsettle(0)
	n.world.workload.InspectSoon()
	if step == recoveryReady {
		n.world.cues.restarted = true
	}
	if step != recoveryStart {
		n.world.workload.Cue(n.Proc, true)
	}
	n.cue(cueRecovery, step, 0, func() string {
		return [...]string{"starts again", "is ready again", "goes on after a pause", "is reached again after a cut"}[step]
	})
}

// layAfter queues a disturbance whose cue has come. It is no fault of this step, so it strikes after the turn of the server.
func (w *world) layAfter(wait time.Duration, d sim.Disturbance) {
	if d.Value.At = int64(w.stage.Kernel.Now().Add(max(wait, 1))); d.Value.At < int64(w.config.Window) {
		w.stage.Kernel.Lay(d)
	}
}

// strikeAimed turns an aimed fault into timed faults of its targets.
func (w *world) strikeAimed(d sim.Disturbance) {
	a, self := aimOf(d.Value), cmp.Or(d.Key.Subject().A, w.sends.senders[d.Key])
	b := blows()[a.blow]
	for _, id := range w.stage.Servers {
		if [...]bool{targetSelf: id == self, targetLeader: id == w.leader, targetOthers: id != self, targetAll: true}[a.target] {
			v := sim.Value{N: b.n, At: d.Value.At, For: d.Value.For}
			if b.purpose == faults.PurposePause && b.n == frozen {
				w.node(id).freeze(v)
				v.N = 0
			}
			if !faults.Counted(b.purpose) {
				w.counts.aimed = append(w.counts.aimed, b.purpose)
			}
			w.strike(sim.Disturbance{Key: sim.MakeKey(b.purpose, sim.Subject{A: id}), Value: v})
		}
	}
}

// isRare reports whether a cue that comes for the first time now is no part of the server's start or its steady work.
func (w *world) isRare() bool {
	return !w.cues.starting && w.stage.Kernel.Now() > w.cues.since.Add(w.config.Faults.Timeout)
}

// isCrippled reports whether faults hold up several servers.
func (w *world) isCrippled() bool {
	first := slices.IndexFunc(w.returns, func(t workload.Turn) bool { return t.At > w.stage.Kernel.Now() })
	return first >= 0 && slices.ContainsFunc(w.returns, func(t workload.Turn) bool {
		return t.At > w.stage.Kernel.Now() && t.Server != w.returns[first].Server
	})
}

// drawCue chooses one in so many places or cues, and the time from which it counts. A rare one is more likely, and
// often counts at once, because it may never come again.
//
// Each fault brings new cues, so faults could keep a cluster down for the whole run. Therefore only one run in three has
// many at the start of a server, and the cues of a crippled cluster are less likely.
func (w *world) drawCue(words *sim.Words, odds int64) (at int64, chosen bool) {
	switch {
	case w.cues.starting && !w.draw.StrikesStarts:
		odds *= 24
	case w.cues.starting:
		odds *= 3
	case w.isCrippled():
		odds *= 2
	case w.isRare():
		odds = max(odds/2, 1)
	}
	if words.Below(uint64(odds)) != 0 {
		return 0, false
	}
	now := int64(w.stage.Kernel.Now())
	if (w.isRare() || w.cues.starting) && words.Below(3) != 0 {
		return 0, true
	}
	return words.Between(now, max(now, w.faultsEnd()-1)), true
}

// drawAimed draws the fate of the cue that is asked about. It takes any fault that the file permits, because a run
// with few other faults is the best ground for it.
func (w *world) drawAimed(words *sim.Words) sim.Value {
	k, kind := &w.config.Faults, w.cues.kind
	if kind == cueRequest {
		return w.drawAtRequest(words)
	}
	if w.focus == draw.FocusDisk && kind == cueStallEnd && isDiskCall(w.cues.place) {
		return w.drawAfterStallAtDisk(words)
	}
	if w.focus == draw.FocusPlaces && kind == cueStallEnd {
		blow, _ := w.blowOfFocus(words, draw.FocusPlaces)
		return sim.Value{N: aim{blow: blow}.number(), For: logBelow(words, int64(k.DownMax), 5)}
	}
	odds, isStall := cueRows()[kind].odds>>w.draw.TriggerDoubles, kind == cueStall || kind == cueStallEnd
	focused := w.focus == draw.FocusLog && !isStall
	switch {
	case isStall:
		odds = max(odds/w.draw.StallRarity(w.config.Servers), 1)
	case focused && kind == cueLog:
		odds /= 4
	}
	if w.focus != draw.NoFocus && !focused { // the focus needs a cluster that works
		odds *= 6
	}
	at, chosen := w.drawCue(words, odds)
	if !chosen {
		return sim.Value{}
	}
	a, some := aim{}, false
	if focused {
		a.blow, some = w.blowOfFocus(words, draw.FocusLog)
	} else {
		a.blow, some = drawBlow(w.file, words, draw.NoFocus)
	}
	if !some {
		return sim.Value{}
	}
	a.target = [...]target{targetLeader, targetLeader, targetOthers, targetAll, 9: targetSelf}[words.Below(10)]
	if a.target == targetLeader && !w.file.LogsLeader() {
		a.target = targetSelf
	}
	if isStall {
		at = 0 // a stall has one cue
	}
	if words.Below(2) == 0 {
		a.delay = drawDelay(words, k.Timeout)
	}
	length := logBelow(words, int64(k.PauseMax), 3)
	if p := blows()[a.blow].purpose; p == faults.PurposeCrashAt || p == faults.PurposePowerAt || p == purposeTermAt {
		length = logBelow(words, int64(k.DownMax), 5)
	}
	return sim.Value{N: a.number(), At: at, For: length}
}

// drawDelay draws the time from a cue to its fault.
func drawDelay(words *sim.Words, timeout time.Duration) time.Duration {
	return time.Duration(logBelow(words, int64(timeout), 11))
}

// cueWords returns the words of a stall or an aimed fault, or "". Its key has only a hash of the place or cue.
func (w *world) cueWords(d sim.Disturbance) string {
	switch name := w.cues.names[d.Key]; {
	case d.Key.Purpose() == purposeAtSend:
		return w.atSendWords(d)
	case name == "":
		return ""
	case d.Key.Purpose() == purposeGoroutine:
		return stallWords(d, name)
	default:
		return atCueWords(d, name)
	}
}

func aimedSpec() sim.Spec {
	s := sim.Spec{
		Purpose: purposeAimed, Name: "aimed", Fault: true, Timed: true, Fields: sim.FieldA | sim.FieldKind | sim.FieldOrdinal, Value: aimFormat{},
		Doc: "a fault strikes when a server next shows a trigger, from the given time on; the number is a hash of the trigger",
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
	return aimedWords(d, fmt.Sprintf(cueRows()[int(s.Kind)%len(cueRows())].words, server, name), server)
}

// aimedWords returns the words of a fault at an event of a server.
func aimedWords(d sim.Disturbance, event, server string) string {
	a, when := aimOf(d.Value), "when "
	if a.delay > 0 {
		when = sentences.Roughly(a.delay) + " after "
	}
	who := [...]string{targetSelf: server, targetLeader: "the leader", targetOthers: "each other server", targetAll: "each server"}[a.target]
	return fmt.Sprintf("%s%s, %s "+blows()[a.blow].words, when, event, who, lengthOf(d))
}

// aimFormat is "at 1.2s for 300ms kill itself after 2ms".
type aimFormat struct{}

// Form implements sim.ValueFormat.
func (aimFormat) Form() string {
	var names []string
	for _, b := range blows() {
		names = append(names, b.name)
	}
	return fmt.Sprintf("at 1.2s for 300ms %s %s after 2ms", strings.Join(names, "|"), strings.Join(targetNames(), "|"))
}

// Append implements sim.ValueFormat.
func (aimFormat) Append(dst []byte, v sim.Value) []byte {
	if dst = (sim.SpanFormat{}).Append(dst, v); v.Calm() {
		return dst
	}
	a := aimOf(v)
	return fmt.Appendf(dst, " %s %s after %v", blows()[a.blow].name, targetNames()[a.target], a.delay)
}

// Parse implements sim.ValueFormat.
func (f aimFormat) Parse(s string) (sim.Value, error) {
	if s == "calm" {
		return sim.Value{}, nil
	}
	if w := strings.Fields(s); len(w) == 8 && w[6] == "after" {
		v, err := sim.SpanFormat{}.Parse(strings.Join(w[:4], " "))
		does, whom := slices.IndexFunc(blows(), func(b blow) bool { return b.name == w[4] }), slices.Index(targetNames(), w[5])
		if delay, bad := time.ParseDuration(w[7]); err == nil && bad == nil && does >= 0 && whom >= 0 && delay >= 0 && delay <= 24*time.Hour {
			v.N = aim{uint8(does), target(whom), delay}.number()
			return v, nil
		}
	}
	return sim.Value{}, fmt.Errorf("value %q: must be %s, or calm", s, f.Form())
}
