// Package workplan checks the table [workload] of a cluster.toml, and says what its clients may do: their model, their
// operations with their weights, and the guarantees that the servers give. It also has the line of an operation in a case.
// It knows nothing of a run.
package workplan

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"raftsim/internal/check/txn"
)

// Settings is the table [workload] of cluster.toml.
type Settings struct {
	// Model is register, kv, lock, log, set, queue, or own for the judge of the client program alone.
	Model string `toml:"model"`
	// Reads is what the servers promise about reads: linearizable, monotonic or stale. "" is the first.
	Reads string `toml:"reads"`
	// Isolation is the level of transactions: see txn.ParseLevel. "" is the strictest.
	Isolation string `toml:"isolation"`
	// Positions says what the positions in responses count for: store, key or key-until-delete.
	Positions string `toml:"positions"`
	// Watches is what a watch sends: EveryChange or NewestChange. "" is the first.
	Watches string `toml:"watches"`
	// WatchRepeats lets a watch send an event again, also one from before its start.
	WatchRepeats bool `toml:"watch_repeats"`
	// Operations has the weight of each operation. Without it, all those of the model have the same.
	Operations map[string]int `toml:"operations"`
	// Unjudged has the weights of further operations, which change nothing that the model sees. With the model own, the judge
	// gets them too, and may ignore them.
	Unjudged map[string]int `toml:"unjudged"`
	// Always names the operations that every run has. Each seed draws which of the others it has.
	Always []string `toml:"always"`
	// Seldom names the operations that only one run in five has, because they hinder the others.
	Seldom []string `toml:"seldom"`
	// Final is for the model own: the operations that must be answered after the faults. A client does the
	// first one for every key at every server, the others once, and the first one again. It also repeats the first one
	// until the cluster serves. Without Final, these are all operations that no client reserves, in the order of their names.
	Final []string `toml:"final"`
	// CurrentReads and Writes are for the model own: the operations that a setup asks for. With plain options, the former return
	// the newest value of their key, and the latter change it.
	CurrentReads []string `toml:"current_reads"`
	Writes       []string `toml:"writes"`
	// Keys, Pause and Timeout are the defaults of the options of a run. Pause is the mean time between two
	// operations of a client. Timeout ends the context of an operation.
	Keys    int           `toml:"keys"`
	Pause   time.Duration `toml:"pause"`
	Timeout time.Duration `toml:"timeout"`
	// TTL is the least time that a lock is held; with 0 it never expires. AlwaysExpires demands an end also of the
	// leases that have met faults.
	TTL           time.Duration `toml:"ttl"`
	AlwaysExpires bool          `toml:"always_expires"`
	Queue         Queue         `toml:"-"`
	// Milestones are counted by name.
	Milestones []string `toml:"milestones"`
	// IgnoredAssertions are the names of assertions whose failure is no violation.
	IgnoredAssertions []string `toml:"ignored_assertions"`
	// Clients has the tables [[client]] in their order. It may be empty.
	Clients []ClientSettings `toml:"-"`
}

// SettingError says what is wrong with a key of the table [workload], or of a table [[client]].
type SettingError struct {
	Key, Problem string
	Client       int // the number of that table, from 1; 0 for [workload]
}

func (e *SettingError) Error() string {
	if e.Client > 0 {
		return "client." + e.Key + " " + e.Problem
	}
	return "workload." + e.Key + " " + e.Problem
}

func (e *SettingError) ofClient(position int) *SettingError {
	e.Client = position + 1
	return e
}

func wrong(key, format string, args ...any) *SettingError {
	return &SettingError{Key: key, Problem: fmt.Sprintf(format, args...)}
}

// Plan is what all runs of one cluster.toml share. It does not change.
type Plan struct {
	// Keys, Pause and Timeout are those of the settings, or their defaults.
	Keys           int
	Pause, Timeout time.Duration

	TTL           time.Duration // see Settings
	AlwaysExpires bool
	WatchesSkip   bool // Settings.Watches is NewestChange
	WatchesRepeat bool // Settings.WatchRepeats
	Queue         Queue

	Model                string
	Isolation            txn.Level
	Reads                string // the promise
	Positions            string
	Verbs                []Verb       // by name
	kinds                []ClientKind // of c1, c2, ...
	Final                []int        // positions in verbs
	currentReads, writes []int        // the same, for the model own
	Milestones           []string
	Ignored              []string
}

