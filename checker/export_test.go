package checker

// StateHash returns the hash of the state after index, as it was first reported.
func (c *Cluster) StateHash(index uint64) (uint64, bool) {
	if index < uint64(len(c.states)) && c.states[index].set {
		return c.states[index].hash, true
	}
	return 0, false
}

// AppendHash returns the cell after one word is appended to a cell.
func AppendHash(cell, word uint64) uint64 { return chainWord(cell, word) }

func (c *Cluster) AppliedIndex(node uint64) uint64 { return c.node(node).applied }

// Decisions returns the decisions that rules judge. Each is a clause such as "a server grants a
// vote".
func Decisions() []string {
	return []string{
		toStand, toVote, toWin, toEnterTerm, toFollow, toStepDown, toTransfer, toHoldLease, toHeartbeat, toPropose, toAppend,
		toAccept, toCutEnd, toCommit, toApply, toChange, toLeaveJoint, toTakeSnapshot, toSendSnapshot, toInstall,
		toCutFront, toStart, toGiveUp, toConfirmRead, toAnswer, toForward, toForget, toSend, toRetry,
	}
}
