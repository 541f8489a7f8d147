package shrink

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"raftsim/scenarios"
	"raftsim/sim"
)

// fewerProcesses takes away servers, clients and keys, and numbers the rest from 1.
func (s *search) fewerProcesses() {
	s.inTurn(s.shorterPlan, func() {
		for !s.over() && (s.fewerServers() || !s.rough && s.fewerServersAtAnotherTime()) {
		}
	}, s.fewerClients, s.fewerKeys)
}

// fewerClients takes away half of the clients, all but one, or one, as long as it can.
func (s *search) fewerClients() {
	for !s.over() {
		clients := s.best.Options.Workload.Clients
		var sets [][]int
		if half := clients / 2; half > 1 {
			sets = append(sets, upTo(half), others(clients, upTo(half)...))
		}
		for a := 1; a <= clients && clients > 2 && !s.rough; a++ {
			sets = append(sets, []int{a})
		}
		for a := clients; a >= 1 && clients > 1; a-- {
			sets = append(sets, others(clients, a))
		}
		if _, ok := s.first(len(sets), func(i int) *scenarios.Case { return s.renumbered("c", sets[i]) }); !ok {
			break
		}
	}
}

// fewerKeys lets clients use fewer keys: one, or one less.
func (s *search) fewerKeys() {
	for !s.over() {
		keys := s.best.Options.Workload.Keys
		counts := [...]int{1, keys - 1}
		if _, ok := s.first(len(counts), func(i int) *scenarios.Case {
			if counts[i] < 1 || counts[i] >= keys {
				return nil
			}
			return s.withKeys(counts[i])
		}); !ok {
			return
		}
	}
}

// withKeys returns the best case with fewer keys. Operations on the others use one of these.
func (s *search) withKeys(keys int) *scenarios.Case {
	c := *s.best
	names := renaming{'k', func(key int) int { return key % keys }}
	c.Overrides = slices.Clone(s.best.Overrides)
	for i, d := range c.Overrides {
		if !s.is(d, sim.ClassOperation) {
			continue
		}
		renamed, err := s.vocabulary.ParseLine(names.in(s.vocabulary.Line(d)))
		if err != nil {
			return nil
		}
		c.Overrides[i] = renamed
	}
	c.Options.Workload.Keys = keys
	return &c
}

// shorterPlan takes away memberships to which the operator changes the cluster.
func (s *search) shorterPlan() {
	for !s.over() {
		plan := s.best.Options.Cluster.Memberships
		if _, ok := s.first(len(plan), func(i int) *scenarios.Case {
			c := *s.best
			c.Options.Cluster.Memberships = slices.Delete(slices.Clone(plan), i, i+1)
			return &c
		}); !ok {
			return
		}
	}
}

// fewerServers takes away one server or several. It returns false if none can go.
func (s *search) fewerServers() bool {
	c := &s.best.Options.Cluster
	servers := c.Nodes + c.Spares
	if servers > 3 { // most bugs need no more
		if _, ok := s.first(1, func(int) *scenarios.Case { return s.renumbered("n", upTo(3)) }); ok {
			return true
		}
	}
	sets := fewer(servers)
	if _, ok := s.first(len(sets), func(i int) *scenarios.Case { return s.renumbered("n", sets[i]) }); ok {
		return true
	}
	if size := s.size(s.best); size.Elections+size.Timings == 0 {
		return false
	}
	// Election timeouts that were right for more servers may be wrong for fewer.
	_, ok := s.first(len(sets), func(i int) *scenarios.Case {
		c := s.renumbered("n", sets[i])
		c.Overrides = slices.DeleteFunc(c.Overrides, func(d sim.Disturbance) bool { return s.is(d, sim.ClassTiming) })
		return c
	})
	return ok
}

// fewer returns sets of servers that are smaller than all of them: without a half or a quarter of
// many servers, without any two of a few, and without any one.
func fewer(servers int) (sets [][]int) {
	for size := servers / 2; size > 2; size /= 2 {
		for a := servers; a >= size; a -= size {
			sets = append(sets, others(servers, upTo(a)[a-size:]...))
		}
	}
	for a := servers; a >= 1; a-- {
		for b := a - 1; b >= 1 && servers > 2 && servers <= 7; b-- {
			sets = append(sets, others(servers, a, b))
		}
	}
	for a := servers; a >= 1 && servers != 3 && servers > 1; a-- {
		sets = append(sets, others(servers, a))
	}
	return sets
}

func upTo(n int) (all []int) { return others(n) }

