package old

import (
	"raftsim/raft/server"
	"raftsim/scenarios/etcdraft/old/library"
)

// Abilities says what Core can do.
func Abilities() server.Abilities {
	return server.Abilities{
		ReadIndex: true, Transfer: library.Transfers, SingleChanges: true, Learners: library.Learners,
		AppliedConfigurations: true, EarlyChanges: true,
		PreVote: true, CheckQuorum: true, FastCatchUp: true, AsyncWrites: true, Strict: true,
	}
}
