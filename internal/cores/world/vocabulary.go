package world

import (
	"slices"

	"raftsim/faults"
	"raftsim/internal/run/disk"
	"raftsim/internal/run/stage"
	"raftsim/network"
	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// Kinds of events that only this world has.
const (
	evApply uint8 = iota + stage.FirstProtocolEvent
	evOperate
	evFree
)

// Kinds of messages. Those of clients come first, so that a new message type of Raft changes no
// number.
const (
	msgRequest uint8 = iota
	msgForward
	msgReply
	msgRaft // plus raft.MessageType

	msgBeacon = msgRaft + uint8(raft.MsgReadIndexResp) + 1 // after the last type of Raft
)

// PurposeElection is the purpose of election timeouts: the time that is added to the base.
const PurposeElection sim.Purpose = 96

// electionSpace separates the ordinals of election timeouts from others.
const electionSpace = 2

// MessageKinds returns the names of the kinds of messages, by number.
func MessageKinds() []string {
	return append(append([]string{"request", "forward", "reply"}, raft.MessageTypeNames()...), "beacon")
}

// epochOf returns the epoch of a request or reply in the lines of a case.
func epochOf(client, seq uint64) uint64 { return sim.PairedEpoch(client, workload.Operation(seq)) }

// NewVocabulary returns the vocabulary of runs with this application. extra adds purposes of the
// user.
func NewVocabulary(app workload.Application, extra ...sim.Spec) (*sim.Vocabulary, error) {
	specs := slices.Concat(network.Specs(MessageKinds()), faults.Specs(server.MomentNames()), disk.Specs(), workload.Specs(app), restartSpecs(app))
	specs = append(specs, workload.RestartSpec(), spreadSpec(), sim.Spec{
		Purpose: PurposeElection, Name: "election", Class: sim.ClassTiming, Doc: "an election timeout is this much above its minimum",
		Fields: sim.FieldA | sim.FieldEpoch | sim.FieldOrdinal, Value: sim.DelayFormat{},
	})
	fronts := sim.ProcName{Prefix: "f", Base: frontBase, First: frontBase + 1, Last: frontBase + 1023}
	return sim.NewVocabulary(append(stage.ProcNames(), fronts), append(specs, extra...)...)
}
