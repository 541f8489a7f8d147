package hosted

import (
	"raftsim/checker"
	"raftsim/internal/run/seedflags"
	"raftsim/scenarios"
)

// Describe implements scenarios.Describer.
func (p protocol) Describe() scenarios.Description {
	flags := seedflags.OfVariables(p.program.Inherited)
	return scenarios.Description{Flags: flags, Records: true, Rules: append(commonRules(), p.Rules()...), Build: p.Build(), Options: ownOptions()}
}

// ownOptions returns the options whose usual text speaks of raftsim's own Raft, or has other limits.
func ownOptions() []scenarios.Option {
	const leader, slots = "the leader that guest.Elected names", ", as COUNT x CHANCE"
	return []scenarios.Option{
		{Key: "cluster.nodes", Doc: "servers that run the program, 1 to 31"},
		{Key: "cluster.election_timeout", Doc: "the unit of run.liveness_timeouts; the program has an election timeout of its own"},
		{Key: "workload.application", Doc: `must be "hosted"; every scenario sets it`},
		{Key: "workload.keys", Doc: "keys that clients set and get, 1 to 1000"},
		{Key: "workload.attempt_timeout", Doc: "time that a client waits for a reply; then it sends a get to the next server, or gives up a set"},
		{Key: "disk.sync_latency", Doc: "time that a sync (fsync) of a file or directory takes"},
		{Key: "disk.lying_sync", Doc: "syncs report success and make nothing durable, which no program can survive"},
		{Key: "faults.timeout", Doc: "the time from which faults derive some of their lengths, best near the election timeout of the program; above 0 if there are timed faults"},
		{Key: "faults.aim_isolate", Doc: "isolations of " + leader + slots + "; requires cut_max"},
		{Key: "faults.aim_crash", Doc: "crashes of " + leader + slots},
		{Key: "faults.aim_power", Doc: "power losses of " + leader + slots},
		{Key: "faults.aim_pause", Doc: "pauses of " + leader + slots + "; requires pause_max"},
		{Key: "faults.aim_stall", Doc: "times in which the disk of " + leader + " completes nothing" + slots + "; requires stall_max"},
		{Key: "faults.members", Doc: "calls of guest.Operator.Members with a random membership" + slots},
		{Key: "faults.aim_members", Doc: "calls of guest.Operator.Members with a change of the membership, such as removing the leader" + slots},
		{Key: "faults.transfer", Doc: "calls of guest.Operator.Transfer with a random server" + slots},
		{Key: "faults.aim_transfer", Doc: "calls of guest.Operator.Transfer with a server that does not lead" + slots},
		{Key: "faults.snapshot", Doc: "calls of guest.Operator.Snapshot on each server" + slots},
		{Key: "faults.aim_snapshot", Doc: "calls of guest.Operator.Snapshot on " + leader + slots},
		{Key: "faults.crash", Doc: "probability that a server crashes just after an action of its program, such as a write, a sync or a reply"},
		{Key: "faults.power", Doc: "probability that a server loses power just after an action of its program, such as a write, a sync or a reply"},
		{Key: "faults.cut_min", Doc: "shortest time of a cut"},
		{Key: "faults.cut_max", Doc: "longest time of a cut"},
		{Key: "faults.on_deadline", Doc: "fraction of cuts that end within 1 ms of a multiple of faults.timeout"},
		{Key: "faults.meet", Doc: "fraction of timed faults that begin within twice faults.timeout after meet_at"},
		{Key: "run.liveness_timeouts", Doc: "time after the faults in which each client must set a value, in units of cluster.election_timeout, 2 to 10000; other demands have twice as long"},
	}
}

// Rules implements scenarios.RuleLister.
func (protocol) Rules() []checker.Rule {
	return []checker.Rule{
		{Property: checker.Liveness, Name: "hung-disk-stops-cluster", Doc: "A majority goes on without a leader whose disk hangs; clients wait for that leader."},
		{Property: checker.Crash, Name: "program-ended", Doc: "The program does not end by itself; it ended without a fault."},
		{Property: checker.Crash, Name: "program-busy", Doc: "The program waits from time to time; it calculated without a pause."},
	}
}

// commonRules returns the rules of package checker that these runs can break.
func commonRules() []checker.Rule {
	return []checker.Rule{
		{Property: checker.ElectionSafety, Name: "two-leaders-in-term"},
		{Property: checker.StateMachineSafety, Name: "applied-differs"},
		{Property: checker.StateMachineSafety, Name: "apply-gap"},
		{Property: checker.Linearizability, Name: "not-linearizable"},
		{Property: checker.Linearizability, Name: "answer-makes-no-sense"},
		{Property: checker.Liveness, Name: "no-progress"},
		{Property: checker.Liveness, Name: "no-final-reads"},
		{Property: checker.Liveness, Name: "no-convergence"},
		{Property: checker.Liveness, Name: "server-missing"},
		{Property: checker.Liveness, Name: "membership-not-reached"},
		{Property: checker.Bound, Name: "zero-time-loop"},
		{Property: checker.Bound, Name: "steps-per-run"},
		{Property: checker.Bound, Name: "run-without-end"},
	}
}
