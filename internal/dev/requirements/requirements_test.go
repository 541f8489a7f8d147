package requirements

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const goodTable = `Some text.

| id | demanded | scenario | happens | judge | broken by |
|---|---|---|---|---|---|
| A1 | Members come and go. | ` + "`mixed cluster.nodes=5` | `joined`, `forwards` (calm) | `LIVE/no-progress` | `R10`" + ` |
| C9.3 | Profiles. | - | - | ` + "`go test ./raft -run TestProfiles` | `B01`" + ` |
`

func TestRequirementsAreRead(t *testing.T) {
	got, err := parseRequirements("x.md", goodTable)
	if err != nil {
		t.Fatal(err)
	}
	want := []Requirement{
		{
			Line: 5, ID: "A1", Demand: "Members come and go.", Scenario: "mixed", Set: []string{"cluster.nodes=5"},
			Counts: []Happening{{"joined", false}, {"forwards", true}}, Judge: Judge{Signature: "LIVE/no-progress"}, Patch: "R10",
		},
		{Line: 6, ID: "C9.3", Demand: "Profiles.", Judge: Judge{Test: Test{"./raft", "TestProfiles"}}, Patch: "B01"},
	}
	if d := cmp.Diff(want, got); d != "" {
		t.Error(d)
	}
}

// An invalid row is refused with its line.
func TestRequirementsAreStrict(t *testing.T) {
	for _, tc := range []struct{ old, new, want string }{
		{"| A1 |", "| a1 |", `x.md:5: id "a1": must be a capital letter and a number, like A1 or C9.3`},
		{"| A1 |", "| C9.3 |", "x.md:6: C9.3 comes after C9.3: each id must stand once, in order"},
		{"| A1 |", "| C10 |", "x.md:6: C9.3 comes after C10: each id must stand once, in order"},
		{"| A1 |", "| D1 |", "x.md:6: C9.3 comes after D1: each id must stand once, in order"},
		{"Members come and go.", "", "x.md:5: A1 has no demand"},
		{"`mixed cluster.nodes=5`", "`mixt`", `x.md:5: unknown scenario "mixt": did you mean "mixed"?`},
		{"`mixed cluster.nodes=5`", "mixed", "x.md:5: scenario \"mixed\": must be `SCENARIO` or"},
		{"cluster.nodes", "cluster.node", `x.md:5: --set cluster.node=5: unknown option`},
		{"nodes=5", "nodes=five", "x.md:5: --set cluster.nodes=five: cluster.nodes: must be "},
		{"nodes=5", "nodes=0", `x.md:5: with --set, scenario "mixed" of seed 1 is invalid: cluster.nodes`},
		{"`mixed cluster.nodes=5`", "-", "x.md:5: A1 needs both a scenario and counters, or neither"},
		{"`mixed cluster.nodes=5` | `joined`, `forwards` (calm)", "- | -", "x.md:5: A1 has no scenario in which LIVE/no-progress could check"},
		{"`joined`, `forwards` (calm)", "`joined` and `forwards`", "x.md:5: happens "},
		{"LIVE/no-progress", "LIFE/no-progress", `x.md:5: judge "LIFE/no-progress": must be`},
		{"LIVE/no-progress", "LIVE", `x.md:5: judge "LIVE": must be`},
		{"-run TestProfiles", "", `x.md:6: judge "go test ./raft ": must be`},
		{"`R10`", "R10", `x.md:5: broken by "R10": must be the name of a patch in testdata/mutants`},
		{"`R10` |", "`R10`", "x.md:5: a row must have 6 cells between bars"},
		{"| `R10` |", "|", "x.md:5: a row must have 6 cells between bars"},
		{"| demanded |", "| asked |", "x.md:3: a table begins with the header"},
		{"|---|---|---|---|---|---|\n", "", "x.md:4: a line of bars and dashes must follow the header"},
		{"| C9.3 |", "\n| C9.3 |", "x.md:7: a table begins with the header"},
		{goodTable, "text\n", "x.md: it has no row"},
	} {
		if !strings.Contains(goodTable, tc.old) {
			t.Fatalf("%s: nothing to replace", tc.old)
		}
		_, err := parseRequirements("x.md", strings.Replace(goodTable, tc.old, tc.new, 1))
		if err == nil || !strings.HasPrefix(err.Error(), tc.want) {
			t.Errorf("%q: got %v\nwant %s", tc.new, err, tc.want)
		}
	}
	if _, err := Read(t.TempDir()); err == nil {
		t.Error("a table that is not there was read")
	}
}
