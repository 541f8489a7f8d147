package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/servers/programs"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/explain"
	"raftsim/scenarios"
)

func withStates(t *testing.T, name string) *subject {
	s := must(selectSuites([]string{name}))[0]
	s.states = true
	return must(s.open(t.Context(), s.bugs[0]))
}

// The seeds have holds in gaps, pauses at places, and replaced members.
func TestReportsMoveNoRun(t *testing.T) {
	enterRoot(t)
	for _, name := range testlevel.Cases(1, []string{"members/none", "classic/none", "leases/none"}) {
		silent, reporting := openBug(t, name), withStates(t, name)
		for seed := range uint64(testlevel.Size(2, 30)) {
			want, got := must(silent.runCheaply(seed+1, false)).result, must(reporting.runCheaply(seed+1, false)).result
			if got.Steps != want.Steps || got.Virtual != want.Virtual || got.Verdict != want.Verdict || got.Evidence.States.Commits == 0 {
				t.Errorf("%s, seed %d: %v after %d steps with %+v, and %v after %d steps without reports",
					name, seed+1, got.Violations, got.Steps, got.Evidence.States, want.Violations, want.Steps)
			}
		}
	}
}

func TestAReportedStateShowsTheBugItself(t *testing.T) {
	enterRoot(t)
	for name, want := range map[string][]string{
		"classic/vote":        {"ES/vote-forgotten", "seen at the start in main.(*server).watch (states.go:", "votes for n", "is killed"},
		"classic/truncate":    {"DUR/entry-of-term-removed", "seen at the unlock in main.(*server).step (server.go:", " removes ", " leads "},
		"members/earlychange": {"CFG/two-changes-at-once", "before it has committed its change of {n1 n2 n3"},
	} {
		server := withStates(t, name)
		file := must(campaign.Read(server.catalogue, filepath.Join(benchData, "cases", name+".seed")))
		var text strings.Builder
		must(explain.Explain(server.catalogue, file.Case, want[0])).Write(&text, explain.TextOptions{})
		words := strings.Join(strings.Fields(strings.ReplaceAll(text.String(), "|", "")), " ")
		if slices.ContainsFunc(want, func(part string) bool { return !strings.Contains(words, part) }) {
			t.Errorf("%s: want %q in\n%s", name, want, &text)
		}
	}
}

// Beside its Raft, each server gets a second one, which leads alone. With the variant "one", all of those are in one group.
func TestRealServersHaveGroups(t *testing.T) {
	const second = `group := s.name
		if *variant == "one" { group = "all" }
		alone := func() raftstate.State { return raftstate.State{Term: 1, Vote: s.name, Leader: true, Voters: []string{s.name}} }
		r := raftstate.Watch(nil, s.name, alone, raftstate.Group(group))
		r.Stored()
		r.Report()
		watched = raftstate.Watch(`
	open := editedClassic(t, [3]string{"states.go", "watched = raftstate.Watch(", second})
	if r := must(open().runCheaply(1, false)); len(r.violations) > 0 || r.result.Evidence.States.Commits == 0 {
		t.Errorf("%v with %+v", r.violations, r.result.Evidence.States)
	}
	found := must(open("-variant=one").runCheaply(1, false)).result.Violations
	if len(found) == 0 || !strings.Contains(found[0].Detail, `in the group "all": term 1: n`) || found[0].Rule != "two-leaders-in-term" {
		t.Errorf("two leaders in one group give %v", found)
	}
}

// editedClassic takes a file, a text in it and its replacement for each edit. The result builds that server, with reports.
func editedClassic(t *testing.T, edits ...[3]string) func(args ...string) *subject {
	folder := copyOfClassic(t)
	simclient := must(filepath.Abs("scenarios/hosted/simclient"))
	for _, edit := range append(edits, [3]string{"go.mod", "../../../../../scenarios/hosted/simclient", simclient}) {
		name := filepath.Join(folder, edit[0])
		must(0, os.WriteFile(name, []byte(strings.Replace(string(must(os.ReadFile(name))), edit[1], edit[2], 1)), 0o644))
	}
	return func(args ...string) *subject {
		return must(buildSubject(t.Context(), must(programs.LoadFile(filepath.Join(folder, "states.toml"))), args...))
	}
}

// The bug selfcount becomes a correct Raft that stores later, if its leader commits only what its own disk has.
func TestALeaderMayStoreLater(t *testing.T) {
	open := editedClassic(t, [][3]string{
		{"server.go", "type server struct {", "type server struct { synced struct{ term, index int }"},
		{"leader.go", "if s.majority(func(id string) bool { return s.progressOf(id).match", "if s.isSynced(i) && s.majority(func(id string) bool { return s.progressOf(id).match"},
		{"disk.go", "write := reportStoring()", "write, term := reportStoring(), s.term"},
		{"disk.go", "write.end()\n\t}()\n}", `write.end(); s.mu.Lock(); defer s.mu.Unlock()
			if s.role == leader && s.term == term { s.synced.term, s.synced.index = term, r.At; s.advance() } }() }
			func (s *server) isSynced(i int) bool { return *variant == "hasty" || s.synced.term == s.term && i <= s.synced.index }`},
	}...)
	hasty, correct := open("-bug=selfcount", "-variant=hasty"), open("-bug=selfcount", "-variant=")
	c := must(campaign.Read(hasty.catalogue, filepath.Join(benchData, "cases", "reported", "selfcount.seed"))).Case
	if got := signaturesOf(must(hasty.run(c, scenarios.RunOptions{NoRemarks: true}))); !strings.HasPrefix(got, "LC/commit-without-quorum") {
		t.Errorf("a leader that counts its own copy too early gives %q", got)
	}
	runs := []*trial{must(correct.run(c, scenarios.RunOptions{NoRemarks: true}))}
	for seed := range uint64(testlevel.Size(1, 30)) {
		runs = append(runs, must(correct.runCheaply(seed+1, false)))
	}
	for i, r := range runs {
		if len(r.violations) > 0 || r.result.Evidence.States.Commits == 0 {
			t.Errorf("run %d: %v with %+v", i, r.violations, r.result.Evidence.States)
		}
	}
}
