package workload

// A gap shows only when a later event arrives. So after all other final operations, each client watches at each of its
// servers, and each key, until it has the newest change. Its lasting stream must get there too, if that is certainly connected.
//
// The final operations end with writes, behind which a feed that skips could hide the loss of every delete. So for such a feed,
// the last client to catch up then deletes a key, and catches up again.

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/run/stage"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/judge"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// catchUp is the progress of one client through its final watches.
type catchUp struct {
	task     int           // the number of its final watches that are over
	refusals int           // of this one, for compacted positions
	since    sim.Time      // it has waited for this one
	attempt  *judge.Stream // the last one that it has looked at
	deletes  int           // its attempts at the last delete
	deleting bool          // its last operation was one of these
	ended    bool
	results  []judge.FinalWatch
}

// These are the starts of a final watch. After a refusal, it takes the next one.
const (
	fromBeginning = iota
	fromLasting
	fromNewest
)

func (ch *watchCheck) lags(c *client) bool {
	p := ch.Plan
	if ch.Bulk.HasLargeValues() { // a watch may have a lower limit than a read
		return false
	}
	return p.Has(workplan.Watch) && !ch.of(c).ended && p.Chooses(c.kind, workplan.IndexOf(p.Verbs, workplan.Watch))
}

func (ch *watchCheck) finalStart(c *client, key string) uint64 {
	start := ch.of(c).refusals
	if ch.Bulk.HasMadeMany() && c.id > 1 { // one client is enough to go through all of these
		start = max(start, fromLasting)
	}
	switch start {
	case fromBeginning:
		return 1
	case fromLasting:
		return ch.resumeAt(c, key)
	}
	_, newest := ch.judged.NewestWrite(ch.scopeOf(c, key))
	return newest
}

// planFinal chooses the next final watch, or a short wait.
func (ch *watchCheck) planFinal(c *client, part finalPart) bool {
	if part != catchingUp || !ch.lags(c) {
		return false
	}
	const betweenLooks = 20 * time.Millisecond
	state := ch.of(c)
	if state.deleting && c.failures > 0 && state.deletes < len(c.servers) {
		ch.planLastDelete(c)
		return true
	}
	state.deleting = false
	if state.since == 0 {
		state.since, state.attempt = ch.Now(), state.slots[briefSlot]
	}
	c.beginAt = ch.Now().Add(min(messages.LongestSleep, betweenLooks+time.Duration(ch.Now()-state.since)))
	for ch.hasFinalWatch(c) {
		turn := int(c.id) + state.task
		c.next = workplan.Choice{Verb: workplan.IndexOf(ch.Plan.Verbs, workplan.Watch), Key: turn % ch.config.Keys, Server: c.servers[turn%len(c.servers)]}
		if !ch.endsFinalWatch(c) {
			return true
		}
		state.task++
		state.refusals, state.since, state.attempt = fromLasting, ch.Now(), state.slots[briefSlot]
	}
	switch s := state.slots[lastingSlot]; {
	case s == nil, s.End != "", !ch.judged.Owes(s):
	case ch.isConnected(s):
		return true
	case !s.KeepsAlive:
		ch.excusesSilence = true
	}
	if ch.owesLastDelete(c) {
		ch.planLastDelete(c)
		return true
	}
	state.ended, c.beginAt = true, sim.Never
	return false
}

func (ch *watchCheck) owesLastDelete(c *client) bool {
	p := ch.Plan
	if !p.WatchesSkip || ch.of(c).deletes > 0 {
		return false
	}
	othersLag := slices.ContainsFunc(ch.clients, func(other client) bool { return other.id != c.id && ch.lags(&other) })
	at := workplan.IndexOf(p.Verbs, "delete")
	canDelete := at >= 0 && p.Verbs[at].Weight > 0 && p.Chooses(c.kind, at)
	return canDelete && !othersLag
}

// planLastDelete deletes the key of the client's final write, and lets its final watches begin again.
func (ch *watchCheck) planLastDelete(c *client) {
	c.next, c.beginAt = c.inTurn(workplan.IndexOf(ch.Plan.Verbs, "delete"), int(c.id)%ch.config.Keys, 0), ch.Now()
	c.next.IsExtra = true
	state := ch.of(c)
	state.deletes++
	state.deleting = true
	state.task, state.since = 0, 0
}

func (ch *watchCheck) hasFinalWatch(c *client) bool {
	return ch.of(c).task < len(c.servers) || ch.of(c).oneKey && ch.of(c).task < ch.config.Keys
}

// endsFinalWatch reports whether the client is done with the watch c.next. Otherwise it may let an attempt begin now.
func (ch *watchCheck) endsFinalWatch(c *client) bool {
	state := ch.of(c)
	write, _ := ch.judged.NewestWrite(ch.scopeOf(c, fmt.Sprint("k", c.next.Key)))
	switch s := state.slots[briefSlot]; {
	case write == nil, ch.gone(c.next.Server), ch.judges.WhyUnchecked() != "":
		return true
	case s == state.attempt:
		c.beginAt = ch.Now()
	case !ch.judged.Owes(s), s.Compacted && state.refusals == fromNewest:
		state.results = append(state.results, judge.FinalWatch{Server: c.next.Server, CaughtUp: !ch.judged.Owes(s)})
		return true
	case s.Compacted:
		state.refusals++
		state.attempt, c.beginAt = s, ch.Now()
	case s.End != "", s.By.Outcome != history.Answered:
		state.attempt = s
	}
	return false
}

// isConnected reports whether no fault can have ended the connection of an open stream without a sign.
func (ch *watchCheck) isConnected(s *judge.Stream) bool {
	for _, server := range ch.config.Servers {
		if stage.NameOf(server) == s.By.EndedAt && ch.gone(server) {
			return false
		}
	}
	if _, hasEnded := ch.FirstEnd(); s.KeepsAlive || ch.faults() == 0 && !hasEnded {
		return s.By.Outcome == history.Answered || len(s.Events) > 0
	}
	return slices.ContainsFunc(ch.History, func(o *history.Operation) bool { return o.Final && o.Value == s.Value })
}

// overdue blames a watch only if it has been silent for a quarter of the last phase.
func (ch *watchCheck) overdue(when string) {
	c := ch.firstLagging(ch)
	if c == nil {
		return
	}
	s := ch.of(c).slots[lastingSlot]
	if ch.hasFinalWatch(c) {
		s = ch.of(c).slots[briefSlot]
	}
	hadTime := s != nil && ch.of(c).since > 0 && ch.Now()-max(ch.of(c).since, s.HeardAt) >= (ch.Now()-ch.finalAt)/4
	// TCP can wait as long as the faults have lasted before it sends again, and keep-alive needs a second.
	if hadTime && !s.By.Final && ch.faults() > 0 {
		hadTime = ch.Now()-ch.finalAt > (ch.finalAt - s.By.Began).Add(time.Second)
	}
	if hadTime && ch.judged.Owes(s) {
		ch.judged.NoteLate(s, when)
		return
	}
	ch.cutOff = fmt.Sprintf("the watches had too little time to catch up %s: raise recovery under [faults]", when)
}
