package dump

// Any goroutine may unlock a mutex, so a cycle of locks is not yet a deadlock: the holder of a lock may have handed it on.
// A cycle is certain if the collector has found its goroutines leaked, or if it has lasted.

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftsim/internal/crash/panicstack"
)

// A wait for a lock counts as endless after these times.
const (
	CycleLasts = 10 * time.Second // in a cycle of several goroutines
	// latchLasts is for a holder that is the goroutine itself, or has ended: some programs wait for a signal in that way. While a
	// timer has been running for half of the wait, that may give the signal, and longestLatch holds. A longer timer of a test must fire first.
	latchLasts   = time.Minute
	longestLatch = 10 * time.Minute // as abi.SimLongestLatch
)

// Goroutine is one of a native process.
type Goroutine struct {
	ID     int
	State  string        // "chan send"
	Leaked bool          // nothing that can go on leads to its lock or channel
	IsTest bool          // it runs a test, an example or TestMain, and does not wait for another test
	Test   int           // the top-level test from which it descends, from 1; 0 for none
	Waited time.Duration // for a lock: at most since its holders have taken it
	Stack  Stack
	// Only a look for a hang has these: the length of the longest timer that it waits for, and the timers of its test that call functions.
	Sleep  time.Duration
	Timers []Timer

	parent      int           // the ID of the goroutine that has started it, or 0
	oldestTimer time.Duration // its age, in the process
	longTimer   time.Duration // until the last timer of a test fires that is longer than longestLatch
	noTimer     bool          // runs in the process; only tests say so
	object      uint64        // its lock or channel
	element     string        // the type in that channel
	holds       []hold        // that keep it from its lock
}

// Timer is one of time.AfterFunc.
type Timer struct {
	Length time.Duration
	Calls  Frame
}

type hold struct {
	by    *Goroutine // nil if it has ended
	id    int
	reads bool
	age   time.Duration
	stack Stack
	// started has the goroutines that may have to release the lock, if the holder has ended.
	started []*Goroutine
}

// Goroutines are sorted as the runtime has printed them.
type Goroutines []*Goroutine

const waitsForReaders, leakedState = "sync.RWMutex.Lock", " (leaked)"

// These are the states of a goroutine whose thread of C waits at a futex. The thread that it joins counts as a holder.
const threadLocks, threadJoins, threadWaits, threadWaitsTimed = "C.Mutex.Lock", "C.join", "C.wait", "C.timedwait"

// ReadGoroutines reads the stacks of one native process, with the blocks about waits and holders that follow them.
func ReadGoroutines(text string) (all Goroutines) {
	text, _, _ = strings.Cut(text, "\nprocess ")
	byID := map[int]*Goroutine{}
	var waiter *Goroutine
	for block := range strings.SplitSeq(text, "\n\n") {
		block = strings.TrimSpace(block)
		if head, frames, isStack := panicstack.CutHead(block); isStack {
			g := readGoroutine(head, frames)
			byID[g.ID], all = g, append(all, g)
			continue
		}
		head, frames, _ := strings.Cut(block, "\n")
		const fieldsOfAWait = 6
		fields := append(strings.SplitN(head, " ", fieldsOfAWait), make([]string, fieldsOfAWait)...)
		number := func(field int) int64 {
			n, _ := strconv.ParseInt(fields[field], 10, 64) // the runtime prints only digits there
			return n
		}
		switch id := int(number(1)); fields[0] {
		case "timer":
			for _, g := range all {
				g.oldestTimer = time.Duration(number(1))
			}
		case "long-timer":
			for _, g := range all {
				g.longTimer = time.Duration(number(1))
			}
		case "no-timer":
			for _, g := range all {
				g.noTimer = true
			}
		case "waits":
			if waiter = byID[id]; waiter != nil {
				waiter.Test, waiter.Waited, waiter.object, waiter.element = int(number(2)), time.Duration(number(3)), uint64(number(4)), fields[5]
			}
		case "sleeps":
			if g := byID[id]; g != nil {
				g.Test, g.Sleep = int(number(2)), time.Duration(number(3))
			}
		case "calls":
			for _, g := range all {
				if called := readFrames(frames); g.IsTest && g.Test == id && len(called) > 0 {
					g.Timers = append(g.Timers, Timer{Length: time.Duration(number(2)), Calls: called[0]})
				}
			}
		case "holds":
			if reads := number(3) == 1; waiter != nil && reads == (waiter.State == waitsForReaders) {
				waiter.holds = append(waiter.holds, hold{by: byID[id], id: id, reads: reads, stack: readFrames(frames), age: time.Duration(number(4))})
			}
		}
	}
	for _, g := range all {
		for i, h := range g.holds {
			if h.by == nil {
				g.holds[i].started = all.startedBy(h.id)
			}
		}
		if len(g.holds) > 0 {
			g.Waited = min(g.Waited, slices.MaxFunc(g.holds, func(a, b hold) int { return cmp.Compare(a.age, b.age) }).age)
		}
	}
	return all
}

