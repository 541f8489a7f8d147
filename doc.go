// Package raftsim tests replicated systems in virtual time, under faults that a seed repeats exactly. This package
// has no code. Begin with one of these:
//
//   - [raftsim/cmd/simrun] is the command. It tests real servers and Go tests, which need not import raftsim.
//   - [raftsim/scenarios/simtest] runs seeds under go test.
//   - [raftsim/scenarios/workload.Custom] connects your state machine and its model.
//   - [raftsim/raft/server.Core] connects your Raft, as [raftsim/scenarios/naive] shows.
//
// The manual begins at docs/README.md.
package raftsim
