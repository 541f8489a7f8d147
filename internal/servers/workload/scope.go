package workload

import "slices"

// Scope returns how much runs can show with the plan, in the form of store.Scope.
func (p *Plan) Scope() map[string]int64 {
	scope := map[string]int64{
		"model " + p.model: 1,
		"workload.reads":   int64(slices.Index([]string{stale, monotonic, linearizable}, p.reads)),
		"workload.keys":    int64(p.Keys),
		"workload.pause":   -int64(p.Pause),
		"workload.timeout": -int64(p.Timeout),
	}
	for _, v := range p.verbs {
		scope["operation "+v.name] = v.frequency()
		if v.optional {
			scope["check of "+v.name] = 1
		}
	}
	for _, k := range checkKinds() {
		if k.scope != nil {
			k.scope(p, scope)
		}
	}
	for _, at := range p.final {
		scope["final "+p.verbs[at].name] = 1
	}
	for _, name := range p.ignored {
		scope["ignored_assertions "+name] = -1
	}
	return scope
}

// frequency is larger for a verb that more seeds draw, and 0 if no seed does.
func (v *verb) frequency() int64 {
	switch {
	case v.weight == 0:
		return 0
	case v.seldom:
		return 1
	case v.always:
		return 3
	}
	return 2
}
