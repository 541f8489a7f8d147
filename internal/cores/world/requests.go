package world

import (
	"slices"

	"raftsim/faults"
	"raftsim/internal/run/contract"
	"raftsim/raft"
	"raftsim/raft/client"
	"raftsim/raft/server"
	"raftsim/sim"
)

// This file notes which kinds of requests a core gets, so that a pass can name the others.

// only returns the requests if the condition holds, and the empty set otherwise.
func only(condition bool, requests contract.Requests) contract.Requests {
	if condition {
		return requests
	}
	return 0
}

// requestUse returns the zero value unless the core declares its abilities.
func (w *World) requestUse() contract.RequestUse {
	can, made := w.config.Abilities, w.requested
	if can == nil {
		return contract.RequestUse{}
	}
	for _, cl := range w.clients[:w.config.Plan.Clients] {
		made |= only(slices.ContainsFunc([]client.ReadKind{client.ReadLeader, client.ReadLease, client.ReadFollower}, cl.Asked), contract.ConfirmRead)
		made |= only(cl.Asked(client.ReadLease) && w.config.Raft.LeaseReads, contract.ReadByLease)
	}
	const changes = contract.RemoveLastVoter | contract.RemoveStranger | contract.AddMemberAgain | contract.AddVoter |
		contract.RemoveFollower | contract.RemoveLeader | contract.ChangeDuringChange
	return contract.RequestUse{Made: made, Possible: only(can.ChangesMembers(), changes) |
		only(can.JointChanges, contract.ChangeSeveral) |
		only(can.Learners, contract.AddLearner|contract.PromoteLearner|contract.DemoteVoter) |
		only(can.Transfer, contract.TransferToVoter|contract.TransferToUnfit) |
		only(can.ReadIndex || can.LeaderReads, contract.ConfirmRead) |
		only(can.LeaseReads, contract.ReadByLease)}
}

// noteChange is called before a leader is asked for a change.
func (n *node) noteChange(change *raft.ConfChange) {
	st, conf := n.status(), n.configuration()
	_, err := conf.After(change)
	if _, isDriven := n.core.(server.Driven); isDriven && err != nil {
		return // the driver refuses it, and the Raft does not see it
	}
	// A core with AppliedConfigurations does not show which of its uncommitted entries are changes.
	mayBeChanging := st.ConfIndex > st.Commit || n.world.abilities.AppliedConfigurations && st.LastIndex > st.Applied
	made, voters := only(mayBeChanging, contract.ChangeDuringChange)|only(len(change.Changes) > 1, contract.ChangeSeveral), sideOf(conf.Voters)
	for _, c := range change.Changes {
		isVoter, isLearner, side := conf.IsVoter(c.ID), slices.Contains(conf.Learners, c.ID), faults.SideOf(sim.ProcID(c.ID))
		isMember := isVoter || isLearner
		voters &^= side
		switch c.Type {
		case raft.ConfChangeAddVoter:
			made |= only(isVoter, contract.AddMemberAgain) | only(isLearner, contract.PromoteLearner) | only(!isMember, contract.AddVoter)
			voters |= side
		case raft.ConfChangeAddLearner:
			made |= only(isVoter, contract.DemoteVoter) | only(isLearner, contract.AddMemberAgain) | only(!isMember, contract.AddLearner)
		default:
			made |= only(c.ID == n.id, contract.RemoveLeader) | only(isMember && c.ID != n.id, contract.RemoveFollower) | only(!isMember, contract.RemoveStranger)
		}
	}
	n.world.requested |= made | only(voters == 0, contract.RemoveLastVoter)
}

// noteTransfer is called before a leader is asked to hand over. The driver passes on only a fit target.
func (n *node) noteTransfer(to uint64) {
	_, isDriven := n.core.(server.Driven)
	isFit := to != n.id && slices.Contains(n.configuration().Voters, to)
	n.world.requested |= only(isFit, contract.TransferToVoter) | only(!isFit && !isDriven, contract.TransferToUnfit)
}
