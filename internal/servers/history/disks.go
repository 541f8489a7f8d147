package history

// The disks know which syncs have ended, and what a power loss took. That names a loss, and explains its consequences.

import (
	"slices"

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
func (log *Log) SyncEnds(server sim.ProcID, hasFailed bool) {
	d := &log.disks
	if d.syncs == nil {
		d.syncs, d.failedAt = map[sim.ProcID][]int64{}, map[sim.ProcID]int64{}
	}
	_, hadFailed := d.failedAt[server]
	switch earlier := d.syncs[server]; {
	case hasFailed && !hadFailed:
		d.failedAt[server] = log.Events
	case !hasFailed && (earlier == nil || earlier[len(earlier)-1] != log.Events):
		d.syncs[server] = append(earlier, log.Events)
	}
}

// DiskLoses tells the checkers about a power loss.
func (log *Log) DiskLoses(server sim.ProcID, lost DiskLoss) {
	d := &log.disks
	failedAt, hasFailed := d.failedAt[server]
	lost.Forgotten = lost.Forgotten && hasFailed
	l := dataLoss{DiskLoss: lost, after: log.Events, failedAt: failedAt, keptUntil: lost.OldestFile, syncs: map[sim.ProcID]int{}}
	for _, id := range log.servers {
		l.syncs[id] = len(d.syncs[id])
	}
	if lost.Data {
		l.keptUntil = min(l.keptUntil, d.syncedAt[server])
		d.losses = append(d.losses, l)
	}
	d.powerLosses = append(d.powerLosses, l)
	delete(d.failedAt, server)
}

// LookAtDisks is called at each response. isSynced reports whether all bytes on a disk are durable.
func (log *Log) LookAtDisks(isSynced func(server sim.ProcID) bool) {
	d := &log.disks
	if d.syncedAt == nil {
		d.syncedAt = map[sim.ProcID]sim.Time{}
	}
	for _, server := range log.servers {
		if isSynced(server) {
			d.syncedAt[server] = log.Now()
		}
	}
}

// WasDurable reports whether no missing sync of a write explains that a read misses it. A majority had synced before each power
// loss between them, and none of these took a change from before the write's response.
func (log *Log) WasDurable(write, read *Operation) bool {
	if write == nil || write.Ended == 0 {
		return false
	}
	between := slices.DeleteFunc(slices.Clone(log.disks.powerLosses), func(l dataLoss) bool { return !isBetween(l.after, write, read) })
	return len(between) > 0 && !slices.ContainsFunc(between, func(l dataLoss) bool { return l.keptUntil < write.Ended || log.wasUnsynced(write, l) })
}

// NeedsFailedSync reports whether a power loss between two operations took bytes whose sync had failed before the first one ended.
func (log *Log) NeedsFailedSync(from, to *Operation) bool {
	return from != nil && slices.ContainsFunc(log.disks.losses, func(l dataLoss) bool {
		return l.Forgotten && l.failedAt < from.Return && isBetween(l.after, from, to)
	})
}

// wasUnsynced reports whether a power loss came before a majority of the servers had ended any sync since the call of a write.
func (log *Log) wasUnsynced(write *Operation, loss dataLoss) bool {
	synced := 0
	for _, server := range log.servers {
		syncs := log.disks.syncs[server]
		if at, _ := slices.BinarySearch(syncs, write.Call); at < loss.syncs[server] {
			synced++
		}
	}
	return 2*synced <= len(log.servers)
}

// LostUnsynced reports whether a disk lost data between two operations, and a write was not durable at the first such loss.
func (log *Log) LostUnsynced(write, from, to *Operation) bool {
	first := slices.IndexFunc(log.disks.losses, func(l dataLoss) bool { return isBetween(l.after, from, to) })
	return first >= 0 && (log.wasUnsynced(write, log.disks.losses[first]) || log.NeedsFailedSync(from, to))
}

// LastLossBetween returns the position of the last loss of data between two operations.
func (log *Log) LastLossBetween(from, to *Operation) (after int64, hasLoss bool) {
	for _, l := range slices.Backward(log.disks.losses) {
		if isBetween(l.after, from, to) {
			return l.after, true
		}
	}
	return 0, false
}
