package scenarios

import (
	"slices"
	"strings"
	"testing"

	"raftsim/internal/dev/testlevel"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

func TestBuiltinNames(t *testing.T) {
	cat := builtin(t)
	want := []string{"calm", "partitions", "crashes", "mixed", "routing", "membership", "clocks", "damage", "register", "epaxos", "sdpaxos", "locks", "harsh", "limits", "harm"}
	if got := cat.Names(false); !slices.Equal(got, want) {
		t.Errorf("within the contract: %v, want %v", got, want)
	}
	if got := cat.Names(true); !slices.Equal(got, append(want, "long-faults", "canary")) {
		t.Errorf("all: %v", got)
	}
	for _, s := range cat.Scenarios() {
		if s.Doc == "" || strings.ContainsAny(s.Name, " \t\"") {
			t.Errorf("scenario %q: %q", s.Name, s.Doc)
		}
	}
}

// known is how errors list the scenarios.
const known = "calm, partitions, crashes, mixed, routing, membership, clocks, damage, register, epaxos, sdpaxos, locks, harsh, limits, harm, long-faults, canary, and stories like case-1-commit"

func TestUnknownScenarios(t *testing.T) {
	cat := builtin(t)
	for _, tc := range []struct{ name, want string }{
		{"mixd", `unknown scenario "mixd": did you mean "mixed"?`},
		{"crash", `unknown scenario "crash": did you mean "crashes"?`},
		{"Calm", `unknown scenario "Calm": did you mean "calm"?`},
		{"", `unknown scenario "": known are ` + known},
		{"thunderstorm", `unknown scenario "thunderstorm": known are ` + known},
	} {
		_, lookup := cat.Lookup(tc.name)
		_, vocabulary := cat.Vocabulary(tc.name)
		_, made := cat.Case(tc.name, 1)
		_, ran := NewRunner(cat).Run(&Case{Scenario: tc.name, Options: Defaults()}, RunOptions{})
		for _, err := range []error{lookup, vocabulary, made, ran} {
			if err == nil || err.Error() != tc.want {
				t.Errorf("%q: %v, want %s", tc.name, err, tc.want)
			}
		}
	}
}

func TestWrongCatalogues(t *testing.T) {
	make := func(uint64) *Case { return &Case{Options: Defaults()} }
	own := sim.Spec{Purpose: 128, Name: "own", Value: sim.FlagFormat{}}
	for _, tc := range []struct {
		what      string
		scenarios []Scenario
		want      string // part of the error
	}{
		{"nothing", nil, "a catalogue needs at least one scenario"},
		{"no name", []Scenario{{Make: make}}, "needs a name"},
		{"two words", []Scenario{{Name: "my own", Make: make}}, `scenario 1: name "my own" must be one word of letters, digits, '-', '_' and '.'`},
		{"a path", []Scenario{{Name: "a/b", Make: make}}, `name "a/b" must be one word`},
		{"an empty application", []Scenario{{Name: "a", Make: make, Application: &workload.Custom{}}}, `scenario "a": the application needs an AppName`},
		{"no application", []Scenario{{Name: "a", Make: make, Application: (*workload.Custom)(nil)}}, `scenario "a": the application is a nil *workload.Custom`},
		{"no Make", []Scenario{{Name: "a"}}, "needs a name and Make"},
		{"twice", []Scenario{{Name: "a", Make: make}, {Name: "b", Make: make}, {Name: "a", Make: make}}, `"a" appears twice`},
		{"a core of Raft for what is no Raft", []Scenario{{Name: "a", Make: make, Protocol: registerProtocol{}, Application: workload.KV{}}}, "must not have an Application or NewCore"},
		{"a purpose twice", []Scenario{{Name: "a", Make: make, Purposes: []sim.Spec{own, own}}}, "declared"},
		{"the name of a purpose of the house", []Scenario{{Name: "a", Make: make, Purposes: []sim.Spec{{Purpose: 128, Name: "late", Value: sim.FlagFormat{}}}}}, `"late"`},
	} {
		if _, err := NewCatalogue(tc.scenarios...); err == nil || !strings.Contains(err.Error(), tc.want) {
			t.Errorf("%s: %v, want %q in it", tc.what, err, tc.want)
		}
	}
	if _, err := NewCatalogue(Scenario{Name: "a", Make: make, Purposes: []sim.Spec{own}}); err != nil {
		t.Error(err)
	}
}

// A Make that panics, or returns nothing, is named.
func TestMakeThatFails(t *testing.T) {
	cat, err := NewCatalogue(
		Scenario{Name: "panics", Make: func(uint64) *Case { panic("not today") }}, Scenario{Name: "empty", Make: func(uint64) *Case { return nil }},
		Scenario{Name: "calm", Make: makeCalm}, Scenario{Name: "mixed", Make: MakeMixed, Application: workload.Lock{}},
	)
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{
		"panics": `scenario "panics", seed 7: function Make panicked: not today`, "empty": `scenario "empty", seed 7: function Make returned no case`,
	} {
		if c, err := cat.Case(name, 7); c != nil || err == nil || err.Error() != want {
			t.Errorf("%v, %v; want %s", c, err, want)
		}
	}
	for name, want := range map[string]bool{"panics": false, "calm": true, "mixed": false, "none": false} {
		if cat.IsBuiltin(name) != want {
			t.Errorf("%s is of the house: %v", name, !want)
		}
	}
}

// A case is a function of its seed, differs from seed to seed, and can be run as the options say.
func TestCasesOfSeeds(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	t.Parallel()
	cat := builtin(t)
	for _, name := range cat.Names(true) {
		v, err := cat.Vocabulary(name)
		if err != nil {
			t.Fatal(err)
		}
		texts := make(map[string]uint64)
		sizes := make(map[int]bool)
		seeds := few(300, 30)
		if name == "mixed" { // most themes have at least three servers
			seeds *= 4
		}
		for seed := range seeds {
			c := mustCase(t, cat, name, seed)
			if c.Scenario != name || c.Seed != seed || c.Options.Validate() != nil {
				t.Fatalf("%s %d: %+v", name, seed, c)
			}
			text, err := (&SeedFile{Case: c}).Format(v)
			if err != nil {
				t.Fatal(err)
			}
			again, err := (&SeedFile{Case: mustCase(t, cat, name, seed)}).Format(v)
			if err != nil || string(again) != string(text) {
				t.Fatalf("%s %d: made twice, it differs", name, seed)
			}
			body, _, _ := strings.Cut(string(text[strings.Index(string(text), "[cluster]"):]), "-- overrides")
			if other, same := texts[body]; same {
				t.Errorf("%s: seeds %d and %d have the same options", name, other, seed)
			}
			texts[body] = seed
			sizes[c.Options.Cluster.Nodes] = true
		}
		if least := int(few(7, 4)); len(sizes) < least && name != "canary" && name != "membership" && name != "harm" && name != "long-faults" {
			t.Errorf("%s: %d sizes of clusters, want %d", name, len(sizes), least)
		}
	}
}

// A campaign with the scenarios harm and membership does not make the same cases twice.
func TestHarmHasItsOwnMemberships(t *testing.T) {
	cat := builtin(t)
	contested := 0
	for seed := uint64(0); seed < 100; seed++ {
		h, m := mustCase(t, cat, "harm", seed), mustCase(t, cat, "membership", seed)
		if h.Options.Faults.AskLeaders.Chance.Zero() {
			continue
		}
		contested++
		if h.Base == m.Base {
			t.Errorf("seed %d: harm has the random faults of membership", seed)
		}
	}
	if contested < 10 {
		t.Errorf("the membership changes in %d of 100 cases of harm", contested)
	}
}

// The canary scenario always breaks a rule, with a stable signature. Tests of the handling of
// failures use it.
func TestCanarySings(t *testing.T) {
	cat := builtin(t)
	r := NewRunner(cat)
	for seed := uint64(1); seed <= 12; seed++ {
		res, err := r.Run(mustCase(t, cat, "canary", seed), RunOptions{})
		if err != nil || res.Verdict != Violation {
			t.Errorf("seed %d: %v, %v", seed, res.Verdict, err)
		}
	}
}
