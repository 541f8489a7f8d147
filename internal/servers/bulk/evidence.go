package bulk

import (
	"fmt"

	"raftsim/internal/check/evidence"
	"raftsim/internal/servers/workplan"
)

// AddEvidence adds what the bulk writes have tested.
func (ch *Writers) AddEvidence(c *evidence.Counts) {
	c.Snapshots.BulkWrites, c.Snapshots.LongHistories = ch.made, evidence.One(ch.hadBurst)
	c.Snapshots.BulkRead = ch.read
	ch.addLargeEvidence(c)
	for _, text := range append(ch.shortLines, ch.line.shortfall()) { // the last line may not have ended
		if c.WithFaults == 0 && text != "" && c.Unfelt.Of(text) == 0 {
			c.Unfelt.Add(text, 1)
		}
	}
	if c.WithFaults == 0 && ch.reads.leftOut > 0 {
		c.Unfelt.Add(fmt.Sprintf("bulk (%d reads were left out; the line key-bulk-writes = %d lifts the limit of work)", ch.reads.leftOut, ch.made), 1)
	}
	need := func(text, help string, met uint64) {
		c.AddNeed(evidence.Need{Name: "bulk-writes", Text: text, Help: help, Met: met, Optional: true})
	}
	switch why := ch.lacksConsent(); {
	case ch.config.IsOff:
	case why != "" && c.WithFaults > 0:
		need("bulk writes", why+"; if writes to further keys do no harm, set bulk_writes under [snapshots]", 0)
	case ch.line.Writes > 0:
		need("bulk writes", "the client must be able to write and read keys like "+bulkKeyName(0), ch.made)
	}
	if ch.log.Plan.Model == workplan.LockModel && ch.made > 0 {
		need("the responses to the locks of bulk writes", "", 0)
	}
	if ch.wasCostly || ch.wholeBursts > 0 {
		need("a whole burst of bulk writes, which takes too much work", "set bulk_writes under [snapshots] to get them all", ch.wholeBursts)
	}
	if ch.reads.leftOut > 0 {
		need("some bulk writes, because their reads take too much work", "set bulk_writes under [snapshots] to read them all", 0)
	}
	if !ch.wasCostly && ch.longBursts > 0 {
		need("a whole burst of bulk writes, because the servers did not take them", "the story of a run with a long history has the error", ch.wholeBursts)
	}
}

// shortfall describes a line that has tested less than it says, or returns "". Only a burst promises its number of writes.
func (l *bulkProgress) shortfall() string {
	switch {
	case l.Over > 0 && l.made > 0, evidence.IsNearlyAll(uint64(l.made), uint64(l.Writes)):
		return ""
	case l.isCostly:
		return fmt.Sprintf("bulk (%d of %d writes; the line key-bulk-writes = %[2]d lifts the limit of work)", l.made, l.Writes)
	}
	return fmt.Sprintf("bulk (%d of %d writes)", l.made, l.Writes)
}

// HadWork reports whether a bulk write was read back.
func (ch *Writers) HadWork() bool { return ch.read > 0 }
