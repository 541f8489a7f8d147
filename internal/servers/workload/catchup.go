package workload

// A gap shows only when a later event arrives. So after all other final operations, each client watches at each of its
// servers, and each key, until it has the newest change. Its lasting stream must get there too, if that is certainly connected.

import (
	"fmt"
	"slices"
	"time"

	"raftsim/scenarios/stage"
	"raftsim/sim"
)

// catchUp says how far a client is with that.
type catchUp struct {
	task     int      // the number of its final watches that are over
	refusals int      // of this one, for compacted positions
	since    sim.Time // it has waited for this one
	attempt  *stream  // the last one that it has looked at
	ended    bool
	results  []taskResult
}

type taskResult struct {
	server   sim.ProcID
	caughtUp bool // or else the server has refused each position
}

// overdue is a stream that has not caught up by the last deadline.
type overdue struct {
	stream *stream
	when   string
}

// These are the starts of a final watch. After a refusal, it takes the next one.
const (
	fromBeginning = iota
	fromLasting
	fromNewest
)

// lagsWithWatch reports whether the client still has to catch up.
func (c *client) lagsWithWatch() bool {
	p := c.workload.plan
	return p.has(Watch) && !c.watcher.ended && p.chooses(c.kind, position(p.verbs, Watch))
}

// lagging returns the first such client, or nil.
func (w *Workload) lagging() *client {
	for i := range w.clients {
		if c := &w.clients[i]; c.lagsWithWatch() {
			return c
		}
	}
	return nil
}

func (c *client) finalStart(key string) uint64 {
	switch c.watcher.refusals {
	case fromBeginning:
		return 1
	case fromLasting:
		return c.resumeAt(key)
	}
	_, newest := c.workload.newestWrite(c.scopeOf(key))
	return newest
}

// planCatchUp chooses the next final watch, or a short wait.
func (c *client) planCatchUp() {
	const betweenLooks = 20 * time.Millisecond
	w, state := c.workload, &c.watcher
	if state.since == 0 {
		state.since, state.attempt = w.now(), state.slots[briefSlot]
	}
	c.beginAt = w.now().Add(min(longestSleep, betweenLooks+time.Duration(w.now()-state.since)))
	for c.hasFinalWatch() {
		turn := int(c.id) + state.task
		c.next = choice{verb: position(w.plan.verbs, Watch), key: turn % w.config.Keys, server: c.servers[turn%len(c.servers)]}
		if !c.endsFinalWatch() {
			return
		}
		state.task++
		state.refusals, state.since, state.attempt = fromLasting, w.now(), state.slots[briefSlot]
	}
	switch s := state.slots[lastingSlot]; {
	case s == nil, s.end != "", w.owedTo(s) == nil:
	case w.isConnected(s):
		return
	case !s.keepsAlive:
		w.watching.excusesSilence = true
	}
	state.ended, c.beginAt = true, sim.Never
}

func (c *client) hasFinalWatch() bool {
	return c.watcher.task < len(c.servers) || c.watcher.oneKey && c.watcher.task < c.workload.config.Keys
}

// endsFinalWatch reports whether the client is done with the watch c.next. Otherwise it may let an attempt begin now.
func (c *client) endsFinalWatch() bool {
	w, state := c.workload, &c.watcher
	write, _ := w.newestWrite(c.scopeOf(fmt.Sprint("k", c.next.key)))
	switch s := state.slots[briefSlot]; {
	case write == nil, w.gone(c.next.server), w.unchecked != "":
		return true
	case s == state.attempt:
		c.beginAt = w.now()
	case w.owedTo(s) == nil, s.compacted && state.refusals == fromNewest:
		state.results = append(state.results, taskResult{server: c.next.server, caughtUp: w.owedTo(s) == nil})
		return true
	case s.compacted:
		state.refusals++
		state.attempt, c.beginAt = s, w.now()
	case s.end != "", s.by.outcome != answered:
		state.attempt = s
	}
	return false
}

// owedTo returns the newest write, or a delete after it, if a stream lacks that event. Otherwise it returns nil.
func (w *Workload) owedTo(s *stream) *operation {
	write, newest := w.newestWrite(s.Key)
	switch {
	case write == nil, newest < s.From:
		return nil
	case s.last < newest:
		return write
	case s.last > newest:
		return nil
	}
	for _, o := range w.history {
		isDelete := o.verb.does == deletes && o.outcome == answered
		isWatched := o.Key == s.Key || s.Key == "" && slices.Contains(write.writtenKeys(), o.Key)
		isLater := write.ret < o.call || o.results.Position != nil && *o.results.Position > newest
		if isDelete && isWatched && isLater {
			return o
		}
	}
	return nil
}

// isConnected reports whether no fault can have ended the connection of an open stream without a sign.
func (w *Workload) isConnected(s *stream) bool {
	for _, server := range w.config.Servers {
		if stage.NameOf(server) == s.by.endedAt && w.gone(server) {
			return false
		}
	}
	if s.keepsAlive || w.faults() == 0 && len(w.ends) == 0 {
		return s.by.outcome == answered || len(s.Events) > 0
	}
	return slices.ContainsFunc(w.history, func(o *operation) bool { return o.Final && o.Value == s.value })
}

// watchesOverdue is Overdue for clients that owe nothing else. A watch must have been silent for a quarter of the last phase.
func (w *Workload) watchesOverdue(when string) {
	c := w.lagging()
	if c == nil {
		return
	}
	s := c.watcher.slots[lastingSlot]
	if c.hasFinalWatch() {
		s = c.watcher.slots[briefSlot]
	}
	hadTime := s != nil && c.watcher.since > 0 && w.now()-max(c.watcher.since, s.heardAt) >= (w.now()-w.finalAt)/4
	// TCP can wait as long as the faults have lasted before it sends again, and keep-alive needs a second.
	if hadTime && !s.by.Final && w.faults() > 0 {
		hadTime = w.now()-w.finalAt > (w.finalAt - s.by.began).Add(time.Second)
	}
	if hadTime && w.owedTo(s) != nil {
		w.watching.overdue = &overdue{stream: s, when: when}
		return
	}
	w.cutOff = fmt.Sprintf("the watches had too little time to catch up %s: raise recovery under [faults]", when)
}
