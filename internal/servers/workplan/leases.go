package workplan

import (
	"fmt"
	"time"

	"raftsim/internal/check/evidence"
)

// Renew is the optional operation that lets the lease of its client begin again.
const Renew = "renew"

// These are the rules for leases.
const (
	LeaseEndedEarly = "lease-ended-early"
	LeaseNeverEnds  = "lease-never-ends"
)

func leaseOperations(model string) map[string]Answer {
	if model != LockModel {
		return nil
	}
	return map[string]Answer{Renew: TruthAnswer}
}

func (p *Plan) planLeases(s *Settings) *SettingError {
	p.TTL, p.AlwaysExpires = s.TTL, s.AlwaysExpires
	switch {
	case p.TTL != 0 && p.Model != LockModel:
		return wrong("ttl", "is only for the model lock: remove it for the model %s", p.Model)
	case p.TTL == 0 && (p.Has(Renew) || p.AlwaysExpires):
		return wrong("ttl", `is needed for renew and always_expires: add the time that a lease lasts, like ttl = "2s"`)
	case p.Has(Renew):
		v := &p.Verbs[IndexOf(p.Verbs, Renew)]
		v.Does, v.always = Renews, !v.seldom
	}
	return nil
}

func (p *Plan) leasePromises(t *evidence.Tested) {
	if p.TTL > 0 { // a shorter one demands less, and a longer one expires less often
		t.AddPromise(RulesOfResponses(), "workload.ttl "+p.TTL.String(), -1)
	}
	if p.AlwaysExpires {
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
