package workload

// A server may apply its log only some time after its start, or only with a new entry of its term. The final writes would then
// overwrite a write that is only late, and it would count as lost. So a client whose final reads miss a write at all servers
// writes another key, waits for a third of the recovery, and reads again.

import (
	"slices"
)

// planRereads is for a client that has made its final reads. It reports false if they need not begin again.
func (ch *keyCheck) planRereads(c *client) bool {
	const partOfRecovery = 3
	due := ch.finalAt.Add(ch.config.Recovery / partOfRecovery)
	if ch.now() >= due {
		return false
	}
	history := ch.inParts().history
	isMissed, hasWritten := make([]bool, ch.config.Keys), false
	isRead := make([]bool, ch.config.Keys)
	for _, o := range history {
		switch {
		case !o.Final, o.client != c.id, o.key >= len(isMissed):
		case o.isRead():
			isMissed[o.key] = (isMissed[o.key] || !isRead[o.key]) && missesAWrite(o, history)
			isRead[o.key] = true
		case o.outcome == answered:
			hasWritten = hasWritten || o.written() != ""
		}
	}
	if !slices.Contains(isMissed, true) {
		return false
	}
	keepsAMiss := len(isMissed) > 1 || ch.plan.keepsWrites()
	if keepsAMiss && !hasWritten {
		c.next = c.inTurn(ch.plan.firstWrite(), max(0, slices.Index(isMissed, false)), 0)
		c.next.isExtra = true
		return true
	}
	c.paid, c.beginAt, ch.rereadAt = 0, due, due
	return ch.planFinal(c, finalReads)
}

// missesAWrite is a quick test. It reports true only for a read that is certainly wrong.
func missesAWrite(read *operation, history []*operation) bool {
	var newest *operation // of the acknowledged changes before the read
	var shownUntil int64  // no write that the read may show has taken effect later
	for _, o := range history {
		if o.Key != read.Key || o.written() == "" && o.verb.does != deletes {
			continue
		}
		if read.shows(o) {
			shownUntil = max(shownUntil, o.latestEffect())
		}
		if o.outcome == answered && !o.refused() && o.ret < read.call {
			newest = o
		}
	}
	return newest != nil && !read.shows(newest) && (read.verb.does == readsLog || shownUntil < newest.call)
}

// lastFinalReads drops the reads of one key that later ones have repeated.
func (run *runState) lastFinalReads(final []*operation) []*operation {
	isEarly := func(o *operation) bool { return o.began < run.rereadAt }
	if len(final) == 0 || isEarly(final[len(final)-1]) {
		return final
	}
	return slices.DeleteFunc(final, isEarly)
}
