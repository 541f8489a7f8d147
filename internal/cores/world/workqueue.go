package world

import (
	"time"

	"raftsim/internal/run/disk"
	"raftsim/raft/server"
	"raftsim/sim"
)

// A server handles an event at one instant of virtual time. Config.StepCost and Config.ApplyCost
// make up for the time that this would take. The messages that the server sends leave later by this
// time. New input, including deadlines, waits in a server.Inbox until the server is free. Writes
// reach the disk at once. If the server dies, the messages that it has already sent still leave, even
// if they were due a little later. This is safe because they depend only on durable data.
//
// The server applies entries in the turn that hands them out, and is busy during that time. With
// asynchronous application, only the applier is busy, and the server continues.

// work is an event that a server has to handle: a message, a request, a completed sync or a
// deadline.
type work struct {
	kind   callKind
	client uint64          // the client or server that sent a request or asks for a read index; else 0
	handle uint32          // for a message or request
	at     sim.Time        // when it began to wait
	sync   disk.Completion // for a completed sync
}

// workQueue holds the events that wait for a busy server. The zero value belongs to an idle server.
type workQueue struct {
	busyUntil        sim.Time      // the server is busy until then
	applierBusyUntil sim.Time      // with asynchronous application: the applier is busy until then
	spent            time.Duration // time that the current call has taken so far
	applying         bool          // the current call applies entries

	inbox         *server.Inbox[work] // waiting events; nil before the first one
	timeoutWaits  bool                // a deadline that has passed is among them
	wakeScheduled bool                // an evFree event is scheduled
	incarnation   uint32              // number of the process; an evFree event of an earlier one is ignored
}

func (q *workQueue) len() int {
	if q.inbox == nil {
		return 0
	}
	return q.inbox.Len()
}

// enqueue makes the server handle an event now, or when it is free.
func (n *node) enqueue(job work) {
	q := &n.queue
	if q.len() == 0 && q.busyUntil <= n.world.stage.Kernel.Now() {
		n.perform(job)
		return
	}
	if q.inbox == nil {
		q.inbox = &server.Inbox[work]{MaxWait: n.world.config.Raft.ElectionTimeout / 2, Drop: n.shed}
	}
	if job.at = n.world.stage.Kernel.Now(); job.client != 0 {
		q.inbox.AddRequest(n.localTime(), job.client, job)
	} else {
		q.inbox.Add(n.localTime(), job)
	}
	q.timeoutWaits = q.timeoutWaits || job.kind == callTick
	n.watch.WorkQueued()
	n.scheduleNext()
}

// shed drops a request that has waited for too long.
func (n *node) shed(job work) {
	n.releasePacket(&job)
	n.watch.RequestShed()
}

// perform makes the server handle an event now.
func (n *node) perform(job work) {
	n.spendTime(n.world.config.StepCost + n.slower)
	n.call(job.kind, job.handle, job.sync)
	n.releasePacket(&job)
}

// releasePacket frees the packet of a message or request.
func (n *node) releasePacket(job *work) {
	if job.kind == callMessage || job.kind == callRequest {
		n.world.stage.Network.Release(job.handle)
	}
}

// performNext makes the server handle the next waiting event if the server is free.
func (n *node) performNext() {
	q := &n.queue
	q.wakeScheduled = false
	if q.len() == 0 || q.busyUntil > n.world.stage.Kernel.Now() {
		return
	}
	job, ok := q.inbox.Next(n.localTime())
	if !ok {
		return
	}
	if job.client == 0 {
		n.watch.InputWaited(n.world.stage.Kernel.Now().Sub(job.at))
	}
	if job.kind == callTick {
		q.timeoutWaits = false
	}
	n.perform(job)
}

// scheduleNext schedules the next waiting event for the time when the server is free.
func (n *node) scheduleNext() {
	q := &n.queue
	if q.len() > 0 && !q.wakeScheduled {
		q.wakeScheduled = true
		w := n.world
		w.stage.Kernel.Schedule(sim.Event{At: max(q.busyUntil, w.stage.Kernel.Now()), To: n.Proc, Kind: evFree, Payload: q.incarnation})
	}
}

// spendTime adds to the time of the current call. Messages that the server sends from now on leave
// later by that time.
func (n *node) spendTime(d time.Duration) {
	if d > 0 {
		n.queue.spent += d
		n.world.stage.Network.Behind(n.queue.spent)
	}
}

// extendBusyTime makes the server, or its applier, busy for the time of the current call.
func (n *node) extendBusyTime() {
	q := &n.queue
	if q.spent > 0 {
		busy := &q.busyUntil
		if q.applying {
			busy = &q.applierBusyUntil
		}
		*busy = max(*busy, n.world.stage.Kernel.Now()).Add(q.spent)
		q.spent = 0
		n.world.stage.Network.Behind(0)
	}
	q.applying = false
}

// nextApplyTime returns the time at which the applier can begin with entries that are handed out
// now.
func (n *node) nextApplyTime() sim.Time {
	return max(n.world.stage.Kernel.Now().Add(n.queue.spent), n.queue.applierBusyUntil)
}

// clearQueue drops the waiting events of a process that has died.
func (n *node) clearQueue() {
	q := &n.queue
	for q.len() > 0 {
		if job, ok := q.inbox.Next(n.localTime()); ok {
			n.releasePacket(&job)
		}
	}
	*q = workQueue{inbox: q.inbox, incarnation: q.incarnation + 1}
}
