package workload

// A server may apply its log only some time after its start, or only with a new entry of its term. The final writes would then
// overwrite a write that is only late, and it would count as lost. So a client whose final reads miss a write at all servers
// writes another key, waits for a third of the recovery, and reads again.

import (
	"slices"

	"raftsim/internal/servers/history"
	"raftsim/internal/servers/judge"
)

// planRereads is for a client that has made its final reads. It reports false if they need not begin again.
func (ch *keyCheck) planRereads(c *client) bool {
	const partOfRecovery = 3
	due := ch.finalAt.Add(ch.config.Recovery / partOfRecovery)
	if ch.Now() >= due {
		return false
	}
	ops := ch.InParts().History
	isMissed, hasWritten := make([]bool, ch.config.Keys), false
	isRead := make([]bool, ch.config.Keys)
	for _, o := range ops {
		switch {
		case !o.Final, o.ClientID != c.id, o.KeyNumber >= len(isMissed):
		case o.IsRead():
			isMissed[o.KeyNumber] = (isMissed[o.KeyNumber] || !isRead[o.KeyNumber]) && judge.MissesAWrite(o, ops)
			isRead[o.KeyNumber] = true
		case o.Outcome == history.Answered:
			hasWritten = hasWritten || o.Written() != ""
		}
	}
	if !slices.Contains(isMissed, true) {
		return false
	}
	keepsAMiss := len(isMissed) > 1 || ch.Plan.KeepsWrites()
	if keepsAMiss && !hasWritten {
		c.next = c.inTurn(ch.Plan.FirstWrite(), max(0, slices.Index(isMissed, false)), 0)
		c.next.IsExtra = true
		return true
	}
	c.paid, c.beginAt = 0, due
	ch.judges.ReadsAgainAt(due)
	return ch.planFinal(c, finalReads)
}
