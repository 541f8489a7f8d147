package txn

import (
	"maps"
	"slices"
)

// store is the content of all keys. A register has at most one item.
type store map[string][]string

func itemsOf(s Step) []string {
	if s.Value.Present {
		return []string{s.Value.Text}
	}
	return s.List
}

func (st store) after(steps ...Step) store {
	st = maps.Clone(st)
	for _, s := range steps {
		if s.Kind == Write {
			st[s.Key] = itemsOf(s)
		} else if s.Kind == Append {
			st[s.Key] = slices.Concat(st[s.Key], itemsOf(s))
		}
	}
	return st
}

func writesKey(steps []Step, key string) bool {
	return slices.ContainsFunc(steps, func(s Step) bool { return s.Kind.writes() && s.Key == key })
}

// legal is the oracle: it tries each order of commits, and each snapshot. states[i] is the state before done[i].
func legal(level Level, rest, done []Transaction, states []store) bool {
	if !slices.ContainsFunc(rest, func(t Transaction) bool { return t.Outcome == Committed }) {
		return true
	}
	for i, t := range rest {
		if t.Outcome == Aborted || !canCommit(level, t, rest, done, states) {
			continue
		}
		others := slices.Delete(slices.Clone(rest), i, i+1)
		if legal(level, others, append(done, t), append(states, states[len(done)].after(t.Steps...))) {
			return true
		}
	}
	return false
}

func mustPrecede(level Level, a, b Transaction) bool {
	ordered := level.RealTime() || level.Sessions() && a.Client == b.Client
	return ordered && a.Outcome == Committed && a.End < b.Start
}

func canCommit(level Level, t Transaction, rest, done []Transaction, states []store) bool {
	if slices.ContainsFunc(rest, func(o Transaction) bool { return mustPrecede(level, o, t) }) {
		return false
	}
	if level == ReadCommitted {
		return readsFit(level, t, states)
	}
	for at := len(done); !readsFit(level, t, states[at:at+1]); at-- {
		if at == 0 || !level.snapshots() || mustPrecede(level, done[at-1], t) {
			return false
		}
		if slices.ContainsFunc(t.Steps, func(s Step) bool { return s.Kind.writes() && writesKey(done[at-1].Steps, s.Key) }) {
			return false
		}
	}
	return true
}

// readsFit reports whether each read fits one of the states. After an own write, that must be the last one.
func readsFit(level Level, t Transaction, states []store) bool {
	for i, s := range t.Steps {
		counts := s.Kind == Expect || t.Outcome == Committed && !s.Kind.writes()
		if !counts {
			continue
		}
		visible := states
		if writesKey(t.Steps[:i], s.Key) {
			visible = []store{states[len(states)-1].after(t.Steps[:i]...)}
		}
		if !slices.ContainsFunc(visible, func(st store) bool { return slices.Equal(st[s.Key], itemsOf(s)) != (s.Kind == Differs) }) {
			return false
		}
	}
	return true
}
