package workload

// Clients with random pauses seldom have two operations on one key under way, and their next write mostly covers a lost one
// before a read has seen the loss. In volleys, the clients act together, mostly at the leader, and write one key at a time.
// After a leader change they read a key before they write it again.

import (
	"slices"
	"time"

	"raftsim/sim"
)

// Leaders is what the simulator knows about the leaders of a run.
type Leaders struct {
	Changes         int        // so far
	Newest, Deposed sim.ProcID // each may be 0
	Serves          bool       // no partition keeps the newest one from a majority
	Loyal           bool       // most clients still ask the deposed one, whose log then outgrows that of its successor
}

const (
	volleySpread   = 100 * time.Microsecond
	leaderPatience = 6 // times Config.Settling
)

// role names the server of an operation, so that its line keeps its meaning when other servers win the elections.
type role uint8

const (
	anyRole          role = iota
	roleLeader            // the client waits for one that is not cut off
	roleLastLeader        // Leaders.Newest
	roleFormerLeader      // Leaders.Deposed
)

var roleNames = []string{roleLeader: "leader", roleLastLeader: "last-leader", roleFormerLeader: "former-leader"}

// chooseByRole sets the server of the next operation. It reports false while the client waits for a leader. If the client
// asks no server with the role, the operation keeps the server of its line.
func (c *client) chooseByRole() bool {
	w := c.workload
	leaders := w.config.Leaders()
	if c.next.role == roleLeader && !leaders.Serves {
		return w.now() >= c.beginAt.Add(leaderPatience*w.config.Settling)
	}
	server := leaders.Newest
	if c.next.role == roleFormerLeader {
		server = leaders.Deposed
	}
	if slices.Contains(c.servers, server) {
		c.next.server = server
	}
	return true
}

// drawInVolley moves a drawn operation to the next beat.
func (c *client) drawInVolley(words *sim.Words, chosen choice) sim.Value {
	w := c.workload
	leaders, period := w.config.Leaders(), int64(w.config.Beat)
	beat := int64(w.now())/period + int64(max(min(c.failures, 8), 1))
	at := beat*period + words.Between(0, int64(volleySpread))
	together := sim.KeyedWords(w.config.Seed, sim.MakeKey(PurposeOperation, sim.Subject{Epoch: uint64(beat)}))
	reads, busyKey := together.Below(4) == 0, w.busyKeyAt(at)
	switch unread := w.readAt[busyKey] != leaders.Changes; {
	case !leaders.Serves && c.failures == 0 && words.Below(2) == 0: // a deposed leader gets entries that cannot commit
		chosen.role, chosen.key = roleLastLeader, busyKey
	case leaders.Loyal && c.id > 1:
		chosen.role, chosen.key, reads = roleFormerLeader, busyKey, false
		at = int64(w.now()) + period/2
	case !leaders.Serves, unread && words.Below(8) != 0:
		reads, chosen.role = true, roleLeader
		if words.Below(3) != 0 {
			chosen.key = busyKey
		}
		if c.failures <= 1 {
			at = int64(w.now()) + 1
		}
	case words.Below(16) == 0: // at any server
	case reads && words.Below(4) == 0:
		chosen.role, chosen.key = roleFormerLeader, busyKey
	case reads:
		chosen.role = roleLeader
	default: // it must not wait for the next leader, and cover a loss there
		chosen.role, chosen.key = roleLastLeader, busyKey
	}
	verb := chosen.verb
	if read := w.plan.final[0]; reads {
		verb = read
	} else if verb == read && words.Below(4) != 0 {
		verb = w.plan.firstWrite()
	}
	if w.plan.WritesValues() && w.plan.chooses(c.kind, verb) {
		chosen.verb = verb
	}
	return sim.Value{N: chosen.number(), At: at}
}

// busyKeyAt returns the key that gets the writes. The other keys rest, so that harm to them lasts until a read.
func (w *Workload) busyKeyAt(at int64) int {
	words := sim.KnobWords(w.config.Seed, "turns of keys")
	turn := int64(w.config.Settling) * oneOf[int64](&words, 1, 4, 8)
	return int(at / turn % int64(w.config.Keys))
}

// noteVolley takes an answer.
func (w *Workload) noteVolley(o *operation) {
	if w.config.Beat == 0 || w.plan.WritesValues() && o.verb != &w.plan.verbs[w.plan.final[0]] {
		return
	}
	if w.readAt == nil {
		w.readAt = map[int]int{}
	}
	w.readAt[o.key] = w.config.Leaders().Changes
}
