package cluster

// Cues also trigger operations (see package workload), and operations are cues of faults. Only a case with the line
// "triggers" draws either, so that earlier seed files keep their runs.

import (
	"math/bits"
	"time"

	"raftsim/faults"
	"raftsim/internal/servers/draw"
	"raftsim/sim"
)

// noteKindOfLine counts a line of a server. The first of its kind in a life triggers
// operations, as do the second, the fourth and so on. So a rare kind triggers about as many as a frequent one.
func (n *node) noteKindOfLine(l *life, hash uint64) {
	w := n.world
	l.kindsOfLines[hash]++
	count := l.kindsOfLines[hash]
	if count == 1 && w.programs.runtime1 { // an inspection moves the run, which a new log line must not do
		w.workload.InspectSoon()
	}
	if l.ready && w.workload.Serves() && bits.OnesCount(count) == 1 {
		w.workload.Cue(n.Proc, false)
	}
}

// triggerListener is a sim.SubjectListener that also hears when a cue ends the pause of an operation. Package shrink has one.
type triggerListener interface {
	Triggered(line sim.Key, at sim.Time)
}

// requested is the cue of an operation that a client begins. Each timeout of a run has cues of its own, so that one kind
// of operation can get many faults.
func (w *world) requested(server sim.ProcID, name string) {
	if n := w.node(server); n.mayRun() && n.life.ready {
		period := uint64(w.stage.Kernel.Now()) / uint64(w.file.Timeout)
		w.cues.request = name
		n.cue(cueRequest, hashOf(hashStart+period, name), 0, func() string { return name })
	}
}

// drawAtRequest draws the fate of that cue. Only the focus on requests has such faults, mostly at a third of the kinds of
// operations. The next one waits for some answers after the last, so that the cluster has something new to lose.
func (w *world) drawAtRequest(words *sim.Words) sim.Value {
	if w.focus != draw.FocusRequests {
		return sim.Value{}
	}
	k, now := &w.config.Faults, w.stage.Kernel.Now()
	if now < w.cues.struckUntil {
		w.cues.answers = w.workload.Answers()
	}
	odds, apart := uint64(16), uint64(w.draw.AnswersApart)
	if w.draw.StrikesAt(w.cues.request) {
		odds = 1
	}
	if w.workload.Answers() < w.cues.answers+apart || words.Below(odds) != 0 {
		return sim.Value{}
	}
	a := aim{delay: drawDelay(words, k.Timeout/2)}
	a.blow, _ = w.blowOfFocus(words, draw.FocusRequests)
	a.target = [...]target{targetAll, targetAll, targetOthers, 7: targetSelf}[words.Below(8)]
	length := logBelow(words, int64(k.DownMax), 7)
	if blows()[a.blow].purpose == faults.PurposeIsolate { // the others go on, so that the server must catch up
		a.target = targetSelf
		length = logBelow(words, int64(k.PauseMax), 3)
	}
	w.cues.answers = w.workload.Answers()
	w.cues.struckUntil = now.Add(a.delay + time.Duration(length))
	return sim.Value{N: a.number(), For: length}
}
