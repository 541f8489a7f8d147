package experiments

// This file has what a trial of missingsync.go changes in a run, and what it learns.

import (
	"math"
	"path"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/crash/panicstack"
	"raftsim/internal/engine/linux/files"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/variables"
	"raftsim/sim"
)

// SyncTrial is a further run in which power losses take less.
type SyncTrial struct {
	border
	durable   []string   // the names of the calls that survive each power loss
	losable   []string   // unless it is nil, the calls with other paths survive
	until     sim.Time   // the run ends then
	hasStacks bool       // it reads the stack of each call
	killAt    crashPoint // after that kill, power losses take nothing

	steering  Steering // of missing syncs
	isSteered map[callSite]bool
	mask      *variables.Mask // for the paths of calls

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
	at      sim.Time
	server  sim.ProcID
	lost    []*files.Call
	steered []*files.Call // that only the steering has kept from it
}

// Cover takes the values of the user's variables out of the names of files, before those name a finding. It takes nil for the run itself.
func (t *SyncTrial) Cover(mask *variables.Mask) {
	if t != nil {
		t.mask = mask
	}
}

// HasStacks reports whether a trial reads the stack of each call. It takes nil for the run itself.
func (t *SyncTrial) HasStacks() bool { return t != nil && t.hasStacks }

// AddStack returns the number of the stack with which a process makes its current call.
func (t *SyncTrial) AddStack(p *native.Process) int { return t.stacks.Add(p) }

// LosePower lets a server lose what the trial does not spare. end ends its process. isBorder says that its next start gets the placebo.
func (t *SyncTrial) LosePower(server sim.ProcID, fs *files.FS, end func(), now sim.Time) (isBorder bool) {
	number := len(t.losses) + 1
	lost := fs.LosePower(end, func(c *files.Call) bool {
		isBeyond := t.isKilled || t.loss > 0 && (number > t.loss || number == t.loss && c.Number <= t.upTo)
		isKept := t.losable != nil && !slices.Contains(t.losable, c.Path)
		return isBeyond || isKept || t.steersPast(c) || t.durable != nil && slices.Contains(t.durable, names.MissingSync(t.diskCall(c)))
	})
	loss := powerLoss{at: now, server: server}
	for _, c := range lost {
		if t.steersPast(c) {
			loss.steered = append(loss.steered, c)
		} else {
			loss.lost = append(loss.lost, c)
		}
	}
	t.losses = append(t.losses, loss)
	return number == t.loss
}

// Kills is called before each change of a file, and reports whether the process dies there. It takes nil for the run itself.
func (t *SyncTrial) Kills(server sim.ProcID, moment uint64, now sim.Time) bool {
	if t == nil || t.killAt != (crashPoint{server: server, moment: moment}) {
		return false
	}
	t.killedAt, t.isKilled = now, true
	return true
}

// Placebo returns a number for the random numbers of that next start, and its delay. Both are 0 unless it is a placebo trial.
func (t *SyncTrial) Placebo() (uint64, time.Duration) {
	return uint64(t.placebo), time.Duration(t.placebo) * placeboDelay
}

// Again returns the same trial for another run, without its kill. It takes nil for the run itself.
func (t *SyncTrial) Again() *SyncTrial {
	if t == nil {
		return nil
	}
	return &SyncTrial{border: t.border, durable: t.durable, losable: t.losable, until: t.until, hasStacks: t.hasStacks}
}

func (t *SyncTrial) framesOf(stack int) []native.Call {
	if t.frames == nil {
		t.frames = map[int][]native.Call{}
	}
	if _, isKnown := t.frames[stack]; !isKnown {
		t.frames[stack] = t.stacks.Stack(stack).Named()
	}
	return t.frames[stack]
}

func (t *SyncTrial) diskCall(c *files.Call) names.DiskCall {
	call := names.DiskCall{Verb: string(c.Verb), Path: t.mask.Path(c.Path)}
	for _, f := range t.framesOf(c.Caller) {
		call.Frames = append(call.Frames, names.Frame{Package: f.Package, Function: f.Function})
		call.IsInC = call.IsInC || f.IsInC()
	}
	return call
}

// mostShownCalls bounds checker.MissingSync.Stack.
const mostShownCalls = 7

// missingSync describes a call that a power loss has undone.
func (t *SyncTrial) missingSync(c *files.Call, loss powerLoss) checker.MissingSync {
	call := t.diskCall(c)
	m := checker.MissingSync{Identity: names.MissingSync(call), Call: call.Verb, Path: call.Path, Needs: "file", Node: uint64(loss.server), At: int64(loss.at)}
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
	var calls []string
	for _, f := range frames[:min(slices.Max(named)+2, len(frames))] { // the sync can belong to a wrapper, too
		calls = append(calls, withModule(f))
	}
	if extra := len(calls) - mostShownCalls; extra > 0 {
		calls = slices.Replace(calls, 1, extra+2, "...")
	}
	m.Stack = strings.Join(calls, ", called by ")
	if child != "" {
		m.Stack += ", " + child
	}
	return m
}

// withModule returns the text of a call. The name of a package that is a major version begins with its module.
func withModule(f native.Call) string {
	if module, _, isVersion := strings.Cut(panicstack.WithoutFolders(f.Package+"."), "/"); isVersion {
		return module + "/" + f.String()
	}
	return f.String()
}

// otherPaths returns checker.MissingSync.OtherPaths. It has one file for each further extension.
func (t *SyncTrial) otherPaths(m checker.MissingSync, lost []*files.Call) string {
	var paths []string
	extensions := []string{path.Ext(m.Path)}
	for _, c := range lost {
		call := t.diskCall(c)
		if !slices.Contains(extensions, path.Ext(call.Path)) && names.MissingSync(call) == m.Identity {
			paths, extensions = append(paths, call.Path), append(extensions, path.Ext(call.Path))
		}
	}
	return strings.Join(paths, " or ")
}

// stackOf returns the stack with a number as a known entry has it.
func (t *SyncTrial) stackOf(number int) names.Stack {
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
func (t *SyncTrial) addCaller(c *cause, number int) {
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
func (t *SyncTrial) addCallers(c *cause) {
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
