package shrink

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/counters"
	"raftsim/internal/run/stage"
	"raftsim/scenarios"
	"raftsim/sim"
)

// optional is a system in which each operation has eight options. Its bug needs some of them, such as "3c": option c of
// operation 3. Operation 9 names no options.
type optional struct {
	scenarios.Protocol
	needs []string
}

const optionalPurpose sim.Purpose = 80

func (optional) Name() string                          { return "optional" }
func (optional) Take(o *scenarios.Options)             { *o = scenarios.Options{} }
func (optional) Counters() []counters.OwnCount         { return nil }
func (o optional) NewWorld() scenarios.World           { return o }
func (optional) Form() string                          { return "options" }
func (optional) Append(dst []byte, v sim.Value) []byte { return append(append(dst, '+'), v.Text...) }
func (optional) Parse(s string) (sim.Value, error)     { return sim.Value{N: 1, Text: s[1:]}, nil }

func (optional) CheckDisturbance(*sim.Vocabulary, sim.Disturbance, *scenarios.Options) error {
	return nil
}

func (o optional) NewVocabulary(...sim.Spec) (*sim.Vocabulary, error) {
	return sim.NewVocabulary(stage.ProcNames(), sim.Spec{
		Purpose: optionalPurpose, Name: "op", Doc: "an operation", Class: sim.ClassOperation, Fields: sim.FieldA | sim.FieldEpoch, Value: o,
		Only: func(_ sim.Value, words []string) sim.Value { return sim.Value{N: 1, Text: strings.Join(words, "")} },
	})
}

func (o optional) Run(_ *sim.Vocabulary, c scenarios.Task) (*contract.Outcome, error) {
	for _, d := range c.Overrides {
		for _, word := range d.Value.Text {
			if l, listens := c.Subjects.(sim.OptionListener); listens && d.Key.Subject().Epoch != 9 {
				l.Chose(d.Key, string(word))
			}
		}
	}
	has := optionsIn(c.Overrides)
	if slices.ContainsFunc(o.needs, func(need string) bool { return !slices.Contains(has, need) }) {
		return new(contract.Outcome), nil
	}
	return &contract.Outcome{Violations: []checker.Violation{{Property: checker.Linearizability, Rule: "not-linearizable"}}}, nil
}

func optionsIn(lines []sim.Disturbance) (all []string) {
	for _, d := range lines {
		for _, word := range d.Value.Text {
			all = append(all, fmt.Sprint(d.Key.Subject().Epoch, string(word)))
		}
	}
	return all
}

func TestOnlyNeededOptionsStay(t *testing.T) {
	for _, c := range []struct {
		needs, left string
		runs        uint64
	}{{"", "", 1}, {"3c", "3c", 14}, {"3c 3h 7c", "3c 3h 7c", 30}, {"9a", "9a 9b 9c 9d 9e 9f 9g 9h", 8}} {
		cat, err := scenarios.NewCatalogue(scenarios.Scenario{Name: "optional", Make: func(uint64) *scenarios.Case { return &scenarios.Case{Options: scenarios.Defaults()} }, Protocol: optional{needs: strings.Fields(c.needs)}})
		if err != nil {
			t.Fatal(err)
		}
		first, err := cat.Case("optional", 1)
		if err != nil {
			t.Fatal(err)
		}
		for n := range uint64(10) {
			key := sim.MakeKey(optionalPurpose, sim.Subject{A: stage.ClientBase + 1, Epoch: n})
			first.Overrides = append(first.Overrides, sim.Disturbance{Key: key, Value: sim.Value{N: 1, Text: "abcdefgh"}})
		}
		s, err := newSearch(t.Context(), &Config{Catalogue: cat, Case: first, Workers: 1})
		if err != nil {
			t.Fatal(err)
		}
		s.best, s.signature = first, "LIN/not-linearizable"
		s.plainerOptions()
		if left := strings.Join(optionsIn(s.best.Overrides), " "); left != c.left || s.runs > c.runs {
			t.Errorf("%+v: %q are left after %d runs", c, left, s.runs)
		}
	}
}
