package native

import (
	"slices"

	"raftsim/internal/engine/abi"
	"raftsim/internal/engine/linux"
)

// callTable has calls by their numbers.
type callTable = [abi.SimCalls]callRow

// familyCalls is the table of the members of a family. Servers have their own, because the arguments of a call are in the digest.
var familyCalls callTable

// fillFamilyCalls follows the filling of calls.
func fillFamilyCalls() {
	familyCalls = calls
	familyCalls[abi.SimStartProgram] = callRow{kinds: "bnbnuu", serve: onMember((*member).startProgram)}
	for _, row := range []callRow{
		{names: "kill", kinds: "nn", serve: onMember((*member).signal)},
		{names: "wait4", kinds: "nnnn", serve: onMember((*member).waitForChild)},
		{names: "waitid", serve: fails(linux.ENOSYS)}, // package os then calls wait4
		{names: "getppid", serve: onMember((*member).parentID)},
		{names: "getpgid", kinds: "n", serve: onMember((*member).groupID)},
		{names: "getpgrp", serve: onMember((*member).groupID)},
	} {
		familyCalls[slices.Index(names, row.names)] = row
	}
}

func onMember(serve func(*member, *call) int64) handler {
	return func(p *Process, c *call) int64 { return serve(p.config.member, c) }
}

func (p *Process) table() *callTable {
	if p.config.member != nil && p.isGoProgram() {
		return &familyCalls
	}
	return &calls
}
