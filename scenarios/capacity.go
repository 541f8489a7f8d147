package scenarios

import (
	"math/bits"
	"time"

	"raftsim/internal/cores/watch/facts"
	"raftsim/raft"
	"raftsim/sim"
)

// This file decides which progress a run must make. With some options the cluster only is slow:
// clients ask again before an answer can arrive, or ask for more than state machines, disks and links
// can do. Then an answer may take longer than the run. The estimates are for a calm network, and some
// clusters do better. So the judges still look at each demand after the faults. If an estimate excuses
// one, the run names the exemption (watch/progress/exemptions.go). No estimate excuses a run without answers.

const (
	entryBytes    = 50   // of an entry with a command
	snapshotBytes = 1000 // of a snapshot with a few keys and sessions
	// neededSnapshots is the number of snapshots that a server may have to receive before the
	// cluster can commit anything.
	neededSnapshots = 2
	// electionTimeouts is the longest random election timeout.
	electionTimeouts = 2
)

// slowness returns which progress the cluster need not make.
func (o *Options) slowness() facts.Slowness {
	election := o.Cluster.ElectionTimeout
	half := time.Duration(o.Run.LivenessTimeouts) * election / 2
	patience, answer := o.Workload.AttemptTimeout, o.answerTime()
	batch := time.Duration(min(o.Cluster.ApplyBatch, 1<<20)) * o.Cluster.ApplyCost
	// A leader steps down if its state machine takes too long for a batch.
	leaders := o.sharedTime() > 0 && answer+o.sharedTime() > patience || batch > raft.StalledTimeouts*election
	answers := leaders || answer+o.applyTime() > patience || o.searchTime() > half || o.catchUpTime() > half
	return facts.Slowness{
		Leaders:   leaders,
		Answers:   answers,
		Faults:    answers || answer+o.slowSync() > patience || o.transferTime() > o.Run.Window,
		Turns:     o.turnTime() > half-electionTimeouts*election,
		Writes:    time.Duration(min(o.Cluster.MaxEntriesPerMessage, 1<<20))*entryBytes*o.Disk.SyncPerByte > election,
		Applies:   batch > election,
		Snapshots: o.snapshotTime() > half,
	}
}

// requests returns how many operations of clients can be under way at the same time.
func (o *Options) requests() int { return o.Workload.Clients * o.Workload.Window }

// hop returns the mean time of a message. Of several sites it takes the two that are farthest apart,
// because the leader may be at one of them, and a client or a needed follower at the other.
func (o *Options) hop() time.Duration {
	return o.Network.Delay + o.Network.Spread/2 + o.longestTrip()/2
}

// commitTime returns the time from a proposal to its commitment.
func (o *Options) commitTime() time.Duration {
	write := smallMessage * o.Disk.SyncPerByte
	switch {
	case o.Cluster.Nodes == 1:
		return o.Disk.SyncLatency + write
	case !o.Cluster.ParallelAppend:
		write *= 2 // the followers write later than the leader
	}
	return 2*o.hop() + o.Disk.SyncLatency + write
}

// answerTime returns the time from a request to its answer, if the cluster has nothing else to do.
func (o *Options) answerTime() time.Duration {
	d := 2*o.hop() + o.commitTime()
	if o.Cluster.AsyncApply {
		d += o.Cluster.ApplyDelay
	}
	return d
}

// searchTime returns how long a client may ask servers that are not members. It has two commands
// under way, and each may ask all of them.
func (o *Options) searchTime() time.Duration {
	return time.Duration(2*o.Cluster.Spares) * min(o.Workload.AttemptTimeout, time.Hour)
}

// catchUpTime returns how long a server that was cut off needs for the entries of that time. Without a
// pipeline, each append waits for the answer to the last one. That holds for the other servers, too, so
// it takes at most as long as the cut. With a pipeline, the same limits bound what clients can write.
func (o *Options) catchUpTime() time.Duration {
	c, w := &o.Cluster, &o.Workload
	if c.Pipeline {
		return 0
	}
	cut := min(o.Run.Window, o.Faults.CutMax, time.Hour)
	entries := min(o.requests(), c.MaxUncommitted) * int(cut/max(w.Interval, o.answerTime()+w.Pause, time.Microsecond))
	if c.SnapshotEntries > 0 {
		entries = min(entries, c.SnapshotEntries+c.RetainEntries) // a snapshot has the others
	}
	return min(time.Duration(entries/c.MaxEntriesPerMessage)*o.commitTime(), cut)
}

