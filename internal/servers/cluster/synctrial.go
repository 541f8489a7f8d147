package cluster

// This file has what a trial of missingsync.go changes in a run, and what it learns.

import (
	"math"
	"path"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/engine/linux/files"
	"raftsim/internal/engine/native"
	"raftsim/sim"
)

// syncTrial is a further run in which power losses take less.
type syncTrial struct {
	border
	durable   []string   // the names of the calls that survive each power loss
	losable   []string   // unless it is nil, the calls with other paths survive
	until     sim.Time   // the run ends then
	hasStacks bool       // it reads the stack of each call
	killAt    crashPoint // after that kill, power losses take nothing

	isKilled bool
	killedAt sim.Time
	stacks   native.StackTable
	frames   map[int][]native.Call // by the number of a stack
	losses   []powerLoss
}

// border says that one power loss spares its calls up to a number, and that later ones take nothing.
type border struct {
	loss    int // from 1 in the whole run; 0 changes no power loss
	upTo    uint64
	placebo int // above 0: the server starts a little later, and with other random numbers
}

const (
	allCalls     = math.MaxUint64
	placeboDelay = 1300 * time.Microsecond
)

type powerLoss struct {
	at     sim.Time
	server sim.ProcID
	lost   []*files.Call
}

// callers returns the files.Config.Caller of a machine.
func (n *node) callers() func() int {
	t := n.world.trial
	if t == nil || n.isClient() {
		return nil
	}
	return func() int {
		if !t.hasStacks || !n.up() {
			return 0
		}
		return t.stacks.Add(n.life.process)
	}
}

func (n *node) losePower() {
	t := n.world.trial
	if t == nil {
		n.world.counts.powerLossTimes = append(n.world.counts.powerLossTimes, n.world.stage.Kernel.Now())
		n.EndProcess()
		return
	}
	number := len(t.losses) + 1
	lost := n.files.LosePower(n.EndProcess, func(c *files.Call) bool {
		isBeyond := t.isKilled || t.loss > 0 && (number > t.loss || number == t.loss && c.Number <= t.upTo)
		isKept := t.losable != nil && !slices.Contains(t.losable, c.Path)
		return isBeyond || isKept || t.durable != nil && slices.Contains(t.durable, names.MissingSync(t.diskCall(c)))
	})
	t.losses = append(t.losses, powerLoss{at: n.world.stage.Kernel.Now(), server: n.Proc, lost: lost})
	if number == t.loss {
		n.takePlacebo()
	}
	if number == t.loss && t.placebo > 0 { // these faults count the syncs, so each spared call moves them to another place
		n.Disk.SpareSyncs()
	}
}

// takePlacebo lets the next start of a server go another way, in a placebo trial.
func (n *node) takePlacebo() {
	placebo := n.world.trial.placebo
	n.Downtime += time.Duration(placebo) * placeboDelay
	n.placebo = uint64(placebo)
}

// endTrial ends a trial at its time.
func (w *world) endTrial() {
	now := w.stage.Kernel.Now()
	isOver := w.trial != nil && now >= w.trial.until || w.holdTrial != nil && now >= w.holdTrial.until
	if isOver && !w.closing {
		w.endedEarly = true
		w.finish()
	}
}

func (t *syncTrial) framesOf(stack int) []native.Call {
	if t.frames == nil {
		t.frames = map[int][]native.Call{}
	}
	if _, isKnown := t.frames[stack]; !isKnown {
		t.frames[stack] = t.stacks.Stack(stack).Named()
	}
	return t.frames[stack]
}

func (t *syncTrial) diskCall(c *files.Call) names.DiskCall {
	call := names.DiskCall{Verb: string(c.Verb), Path: c.Path}
	for _, f := range t.framesOf(c.Caller) {
		call.Frames = append(call.Frames, names.Frame{Package: f.Package, Function: f.Function})
		call.IsInC = call.IsInC || f.IsInC()
	}
	return call
}

// mostShownCalls bounds checker.MissingSync.Stack.
const mostShownCalls = 7

// missingSync describes a call that a power loss has undone.
func (t *syncTrial) missingSync(c *files.Call, loss powerLoss) checker.MissingSync {
	call := t.diskCall(c)
	m := checker.MissingSync{Identity: names.MissingSync(call), Call: call.Verb, Path: c.Path, Needs: "file", Node: uint64(loss.server), At: int64(loss.at)}
	if c.Verb.ChangesName() {
		m.Needs = "folder"
	}
	frames, named := t.framesOf(c.Caller), call.Named()
	child := t.stacks.Stack(c.Caller).Child()
	if child != "" {
		child = "in a child process of " + child
	}
	if len(frames) == 0 {
		m.Stack = child
		return m
	}
	first := frames[named[0]]
	m.Function, m.File, m.Line = first.Name(), path.Base(first.File), first.Line
	var shown []string
	for _, f := range frames[:min(slices.Max(named)+2, len(frames))] { // the sync can belong to a wrapper, too
		shown = append(shown, f.String())
	}
	if extra := len(shown) - mostShownCalls; extra > 0 {
		shown = slices.Replace(shown, 1, extra+2, "...")
	}
	m.Stack = strings.Join(nonEmpty(strings.Join(shown, ", called by "), child), ", ")
	return m
}

// stackOf returns the stack with a number as a known entry has it.
func (t *syncTrial) stackOf(number int) names.Stack {
	var frames []names.Frame
	for _, f := range t.framesOf(number) {
		call, isIndirect := t.stacks.Stack(number).CallNumber(f)
		frames = append(frames, names.Frame{Function: f.Function, Call: call, IsIndirect: isIndirect})
	}
	if frames == nil {
		return nil
	}
	return names.StackOf(frames, t.stacks.Stack(number).Binary())
}

// addCaller gives a cause the stack with a number, and the other paths to its call: those of the trial, and those in the code.
func (t *syncTrial) addCaller(c *cause, number int) {
	own := t.stackOf(number)
	if own == nil {
		return
	}
	c.Callers = names.JoinChecksums(c.Callers, t.stacks.Stack(number).Checksum())
	c.callers = names.JoinStacks(c.callers, own)
	others := own.OtherPaths(t.stacks.Stack(number).Binary())
	for other := 1; other <= t.stacks.Len(); other++ {
		if frames := t.framesOf(other); len(frames) > 0 && frames[0].Function == t.framesOf(number)[0].Function {
			others = append(others, t.stackOf(other))
		}
	}
	c.otherCallers = names.JoinStacks(c.otherCallers, others...)
}

// addCallers is addCaller for all lost calls with the name of the cause that lack a sync.
func (t *syncTrial) addCallers(c *cause) {
	isSeen := map[int]bool{}
	for _, loss := range t.losses {
		for _, call := range loss.lost {
			if call.LacksSync && !isSeen[call.Caller] && names.MissingSync(t.diskCall(call)) == c.Identity {
				isSeen[call.Caller] = true
				t.addCaller(c, call.Caller)
			}
		}
	}
}
