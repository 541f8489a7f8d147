// Package faults disturbs a world of servers and clients. It cuts links, crashes servers, takes
// their power, stops machines and disks, sets clocks wrong, damages stored data, and changes the
// membership. A fault strikes at a time that is laid out before the run, at a moment between two
// effects of a server, or when a server has a given role.
//
// Its terms:
//
//   - A kind is a sort of fault, such as "pause". kindOf has one row per kind.
//   - A slot is one numbered chance for a timed fault of one subject ("isolate n2 #0"). The
//     engine asks for the fate of every slot before the run. A slot belongs to its subject, so
//     another server adds slots and changes none.
//   - A hazard is a fault at a moment: the power fails after the seventh sync of term 2.
//   - An aim is a slot whose subject is a role. At its time it looks for the server in that role,
//     and becomes a fault of that server with an ordinal from AimedOrdinal on. The record of a
//     run holds the fault and not the aim.
//   - A plot is an aim that becomes several faults, one after the other: the cuts of a partition, the
//     crashes of a crash loop, a pair of faults around one event.
//   - A side is a set of processes: those that a split cuts off from all others, or members.
//   - An effect is a fault that has struck and that the engine will end.
//   - An operator changes memberships, hands leadership over and takes snapshots. This work is
//     laid out like faults, though it is correct.
//   - T is the election timeout, the unit of every length here.
//
// To add a kind of fault, change at most five files:
//
//  1. kinds.go: a number at the end of the purposes, an option in Knobs with the name of the kind,
//     and a row in kindOf. The fields of a row are explained in kind.go. A row with
//     portion{knob: NAME, percent: 10} is drawn in one of ten runs of a swarm and leaves all other
//     draws as they are.
//  2. The method for which strike asks, if the world must do something new. It belongs in
//     internal/cores/world, or in internal/run/stage/links.go if it is about links. What only package
//     network or internal/run/disk can do needs code there, too.
//  3. scenarios/bites_test.go: a line that shows what the fault does to a run. Faults of links have
//     theirs in bite_test.go.
//  4. docs/raft/faults.md: say there what the fault may do, if its line does not.
//  5. scenarios/register.go, if the family of the kind is cuts, crashes or pauses. Runs of the
//     leaderless register have these families too: either Take accepts the option and the function
//     survived in internal/register/config.go names the fault, or makeRegister sets the option to
//     zero.
//
// World gets no new methods, so strike asks whether the world has the new one:
//
//	w, able := e.world.(interface{ Reboot(sim.ProcID) bool })
//	return able && w.Reboot(subject(d))
//
// A new hazard also needs a part in Hazards.Strike, and in each world that calls it.
//
// Tests notice a row without one of its parts, a kind without an option, an option without a kind
// or documentation, a value that does not parse, a kind that no run of a scenario has, and a kind
// that does not take effect, for example because the world lacks its method.
//
// A fault that changes nothing is not counted: a crash of a server that is already down, a split
// with all processes on one side, a membership that is already in force, an aim that found no
// target.
package faults
