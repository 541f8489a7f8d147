package workload

// Many bugs need a rare event at a server, and then a request there about just what the event has touched. So a cue of a
// server triggers operations: clients go there, with the keys and options of recent operations. Such an operation is
// "cued" in its line. The next cue of its server ends its pause, and it gets the positions for simclient's Op.Near.

import (
	"slices"
	"time"

	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// cue is the last rare event of a server.
type cue struct {
	at       sim.Time
	recovery bool // the server has got over a fault
}

const (
	mostPositions = 32 // that a run remembers
	looksForCue   = 8  // of a waiting client, within Config.Settling
	spareCued     = 8  // cued operations that a client may do ahead of its pace
)

// Cue says that something rare has happened at a server, such as a step of its recovery from a fault.
func (w *Workload) Cue(server sim.ProcID, recovery bool) {
	last := w.cues[server]
	w.cues[server] = cue{at: w.Now(), recovery: recovery || last.recovery && w.isFresh(last)}
}

func (w *Workload) isFresh(c cue) bool { return w.Now() < c.at.Add(w.config.Settling) }

// sleepLimit returns the time after which a waiting client asks again.
func (c *client) sleepLimit() time.Duration {
	if !c.next.Cued || c.workload.final {
		return messages.LongestSleep
	}
	return c.workload.timeBetweenLooks()
}

func (w *Workload) timeBetweenLooks() time.Duration {
	return min(max(w.config.Settling/looksForCue, time.Millisecond), messages.LongestSleep)
}

// endPauseAtCue lets a cued operation begin now if its server has shown a cue during its pause.
func (c *client) endPauseAtCue() {
	w := c.workload
	if !c.next.Cued || w.final || c.beginAt <= w.Now() || w.cues[c.next.Server].at <= c.pausesSince {
		return
	}
	c.beginAt = w.Now()
	if w.config.Triggered != nil {
		w.config.Triggered(c.next.Line, w.Now())
	}
}

// involve remembers the positions of an operation for its name and for its server.
func (run *runState) involve(name, server string, all []messages.Involved) {
	for _, p := range all {
		for _, p.From = range [...]string{name, server} {
			run.involved = slices.DeleteFunc(run.involved, func(old messages.Involved) bool { return old.Kind == p.Kind && old.From == p.From })
			run.involved = append(run.involved, p)
		}
	}
	run.involved = slices.Delete(run.involved, 0, max(0, len(run.involved)-mostPositions))
}

// positionsFor returns the positions that an operation gets: none if it is not cued, and none of other servers.
func (w *Workload) positionsFor(c workplan.Choice) []messages.Involved {
	if !c.Cued {
		return nil
	}
	others := workplan.HostNames(slices.DeleteFunc(slices.Clone(w.config.Servers), func(id sim.ProcID) bool { return id == c.Server }))
	return slices.DeleteFunc(slices.Clone(w.involved), func(p messages.Involved) bool { return slices.Contains(others, p.From) })
}

// drawCued makes a drawn operation a cued one, if the client has one to spare. It returns its pause. The operation follows a
// fresh cue, or else waits for one.
func (c *client) drawCued(words *sim.Words, chosen *workplan.Choice, pause int64) int64 {
	w, h := c.workload, c.habits
	server, found := c.drawCue(words)
	spare := spareCued + int64(w.Now())/max(h.pause, 1) - h.cued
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
	chosen.Server = server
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
func (c *client) drawLikeRecent(words *sim.Words, chosen *workplan.Choice) {
	w := c.workload
	chosen.Cued = true
	if len(w.recent) == 0 {
		return
	}
	like := workplan.OneOf(words, w.recent...)
	chosen.Key = (like.Key + workplan.OneOf(words, 0, 0, 0, 1)) % w.config.Keys
	if words.Below(2) == 0 && like.Draw != 0 && like.Verb != chosen.Verb {
		chosen.Draw = like.Draw
	}
}

// noteRecent takes an answered operation.
func (w *Workload) noteRecent(answered workplan.Choice) {
	const mostVerbs = 4
	w.recent = slices.DeleteFunc(w.recent, func(old workplan.Choice) bool { return old.Verb == answered.Verb })
	w.recent = append(w.recent, answered)
	w.recent = slices.Delete(w.recent, 0, max(0, len(w.recent)-mostVerbs))
}
