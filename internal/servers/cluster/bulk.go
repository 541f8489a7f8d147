package cluster

import (
	"time"

	"raftsim/checker"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/bulk"
	"raftsim/internal/servers/nemesis"
	"raftsim/sim"
)

// This file gives the clients of package bulk their machines. bulkcost.go bounds their work.

// bulkMachines is the state of that.
type bulkMachines struct {
	clients  []*node
	budget   bulkBudget
	lateJump time.Duration // see jumpTime
	jumps    uint64        // that have moved the clocks
	skipped  time.Duration // by these
	busyAt   sim.Time      // see watchDisks
	slow     slowLinks
}

func (w *world) bulkConfig() bulk.Config {
	keys := nemesis.WithKeysOf(w.file, w.config.Overrides)
	w.bulk.budget.isLifted = keys.AsksForBulkWrites() || w.switches.UnlimitedBulk
	return bulk.Config{
		IsWanted: keys.AsksForBulkWrites(), IsOff: keys.BulkWrites() == 0, Bytes: int(keys.Snapshots.BulkBytes),
		Reached:     func(stage bulk.Stage) { w.queue(w.nemesis.BulkReached(stage)) },
		IsTooCostly: w.writesCostTooMuch, ReadsCostTooMuch: w.readsCostTooMuch, LargeCostsTooMuch: w.largeCostsTooMuch,
		LargeBytes: w.switches.LargeData, Bandwidth: w.config.Network.Bandwidth, HasClientProgram: w.file.RoleOf(bulk.FirstClient, 0).Requests == nil,
	}
}

// timeForLargeData returns what each deadline for progress allows for the line large-data.
func (w *world) timeForLargeData() time.Duration {
	return bulk.TimeFor(w.switches.LargeData, w.config.Network.Bandwidth)
}

// beginBulk takes a line "bulk". Its clients get their machines only now, so other runs pay nothing for them.
func (w *world) beginBulk(v sim.Value) {
	w.openBudget(v)
	wanted := w.workload.Bulk.Begin(bulk.Line{Writes: v.N, Over: time.Duration(v.For)})
	if w.programs.ForBulkWrites() != nil {
		wanted = min(wanted, bulk.FewClients+1)
	}
	like, checked := w.node(w.file.Plan.BulkProgram()), len(w.stage.Clients)
	w.stage.Omits = w.omits
	for len(w.bulk.clients) < wanted {
		n := w.addNode(bulk.FirstClient + sim.ProcID(len(w.bulk.clients)))
		w.bulk.clients = append(w.bulk.clients, n)
		n.clock, n.booted = like.clock, like.booted+int64(n.Proc-like.Proc)*apart
		n.prepare()
	}
	for _, n := range w.nodes {
		n.sockets.MostTimeWaits = bulk.Clients
	}
	w.stage.Clients = w.stage.Clients[:checked] // so that no fault cuts them off
	w.startWaiting()
}

// hasAllBulkClients reports whether the machine runs that program.
func (n *node) hasAllBulkClients() bool {
	return n.world.programs.ForBulkWrites() != nil && n.Proc == bulk.FirstClient+bulk.FewClients
}

// turnFrom returns the first time at which a process may get a turn. In a burst, each turn waits a little and then takes many
// packets, as on a busy machine. That makes larger batches, and saves most switches between the processes.
func (w *world) turnFrom(at sim.Time) sim.Time {
	const turnsInTimeout = 500
	if at == sim.Never || !w.workload.Bulk.Hurries() {
		return at
	}
	apart := sim.Time(min(w.file.Timeout, w.file.Plan.Timeout, time.Second) / turnsInTimeout)
	return (at + apart - 1) / apart * apart
}

// omits implements stage.Run.Omits. A burst has hundreds of thousands of packets.
func (w *world) omits(a, b sim.ProcID) bool {
	amongServers := max(a, b) < stage.ClientBase
	return bulk.IsClient(a) || bulk.IsClient(b) || amongServers && w.workload.Bulk.Hurries()
}

// renewHang takes a response to any client. A run with bulk writes can be as long as the user likes, so its limit of real time
// counts from the last response.
func (w *world) renewHang() {
	if limit, ok := w.config.Bounds.Stop.(sim.RenewedStopper); ok && w.workload.Bulk.Works() {
		limit.Renew()
	}
}

// watchDisks is for each look of the referee. After a burst, it notes whether a server has spent a quarter of its time in syncs.
func (w *world) watchDisks() {
	const busyPart = 4
	now := w.stage.Kernel.Now()
	for _, n := range w.servers() {
		last := n.lastLook
		n.lastLook = diskLook{at: now, syncs: n.Disk.Stats().Syncs}
		inSyncs := time.Duration(n.lastLook.syncs-last.syncs) * w.config.Disk.SyncLatency
		if w.workload.Bulk.HadBurst() && last.at > 0 && busyPart*inSyncs > time.Duration(now-last.at) {
			w.bulk.busyAt = now
		}
	}
}

// diskLook has the syncs of a server until a time.
type diskLook struct {
	at    sim.Time
	syncs uint64
}

// waitsForBulk is for the last deadline. The key recovery is not meant for work that grows with the bulk writes. So it sets a
// further deadline while the clients get on with reading them, or a server keeps its disk busy.
func (w *world) waitsForBulk(serversAreReady bool) bool {
	const mostRecoveries = 50
	k := &w.stage.Kernel
	wasBusy := w.bulk.busyAt > 0 && k.Now() < w.bulk.busyAt.Add(w.recovery())
	getsOn := wasBusy || serversAreReady && w.workload.Bulk.ReadsOn()
	if !getsOn || k.Now() > sim.Time(w.config.Window+mostRecoveries*w.recovery()) {
		return false
	}
	w.stage.Exempt(checker.ExemptLongRecovery)
	w.extendRecovery()
	return true
}