// Verb is a kind of operation.
type Verb struct {
	Name      string
	Does      Effect
	Weight    uint64
	always    bool // every seed has it
	listed    bool // it is in Settings.Always
	seldom    bool
	Sorts     bool // its response has no order
	Reserved  bool // only clients whose table names it do it
	NotJudged bool // it is in Settings.Unjudged, or only in ClientSettings.Final
	Optional  bool // see OptionalOperationsOf; the checker of single keys sees only what does says
}

const (
	MaxKeys   = 1 << 16
	maxVerbs  = 1 << 8
	maxWeight = 1_000_000
)

// Plan checks the settings. An error is a *SettingError.
func (s Settings) Plan() (*Plan, error) {
	p := &Plan{
		Keys: cmp.Or(s.Keys, 3), Pause: cmp.Or(s.Pause, 100*time.Millisecond), Timeout: cmp.Or(s.Timeout, time.Second),
		Model: strings.ToLower(strings.TrimSpace(s.Model)), Milestones: s.Milestones, Ignored: s.IgnoredAssertions,
		Reads: cmp.Or(s.Reads, Linearizable), Positions: s.Positions,
	}
	if p.Model == "register" && s.Keys == 0 {
		p.Keys = 1
	}
	switch {
	case p.Model != OwnModel && verbsOf(p.Model) == nil:
		return nil, wrong("model", "must be register, kv, lock, log, set, queue or own, not %q", s.Model)
	case p.Reads != Linearizable && p.Reads != Monotonic && p.Reads != Stale:
		return nil, wrong("reads", "must be linearizable, monotonic or stale, not %q", s.Reads)
	case s.Reads != "" && !p.WritesValues():
		return nil, wrong("reads", "is only for the models kv, register, log and set: remove it for the model %s", p.Model)
	case p.Keys < 1 || p.Keys > MaxKeys:
		return nil, wrong("keys", "must be from 1 to %d, not %d", MaxKeys, p.Keys)
	case p.Model == "register" && p.Keys != 1:
		return nil, wrong("keys", "must be 1 for a register; the model kv has several keys")
	case p.Pause < time.Millisecond || p.Pause > time.Hour:
		return nil, wrong("pause", `must be from "1ms" to "1h", not %v`, p.Pause)
	case p.Timeout < time.Millisecond || p.Timeout > time.Hour:
		return nil, wrong("timeout", `must be from "1ms" to "1h", not %v`, p.Timeout)
	}
	for i, name := range s.Milestones {
		if Slug(name) == "" || slices.ContainsFunc(s.Milestones[:i], func(other string) bool { return Slug(other) == Slug(name) }) {
			return nil, wrong("milestones", "has %q: each name must have letters or digits that no other one has in this order", name)
		}
	}
	if err := p.addVerbs(&s); err != nil {
		return nil, err
	}
	if err := p.chooseFinal(&s); err != nil {
		return nil, err
	}
	err := cmp.Or(p.addKinds(&s), p.markFrequencies(&s), p.chooseDirected(&s))
	for _, k := range features() {
		if k.plan != nil {
			err = cmp.Or(err, k.plan(p, &s))
		}
	}
	if err != nil {
		return nil, err
	}
	return p, nil
}

func (p *Plan) addVerbs(s *Settings) *SettingError {
	known := verbsOf(p.Model)
	if len(s.Operations) == 0 {
		if p.Model == OwnModel && len(s.Unjudged) == 0 {
			return wrong("operations", "must name the operations of the model own with their weights, like { deposit = 2, balance = 1 }")
		}
		p.Verbs = slices.Clone(known)
	}
	for _, table := range []struct {
		key     string
		weights map[string]int
	}{{"operations", s.Operations}, {"unjudged", s.Unjudged}} {
		for _, name := range slices.Sorted(maps.Keys(table.weights)) {
			weight, at := table.weights[name], IndexOf(known, name)
			v := Verb{Name: name, Weight: uint64(weight), NotJudged: table.key == "unjudged"}
			_, isOptional := OptionalOperationsOf(p.Model)[name]
			v.Optional = isOptional && !v.NotJudged
			isOfModel := at >= 0 || v.Optional
			switch {
			case !validName(name):
				return wrong(table.key, "has %q: a name consists of a-z, 0-9, '-' and '_'", name)
			case weight < 1 || weight > maxWeight:
				return wrong(table.key, "gives %s the weight %d: it must be from 1 to %d", name, weight, maxWeight)
			case table.key == "unjudged" && (at >= 0 || IndexOf(p.Verbs, name) >= 0):
				return wrong(table.key, "has %s, which the model checks: it belongs into operations only", name)
			case table.key == "operations" && p.Model != OwnModel && !isOfModel:
				return wrong(table.key, "has %s, but the model %s has only %s; an operation that changes nothing for the model belongs into unjudged", name, p.Model, verbNames(known))
			case len(p.Verbs) == maxVerbs:
				return wrong(table.key, "has too many operations: a workload has at most %d", maxVerbs)
			case at >= 0:
				v.Does, v.Sorts = known[at].Does, known[at].Sorts
			}
			p.Verbs = append(p.Verbs, v)
		}
	}
	if err := p.addClientVerbs(s); err != nil {
		return err
	}
	slices.SortFunc(p.Verbs, func(a, b Verb) int { return strings.Compare(a.Name, b.Name) })
	return nil
}

