package native

// This file has alarm, setitimer, timer_create and timerfd. A process uses no CPU time, so C code cannot start a timer of that.

import (
	"slices"

	"raftsim/internal/engine/abi"
	"raftsim/internal/engine/linux"
)

// These are the units of the second word of a struct timespec and of a struct timeval.
const nanoseconds, microseconds = 1, 1000

const absoluteTime = 1 // TIMER_ABSTIME

// timeoutIn reads one of those structures. Without one it returns noTimeout.
func timeoutIn(b []byte, unit int64) (int64, linux.Errno) {
	const mostSeconds = 1 << 32
	if len(b) == 0 {
		return noTimeout, 0
	}
	seconds, fraction := word(b, 0), word(b, 1)
	if seconds < 0 || fraction < 0 || fraction >= 1e9/unit {
		return 0, linux.EINVAL
	}
	return min(seconds, mostSeconds)*1e9 + fraction*unit, 0
}

func (p *Process) putTime(at, length, unit int64) { p.putWords(at, length/1e9, length%1e9/unit) }

type clockKind uint8

const (
	unknownClock clockKind = iota
	monotonicClock
	wallClock
	bootClock
	processorClock
)

func kindOfClock(id int) clockKind {
	switch {
	case id == 0, id == 8, id == 11: // CLOCK_REALTIME, its form for alarms, CLOCK_TAI
		return wallClock
	case id == 1:
		return monotonicClock
	case id == 7, id == 9:
		return bootClock
	case id < 4: // a negative id names a thread or a process
		return processorClock
	}
	return unknownClock
}

func (p *Process) timeOn(clock clockKind) int64 {
	switch clock {
	case wallClock:
		return p.now + p.wall
	case bootClock:
		return p.sinceBoot()
	case processorClock:
		return 0
	}
	return p.now
}

// sleepThread is nanosleep(2) and clock_nanosleep(2) for C code, which a signal can interrupt.
func (p *Process) sleepThread(c *call) int64 {
	clock, flags, restAt := monotonicClock, 0, c.Args[1]
	if c.Number != sysNanosleep {
		clock, flags, restAt = kindOfClock(c.int(0)), c.int(1), c.Args[3]
	}
	length, errno := timeoutIn(c.in[0], nanoseconds)
	switch {
	case errno != 0 || clock == unknownClock:
		return failure(linux.EINVAL)
	case length == noTimeout:
		return failure(linux.EFAULT)
	case clock == processorClock:
		return p.lackPart(c, "with CPU time")
	case flags&absoluteTime != 0:
		length, restAt = length-p.timeOn(clock), 0
	}
	result := p.waitFor(c, &p.nothing, max(length, 1), 0) // also the shortest sleep lets other threads run
	if result == interrupted {
		p.putTime(restAt, p.timeLeft(c, length), nanoseconds)
	} else if result == later {
		p.progress(c).onWallClock = clock == wallClock && flags&absoluteTime != 0
	}
	return result
}

// missesStep reports whether the wall clock has stepped since the last turn, and a wait may depend on that.
func (p *Process) missesStep() bool {
	if !p.hasC() && !slices.ContainsFunc(p.timers, func(t *timer) bool { return t.dueOn == wallClock }) {
		return false
	}
	monotonic, wall := p.config.Clock()
	return wall-monotonic-uptime != p.wall
}

// setWall moves the waits for a time of the wall clock.
func (p *Process) setWall(wall int64) {
	step := wall - p.wall
	p.wall = wall
	if step == 0 || !p.hasC() {
		return
	}
	for i := range p.blockedCalls {
		if b := &p.blockedCalls[i]; b.onWallClock && !b.timedOut {
			b.until -= step
		}
	}
	p.events = append(p.events, abi.SimEvent{Kind: abi.SimClockSteps})
}

type timer struct {
	id            int64 // from 0 on for timer_create
	clock, dueOn  clockKind
	due, interval int64 // due is 0 while the timer is off
	expirations   int64 // that the program has not heard of
	overruns      int64 // of the last signal
	signal        pendingSignal
	file          *timerFile // or nil
}

