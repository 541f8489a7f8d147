package world

import (
	"raftsim/internal/cores/watch/facts"
	"raftsim/raft/server"
	"raftsim/sim"
)

// InPlaceOfOwnCore is a tracer that gives the servers another core after the judges have been told that
// it is package raft. So a test can break the rules that only this package promises.
type InPlaceOfOwnCore server.NewCore

func (InPlaceOfOwnCore) Step(uint64, sim.Event, []byte, uint64) {}

func (c InPlaceOfOwnCore) AddServer(run facts.Run, _ sim.ProcID, _ facts.Host, _ facts.Disk) {
	run.(runView).config.NewCore = server.NewCore(c)
}
