package workload

// Many bugs need a rare event at a server, and then a request there about just what the event has touched. So a cue of a
// server triggers operations: clients go there, with the keys and options of recent operations. Such an operation is
// "cued" in its line. The next cue of its server ends its pause, and it gets the positions for simclient's Op.Near.

import (
	"slices"
	"time"

	"raftsim/sim"
)

// cue is the last rare event of a server.
type cue struct {
	at       sim.Time
	recovery bool // the server has got over a fault
}

// involved is a position of package simclient.
type involved struct {
	Kind   string
	Number int64
	From   string `json:",omitempty"`
}

const (
	mostPositions = 32 // that a run remembers
	looksForCue   = 8  // of a waiting client, within Config.Settling
	spareCued     = 8  // cued operations that a client may do ahead of its pace
)

// Cue says that something rare has happened at a server, such as a step of its recovery from a fault.
func (w *Workload) Cue(server sim.ProcID, recovery bool) {
	last := w.cues[server]
	w.cues[server] = cue{at: w.now(), recovery: recovery || last.recovery && w.isFresh(last)}
}

func (w *Workload) isFresh(c cue) bool { return w.now() < c.at.Add(w.config.Settling) }

// sleepLimit returns the time after which a waiting client asks again.
func (c *client) sleepLimit() time.Duration {
	if !c.next.cued || c.workload.final {
		return longestSleep
	}
	return c.workload.timeBetweenLooks()
}

func (w *Workload) timeBetweenLooks() time.Duration {
	return min(max(w.config.Settling/looksForCue, time.Millisecond), longestSleep)
}

// endPauseAtCue lets a cued operation begin now if its server has shown a cue during its pause.
func (c *client) endPauseAtCue() {
	w := c.workload
	if !c.next.cued || w.final || c.beginAt <= w.now() || w.cues[c.next.server].at <= c.pausesSince {
		return
	}
	c.beginAt = w.now()
	if w.config.Triggered != nil {
		w.config.Triggered(c.next.line, w.now())
	}
}

// involve remembers the positions of an operation for its name and for its server.
func (run *runState) involve(name, server string, all []involved) {
	for _, p := range all {
		for _, p.From = range [...]string{name, server} {
			run.involved = slices.DeleteFunc(run.involved, func(old involved) bool { return old.Kind == p.Kind && old.From == p.From })
			run.involved = append(run.involved, p)
		}
	}
	run.involved = slices.Delete(run.involved, 0, max(0, len(run.involved)-mostPositions))
}

// positionsFor returns the positions that an operation gets: none if it is not cued, and none of other servers.
func (w *Workload) positionsFor(c choice) []involved {
	if !c.cued {
		return nil
	}
	others := hostNames(slices.DeleteFunc(slices.Clone(w.config.Servers), func(id sim.ProcID) bool { return id == c.server }))
	return slices.DeleteFunc(slices.Clone(w.involved), func(p involved) bool { return slices.Contains(others, p.From) })
}

// drawCued makes a drawn operation a cued one, if the client has one to spare. It returns its pause. The operation follows a
// fresh cue, or else waits for one.
func (c *client) drawCued(words *sim.Words, chosen *choice, pause int64) int64 {
	w, h := c.workload, c.habits
	server, found := c.drawCue(words)
	spare := spareCued + int64(w.now())/max(h.pause, 1) - h.cued
	if !found.recovery { // log lines must not use up what the next recovery needs
		spare -= spareCued / 2
	}
	if spare <= 0 || words.Below(4) == 0 {
		return pause
	}
	h.cued++
	c.drawLikeRecent(words, chosen)
	if server == 0 {
		return pause
	}
	chosen.server = server
	soon := int64(w.config.Settling/4) >> words.Below(8)
	return min(pause, soon<<min(c.failures, 8))
}

// drawCue returns a server with a fresh cue, or 0. Recoveries come first.
func (c *client) drawCue(words *sim.Words) (server sim.ProcID, found cue) {
	w, first := c.workload, int(words.Below(uint64(len(c.servers))))
	for i := range c.servers {
		id := c.servers[(first+i)%len(c.servers)]
		if last, some := w.cues[id]; some && w.isFresh(last) && (server == 0 || last.recovery && !found.recovery) {
			server, found = id, last
		}
	}
	return server, found
}

// drawLikeRecent marks an operation as cued. It gives it the key of the last answered operation of some verb, or the next key.
// Half of them also get its draw, so that options with the same word name the same things.
func (c *client) drawLikeRecent(words *sim.Words, chosen *choice) {
	w := c.workload
	chosen.cued = true
	if len(w.recent) == 0 {
		return
	}
	like := oneOf(words, w.recent...)
	chosen.key = (like.key + oneOf(words, 0, 0, 0, 1)) % w.config.Keys
	if words.Below(2) == 0 && like.draw != 0 && like.verb != chosen.verb {
		chosen.draw = like.draw
	}
}

// noteRecent takes an answered operation.
func (w *Workload) noteRecent(answered choice) {
	const mostVerbs = 4
	w.recent = slices.DeleteFunc(w.recent, func(old choice) bool { return old.verb == answered.verb })
	w.recent = append(w.recent, answered)
	w.recent = slices.Delete(w.recent, 0, max(0, len(w.recent)-mostVerbs))
}