func readGoroutine(head panicstack.Head, frames string) *Goroutine {
	g := &Goroutine{ID: int(head.ID), Stack: readFrames(frames)}
	_, creator, _ := strings.Cut(frames, "created by ")
	_, parent, _ := strings.Cut(creator, " in goroutine ")
	parent, _, _ = strings.Cut(parent, "\n")
	g.parent, _ = strconv.Atoi(parent)              // the first goroutine has none
	if !slices.ContainsFunc(g.Stack, Frame.isOwn) { // as after go mu.Lock()
		g.Stack = append(g.Stack, readFrames(strings.Replace(creator, " in goroutine ", "(", 1))...)
	}
	g.State, g.Leaked = strings.CutSuffix(head.State, leakedState)
	isOfTesting := func(f Frame) bool { return strings.HasPrefix(f.Function, "testing.") }
	g.IsTest = (g.ID == 1 || slices.ContainsFunc(g.Stack, func(f Frame) bool { return f.Function == "testing.tRunner" })) &&
		len(g.Stack) > 0 && !isOfTesting(g.Stack[0])
	return g
}

// startedBy returns the goroutines that another one has started, and that wait in the program's own code, but not for a lock.
func (all Goroutines) startedBy(id int) []*Goroutine {
	return slices.DeleteFunc(slices.Clone(all), func(g *Goroutine) bool {
		return g.parent != id || g.WaitsForLock() || !slices.ContainsFunc(g.Stack, Frame.isOwn)
	})
}

// Cycle has goroutines that each wait for a lock of the next one.
type Cycle []*Goroutine

// Cycles returns the cycles of locks, also those that are not certain. No goroutine is in two.
func (all Goroutines) Cycles() (cycles []Cycle) {
	seen := map[*Goroutine]bool{}
	var visit func(path Cycle, g *Goroutine) bool
	visit = func(path Cycle, g *Goroutine) bool {
		if at := slices.Index(path, g); at >= 0 {
			cycles = append(cycles, slices.Clone(path[at:]))
			return true
		}
		if g == nil || seen[g] {
			return false
		}
		seen[g] = true
		return slices.ContainsFunc(g.holds, func(h hold) bool { return visit(append(path, g), h.by) })
	}
	for _, g := range all {
		visit(nil, g)
	}
	return cycles
}

// Lacks returns how long the cycle must still last until it is certain, or 0.
func (c Cycle) Lacks() (most time.Duration) {
	for _, g := range c {
		switch {
		case g.Leaked:
		case len(c) == 1:
			return g.lacksAtLatch()
		default:
			most = max(most, CycleLasts-g.Waited)
		}
	}
	return most
}

func (g *Goroutine) lacksAtLatch() time.Duration {
	if g.longTimer > 0 {
		return g.longTimer
	} else if g.oldestTimer > g.Waited/2 {
		return max(0, longestLatch-g.Waited)
	}
	return max(0, latchLasts-g.Waited)
}

// Mark names the functions that wait.
func (c Cycle) Mark() string {
	var names []string
	for _, g := range c {
		names = append(names, g.Stack.Own().Name())
	}
	slices.Sort(names)
	return "in " + strings.Join(slices.Compact(names), " and ")
}

// Lacks returns how long a goroutine must still wait until it is certain that it never goes on, or 0. It returns false if another
// goroutine can end the wait.
func (g *Goroutine) Lacks() (time.Duration, bool) { return g.lacks(nil) }

func (g *Goroutine) lacks(path Cycle) (least time.Duration, isStuck bool) {
	if g.Leaked {
		return 0, true
	}
	if at := slices.Index(path, g); at >= 0 {
		return path[at:].Lacks(), true
	}
	const longestPath = 8 // bounds the search among readers
	for _, h := range g.holds {
		lacking, stuck := g.lacksAtLatch(), h.by == nil
		if h.by != nil && len(path) < longestPath {
			lacking, stuck = h.by.lacks(append(slices.Clip(path), g))
		}
		if stuck && (!isStuck || lacking < least) {
			least, isStuck = lacking, true
		}
	}
	return least, isStuck
}

// IsStuck reports whether a goroutine can never go on.
func (g *Goroutine) IsStuck() bool {
	lacking, isStuck := g.Lacks()
	return isStuck && lacking == 0
}

// AtRest reports whether nothing can wake any goroutine: each waits for another one, and no timer runs.
func (all Goroutines) AtRest() bool {
	return !slices.ContainsFunc(all, func(g *Goroutine) bool {
		waitsForOthers := strings.HasPrefix(g.State, "chan ") || strings.HasPrefix(g.State, "select") || strings.HasPrefix(g.State, "sync.")
		return !waitsForOthers || !g.noTimer
	})
}

// WaitsForLock reports whether a goroutine waits for a mutex.
func (g *Goroutine) WaitsForLock() bool { return strings.Contains(g.State, "Mutex.") }

