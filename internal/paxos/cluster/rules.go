package cluster

import "raftsim/checker"

// Rules returns the rules that the runs of a protocol can break.
func Rules(p Protocol) []checker.Rule {
	const safety = checker.StateMachineSafety
	all := []checker.Rule{
		{Property: safety, Name: "different-commands", Doc: "All servers commit a command with its payload, or all as a no-op; two servers differ."},
	}
	if p == EPaxos {
		all = append(all,
			checker.Rule{Property: safety, Name: "different-dependencies", Doc: "All servers commit a command with the same dependencies; two servers differ."},
			checker.Rule{Property: safety, Name: "conflict-without-order", Doc: "Of two committed commands that conflict, one depends on the other; neither does."})
	} else {
		all = append(all,
			checker.Rule{Property: safety, Name: "different-slots", Doc: "All servers commit a slot for the same server; two servers differ."},
			checker.Rule{Property: checker.Linearizability, Name: "answered-too-early", Doc: "A write that is answered before its execution comes before all later commands; one has overtaken it."})
	}
	return append(all, []checker.Rule{
		{Property: safety, Name: "command-invented", Doc: "A log has only commands that their coordinators have proposed; it has another one."},
		{Property: safety, Name: "executed-without-commit", Doc: "A server executes only committed commands; no server had committed this one."},
		{Property: safety, Name: "different-order", Doc: "All servers execute commands that conflict in one order, and each one once; two executions differ."},
		{Property: safety, Name: "different-result", Doc: "A command has the same result on all servers; two results differ."},
		{Property: safety, Name: "different-state", Doc: "Servers that have executed the same commands have the same map; two maps differ at the end."},
		{Property: checker.Linearizability, Name: "not-linearizable"},
		{Property: checker.Linearizability, Name: "answer-makes-no-sense"},
		{Property: checker.ExactlyOnce, Name: "ordered-twice"},
		{Property: checker.Durability, Name: "acknowledged-not-committed"},
		{Property: checker.Durability, Name: "promise-not-on-disk", Doc: "A vote or promise is durable before a message tells of it; it was not."},
		{Property: checker.Durability, Name: "promise-forgotten", Doc: "A server restarts with all votes and promises that it has told of; it lacks one."},
		{Property: checker.Durability, Name: "replica-halted"},
		{Property: checker.Liveness, Name: "no-progress"},
		{Property: checker.Liveness, Name: "stuck-under-load", Doc: "After the faults, each running server executes the committed commands although new ones keep coming; one did not."},
		{Property: checker.Liveness, Name: "operation-without-end"},
		{Property: checker.Liveness, Name: "server-missing"},
		{Property: checker.Liveness, Name: "server-behind", Doc: "At the end, all servers have executed all commands that one of them knows of; one has not."},
		{Property: checker.Crash, Name: "panic-of-replica"},
		{Property: checker.Bound, Name: "too-many-commands", Doc: "A server prunes executed commands, also while another server is down; it holds more than its options allow."},
		{Property: checker.Bound, Name: "zero-time-loop"},
		{Property: checker.Bound, Name: "steps-per-run"},
	}...)
}
