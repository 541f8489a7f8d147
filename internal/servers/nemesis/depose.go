package nemesis

// A line "depose" is the plan for one leader: the event at which its term ends, and the faults around that event. It names
// roles and events, and no server. So it keeps its meaning when a smaller case or a fix moves the elections.

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"raftsim/faults"
	"raftsim/sim"
)

// actions is the set of words of such a line, and its Value.N.
type actions int64

// The rows of actionRows have this order.
const (
	atOnce actions = 1 << iota
	inRepair
	atSync
	atResponse
	secondEvent

	// These come when the line begins.
	slowStart   // the disks of the followers hang briefly
	resetFormer // if the former leader is still cut off, its connections to clients are reset
	killFormer  // if it is still cut off, it is killed and restarts
	healCut     // the partition ends within half a timeout
	cutFollower // a follower that was connected is cut off

	// These come when the leader has served for its time, and begins to store a write.
	slowFollowers // their disks hang briefly
	slowLeader    // its disk does
	lagLeader     // one connection to each follower holds its data back for up to a timeout
	swapFollowers // a follower that was connected is cut off
	stallFollower // the disk of one follower hangs for 2 to 4 timeouts

	// These come at the event. The manual describes those without a comment.
	cutLeader
	cutLeaderLate // it is cut off one timeout later
	pauseLeader
	killLeader
	powerLeader
	restartLeader
	rebootLeader
	restartOthers
	rebootOthers
	cutVoter     // a follower that was connected is cut off
	keepCut      // the servers that are cut off stay so
	slowClock    // the clock of the leader runs at a tenth of its rate, so that it does not step down in time
	resetClients // its connections to clients are reset soon afterwards
	cutCandidate // the next candidate is cut off before a vote reaches it

	endings = atOnce | inRepair | atSync | atResponse
)

func (a actions) has(some actions) bool { return a&some != 0 }

// phase is a point in a term.
type phase uint8

const (
	never     phase = iota
	termStart       // the leader is elected
	lastWrite       // it has served for the time of the line, and begins its next sync
	termEnd
)

// actionRow describes a word. It becomes a timed fault of the servers in a role. Its times are in tenths of a timeout.
type actionRow struct {
	name     string
	phase    phase
	purpose  sim.Purpose
	n        int64 // of its value
	whom     func(*terms) faults.Side
	after    int64
	from, to int64 // the range of the length
}

// longestCut is in tenths of a timeout. The next election mostly ends a cut earlier.
const longestCut = 80

// tenthOfRate keeps a leader that is cut off from stepping down, as it would after a timeout without responses.
const tenthOfRate = -faults.PerMillion * 9 / 10

func actionRows() []actionRow {
	const stall, kill, power = faults.PurposeStall, faults.PurposeCrashAt, faults.PurposePowerAt
	leader, former, followers := (*terms).leaderSide, (*terms).former, (*terms).followers
	voter, cutOff := (*terms).voter, (*terms).cutOff
	cut := func(name string, at phase, whom func(*terms) faults.Side) actionRow {
		return actionRow{name: name, phase: at, purpose: PurposeRepartition, whom: whom, from: longestCut, to: longestCut}
	}
	return []actionRow{
		{name: "at-once"}, {name: "in-repair"}, {name: "at-sync"}, {name: "at-response"}, {name: "second"},

		{name: "slow-start", phase: termStart, purpose: stall, whom: followers, from: 3, to: 4},
		{name: "reset-former", phase: termStart, purpose: PurposeReset, whom: former},
		{name: "kill-former", phase: termStart, purpose: kill, whom: former, to: 1},
		{name: "heal", phase: termStart, purpose: PurposeRepartition, whom: cutOff, to: 5},
		cut("cut-follower", termStart, voter),

		{name: "slow-followers", phase: lastWrite, purpose: stall, whom: followers, from: 4, to: 5},
		{name: "slow-leader", phase: lastWrite, purpose: stall, whom: leader, from: 4, to: 5},
		{name: "lag", phase: lastWrite, purpose: PurposeLag, whom: leader, from: 8, to: 10},
		cut("swap-followers", lastWrite, voter),
		{name: "stall-follower", phase: lastWrite, purpose: stall, whom: voter, from: 20, to: 40},

		cut("cut", termEnd, leader),
		{name: "cut-late", phase: termEnd, purpose: PurposeRepartition, whom: leader, after: 10, from: 20, to: 30},
		{name: "pause", phase: termEnd, purpose: faults.PurposePause, whom: leader, from: 20, to: 30},
		{name: "kill", phase: termEnd, purpose: kill, whom: leader, from: 20, to: 30},
		{name: "power", phase: termEnd, purpose: power, whom: leader, from: 20, to: 30},
		{name: "restart", phase: termEnd, purpose: kill, whom: leader, to: 2},
		{name: "reboot", phase: termEnd, purpose: power, whom: leader, to: 2},
		{name: "restart-others", phase: termEnd, purpose: kill, whom: followers, to: 2},
		{name: "reboot-others", phase: termEnd, purpose: power, whom: followers, to: 2},
		cut("cut-voter", termEnd, voter),
		cut("keep-cut", termEnd, cutOff),
		{name: "slow-clock", phase: termEnd, purpose: faults.PurposeClockRate, n: tenthOfRate, whom: leader, from: 30, to: 50},
		{name: "reset-clients", phase: termEnd, purpose: PurposeReset, whom: leader, after: 7},
		cut("cut-candidate", never, nil), // see terms.lookForVote
	}
}