// entryTime returns how long a follower needs for an entry, if each round trip brings it a full window.
func (o *Options) entryTime() time.Duration {
	c := &o.Cluster
	window := min(c.MaxEntriesPerMessage, c.MaxBytesPerMessage/entryBytes, 1<<15)
	if c.Pipeline {
		window = max(window, 1) * min(c.MaxInflight, 1<<15)
	}
	return (2*o.hop() + o.Disk.SyncLatency) / time.Duration(max(min(window, c.MaxInflightBytes/entryBytes), 1))
}

// slowSync returns the mean time that slow disks add to an answer. A write waits for the one before
// it.
func (o *Options) slowSync() time.Duration {
	return time.Duration(portion(uint64(2*min(o.Disk.SlowMin, time.Hour)), o.Disk.Slow))
}

// transferTime returns how long transfers of the leadership take in all. During a transfer, the
// leader refuses commands.
func (o *Options) transferTime() time.Duration {
	f := &o.Faults
	all := portion(uint64(f.Transfer.Count), f.Transfer.Chance) + portion(uint64(f.AimTransfer.Count), f.AimTransfer.Chance)
	return time.Duration(all) * o.answerTime()
}

// sharedTime returns how long the leader's state machine, disk or link is busy with one operation of
// each client. Heartbeats and votes wait for these too. They do not wait for the steps that requests
// cost, see server.Inbox.
func (o *Options) sharedTime() time.Duration {
	c, all := &o.Cluster, time.Duration(o.requests())
	each := entryBytes * o.Disk.SyncPerByte
	if !c.AsyncApply {
		each = max(each, c.ApplyCost)
	}
	busy := all * each
	if b := o.Network.Bandwidth; b > 0 {
		busy = max(busy, all*smallMessage*time.Second/time.Duration(b))
	}
	return busy
}

// applyTime returns how long a state machine that works in the background is busy with one
// operation of each client.
func (o *Options) applyTime() time.Duration {
	c, all := &o.Cluster, o.requests()
	if !c.AsyncApply {
		return 0
	}
	batch := c.ApplyBatch
	if c.MaxApplying > 0 {
		batch = min(batch, c.MaxApplying)
	}
	return max(time.Duration(all)*c.ApplyCost, time.Duration((all-1)/batch)*c.ApplyDelay)
}

// turnTime returns how long a client may wait until the leader, or a front, has room for its
// request. Chance decides which client is next, so the last one waits until the others have had
// several turns. Meanwhile the client may also ask servers that are not members.
func (o *Options) turnTime() time.Duration {
	c := &o.Cluster
	waits := func(places int, each time.Duration) time.Duration {
		all := o.requests()
		if places >= all {
			return 0
		}
		return time.Duration(all*bits.Len(uint(all))/places) * each
	}
	uncommitted := min(c.MaxUncommitted, max(c.MaxUncommittedBytes/entryBytes, 1))
	turn := max(waits(c.MaxWaiting, o.answerTime()), waits(uncommitted, o.commitTime()))
	if fronts := o.Routing.fronts(); fronts > 0 {
		turn = max(turn, waits(fronts*o.Routing.Queue, o.answerTime()))
	}
	if turn == 0 {
		return 0
	}
	return turn + o.searchTime()
}

// snapshotTime returns how long a server receives the snapshots that the cluster may depend on.
func (o *Options) snapshotTime() time.Duration {
	return time.Duration(neededSnapshots*snapshotBytes/o.Cluster.ChunkBytes) * 2 * (o.hop() + o.Cluster.StepCost)
}

// portion returns a fraction of a number, rounded down.
func portion(n uint64, r sim.Ratio) uint64 {
	high, low := bits.Mul64(n, r.Num)
	q, _ := bits.Div64(high, low, max(r.Den, 1))
	return q
}