// WaitsBeside reports whether two goroutines wait for one lock.
func (g *Goroutine) WaitsBeside(other *Goroutine) bool {
	return g.WaitsForLock() && other.WaitsForLock() && g.object == other.object
}

// Explain says what some goroutines wait for, then the same about the holders of their locks, and then about the cycles of their tests.
func (all Goroutines) Explain(first ...*Goroutine) string {
	const mostSentences = 6
	queue := slices.Clone(first)
	for _, c := range all.Cycles() {
		if slices.ContainsFunc(first, func(g *Goroutine) bool { return g.Test == c[0].Test }) {
			queue = append(queue, c...)
		}
	}
	if slices.ContainsFunc(first, (*Goroutine).waitsForThread) { // any thread could end such a wait
		for _, g := range all {
			if g.Test == first[0].Test && (g.waitsForThread() || g.State == threadLocks) {
				queue = append(queue, g)
			}
		}
	}
	var told []*Goroutine
	var sentences []string
	for len(queue) > 0 && len(sentences) < mostSentences {
		g := queue[0]
		queue = queue[1:]
		if slices.Contains(told, g) {
			continue
		}
		told = append(told, g)
		sentence, holder := g.sentence()
		if holder != nil && holder != g && slices.Contains(told, holder) && holder.waitsFor(g) {
			sentence += ", which closes the cycle"
		}
		sentences = append(sentences, sentence)
		if holder != nil {
			queue = slices.Insert(queue, 0, holder)
		}
	}
	return strings.Join(sentences, "; ")
}

func (g *Goroutine) waitsForThread() bool { return g.State == threadWaits || g.State == threadJoins }

// waitsFor follows the holders that sentence names.
func (g *Goroutine) waitsFor(other *Goroutine) bool {
	var passed []*Goroutine
	for ; g != nil && g != other && !slices.Contains(passed, g); _, g = g.sentence() {
		passed = append(passed, g)
	}
	return g == other
}

func (g *Goroutine) name() string {
	if g.IsTest && g.ID != 1 {
		return fmt.Sprintf("goroutine %d (the test)", g.ID)
	}
	return g.noun() + " " + strconv.Itoa(g.ID)
}

// noun is "thread" if all own code of a goroutine is outside Go. g may be nil.
func (g *Goroutine) noun() string {
	isInGo := func(f Frame) bool { return f.isOwn() && !f.isC() }
	if g != nil && slices.ContainsFunc(g.Stack, Frame.isC) && !slices.ContainsFunc(g.Stack, isInGo) {
		return "thread"
	}
	return "goroutine"
}

// sentence says what a goroutine waits for.
func (g *Goroutine) sentence() (text string, holder *Goroutine) {
	text = g.name() + " " + g.Wait()
	if len(g.holds) == 0 {
		return text, nil
	}
	h := g.worstHold()
	if g.State == threadJoins {
		return text, h.by
	}
	took := "has taken it"
	switch {
	case h.reads:
		took = "has taken it for reading"
	case h.by != nil && h.by.State == waitsForReaders && h.by.object == g.object:
		took = "has asked for it first, to write,"
	}
	switch h.by {
	case nil:
		text = fmt.Sprintf("%s, and goroutine %d %s in %v and has ended", text, h.id, took, h.stack)
		if len(h.started) > 0 {
			last := h.started[len(h.started)-1]
			text += fmt.Sprintf("; it has started %s, which %s", last.name(), last.Wait())
		}
		return text, nil
	case g:
		return fmt.Sprintf("%s, and %s itself in %v", text, took, h.stack), g
	}
	return fmt.Sprintf("%s, and %s %d %s in %v", text, h.by.noun(), h.id, took, h.stack), h.by
}

// Wait says what a goroutine waits for, and where: "waits for a lock in kv.(*Store).Put (store.go:31)".
func (g *Goroutine) Wait() string { return fmt.Sprintf("%s in %v", g.verb(), g.Stack) }

func (g *Goroutine) verb() string {
	channel := "a channel"
	if g.element != "" {
		channel += " of " + g.element
	}
	verb, has := map[string]string{
		"sync.Mutex.Lock": "waits for a lock", waitsForReaders: "waits for a lock", "sync.RWMutex.RLock": "waits for a read lock",
		"chan send": "waits to send on " + channel, "chan receive": "waits to receive from " + channel,
		"chan send (nil chan)": "sends on a nil channel", "chan receive (nil chan)": "receives from a nil channel",
		"select": "waits at a select", "select (no cases)": "waits at an empty select", "sleep": "sleeps", "IO wait": "waits for input or output",
		"sync.WaitGroup.Wait": "waits for a WaitGroup", "sync.Cond.Wait": "waits for a sync.Cond", "runnable": "runs", "running": "runs",
		threadLocks: "waits for a lock", threadJoins: "waits for the end of a thread",
		threadWaits: "waits for another thread", threadWaitsTimed: "waits for another thread or a timeout",
	}[g.State]
	if !has {
		return "has the state [" + g.State + "]"
	}
	return verb
}