// others returns the numbers from 1 to n but for some.
func others(n int, gone ...int) (all []int) {
	for i := 1; i <= n; i++ {
		if !slices.Contains(gone, i) {
			all = append(all, i)
		}
	}
	return all
}

// renumbered returns the best case with only some of its servers or clients.
func (s *search) renumbered(letter string, keep []int) *scenarios.Case {
	return s.renumber(s.best, letter, keep)
}

// renumber returns a case with only some of its servers ("n") or clients ("c"): they get the numbers
// from 1 on. Lines about the others go. Names are replaced in the text of the lines, which is the
// same for every purpose.
func (s *search) renumber(from *scenarios.Case, letter string, keep []int) *scenarios.Case {
	c := *from
	names := renaming{letter[0], func(number int) int { return slices.Index(keep, number) + 1 }}
	lost := letter + "0" // the name of those that go
	c.Overrides = make([]sim.Disturbance, 0, len(from.Overrides))
	for _, d := range from.Overrides {
		line := s.vocabulary.Line(d)
		subject, value, _ := strings.Cut(line, " = ")
		if subject = names.in(subject); has(subject, lost) {
			continue
		}
		if value = withoutNames(names.in(value), lost); value == "" {
			continue
		}
		if renamed := subject + " = " + value; renamed != line {
			var err error
			if d, err = s.vocabulary.ParseLine(renamed); err != nil {
				continue
			}
		}
		c.Overrides = append(c.Overrides, d)
	}
	sim.SortDisturbances(c.Overrides)
	o := &c.Options
	switch letter {
	case "c":
		o.Workload.Clients = len(keep)
	case "n":
		members := slices.DeleteFunc(slices.Clone(keep), func(n int) bool { return n > o.Cluster.Nodes })
		o.Cluster.Nodes, o.Cluster.Spares = len(members), len(keep)-len(members)
		if o.Cluster.InitialLeader > 0 {
			o.Cluster.InitialLeader = slices.Index(keep, o.Cluster.InitialLeader) + 1
		}
		plan := []string{} // not nil: the seed file has the empty list
		for _, members := range o.Cluster.Memberships {
			if members = withoutNames(names.in(members), lost); members != "" {
				plan = append(plan, members)
			}
		}
		o.Cluster.Memberships = plan
		for _, d := range o.Differences() {
			value := names.in(d.Value)
			if value == d.Value || d.Key == "cluster.memberships" {
				continue
			}
			if value = withoutNames(value, lost); value == "" || o.Set(fmt.Sprintf("%s=%s", d.Key, value)) != nil {
				_ = o.Set(d.Key + "=" + d.Default) // the check of the case has the last word
			}
		}
	}
	return &c
}

// renaming gives servers, clients or keys other numbers.
type renaming struct {
	letter byte
	to     func(number int) int
}

// in renames in a text.
func (r renaming) in(text string) string {
	var out []byte
	done := 0 // bytes of text that are in out
	for i := 0; i < len(text); i++ {
		if text[i] != r.letter || i > 0 && inWord(text[i-1]) {
			continue
		}
		end, number := i+1, 0
		for ; end < len(text) && '0' <= text[end] && text[end] <= '9' && number < 1e6; end++ {
			number = 10*number + int(text[end]-'0')
		}
		if end == i+1 || end < len(text) && inWord(text[end]) {
			continue
		}
		out = strconv.AppendInt(append(out, text[done:i+1]...), int64(r.to(number)), 10)
		i, done = end-1, end
	}
	return string(append(out, text[done:]...))
}

// has reports whether a name stands in a text.
func has(text, name string) bool {
	for i := 0; ; i++ {
		at := strings.Index(text[i:], name)
		if at < 0 {
			return false
		}
		i += at
		if end := i + len(name); (i == 0 || !inWord(text[i-1])) && (end == len(text) || !inWord(text[end])) {
			return true
		}
	}
}

func inWord(b byte) bool {
	return '0' <= b && b <= '9' || 'a' <= b && b <= 'z' || 'A' <= b && b <= 'Z' || b == '_'
}

// withoutNames takes a name out of the lists of names in a text; "" if it stands alone somewhere.
func withoutNames(text, name string) string {
	if !has(text, name) {
		return text
	}
	for _, list := range strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(` "[]`, r) }) {
		words := strings.Split(list, ",")
		if !slices.Contains(words, name) {
			continue
		}
		words = slices.DeleteFunc(words, func(w string) bool { return w == name })
		if len(words) == 0 {
			return ""
		}
		text = strings.Replace(text, list, strings.Join(words, ","), 1)
	}
	return text
}
