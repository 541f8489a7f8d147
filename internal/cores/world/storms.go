package world

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/raft"
	"raftsim/sim"
)

// This file ends a run in which servers keep each other busy: BOUND/message-storm. A leader that repeats a refused
// append at once begins such a loop with each heartbeat, and the run would take minutes of real time.
//
// An echo is a message that a server sends in response to another one, and that repeats one of its last messages
// on that link. A storm has all of these marks:
//
//   - It is deep: each message ends a long chain of echoes. So a backlog that arrives at once is no storm, and nor
//     are the responses to it or to duplicates.
//   - It is wide: a link carries many such messages in one round trip. So a single loop is no storm.
//   - It lasts: the link carries thousands of them, and no new response in between. So a slow catch-up is no storm.
//     Empty appends that answer acknowledgements help no catch-up, so they count whatever comes between them.
//
// The network must not cause a storm. Many correct leaders send again after each response while a follower is behind. Each
// duplicate then begins one more loop, and duplicates of those would multiply the loops in each round trip. So random faults
// duplicate nothing on a link that is crowded with echoes, which it is long before it has a storm. Lines of the case still do.
//
// The check is not a watcher, because it changes the course of a run.

const (
	stormDepth  = 12     // echoes in a chain
	stormWidth  = 32     // messages in a round trip
	stormLength = 10_000 // messages
	// A link is crowded for an election timeout after a round trip in which it has had more than crowdWidth echoes that
	// follow crowdDepth others.
	crowdDepth, crowdWidth = 5, 8
	// gistsKept is the number of different messages that a link remembers. Several loops can share a link.
	gistsKept = 8
)

// echoes is what a server knows of the chains that pass through it.
type echoes struct {
	// The current call handles a message, or a sync for which responses may have waited.
	responds bool
	depth    uint8      // of the last message that it has got
	links    []echoLink // by the id of the receiver - 1
}

// echoLink follows the responses of a server to another one.
type echoLink struct {
	gists        [gistsKept]gist
	oldest       int // position in gists
	deep, crowd  tripCount
	crowdedUntil sim.Time
	// These count the deep messages of wide round trips.
	repeats int // since the last new response
	idle    int // of the whole run: see isIdle
}

// tripCount counts messages in one round trip after the other.
type tripCount struct {
	until    sim.Time // end of the current round trip
	messages int
}

// add counts a message, and returns the number of messages in the current round trip.
func (c *tripCount) add(now sim.Time, roundTrip time.Duration) int {
	if now >= c.until {
		c.until, c.messages = now.Add(roundTrip), 0
	}
	c.messages++
	return c.messages
}

// gist has the fields of a message that change when its sender makes progress. It leaves out those that change in a
// loop too, such as a new commit index, further entries, or the number of a request.
type gist struct {
	kind                      raft.MessageType
	reject                    bool
	term, index, offset, read uint64
}

func gistOf(m *raft.Message) gist {
	g := gist{kind: m.Type, reject: m.Reject, term: m.Term, index: m.Index, offset: m.Offset}
	if m.Type == raft.MsgReadIndex || m.Type == raft.MsgReadIndexResp {
		g.read = m.Context
	}
	return g
}

// newEchoes reuses the memory of links.
func newEchoes(links []echoLink, servers int) echoes {
	links = slices.Grow(links[:0], servers)[:servers]
	clear(links)
	return echoes{links: links}
}

// checkEcho is called for each message that the server sends. It returns the number of echoes in the chain that the message ends.
func (n *node) checkEcho(m *raft.Message) (depth uint8) {
	run, e := &n.world.stage, &n.echoes
	if !e.responds || m.To < 1 || m.To > uint64(len(e.links)) {
		return 0
	}
	link := &e.links[m.To-1]
	if link.isNew(gistOf(m)) {
		return 0
	}
	if e.depth < crowdDepth {
		return e.depth + 1
	}
	to, now := sim.ProcID(m.To), run.Kernel.Now()
	roundTrip := run.Network.CalmDelay(n.Proc, to) + run.Network.CalmDelay(to, n.Proc)
	crowd := link.crowd.add(now, roundTrip)
	if crowd > crowdWidth {
		link.crowdedUntil = now.Add(n.world.config.Raft.ElectionTimeout)
	}
	if e.depth < stormDepth {
		return e.depth + 1
	}
	if link.countDeep(now, roundTrip, isIdle(m, &n.message)) && !run.Ended() {
		n.reportStorm(m)
	}
	return stormDepth
}

// isCrowded reports whether the link to a server is crowded with echoes.
func (e *echoes) isCrowded(to uint64, now sim.Time) bool {
	return to >= 1 && to <= uint64(len(e.links)) && now < e.links[to-1].crowdedUntil
}

// isIdle reports whether a leader answers a follower that has refused nothing with a message that brings it no entry.
func isIdle(m, answered *raft.Message) bool {
	isOfLeader := m.Type == raft.MsgApp || m.Type == raft.MsgHeartbeat
	bringsNothing := isOfLeader && len(m.Entries) == 0
	return bringsNothing && !answered.Reject
}

// isNew remembers a response, and reports whether it differs from the last ones.
func (l *echoLink) isNew(g gist) bool {
	if slices.Contains(l.gists[:], g) {
		return false
	}
	l.gists[l.oldest] = g
	l.oldest = (l.oldest + 1) % gistsKept
	l.repeats = 0
	return true
}

// countDeep counts a message at the end of a long chain, and reports whether the link has a storm.
func (l *echoLink) countDeep(now sim.Time, roundTrip time.Duration, idle bool) bool {
	width := l.deep.add(now, roundTrip)
	if width <= stormWidth {
		return false
	}
	l.repeats++
	if idle {
		l.idle++
	}
	return max(l.repeats, l.idle) >= stormLength
}

// reportStorm ends the run. The mark names the request, because either direction of a loop can reach the limit first.
func (n *node) reportStorm(m *raft.Message) {
	sent := m.Type.String()
	if m.Reject {
		sent += " with a refusal"
	}
	mark := "of the message " + strings.TrimSuffix(m.Type.String(), "-resp")
	n.world.stage.AddMarked(checker.Bound, "message-storm", mark, n.id, fmt.Sprintf(
		"n%d has sent n%d %d repeated messages, many in each round trip, and each because of an earlier one. The last is %s (term %d, index %d), after %v from n%d",
		n.id, m.To, stormLength, sent, m.Term, m.Index, n.message.Type, n.message.From))
	n.world.stage.End()
}
