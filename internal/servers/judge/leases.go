package judge

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/check/leases"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// Leases checks the locks in place of Keys, if they have a ttl.
type Leases struct{ *Keys }

// NewLeases returns the checker for the log of another one.
func NewLeases(keys *Keys) *Leases { return &Leases{Keys: keys} }

// HeldKey is the lock that the clients hold until it expires.
const HeldKey = 0

// locks returns the operations of each lock that expires, except those without effect.
func (ch *Leases) locks() [][]*history.Operation {
	if ch.Plan.TTL == 0 {
		return nil
	}
	all := make([][]*history.Operation, ch.config.Keys)
	for _, o := range ch.History {
		if o.Verb.Does != workplan.Unjudged && o.Outcome != history.Failed {
			all[o.KeyNumber] = append(all[o.KeyNumber], o)
		}
	}
	return all
}

// Judge adds the first violation with each identity. An early end without a restart explains those after one
// whose leases have lasted at least as long.
func (ch *Leases) Judge(j *Verdict, faultsEnd sim.Time) {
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
				lasted := ops[c.Wrong].Ended - ops[c.Lease].Began
				if v.Mark != history.NoRestart.String() {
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
	if ch.Plan.TTL > 0 && ch.config.Control && !ch.leaseOutlastsFaults(faultsEnd) {
		ch.unchecked = "the lease could expire before the servers were back"
	}
}

func (ch *Leases) leaseHistory(ops []*history.Operation) []leases.Operation {
	const usualOffset = 10 * time.Microsecond // wall clocks differ by less than this without a fault
	verbs := map[workplan.Effect]leases.Verb{workplan.Acquires: leases.Acquire, workplan.Releases: leases.Release, workplan.Renews: leases.Renew}
	all := make([]leases.Operation, len(ops))
	for i, o := range ops {
		all[i] = leases.Operation{
			Verb: verbs[o.Verb.Does], Client: int(o.ClientID), Call: o.Call, Return: o.Return,
			Refused: o.Refused(), Ended: o.Ended, Until: ch.EarliestEnd(o),
		}
		if o.GotLease() && all[i].Until < o.Began.Add(ch.Plan.TTL-usualOffset) {
			ch.config.Run.Exempt(checker.ExemptLeaseClocks)
		}
	}
	return all
}

func (ch *Leases) leaseViolation(ops []*history.Operation, c leases.Conflict) checker.Violation {
	o := ops[c.Wrong]
	if c.Lease == leases.NoLease {
		return ch.wrongHolder(o, ops[:c.Wrong])
	}
	lease := ops[c.Lease]
	since := func(at sim.Time) time.Duration { return time.Duration(at - lease.Began).Round(time.Microsecond) }
	text := fmt.Sprintf("%s shows that the lease of %s had ended %v after its call, but ttl is %v",
		o.Label(), lease.Label(), since(o.Ended), ch.Plan.TTL)
	if least := since(ch.EarliestEnd(lease)); least < ch.Plan.TTL {
		text += fmt.Sprintf(" (%v with the clocks of this run)", least)
	}
	v := Contradiction(workplan.LeaseEndedEarly, text, []*history.Operation{o, lease})
	h := ch.between(harm{}, lease, o)
	v = h.marked(v, h.when())
	if o.ClientID == lease.ClientID && o.Verb.Does == workplan.Acquires {
		v.Detail += history.WithAdvice("The server must refuse acquire also for the holder")
	}
	return v
}

// wrongHolder returns the violation of a response that the end of a lease cannot explain.
func (ch *Leases) wrongHolder(o *history.Operation, earlier []*history.Operation) checker.Violation {
	var change *history.Operation
	for _, other := range earlier {
		if other.Did {
			change = other
		}
	}
	h := harm{kind: wrongSuccess, verb: o.Name}
	if o.Refused() {
		h.kind = wrongRefusal
	}
	text := fmt.Sprintf("%s has no legal order once %s returned", o.Key, o.Label())
	v := Contradiction("not-linearizable", text, history.Distinct([]*history.Operation{o, change}))
	v.Mark = ch.between(h, change, o).mark()
	return v
}

// leaseOutlastsFaults reports whether the last holder has had a final response in time. Only then must the self-check see a loss.
func (ch *Leases) leaseOutlastsFaults(faultsEnd sim.Time) bool {
	var lease *history.Operation
	for _, o := range ch.locks()[HeldKey] {
		if o.GotLease() && o.Ended <= faultsEnd {
			lease = o
		}
		isLast := o.Final || o.Outcome == history.Unknown
		if isLast && lease != nil && o.ClientID == lease.ClientID {
			return o.Outcome == history.Answered && o.Ended < ch.EarliestEnd(lease)
		}
	}
	return false
}

// JudgeExpiry adds a violation if the servers have refused a lock for too long. They may begin a lease again at an election,
// and look for expired ones only now and then. So they get a quarter of the recovery beyond the ttl, from their first refusal on.
// since is when the clients began to wait for the end of each lease, or 0.
func (ch *Leases) JudgeExpiry(since sim.Time) {
	for _, ops := range ch.locks() {
		ch.judgeExpiryOf(ops, since)
	}
}

func (ch *Leases) judgeExpiryOf(ops []*history.Operation, since sim.Time) {
	var lease, first, last *history.Operation // these two are refusals
	var leaseAt sim.Time
	for _, o := range ops {
		switch {
		case o.GotLease():
			lease, leaseAt, first = o, o.Began, nil
		case since == 0, o.Began < since, o.Ended == 0:
		case !o.Refused():
			first = nil
		case first == nil, ch.RestartBetween(first, o) != history.NoRestart:
			first, last = o, o
		default:
			last = o
		}
	}
	if first == nil {
		return
	}
	waited := time.Duration(last.Began - first.Ended)
	if waited < ch.Plan.TTL+ch.config.Recovery/4+ch.ClockLag(leaseAt, last.Ended) {
		return
	}
	text := fmt.Sprintf("after the faults, the servers refused %s for %v, although ttl is %v and no client renewed it",
		last.Key, waited.Round(time.Millisecond), ch.Plan.TTL)
	named := Contradiction(workplan.LeaseNeverEnds, text, history.Distinct([]*history.Operation{last, first, lease}))
	v := ch.Violation(checker.Liveness, workplan.LeaseNeverEnds, 0, named.Detail)
	v.Against = named.Against
	ch.config.Run.Findings.Add(v)
}

// leaseCounts counts leases.
type leaseCounts struct {
	contended uint64 // another client was refused in their last quarter, when a success would have been a violation
	renewed   uint64 // those of them that would have ended without a renew
	expired   uint64
}

func (ch *Leases) countLeases(ops []*history.Operation, n *leaseCounts) {
	ttl := ch.Plan.TTL
	var lease, acquired, counted *history.Operation
	for _, o := range ops {
		switch {
		case o.Did && o.Verb.Does == workplan.Acquires:
			n.expired += evidence.One(lease != nil && o.Began >= lease.Ended && !isReleased(lease, o, ops))
			lease, acquired = o, o
		case o.GotLease():
			lease, acquired = o, cmp.Or(acquired, o)
		case lease == counted, o.ClientID == lease.ClientID:
		case o.Verb.Does == workplan.Acquires && o.Refused():
			isLate := o.Began >= lease.Began.Add(ttl-ttl/4) && o.Ended < ch.EarliestEnd(lease)
			if isLate && !isReleased(lease, o, ops) {
				counted = lease
				n.contended++
				n.renewed += evidence.One(o.Began > acquired.Ended.Add(ttl))
			}
		}
	}
}

// isReleased reports whether the holder may have released a lease by the end of another operation.
func isReleased(lease, by *history.Operation, ops []*history.Operation) bool {
	return slices.ContainsFunc(ops, func(o *history.Operation) bool {
		mayRelease := o.Verb.Does == workplan.Releases && o.ClientID == lease.ClientID && !o.Refused()
		mayRelease = mayRelease && o.Key == lease.Key && o.Outcome != history.Failed
		return mayRelease && lease.Call < o.LatestEffect() && o.Call < by.Return
	})
}

// AddEvidence counts the leases. sawEachExpire says that a lease of each lock has expired after the faults.
func (ch *Leases) AddEvidence(c *evidence.Counts, sawEachExpire bool) {
	if ch.Plan.TTL == 0 {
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
	if ch.Plan.Draws(workplan.Renew) {
		c.AddNeed(evidence.Need{
			Name: "no-renewal", Text: "no other client asked for a lock late in a renewed lease", Met: n.renewed,
			Help: "run more seeds, with a ttl below half of window under [faults]",
		})
	}
	c.AddNeed(evidence.Need{
		Name: "no-expiry", Text: "that leases from the time of the faults expire", Help: "set always_expires",
		Met: evidence.One(ch.Plan.AlwaysExpires), Optional: true,
	})
	if ch.Plan.AlwaysExpires {
		c.AddNeed(evidence.Need{
			Name: "no-expiry", Text: "no run had the time to check always_expires", Met: evidence.One(sawEachExpire),
			Help: "lower ttl, or raise recovery under [faults] to five times ttl",
		})
	}
}

// HadWork reports whether the run could have broken its rules. Call it after Judge.
func (ch *Leases) HadWork() bool {
	return ch.Plan.TTL > 0 && slices.ContainsFunc(ch.History, (*history.Operation).GotLease)
}
