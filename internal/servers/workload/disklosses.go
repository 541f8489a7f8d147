package workload

// The disks know which syncs have ended, and what a power loss took. That names a loss, and explains its consequences.

import (
	"slices"

	"raftsim/checker"
	"raftsim/sim"
)

// DiskLoss says what a power loss has taken from one server.
type DiskLoss struct {
	Data      bool // any bytes or names
	Forgotten bool // bytes that a failed sync had left in the cache
	// OldestFile is the first open of the oldest file that has lost its name, or sim.Never.
	OldestFile sim.Time
}

// diskFacts has the events of all disks. Their positions are like serverEnd.after.
type diskFacts struct {
	syncs       map[sim.ProcID][]int64 // that have succeeded
	failedAt    map[sim.ProcID]int64   // the first failed sync since the last power loss
	losses      []dataLoss
	powerLosses []dataLoss              // also those that took nothing
	syncedAt    map[sim.ProcID]sim.Time // the last response at which all its bytes were durable
}

type dataLoss struct {
	DiskLoss
	after, failedAt int64
	keptUntil       sim.Time           // it took no change from before this time
	syncs           map[sim.ProcID]int // how many of diskFacts.syncs came before it
}

// SyncEnds tells the checkers the outcome of a server's sync.
func (run *runState) SyncEnds(server sim.ProcID, hasFailed bool) {
	d := &run.disks
	if d.syncs == nil {
		d.syncs, d.failedAt = map[sim.ProcID][]int64{}, map[sim.ProcID]int64{}
	}
	_, hadFailed := d.failedAt[server]
	switch earlier := d.syncs[server]; {
	case hasFailed && !hadFailed:
		d.failedAt[server] = run.events
	case !hasFailed && (earlier == nil || earlier[len(earlier)-1] != run.events):
		d.syncs[server] = append(earlier, run.events)
	}
}

// DiskLoses tells the checkers about a power loss.
func (run *runState) DiskLoses(server sim.ProcID, lost DiskLoss) {
	d := &run.disks
	failedAt, hasFailed := d.failedAt[server]
	lost.Forgotten = lost.Forgotten && hasFailed
	l := dataLoss{DiskLoss: lost, after: run.events, failedAt: failedAt, keptUntil: lost.OldestFile, syncs: map[sim.ProcID]int{}}
	for _, id := range run.config.Servers {
		l.syncs[id] = len(d.syncs[id])
	}
	if lost.Data {
		l.keptUntil = min(l.keptUntil, d.syncedAt[server])
		d.losses = append(d.losses, l)
	}
	d.powerLosses = append(d.powerLosses, l)
	delete(d.failedAt, server)
}

// lookAtDisks is called at each response.
func (run *runState) lookAtDisks() {
	d := &run.disks
	if d.syncedAt == nil {
		d.syncedAt = map[sim.ProcID]sim.Time{}
	}
	for _, server := range run.config.Servers {
		if run.config.IsSynced != nil && run.config.IsSynced(server) {
			d.syncedAt[server] = run.now()
		}
	}
}

// wasDurable reports whether no missing sync of a write explains that a read misses it. A majority had synced before each power
// loss between them, and none of these took a change from before the write's response.
func (run *runState) wasDurable(write, read *operation) bool {
	if write == nil || write.ended == 0 {
		return false
	}
	between := slices.DeleteFunc(slices.Clone(run.disks.powerLosses), func(l dataLoss) bool { return !isBetween(l.after, write, read) })
	return len(between) > 0 && !slices.ContainsFunc(between, func(l dataLoss) bool { return l.keptUntil < write.ended || run.wasUnsynced(write, l) })
}

// lossOf names the loss of a write that was last seen by since.
func (run *runState) lossOf(write, since, read *operation) harm {
	h := run.between(harm{kind: lostWrite}, since, read)
	h.wasDurable = h.restart == afterPowerLoss && run.wasDurable(write, read)
	return h
}

// needsFailedSync reports whether a power loss between two operations took bytes whose sync had failed before the first one ended.
func (run *runState) needsFailedSync(from, to *operation) bool {
	return from != nil && slices.ContainsFunc(run.disks.losses, func(l dataLoss) bool {
		return l.Forgotten && l.failedAt < from.ret && isBetween(l.after, from, to)
	})
}

// wasUnsynced reports whether a power loss came before a majority of the servers had ended any sync since the call of a write.
func (run *runState) wasUnsynced(write *operation, loss dataLoss) bool {
	synced := 0
	for _, server := range run.config.Servers {
		syncs := run.disks.syncs[server]
		if at, _ := slices.BinarySearch(syncs, write.call); at < loss.syncs[server] {
			synced++
		}
	}
	return 2*synced <= len(run.config.Servers)
}

// lostWriteIn returns the write whose loss explains a conflict, or nil. That write was not durable when a disk lost
// data, and no later read shows it. A counter that goes back in any other way keeps its own finding.
func (ch *positionCheck) lostWriteIn(c conflict) *operation {
	if c.kind == ofIDs || !ch.plan.WritesValues() {
		return nil
	}
	write, shown, wrong := c.earlier.write, c.earlier.by, c.wrong.by
	for _, o := range ch.history { // the position of the store stands for its newest write
		if c.earlier.write == nil && len(o.writtenValues()) > 0 && o.call < shown.ret {
			write = o
		}
	}
	first := slices.IndexFunc(ch.disks.losses, func(l dataLoss) bool { return isBetween(l.after, shown, wrong) })
	if write == nil || first < 0 || ch.survives(write, shown, wrong) {
		return nil
	}
	if ch.wasUnsynced(write, ch.disks.losses[first]) || ch.needsFailedSync(shown, wrong) {
		return write
	}
	return nil
}

// survives reports whether a read shows a write after the last loss of data between two operations.
func (ch *positionCheck) survives(write, from, to *operation) bool {
	for _, l := range slices.Backward(ch.disks.losses) {
		if isBetween(l.after, from, to) {
			return ch.outlasts(write, &operation{call: l.after + 1})
		}
	}
	return true
}

// asLoss gives the violation of a conflict the name of the loss that explains it.
func (ch *positionCheck) asLoss(v checker.Violation, c conflict, write *operation) checker.Violation {
	h := ch.between(harm{kind: lostWrite}, c.earlier.by, c.wrong.by)
	v.Rule = "not-linearizable"
	if ch.plan.weak() {
		v.Property, v.Rule = checker.Durability, writeLost
	}
	v = h.named(v)
	v.Detail = write.name() + " was not durable at a power loss. " + v.Detail
	return v
}