// These are the ids of the other timers. Those of ITIMER_VIRTUAL and ITIMER_PROF lie below idOfAlarm.
const idOfFile, idOfAlarm = -1, -2

func (p *Process) firesAt(t *timer) int64 {
	if t.due == 0 || t.clock == processorClock {
		return never
	}
	return p.now + t.due - p.timeOn(t.dueOn) + timerSlack
}

func (p *Process) fireTimers() {
	for _, t := range p.timers {
		at := p.firesAt(t)
		if at > p.now {
			continue
		}
		isNews, count := t.expirations == 0, int64(1)
		if t.interval == 0 {
			t.due = 0
		} else {
			count += (p.now - at) / t.interval
			t.due += count * t.interval
		}
		t.expirations += count
		if isNews && t.file != nil {
			t.file.changed()
		} else if isNews && t.signal.signal != 0 {
			p.raise(t.signal)
		}
	}
}

func (p *Process) restOf(t *timer) int64 {
	if t.due == 0 {
		return 0
	}
	return max(t.due-p.timeOn(t.dueOn), microseconds)
}

// putTimer writes a struct itimerspec or itimerval.
func (p *Process) putTimer(t *timer, at, unit int64) int64 {
	rest := p.restOf(t)
	return p.putWords(at, t.interval/1e9, t.interval%1e9/unit, rest/1e9, rest%1e9/unit)
}

// setTimer takes one of those structures from the address wanted, and writes the former one to the address old.
func (p *Process) setTimer(t *timer, flags int, wanted, old, unit int64) int64 {
	raw := p.fetch(wanted, 32)
	interval, badInterval := timeoutIn(raw[:16], unit)
	value, badValue := timeoutIn(raw[16:], unit)
	if badInterval != 0 || badValue != 0 {
		return failure(linux.EINVAL)
	}
	if t.clock == processorClock && value != 0 && p.thread != nil {
		return p.lackPart(&p.call, "with CPU time")
	}
	p.putTimer(t, old, unit)
	p.startTimer(t, flags, value, interval)
	return 0
}

func (p *Process) startTimer(t *timer, flags int, value, interval int64) {
	t.due, t.dueOn, t.interval = value, t.clock, interval
	if t.file != nil {
		t.expirations = 0
	}
	if value != 0 && flags&absoluteTime == 0 {
		if t.clock != processorClock {
			t.dueOn = monotonicClock // a step of the wall clock does not move a relative timer
		}
		t.due += p.timeOn(t.dueOn)
	}
}

func (p *Process) timerWithID(id int64) *timer {
	if i := slices.IndexFunc(p.timers, func(t *timer) bool { return t.id == id }); i >= 0 {
		return p.timers[i]
	}
	return nil
}

func (p *Process) deleteTimer(_ *call, t *timer) int64 {
	p.timers = slices.DeleteFunc(p.timers, func(other *timer) bool { return other == t })
	return 0
}

// intervalTimer returns ITIMER_REAL for 0, or one of the two timers of CPU time.
func (p *Process) intervalTimer(which int) *timer {
	id := idOfAlarm - int64(which)
	t := p.timerWithID(id)
	if t == nil {
		t = &timer{id: id, clock: processorClock}
		if id == idOfAlarm {
			t.clock, t.signal = monotonicClock, pendingSignal{signal: sigAlarm, code: sentByKernel, timer: t}
		}
		p.timers = append(p.timers, t)
	}
	return t
}

func (p *Process) alarm(c *call) int64 {
	t := p.intervalTimer(0)
	rest := p.restOf(t)
	p.startTimer(t, 0, int64(uint32(c.Args[0]))*1e9, 0)
	if rest == 0 {
		return 0
	}
	return max((rest+5e8)/1e9, 1)
}

