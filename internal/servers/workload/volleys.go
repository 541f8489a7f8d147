package workload

// Clients with random pauses seldom have two operations on one key under way, and their next write mostly covers a lost one
// before a read has seen the loss. In volleys, the clients act together, mostly at the leader, and write one key at a time.
// After a leader change they read a key before they write it again.

import (
	"slices"
	"time"

	"raftsim/internal/servers/history"
	"raftsim/internal/servers/workplan"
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

// chooseByRole sets the server of the next operation. It reports false while the client waits for a leader. If the client
// asks no server with the role, the operation keeps the server of its line.
func (c *client) chooseByRole() bool {
	w := c.workload
	leaders := w.config.Nemesis.Leaders()
	if c.next.Role == workplan.RoleLeader && !leaders.Serves {
		return w.Now() >= c.beginAt.Add(leaderPatience*w.config.Settling)
	}
	server := leaders.Newest
	if c.next.Role == workplan.RoleFormerLeader {
		server = leaders.Deposed
	}
	if slices.Contains(c.servers, server) {
		c.next.Server = server
	}
	return true
}

// drawInVolley moves a drawn operation to the next beat.
func (c *client) drawInVolley(words *sim.Words, chosen workplan.Choice) sim.Value {
	w := c.workload
	leaders, period := w.config.Nemesis.Leaders(), int64(w.config.Beat)
	beat := int64(w.Now())/period + int64(max(min(c.failures, 8), 1))
	at := beat*period + words.Between(0, int64(volleySpread))
	together := sim.KeyedWords(w.config.Seed, sim.MakeKey(workplan.PurposeOperation, sim.Subject{Epoch: uint64(beat)}))
	reads, busyKey := together.Below(4) == 0, w.busyKeyAt(at)
	switch unread := w.readAt[busyKey] != leaders.Changes; {
	case !leaders.Serves && c.failures == 0 && words.Below(2) == 0: // a deposed leader gets entries that cannot commit
		chosen.Role, chosen.Key = workplan.RoleLastLeader, busyKey
	case leaders.Loyal && c.id > 1:
		chosen.Role, chosen.Key, reads = workplan.RoleFormerLeader, busyKey, false
		at = int64(w.Now()) + period/2
	case !leaders.Serves, unread && words.Below(8) != 0:
		reads, chosen.Role = true, workplan.RoleLeader
		if words.Below(3) != 0 {
			chosen.Key = busyKey
		}
		if c.failures <= 1 {
			at = int64(w.Now()) + 1
		}
	case words.Below(16) == 0: // at any server
	case reads && words.Below(4) == 0:
		chosen.Role, chosen.Key = workplan.RoleFormerLeader, busyKey
	case reads:
		chosen.Role = workplan.RoleLeader
	default: // it must not wait for the next leader, and cover a loss there
		chosen.Role, chosen.Key = workplan.RoleLastLeader, busyKey
	}
	verb := chosen.Verb
	if read := w.Plan.Final[0]; reads {
		verb = read
	} else if verb == read && words.Below(4) != 0 {
		verb = w.Plan.FirstWrite()
	}
	if w.Plan.HasValues() && w.Plan.Chooses(c.kind, verb) {
		chosen.Verb = verb
	}
	return sim.Value{N: chosen.Number(), At: at}
}

// busyKeyAt returns the key that gets the writes. The other keys rest, so that harm to them lasts until a read.
func (w *Workload) busyKeyAt(at int64) int {
	words := sim.KnobWords(w.config.Seed, "turns of keys")
	turn := int64(w.config.Settling) * workplan.OneOf[int64](&words, 1, 4, 8)
	return int(at / turn % int64(w.config.Keys))
}

// noteVolley takes an answer.
func (w *Workload) noteVolley(o *history.Operation) {
	if w.config.Beat == 0 || w.Plan.HasValues() && o.Verb != &w.Plan.Verbs[w.Plan.Final[0]] {
		return
	}
	if w.readAt == nil {
		w.readAt = map[int]int{}
	}
	w.readAt[o.KeyNumber] = w.config.Nemesis.Leaders().Changes
}