func validName(name string) bool {
	return name != "" && strings.Trim(name, "abcdefghijklmnopqrstuvwxyz0123456789-_") == ""
}

// markFrequencies reads Always and Seldom. Every run has the write of a built-in model, or it would show nothing.
func (p *Plan) markFrequencies(s *Settings) *SettingError {
	for _, name := range s.Always {
		at := IndexOf(p.Verbs, name)
		if at < 0 {
			return wrong("always", "has %s, but there are only the operations %s", name, verbNames(p.Verbs))
		}
		p.Verbs[at].always, p.Verbs[at].listed = true, true
	}
	if p.Model != OwnModel {
		p.Verbs[p.Final[1]].always = true
	}
	for _, name := range s.Seldom {
		at := IndexOf(p.Verbs, name)
		if at < 0 {
			return wrong("seldom", "has %s, but there are only the operations %s", name, verbNames(p.Verbs))
		} else if p.Verbs[at].always {
			return wrong("seldom", "has %s, which every run must have: remove it here", name)
		}
		p.Verbs[at].seldom = true
	}
	return nil
}

func (p *Plan) chooseFinal(s *Settings) *SettingError {
	final := s.Final
	switch known := verbsOf(p.Model); {
	case p.Model != OwnModel && len(final) > 0:
		return wrong("final", "is only for the model own: the model %s ends with %s", p.Model, verbNames(known[:2]))
	case p.Model != OwnModel:
		final = []string{known[0].Name, known[1].Name}
	case len(final) == 0:
		weights := s.Operations
		if len(weights) == 0 {
			weights = s.Unjudged
		}
		final = slices.DeleteFunc(slices.Sorted(maps.Keys(weights)), func(name string) bool { return p.Verbs[IndexOf(p.Verbs, name)].Reserved })
	}
	if len(final) == 0 {
		return wrong("operations", "has only operations that tables of clients reserve: the other clients need one, too")
	}
	for _, name := range final {
		at := IndexOf(p.Verbs, name)
		if at < 0 && p.Model == OwnModel {
			return wrong("final", "has %s, but there are only the operations %s", name, verbNames(p.Verbs))
		} else if at < 0 {
			return wrong("operations", "lacks %s, which the model %s needs", name, p.Model)
		}
		if p.Verbs[at].Reserved && !slices.ContainsFunc(s.Clients, func(c ClientSettings) bool { return slices.Contains(c.Operations, name) }) {
			return wrong("final", "has %s, which needs a weight in workload.operations", name)
		}
		p.Final = append(p.Final, at)
	}
	return nil
}

// IndexOf returns the position of the verb with a name, or -1.
func IndexOf(verbs []Verb, name string) int {
	return slices.IndexFunc(verbs, func(v Verb) bool { return v.Name == name })
}

func verbNames(verbs []Verb) string {
	var all []string
	for _, v := range verbs {
		all = append(all, v.Name)
	}
	return strings.Join(all, ", ")
}

// Slug returns the first words of a name in lower case, with '-' between them.
func Slug(name string) string {
	words := strings.FieldsFunc(strings.ToLower(name), func(r rune) bool { return (r < 'a' || r > 'z') && (r < '0' || r > '9') })
	return strings.Join(words[:min(len(words), 12)], "-")
}
