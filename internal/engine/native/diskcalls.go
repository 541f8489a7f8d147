package native

import (
	"raftsim/internal/engine/abi"
	"raftsim/internal/engine/linux"
)

// A guest reports a place before the host can know the file. So with Config.AtFile, the guest reports each passage of a place
// that calls the disk, and the host pauses the goroutine in the system call that follows. That also suits a predicted sync,
// because the guest has only predicted that it must wait.

// afterPlace makes the handler of a call that has a place. file returns the path that the call is about.
func afterPlace(file func(*Process, *call) string, serve handler) handler {
	serve = unlessKilled(file, noteWrite(serve))
	return func(p *Process, c *call) int64 {
		place := p.diskPlace
		if place == nil {
			return serve(p, c)
		}
		p.diskPlace = nil
		return p.serveAt(place, file(p, c), c, serve)
	}
}

// unlessKilled lets Config.KillsCaller end a child before a call of the disk. A child predicts no such call, so its shared memory
// has nothing from after the call.
func unlessKilled(file func(*Process, *call) string, serve handler) handler {
	return func(p *Process, c *call) int64 {
		if p.config.KillsCaller == nil || !p.IsChild() || c.Predicted != 0 {
			return serve(p, c)
		}
		onlyOpens := c.Number == sysOpenat && c.int(2)&(linux.O_CREAT|linux.O_TRUNC) == 0
		if path := file(p, c); path != "" && !onlyOpens && p.config.KillsCaller(p, nameOf(c.Number), path) {
			return p.end(Exit{Signal: SIGKILL})
		}
		return serve(p, c)
	}
}

// serveAt serves a call, unless its place pauses the caller.
func (p *Process) serveAt(place *Place, path string, c *call, serve handler) int64 {
	stall := p.config.AtFile(place, path)
	if stall == 0 {
		return serve(p, c)
	}
	p.sleepers = append(p.sleepers, sleeper{caller: c.Caller, until: p.now + int64(stall), retries: true})
	return later
}

// atWrite makes the handler of a write. A guest reports no place for it, because most writes go to sockets. So the host reads the
// callers from the stack.
func atWrite(serve handler) handler {
	serve = unlessKilled(openedPath, serve)
	return func(p *Process, c *call) int64 {
		return p.serveOnStack(c, p.open(c.int(0)), true, serve)
	}
}

// serveOnStack is serveAt for a write, or for another call of the disk whose place the guest does not report. o may be nil.
func (p *Process) serveOnStack(c *call, o *open, writes bool, serve handler) int64 {
	isWatched := p.config.AtFile != nil && p.guest.header.Depths[abi.SimAtDisk] != 0
	canPause := c.Caller != 0 && c.Predicted == 0
	if !isWatched || !canPause || o == nil || o.file == nil {
		return serve(p, c)
	}
	place, _ := placesOf(p.binary).find(p.binary, p.framesOnStack(c, writes)) // any other place reports the error
	if place == nil || place.Library == "log" {
		return serve(p, c)
	}
	return p.serveAt(place, o.path, c, serve)
}

func (p *Process) framesOnStack(c *call, writes bool) frames {
	const inSyscall = 2 // the innermost callers are the same for all writes
	at := frames{disk: true, writes: writes, operation: abi.SimSystemCall}
	if p.thread != nil {
		copy(at.callers[:], placesOf(p.binary).outsideLibrary(p.callersInC())) // a stack that begins in the C library is no place
		return at
	}
	stack := p.stackOf(c)
	for i := range min(len(stack)/8-inSyscall, len(at.callers)) {
		at.callers[i] = uint64(word(stack, inSyscall+i))
	}
	return at
}

// afterPlaceInC is afterPlace for a call that has no place in Go code.
func afterPlaceInC(file func(*Process, *call) string, serve handler) handler {
	return byLanguage(afterPlace(file, serve), serve)
}

func noPath(*Process, *call) string         { return "" }
func firstPath(_ *Process, c *call) string  { return string(c.in[0]) }
func secondPath(_ *Process, c *call) string { return string(c.in[1]) }

func openedPath(p *Process, c *call) string {
	if o := p.open(c.int(0)); o != nil {
		return o.path
	}
	return ""
}

func mappedPath(p *Process, c *call) string {
	if m := p.mappingAt(c.Args[0]); m != nil {
		return m.path
	}
	return ""
}
