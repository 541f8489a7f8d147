package nemesis

import (
	"raftsim/faults"
	"raftsim/internal/engine/linux/files"
	"raftsim/internal/run/kind"
	"raftsim/sim"
)

// A snapshot or a slow timer makes a few disk calls among thousands. So after the event that begins such work, a server may crash
// at one of its next calls. A case lists that as an ordinary crash at a moment. Other faults hit a snapshot on its way.

// housekeeping has the state of these faults.
type housekeeping struct {
	spared  bool // the server of the cue that the fates are asked about
	words   sim.Words
	moments uint64               // disk calls so far
	calls   map[sim.ProcID]int64 // until the crash of a server; 0 for no crash
	seen    map[seenStep]uint64  // how often a step has come; for a call, its last moment
	moment  Moment               // that the fates are asked about
	server  sim.ProcID           // of that moment
	splitAt sim.Time             // see splitWrites
	restTo  sim.Time             // no further fault comes before
	burst   burstSnapshots
}

// A change of a server's files is rare if so many disk calls have come since the last one of its kind.
const callsApart = 64

// seenStep is something that a server does from time to time: a step of a snapshot, or a disk call.
type seenStep struct {
	server sim.ProcID
	step   kind.SnapshotStep
	call   Moment
}

// crashBlows end a server without a warning.
var crashBlows = blowWeights{"kill": 1, "power": 1}

func (n *Nemesis) aimsAtHousekeeping() bool {
	return n.plans && !n.focus.noHousekeeping && Permits(n.file, PurposeAimed)
}

// aimAtCalls lets a server crash at one of its next disk calls, once in so many times.
func (n *Nemesis) aimAtCalls(server sim.ProcID, odds uint64) {
	const mostCalls = 32
	h := &n.housekeeping
	if n.aimsAtHousekeeping() && n.Active() && !n.endsAtReturn() && !n.spares(server) && n.cluster.Now() >= h.restTo && h.words.Below(odds) == 0 {
		h.calls[server] = h.words.Between(1, mostCalls>>h.words.Below(4))
	}
}

// aimAtStep is aimAtCalls with a chance that falls, so that a server with many snapshots still does some work.
func (n *Nemesis) aimAtStep(server sim.ProcID, step kind.SnapshotStep) {
	seen := seenStep{server: server, step: step}
	n.housekeeping.seen[seen]++
	odds := 6 + 2*n.housekeeping.seen[seen]
	if n.planner.round > 1 && step == kind.SnapshotBegins { // a long history has few snapshots
		odds /= 4
	}
	n.aimAtCalls(server, odds)
}

// SnapshotStep is the event of a step that a Raft library reports.
func (n *Nemesis) SnapshotStep(server sim.ProcID, step kind.SnapshotStep) []sim.Disturbance {
	h := &n.housekeeping
	if step != kind.SnapshotSends {
		n.aimAtStep(server, step)
	}
	if step == kind.SnapshotBegins || step == kind.SnapshotTaken {
		n.aimInBurst(server, step == kind.SnapshotTaken)
	}
	n.cues.request, h.spared = string(step), n.spares(server)
	return n.cue(server, cueSnapshot, n.inPeriod(string(step)), 0, func() string { return string(step) })
}

// drawAtSnapshot draws the fate of that cue. A snapshot on its way gets the most faults.
func (n *Nemesis) drawAtSnapshot(words *sim.Words) sim.Value {
	h, timeout := &n.housekeeping, int64(n.file.Timeout)
	odds := uint64(40)
	if step := kind.SnapshotStep(n.cues.request); step == kind.SnapshotSends || step == kind.SnapshotArrives {
		odds = 6
	}
	blow, some := drawBlow(n.file, words, logBlows)
	if n.endsAtReturn() && n.cues.request == string(kind.SnapshotArrives) && h.restTo == 0 {
		odds = 1
		blow, some = drawBlow(n.file, words, crashBlows)
	} else if n.endsAtReturn() {
		odds *= 2
	}
	if !some || h.spared || n.cluster.Now() < h.restTo || words.Below(odds) != 0 {
		return sim.Value{}
	}
	a := aim{blow: blow}
	if words.Below(3) == 0 {
		a.delay = drawDelay(words, n.file.Timeout/16)
	}
	h.restTo = n.cluster.Now().Add(n.file.Timeout)
	return sim.Value{N: a.number(), For: LogBelow(words, timeout, 4)}
}

// AtMoment is the event of a server that comes to a moment, before the fates are asked about it. It reports whether the moment is
// a rare change of the server's files, as at a snapshot of a library that reports none.
func (n *Nemesis) AtMoment(server sim.ProcID, m Moment) (isRare bool) {
	h := &n.housekeeping
	followsWrite := h.server == server && h.moment == Moment(files.OpWrite)
	h.moment, h.server = m, server
	n.next.crash, n.next.power = sim.Value{}, sim.Value{}
	if m == MomentSent {
		return false
	}
	if followsWrite && m == Moment(files.OpWrite) {
		n.splitWrites(server)
	}
	if h.calls[server] > 0 {
		h.calls[server]--
		if h.calls[server] == 0 && n.Active() {
			n.proposeCrash()
		}
	}
	h.moments++
	if op := files.Op(m); op == files.OpWrite || op == files.OpSync || op == files.OpSynced || !n.cluster.Ready(server) {
		return false
	}
	seen := seenStep{server: server, call: m}
	isRare = h.moments > h.seen[seen]+callsApart
	h.seen[seen] = h.moments
	if isRare && n.focus.hasRounds && h.calls[server] == 0 && m == Moment(files.OpCreate) {
		n.aimAtStep(server, kind.SnapshotBegins)
	}
	if isRare {
		n.aimAtRareCall(server, m)
	}
	return isRare
}

func (n *Nemesis) proposeCrash() {
	h := &n.housekeeping
	down := sim.Value{For: LogBelow(&h.words, int64(n.file.Timeout), 4)}
	ways := []sim.Purpose{faults.PurposeCrash, faults.PurposePower}
	if h.burst.crashes > 0 { // such crashes are few, and a power loss can show more
		ways = append(ways, faults.PurposePower, faults.PurposePower)
	}
	switch pickPermitted(n.file, &h.words, ways) {
	case faults.PurposeCrash:
		n.next.crash = down
	case faults.PurposePower:
		n.next.power = down
	}
	h.restTo = n.cluster.Now().Add(n.file.Timeout)
}

// splitWrites sometimes kills a server between two writes, which keeps exactly the first one. Mostly only bulk writes show that harm.
func (n *Nemesis) splitWrites(server sim.ProcID) {
	h, now := &n.housekeeping, n.cluster.Now()
	suits := n.planner.writesSlowly && !n.endsAtReturn() && n.Active() && n.cluster.Ready(server)
	if suits && now >= h.splitAt && h.words.Below(8) == 0 {
		n.next.crash = sim.Value{For: LogBelow(&h.words, int64(n.file.Timeout/4), 4)}
		h.splitAt = now + sim.Time(h.words.Between(0, 16*int64(n.file.Timeout)))
	}
}
