package workplan

import (
	"slices"

	"raftsim/internal/check/evidence"
)

// Watch is the optional operation that opens a stream of events.
const Watch = "watch"

// WrongWatch is the rule for the events of watches.
const WrongWatch = "wrong-watch"

// These are the values of Settings.Watches.
const (
	EveryChange  = "every-change"
	NewestChange = "newest-change"
)

func watchOperations(model string) map[string]Answer {
	if model != "kv" {
		return nil
	}
	return map[string]Answer{Watch: AnyAnswer}
}

// planWatches gives Watch to every run, because the clients end with it.
func (p *Plan) planWatches(s *Settings) *SettingError {
	const needsWatch = "is only for the operation watch of the model kv: add that operation, or remove this key"
	switch {
	case !slices.Contains([]string{"", EveryChange, NewestChange}, s.Watches):
		return wrong("watches", "must be %s or %s, not %q", EveryChange, NewestChange, s.Watches)
	case !p.Has(Watch) && s.Watches != "":
		return wrong("watches", needsWatch)
	case !p.Has(Watch) && s.WatchRepeats:
		return wrong("watch_repeats", needsWatch)
	case !p.Has(Watch):
		return nil
	}
	p.WatchesSkip = s.Watches == NewestChange
	p.WatchesRepeat = s.WatchRepeats
	v := &p.Verbs[IndexOf(p.Verbs, Watch)]
	v.always = !v.seldom
	if p.Positions != OfStore && p.Positions != OfKey {
		return wrong("positions", `must be "store" or "key" for the operation watch, which starts at the position of a write`)
	}
	return nil
}

// watchPromises counts from the default, so that a record from before this key is the same. A negative level is also loose.
func (p *Plan) watchPromises(t *evidence.Tested) {
	if p.WatchesSkip {
		t.AddPromise(evidence.Rules{"LIN/" + WrongWatch}, "workload.watches", -1)
	}
	if p.WatchesRepeat {
		t.AddPromise(evidence.Rules{"LIN/" + WrongWatch}, "workload.watch_repeats", -1)
	}
}