// all yields each action of the set with its row.
func (a actions) all() iter.Seq2[actions, actionRow] {
	return func(yield func(actions, actionRow) bool) {
		for i, row := range actionRows() {
			if a.has(1<<i) && !yield(1<<i, row) {
				return
			}
		}
	}
}

func (a actions) names() (names []string) {
	for _, row := range a.all() {
		names = append(names, row.name)
	}
	return names
}

func deposeFault() ownFault {
	return ownFault{spec: sim.Spec{
		Purpose: PurposeDepose, Name: "depose", Fault: true, Timed: true, Fields: sim.FieldOrdinal, Value: deposeFormat{}, Words: deposeWords,
		Doc: "the leader serves for the given time, and is then deposed at an event; the line with the next number is for its successor",
	}}
}

func deposeWords(_ *sim.Vocabulary, d sim.Disturbance) string {
	a := actions(d.Value.N)
	when := "at once"
	switch {
	case a.has(inRepair):
		when = "while it repairs the logs of its followers"
	case a.has(atSync):
		when = "while it stores a write"
	case a.has(atResponse):
		when = "just after it has acknowledged a write"
	}
	return fmt.Sprintf("the plan for this leader: depose it %s (%s)", when, strings.Join((a&^endings).names(), ", "))
}

// deposeFormat is "at 1.2s for 300ms at-response cut reboot-others". It implements sim.ValueFormat.
type deposeFormat struct{}

func (deposeFormat) Form() string {
	return fmt.Sprintf("at 1.2s for 300ms %s, followed by some of: %s", strings.Join(endings.names(), "|"), strings.Join((^endings).names(), " "))
}

func (deposeFormat) Append(dst []byte, v sim.Value) []byte {
	if v.Calm() {
		return append(dst, "calm"...)
	}
	return fmt.Appendf(dst, "at %v for %v %s", time.Duration(v.At), time.Duration(v.For), strings.Join(actions(v.N).names(), " "))
}

func (f deposeFormat) Parse(text string) (sim.Value, error) {
	if text == "calm" {
		return sim.Value{}, nil
	}
	wrong := func(mistake string) (sim.Value, error) {
		return sim.Value{}, fmt.Errorf("value %q: %s: it must be %s; or calm", text, mistake, f.Form())
	}
	words := strings.Fields(text)
	if len(words) < 6 || words[0] != "at" || words[2] != "for" {
		return wrong("it lacks a time, a length, an event or a fault")
	}
	at, wrongTime := time.ParseDuration(words[1])
	length, wrongLength := time.ParseDuration(words[3])
	if cmp.Or(wrongTime, wrongLength) != nil || min(at, length) < 0 {
		return wrong("its times must be like 1.2s, and not negative")
	}
	var a actions
	for i, word := range words[4:] {
		row := slices.Index((^actions(0)).names(), word)
		if row < 0 || endings.has(1<<row) != (i == 0) {
			return wrong(fmt.Sprintf("%q does not fit there", word))
		}
		a |= 1 << row
	}
	return sim.Value{N: int64(a), At: int64(at), For: int64(length)}, nil
}
