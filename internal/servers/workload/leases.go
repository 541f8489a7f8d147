package workload

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/check/leases"
	"raftsim/sim"
)

// Renew is the optional operation that lets the lease of its client begin again.
const Renew = "renew"

// These are the rules for leases.
const (
	LeaseEndedEarly = "lease-ended-early"
	LeaseNeverEnds  = "lease-never-ends"
)

// leaseCheck checks the locks in place of keyCheck, if they have a Settings.TTL.
type leaseCheck struct {
	idleCheck
	expiry expiry
}

func newLeaseCheck(base idleCheck, _ []check) check { return &leaseCheck{idleCheck: base} }

func leaseOperations(model string) map[string]Answer {
	if model != lockModel {
		return nil
	}
	return map[string]Answer{Renew: TruthAnswer}
}

func (p *Plan) leasePromises(t *evidence.Tested) {
	if p.TTL > 0 { // a shorter one demands less, and a longer one expires less often
		t.AddPromise(RulesOfResponses(), "workload.ttl "+p.TTL.String(), -1)
	}
	if p.alwaysExpires {
		t.AddPromise(RulesOfResponses(), "workload.always_expires", 1)
	}
}

// TTLInputs returns the placeholders for a ttl. It leaves out a unit in which that is not a whole number.
func TTLInputs(ttl time.Duration) map[string]string {
	all := map[string]string{}
	if ttl == 0 {
		return all
	}
	all["ttl"] = ttl.String()
	if ttl%time.Millisecond == 0 {
		all["ttl_ms"] = fmt.Sprint(ttl.Milliseconds())
	}
	if ttl%time.Second == 0 {
		all["ttl_s"] = fmt.Sprint(int64(ttl / time.Second))
	}
	return all
}

func (p *Plan) planLeases(s *Settings) *SettingError {
	p.TTL, p.alwaysExpires = s.TTL, s.AlwaysExpires
	switch {
	case p.TTL != 0 && p.model != lockModel:
		return wrong("ttl", "is only for the model lock: remove it for the model %s", p.model)
	case p.TTL == 0 && (p.has(Renew) || p.alwaysExpires):
		return wrong("ttl", `is needed for renew and always_expires: add the time that a lease lasts, like ttl = "2s"`)
	case p.has(Renew):
		v := &p.verbs[position(p.verbs, Renew)]
		v.does, v.always = renews, !v.seldom
	}
	return nil
}

func (ch *leaseCheck) begin(o *operation) {
	if ch.plan.TTL > 0 {
		o.inputs.Values = TTLInputs(ch.plan.TTL)
	}
}

// SetClocks takes the clocks of all servers, at the start and after each change.
func (run *runState) SetClocks(servers []leases.Clock) {
	run.clocks = append(run.clocks, leases.Period{Since: run.now(), Servers: servers})
}

func (o *operation) asksForLease() bool { return o.verb.does == acquires || o.verb.does == renews }

func (o *operation) gotLease() bool { return o.did && o.asksForLease() }

func (run *runState) earliestEnd(lease *operation) sim.Time {
	return run.clocks.EarliestEnd(lease.began, run.plan.TTL)
}

// locks returns the operations of each lock that expires, except those without effect.
func (ch *leaseCheck) locks() [][]*operation {
	if ch.plan.TTL == 0 {
		return nil
	}
	all := make([][]*operation, ch.config.Keys)
	for _, o := range ch.history {
		if o.verb.does != unjudged && o.outcome != failed {
			all[o.key] = append(all[o.key], o)
		}
	}
	return all
}

// judge adds the first violation with each identity. An early end without a restart explains those after one
// whose leases have lasted at least as long.
func (ch *leaseCheck) judge(j *verdict) {
	type earlyEnd struct {
		violation checker.Violation
		lasted    sim.Time
	}
	var afterRestarts []earlyEnd
	shortest := sim.Never // of the leases that ended early without a restart
	for _, ops := range ch.locks() {
		j.Stages.Parts++
		j.Stages.OperationsJudged += uint64(len(ops))
		conflicts, decided := leases.Check(ch.leaseHistory(ops), ch.budget())
		if !decided {
			ch.unchecked = fmt.Sprintf("the search for a legal order of %s gave up: use fewer clients", ops[0].Key)
		}
		for _, c := range conflicts {
			v := ch.leaseViolation(ops, c)
			if c.Lease != leases.NoLease && !ch.config.Control {
				lasted := ops[c.Wrong].ended - ops[c.Lease].began
				if v.Mark != noRestart.String() {
					afterRestarts = append(afterRestarts, earlyEnd{violation: v, lasted: lasted})
					continue
				}
				shortest = min(shortest, lasted)
			}
			j.Violations = withNew(j.Violations, v)
		}
	}
	for _, end := range afterRestarts {
		if end.lasted < shortest {
			j.Violations = withNew(j.Violations, end.violation)
		}
	}
	if ch.plan.TTL > 0 && ch.config.Control && !ch.leaseOutlastsFaults() {
		ch.unchecked = "the lease could expire before the servers were back"
	}
}

func (ch *leaseCheck) leaseHistory(ops []*operation) []leases.Operation {
	const usualOffset = 10 * time.Microsecond // wall clocks differ by less than this without a fault
	verbs := map[effect]leases.Verb{acquires: leases.Acquire, releases: leases.Release, renews: leases.Renew}
	all := make([]leases.Operation, len(ops))
	for i, o := range ops {
		all[i] = leases.Operation{
			Verb: verbs[o.verb.does], Client: int(o.client), Call: o.call, Return: o.ret,
			Refused: o.refused(), Ended: o.ended, Until: ch.earliestEnd(o),
		}
		if o.gotLease() && all[i].Until < o.began.Add(ch.plan.TTL-usualOffset) {
			ch.config.Run.Exempt(checker.ExemptLeaseClocks)
		}
	}
	return all
}

