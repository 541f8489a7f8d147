package names

import (
	"slices"
	"strings"
	"testing"

	"raftsim/checker"
)

func TestAListedStackCoversOnlyTheClosestPath(t *testing.T) {
	const listed = "a.write < a.put < a.main.func1"
	for _, c := range []struct {
		seen, other string
		isCovered   bool
	}{
		{listed, "a.write < a.put", true},
		{listed + " < a.counted.func1", "", true},
		{"a.write < a.put < a.timed < a.main.func1", "", true},
		{"a.write < a.put < a.main.func2", "", true},
		{"a.write < a.put", "", true},
		{"a.write < a.put.func < a.main.func1", "", true},
		{"a.write < a.put < a.batch < a.main.func1", listed, false},
		{"a.write < a.put < a.main.func2", listed, false},
		{listed + " < a.one", listed + " < a.two", false},
		{"a.write < a.put#2 < a.main.func1", "", false},
		{"a.write < a.save < a.main.func1", "", false},
		{"a.write < a.main.func1", "", false},
		{"a.flush < " + listed, "", false},
	} {
		const finding = RuleMissingSync + ": the write in a.write, called by a.put"
		e := Entry{Finding: finding, Version: Version, Callers: []string{listed}}
		v := checker.Violation{MissingSync: checker.MissingSync{Identity: finding}, Callers: c.seen, OtherCallers: c.other}
		if got := e.Covers(v); got != c.isCovered {
			t.Errorf("%s, beside %q: covered is %t", c.seen, c.other, got)
		}
	}
}

// program has the direct callees of each function.
type program map[string][]string

func (p program) Callees(function string) []string { return p[function] }

func (p program) FunctionNames(word string) (all []string) {
	for name := range p {
		if strings.Contains(name, word) {
			all = append(all, name)
		}
	}
	return all
}

func TestTheCodeShowsOtherPaths(t *testing.T) {
	const put = "x.org/a.(*DB).put"
	p := program{put: nil, "x.org/a.batch": {put}, "x.org/a.serve.func1": {put, "x.org/a.batch"}, "x.org/a.serve.func2": {"x.org/a.batch"}}
	got := JoinStacks("", Stack{"a.DB.put", "a.batch", "a.serve.func"}.OtherPaths(p)...)
	if want := "a.DB.put < a.serve.func"; got != want {
		t.Errorf("got:\n%s", got)
	}
}

func TestAStackTellsPackagesAndCallsApart(t *testing.T) {
	p := program{"x.org/users.(*Store).Save": nil, "x.org/one/log.Append": nil, "x.org/two/log.Append": nil}
	got := StackOf([]Frame{
		{Function: "x.org/one/log.Append", Call: 1}, {Function: "x.org/users.(*Store).Save", Call: 2},
		{Function: "main.main.func3", Call: 2}, {Function: "main.logged.func1", Call: 1, IsIndirect: true},
	}, p)
	if want := "x.org/one/log.Append < users.Store.Save#2 < main.main.func#2 < main.logged.func1"; got.String() != want {
		t.Errorf("got %s", got)
	}
}

func TestAnEntryFollowsOnlyFunctionsThatAreGone(t *testing.T) {
	const before, after = RuleMissingSync + ": the write in a.put, called by a.serve", RuleMissingSync + ": the write in a.save, called by a.serve"
	e := Entry{Finding: before, Version: Version, Limits: Limits{
		Symptoms: []string{"a lost write"}, Callers: []string{"a.put < a.serve < a.logged.func1 < a.main", "a.put#2 < a.serve"},
	}}
	v := checker.Violation{MissingSync: checker.MissingSync{Identity: after, Symptom: "a lost write"}, Callers: "a.save < a.serve < a.main"}
	gone := e.Gone([]Program{program{"a.save": nil, "a.serve": nil, "a.main": nil}})
	changed, change := e.Renamed(gone, v)
	if change != "a.logged is gone, and a.put is now a.save" || changed.Finding != after || !slices.Contains(changed.Callers, "a.save#2 < a.serve") {
		t.Errorf("%s: %+v", change, changed)
	}
	if _, change := e.Renamed([]string{"a.logged"}, v); change != "" {
		t.Errorf("a.put is still there, but %s", change)
	}
	v.MissingSync.Symptom = "a wrong value"
	if _, change := e.Renamed(gone, v); change != "" {
		t.Errorf("the harm is new, but %s", change)
	}
}
