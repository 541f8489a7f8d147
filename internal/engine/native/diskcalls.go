package native

// A guest reports a place before the host can know the file. So with Config.AtFile, the guest reports each passage of a place
// that calls the disk, and the host pauses the goroutine in the system call that follows. That also suits a predicted sync,
// because the guest has only predicted that it must wait.

// afterPlace makes the handler of a call that has a place. file returns the path that the call is about.
func afterPlace(file func(*Process, *call) string, serve handler) handler {
	serve = noteWrite(serve)
	return func(p *Process, c *call) int64 {
		place := p.diskPlace
		if place == nil {
			return serve(p, c)
		}
		p.diskPlace = nil
		stall := p.config.AtFile(place, file(p, c))
		if stall == 0 {
			return serve(p, c)
		}
		p.sleepers = append(p.sleepers, sleeper{caller: c.Caller, until: p.now + int64(stall), retries: true})
		return later
	}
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