func (ch *leaseCheck) leaseViolation(ops []*operation, c leases.Conflict) checker.Violation {
	o := ops[c.Wrong]
	if c.Lease == leases.NoLease {
		return ch.wrongHolder(o, ops[:c.Wrong])
	}
	lease := ops[c.Lease]
	since := func(at sim.Time) time.Duration { return time.Duration(at - lease.began).Round(time.Microsecond) }
	text := fmt.Sprintf("%s shows that the lease of %s had ended %v after its call, but ttl is %v",
		o.name(), lease.name(), since(o.ended), ch.plan.TTL)
	if least := since(ch.earliestEnd(lease)); least < ch.plan.TTL {
		text += fmt.Sprintf(" (%v with the clocks of this run)", least)
	}
	v := contradiction(LeaseEndedEarly, text, []*operation{o, lease})
	h := ch.between(harm{}, lease, o)
	v = h.marked(v, h.when())
	if o.client == lease.client && o.verb.does == acquires {
		v.Detail += withAdvice("The server must refuse acquire also for the holder")
	}
	return v
}

// wrongHolder returns the violation of a response that the end of a lease cannot explain.
func (ch *leaseCheck) wrongHolder(o *operation, earlier []*operation) checker.Violation {
	var change *operation
	for _, other := range earlier {
		if other.did {
			change = other
		}
	}
	h := harm{kind: wrongSuccess, verb: o.Name}
	if o.refused() {
		h.kind = wrongRefusal
	}
	text := fmt.Sprintf("%s has no legal order once %s returned", o.Key, o.name())
	v := contradiction("not-linearizable", text, distinct([]*operation{o, change}))
	v.Mark = ch.between(h, change, o).mark()
	return v
}

// leaseOutlastsFaults reports whether the last holder has had a final response in time. Only then must the self-check see a loss.
func (ch *leaseCheck) leaseOutlastsFaults() bool {
	var lease *operation
	for _, o := range ch.locks()[heldKey] {
		if o.gotLease() && o.ended <= ch.finalAt {
			lease = o
		}
		isLast := o.Final || o.outcome == unknown
		if isLast && lease != nil && o.client == lease.client {
			return o.outcome == answered && o.ended < ch.earliestEnd(lease)
		}
	}
	return false
}

// leaseCounts counts leases.
type leaseCounts struct {
	contended uint64 // another client was refused in their last quarter, when a success would have been a violation
	renewed   uint64 // those of them that would have ended without a renew
	expired   uint64
}

func (ch *leaseCheck) countLeases(ops []*operation, n *leaseCounts) {
	ttl := ch.plan.TTL
	var lease, acquired, counted *operation
	for _, o := range ops {
		switch {
		case o.did && o.verb.does == acquires:
			n.expired += evidence.One(lease != nil && o.began >= lease.ended && !isReleased(lease, o, ops))
			lease, acquired = o, o
		case o.gotLease():
			lease, acquired = o, cmp.Or(acquired, o)
		case lease == counted, o.client == lease.client:
		case o.verb.does == acquires && o.refused():
			isLate := o.began >= lease.began.Add(ttl-ttl/4) && o.ended < ch.earliestEnd(lease)
			if isLate && !isReleased(lease, o, ops) {
				counted = lease
				n.contended++
				n.renewed += evidence.One(o.began > acquired.ended.Add(ttl))
			}
		}
	}
}

// isReleased reports whether the holder may have released a lease by the end of another operation.
func isReleased(lease, by *operation, ops []*operation) bool {
	return slices.ContainsFunc(ops, func(o *operation) bool {
		mayRelease := o.verb.does == releases && o.client == lease.client && !o.refused()
		mayRelease = mayRelease && o.Key == lease.Key && o.outcome != failed
		return mayRelease && lease.call < o.latestEffect() && o.call < by.ret
	})
}

func (ch *leaseCheck) addEvidence(c *evidence.Counts) {
	if ch.plan.TTL == 0 {
		return
	}
	var n leaseCounts
	for _, ops := range ch.locks() {
		ch.countLeases(ops, &n)
	}
	c.Checked.Add("lease", n.contended)
	c.AddNeed(evidence.Need{
		Name: "no-lease", Text: "no other client asked for a lock in the last quarter of its lease", Met: n.contended,
		Help: "use two clients or more, and a ttl well above the time of a request and below half of window under [faults]",
	})
	c.AddNeed(evidence.Need{
		Name: "no-expiry", Text: "no lease expired", Met: n.expired,
		Help: "lower ttl, or raise recovery under [faults] to five times ttl",
	})
	if ch.plan.draws(Renew) {
		c.AddNeed(evidence.Need{
			Name: "no-renewal", Text: "no other client asked for a lock late in a renewed lease", Met: n.renewed,
			Help: "run more seeds, with a ttl below half of window under [faults]",
		})
	}
	c.AddNeed(evidence.Need{
		Name: "no-expiry", Text: "that leases from the time of the faults expire", Help: "set always_expires",
		Met: evidence.One(ch.plan.alwaysExpires), Optional: true,
	})
	if ch.plan.alwaysExpires {
		c.AddNeed(evidence.Need{
			Name: "no-expiry", Text: "no run had the time to check always_expires", Met: evidence.One(ch.expiry.isComplete),
			Help: "lower ttl, or raise recovery under [faults] to five times ttl",
		})
	}
}

func (ch *leaseCheck) hadWork(*evidence.Counts) bool {
	return ch.plan.TTL > 0 && slices.ContainsFunc(ch.history, (*operation).gotLease)
}
