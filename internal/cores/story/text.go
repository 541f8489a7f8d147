package story

import (
	"fmt"
	"strings"

	"raftsim/raft"
	"raftsim/raft/statemachine"
	"raftsim/scenarios/workload"
)

// operationText describes an operation of a client.
func (s *Story) operationText(open bool, id, seq uint64) string {
	if open {
		return fmt.Sprintf("c%d#%d new session", id, seq)
	}
	return fmt.Sprintf("c%d#%d %s", id, seq, s.choices[operation{id, seq}])
}

// show describes the content of an entry in a few words.
func (s *Story) show(e *raft.Entry) shownEntry {
	shown := shownEntry{term: e.Term, members: e.Type == raft.EntryConfChange}
	var c raft.ConfChange
	var v statemachine.Envelope
	switch {
	case shown.members && raft.DecodeConfChange(e.Data, &c) != nil:
		shown.content = "members"
	case shown.members && len(c.Result.Voters) == 0:
		shown.content = changesText(c.Changes)
	case shown.members:
		shown.content = membersText(&c.Result)
	case len(e.Data) == 0:
		shown.content = "no-op"
	case statemachine.DecodeEnvelope(e.Data, &v) != nil:
		shown.content = "?"
	default:
		seq := workload.Operation(v.Seq)
		shown.content, shown.of = s.operationText(v.Kind == statemachine.EnvelopeOpen, v.Client, seq), operation{v.Client, seq}
	}
	return shown
}

// changesText describes a change whose entry lacks the members that result from it.
func changesText(changes []raft.ConfChangeSingle) string {
	if len(changes) == 0 {
		return "end of the joint configuration"
	}
	var parts []string
	for _, c := range changes {
		verb := map[raft.ConfChangeType]string{raft.ConfChangeAddVoter: "new voter", raft.ConfChangeAddLearner: "new learner", raft.ConfChangeRemove: "removal of"}[c.Type]
		parts = append(parts, fmt.Sprintf("%s n%d", verb, c.ID))
	}
	return strings.Join(parts, ", ")
}

func membersText(c *raft.ConfState) string {
	text := "members " + serversText(c.Voters)
	if len(c.Outgoing) > 0 {
		text += " jointly with " + serversText(c.Outgoing)
	}
	if len(c.Learners) > 0 {
		text += ", learners " + serversText(c.Learners)
	}
	return text
}

func serversText(ids []uint64) string {
	var names []string
	for _, id := range ids {
		names = append(names, fmt.Sprintf("n%d", id))
	}
	return strings.Join(names, ", ")
}