// useIntervalTimer is getitimer(2) and setitimer(2).
func (p *Process) useIntervalTimer(c *call) int64 {
	const setitimer, timers = 38, 3
	switch which := c.int(0); {
	case which < 0 || which >= timers:
		return failure(linux.EINVAL)
	case c.Number == setitimer:
		return p.setTimer(p.intervalTimer(which), 0, c.Args[1], c.Args[2], microseconds)
	default:
		return p.putTimer(p.intervalTimer(which), c.Args[1], microseconds)
	}
}

// createTimer is timer_create(2).
func (p *Process) createTimer(c *call) int64 {
	const noSignal, toThread = 1, 4
	t := &timer{id: p.timersMade, clock: kindOfClock(c.int(0))}
	s := pendingSignal{signal: sigAlarm, code: sentByTimer, value: t.id, timer: t}
	how := int64(0)
	if c.Args[1] != 0 {
		event := p.fetch(c.Args[1], 24) // the start of struct sigevent
		s.value, s.signal, how = word(event, 0), Signal(int32(word(event, 1))), word(event, 1)>>32
		if how == toThread {
			s.target = p.threadWithID(int64(int32(word(event, 2))))
		}
	}
	isBadSignal := how != noSignal && (s.signal <= 0 || s.signal > lastSignal)
	if t.clock == unknownClock || isBadSignal || how == toThread && s.target == nil {
		return failure(linux.EINVAL)
	}
	if how != noSignal {
		t.signal = s
	}
	p.timersMade++
	p.timers = append(p.timers, t)
	p.putInt(c.Args[2], int(t.id))
	return 0
}

// onTimer makes the handler of a call whose first argument comes from timer_create.
func onTimer(serve func(*Process, *call, *timer) int64) handler {
	return func(p *Process, c *call) int64 {
		if t := p.timerWithID(int64(uint32(c.Args[0]))); t != nil {
			return serve(p, c, t)
		}
		return failure(linux.EINVAL)
	}
}

func onTimerFile(serve func(*Process, *call, *timer) int64) handler {
	return onOpen(func(p *Process, c *call, o *open) int64 {
		if f, ok := o.Description.(*timerFile); ok {
			return serve(p, c, &f.timer)
		}
		return failure(linux.EINVAL)
	})
}

func (p *Process) timerSetTime(c *call, t *timer) int64 {
	const cancelOnSet = absoluteTime | 2
	if t.file != nil && t.clock == wallClock && c.int(1) == cancelOnSet {
		return p.lackPart(c, "with TFD_TIMER_CANCEL_ON_SET")
	}
	return p.setTimer(t, c.int(1), c.Args[2], c.Args[3], nanoseconds)
}

func (p *Process) timerGetTime(c *call, t *timer) int64 { return p.putTimer(t, c.Args[1], nanoseconds) }

// timerFile is a timerfd.
type timerFile struct {
	readOnlyEvents
	process *Process
	timer   timer
}

func (p *Process) createTimerFile(c *call) int64 {
	clock, flags := kindOfClock(c.int(0)), c.int(1)
	if clock == unknownClock || clock == processorClock || flags&^(linux.O_NONBLOCK|linux.O_CLOEXEC) != 0 {
		return failure(linux.EINVAL)
	}
	f := &timerFile{process: p}
	f.timer = timer{id: idOfFile, clock: clock, file: f}
	p.timers = append(p.timers, &f.timer)
	return p.install(p.newOpen(f, socketFlags(flags)), 0, flags)
}

func (f *timerFile) Ready() (read, write bool) { return f.timer.expirations > 0, false }
func (f *timerFile) Close()                    { f.process.deleteTimer(nil, &f.timer) }

func (f *timerFile) Read(b []byte) (int, linux.Errno) {
	switch {
	case len(b) < 8:
		return 0, linux.EINVAL
	case f.timer.expirations == 0:
		return 0, linux.EAGAIN
	}
	le.PutUint64(b, uint64(f.timer.expirations))
	f.timer.expirations = 0
	return 8, 0
}
