package workload

import (
	"raftsim/internal/check/evidence"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/judge"
	"raftsim/internal/servers/workplan"
)

// leaseCheck lets the leases of locks expire, if they have a ttl.
type leaseCheck struct {
	idleCheck
	judged *judge.Leases
	expiry expiry
}

func newLeaseCheck(base idleCheck, _ []check) check {
	return &leaseCheck{idleCheck: base, judged: judge.NewLeases(base.judges)}
}

func (ch *leaseCheck) begin(o *history.Operation) {
	if ch.Plan.TTL > 0 {
		o.Inputs.Values = workplan.TTLInputs(ch.Plan.TTL)
	}
}

func (ch *leaseCheck) judge(j *verdicts) { ch.judged.Judge(&j.Verdict, ch.finalAt) }

func (ch *leaseCheck) addEvidence(c *evidence.Counts) { ch.judged.AddEvidence(c, ch.expiry.isComplete) }

func (ch *leaseCheck) hadWork(*evidence.Counts) bool { return ch.judged.HadWork() }
