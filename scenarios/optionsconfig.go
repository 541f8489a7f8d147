package scenarios

import (
	"slices"
	"time"

	"raftsim/internal/cores/world"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/disk"
	"raftsim/network"
	"raftsim/raft"
	"raftsim/raft/client"
	"raftsim/raft/server"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// config translates the options that all systems have.
func (c *Case) config() contract.Config {
	o := &c.Options
	liveness := time.Duration(o.Run.LivenessTimeouts) * o.Cluster.ElectionTimeout
	return contract.Config{
		Servers: o.Cluster.Nodes, Plan: c.plan(), Grace: o.Cluster.ElectionTimeout,
		AttemptTimeout: o.Workload.AttemptTimeout, OperationTimeout: o.Workload.OperationTimeout,
		Pace: workload.Pace{Listed: c.ListedOperations, Interval: o.Workload.Interval, Pause: o.Workload.Pause, Walk: o.Cluster.ElectionTimeout / 2, MaxCommand: o.maxCommand(), SessionTTL: o.Cluster.SessionTTL},
		Network: network.Config{
			Delay: o.Network.Delay, Spread: o.Network.Spread, Sites: o.sites(), FIFO: o.Network.FIFO, Hold: o.Network.Hold,
			Bandwidth: o.Network.Bandwidth, Queue: o.Network.Queue, Policy: network.Policy(slices.Index(network.PolicyNames(), o.Network.QueuePolicy)),
		},
		Noise: network.Noise{
			Lost: o.Network.Lost, Doubled: o.Network.Doubled, Late: o.Network.Late,
			Delay:        network.Delays{Shape: o.Network.LateShape, Mean: o.Network.LateMean},
			DoubledDelay: network.Delays{Shape: network.Exponential, Mean: o.Network.DoubledDelay},
			Corrupt:      o.Network.Corrupt,
			LostKinds:    o.kindSet(o.Network.LostKinds), DoubledKinds: o.kindSet(o.Network.DoubledKinds), LateKinds: o.kindSet(o.Network.LateKinds),
		},
		Disk:   disk.Options{SyncLatency: o.Disk.SyncLatency, SyncPerByte: o.Disk.SyncPerByte, LyingSync: o.Disk.LyingSync, SectorSize: o.Disk.SectorSize},
		Torn:   o.Disk.Torn,
		Slow:   contract.SlowSync{Chance: o.Disk.Slow, Min: o.Disk.SlowMin, Max: o.Disk.SlowMax},
		Fails:  o.Disk.Fails,
		Full:   contract.DiskFull{Chance: o.Disk.Full, Bytes: o.Disk.FullBytes, Min: o.Disk.FullMin, Max: o.Disk.FullMax},
		Faults: o.Faults,
		Window: o.Run.Window, Liveness: liveness, EarlyEnd: o.Run.EarlyEnd, Absent: o.Run.Absent,
		FixedClock: o.Run.FixedClock, OuterGodebug: o.Run.OuterGodebug, SteerPast: o.Run.SteerPast,
		Noisy: c.Base.Noisy, Seed: c.Base.Seed, Masks: c.Masks, Overrides: c.Overrides,
		Bounds: sim.Bounds{Steps: o.Run.MaxSteps, InstantSteps: o.Run.MaxInstantSteps},
		Budget: o.Run.SearchSteps,
	}
}

// coreConfig adds the options of Raft cores.
func (c *Case) coreConfig(shared contract.Config, app workload.Application) world.Config {
	o := &c.Options
	var plan []world.Membership
	for _, text := range o.Cluster.Memberships {
		m, err := parseMembership(text, o.Cluster.Nodes+o.Cluster.Spares)
		if err != nil {
			panic("scenarios: a membership that was validated does not parse: " + err.Error())
		}
		plan = append(plan, m)
	}
	return world.Config{
		Config:        shared,
		InitialLeader: uint64(o.Cluster.InitialLeader), Forward: o.Cluster.Forward, Jitter: o.Cluster.Jitter,
		Raft: raft.Config{
			ElectionTimeout: o.Cluster.ElectionTimeout, HeartbeatInterval: o.Cluster.HeartbeatInterval,
			DisablePreVote: !o.Cluster.PreVote, DisableCheckQuorum: !o.Cluster.CheckQuorum,
			MaxEntriesPerMessage: o.Cluster.MaxEntriesPerMessage, MaxInflight: o.Cluster.MaxInflight, MaxUncommitted: o.Cluster.MaxUncommitted,
			MaxInflightBytes: o.Cluster.MaxInflightBytes, MaxUncommittedBytes: o.Cluster.MaxUncommittedBytes,
			MaxBytesPerMessage: o.Cluster.MaxBytesPerMessage, MaxCommittedPerReady: o.Cluster.MaxCommitted, MaxApplying: o.Cluster.MaxApplying,
			MaxPendingAppends: o.Cluster.MaxPendingAppends, DisableParallelAppend: !o.Cluster.ParallelAppend, DisablePipeline: !o.Cluster.Pipeline,
			MaxBytesPerWrite: o.Cluster.MaxBytesPerWrite, MaxCommittedBytes: o.Cluster.MaxCommittedBytes,
			MaxChunkBytes: o.Cluster.ChunkBytes, RetainEntries: o.Cluster.RetainEntries,
			LeaseReads: o.Cluster.LeaseReads, MaxClockDriftPPM: o.Cluster.ClockDrift,
		},
		Transition: world.Transition(slices.Index(world.TransitionNames(), o.Cluster.Transition)), Impatient: o.Cluster.Impatient,
		KeepDisks: o.Cluster.KeepDisks, RestartClients: o.Workload.Restart, QuietAfter: o.Workload.QuietAfter,
		Spares: o.Cluster.Spares, Memberships: plan, ApplyDelay: o.Cluster.ApplyDelay, ChangeOptions: o.Cluster.ChangeOptions, StepCost: o.Cluster.StepCost, ApplyCost: o.Cluster.ApplyCost, Slowness: o.slowness(), EntryTime: o.entryTime(), Settle: o.Run.Settle, DecodeDisks: o.Run.DecodeDisks,
		Server: server.Config{
			SegmentBytes: int64(o.Cluster.SegmentBytes), SnapshotEntries: o.snapshotEntries(), SessionTTL: o.Cluster.SessionTTL,
			AsyncApply: o.Cluster.AsyncApply, ApplyBatch: o.Cluster.ApplyBatch, Reforward: o.Cluster.Reforward, HoldBack: o.Cluster.HoldBack,
			HoldBackBytes: o.Cluster.HoldBackBytes, SnapshotBytes: uint64(o.Cluster.SnapshotBytes), MaxSnapshotBytes: o.Cluster.MaxSnapshotBytes,
			MaxWaiting: o.Cluster.MaxWaiting, MaxReads: o.Cluster.MaxReads, MaxCommand: o.Cluster.MaxCommand,
		},
		Routing:     o.routing(),
		Application: app,
		Client: client.Config{
			AttemptTimeout: shared.AttemptTimeout, OperationTimeout: shared.OperationTimeout, Sticky: o.Workload.Sticky,
			Window: o.Workload.Window, Monotonic: o.Workload.Monotonic, Spread: o.Workload.Spread, Ways: o.Workload.Ways,
			GiveUpDropped: o.Workload.GiveUpDropped, RetryDelay: o.Workload.RetryDelay, MaxRedirects: o.Workload.MaxRedirects,
		},
	}
}
