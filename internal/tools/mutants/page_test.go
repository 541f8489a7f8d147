package mutants_test

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"

	"raftsim/internal/tools/mutants"
	"raftsim/scenarios"
)

var rewrite = flag.Bool("rewrite", false, "write testdata/mutants/README.md anew")

func plantedBugs(t *testing.T) (patches []*mutants.Patch) {
	t.Helper()
	files, err := mutants.Patches(root)
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		p, err := mutants.ReadPatch(file)
		if err != nil {
			t.Fatal(err)
		}
		patches = append(patches, p)
	}
	return patches
}

// rowOf returns the row of a patch in the table of bugs.
func rowOf(p *mutants.Patch) string {
	violates := "`" + strings.Join(p.Judges(), "`, `") + "`"
	in := "`" + strings.ReplaceAll(cmp.Or(p.Scenario, mutants.DefaultScenario), ", ", "`, `") + "`"
	if (p.Test != mutants.Test{}) {
		violates, in = "-", fmt.Sprintf("`%v`", p.Test)
	}
	return fmt.Sprintf("| [%s](%[1]s.patch) | %s%s. | %s | %s |\n", p.Row, strings.ToUpper(p.Title[:1]), p.Title[1:], violates, in)
}

const tableHead = `# Planted bugs

Each patch in this folder plants one bug. A hunt catches it if a run of its scenario breaks a property or rule of its
row, or if its Go test fails. [The manual](../../docs/evidence/planted-bugs.md) explains the method, and [the
scoreboard](scoreboard.md) says which rule finds each bug, and how fast.

Do not edit this page. This command makes it from the headers of the patches:

    go test ./internal/tools/mutants -run TestTableOfBugs -rewrite

| id | bug | violates | in |
|---|---|---|---|
`

// The table of bugs is the one that the headers of the patches give.
func TestTableOfBugsIsCurrent(t *testing.T) {
	const file = root + "/testdata/mutants/README.md"
	want := tableHead
	for _, p := range plantedBugs(t) {
		want += rowOf(p)
	}
	if *rewrite {
		if err := os.WriteFile(file, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if d := gocmp.Diff(want, readText(t, file)); d != "" {
		t.Errorf("run go test ./internal/tools/mutants -run TestTableOfBugs -rewrite (-patches +table):\n%s", d)
	}
}

// sourceOf returns the row of a patch in the page's table of sources.
func sourceOf(p *mutants.Patch) string {
	switch {
	case strings.Contains(p.Source, "simrun mutants --auto"):
		return "`simrun mutants --auto`"
	case strings.HasPrefix(p.Source, "planted here"):
		return "made up for this project"
	case strings.HasPrefix(p.Source, "this project"):
		return "an earlier version of this project"
	}
	return "a report about another implementation, or the literature"
}

// showsIn returns the row of a patch in the page's table of how bugs show.
func showsIn(p *mutants.Patch) string {
	isStory := func(s scenarios.Scenario) bool { return s.Story && s.Name == p.Scenario }
	switch {
	case p.Test != mutants.Test{}:
		return "only in a Go test"
	case slices.ContainsFunc(scenarios.Builtin(), isStory):
		return "in a [story](../raft/scenarios.md), which is a prepared case"
	}
	return "in random runs"
}

var countRow = regexp.MustCompile(`(?m)^\| ([^|]+) \| (\d+) \|$`)

// The counts on the page are those of the patches.
func TestPageCountsThePatches(t *testing.T) {
	page, patches := readText(t, pageFile), plantedBugs(t)
	counts := make(map[string]int)
	for _, p := range patches {
		counts[sourceOf(p)]++
		counts[showsIn(p)]++
	}
	if said := fmt.Sprintf("has %d patches", len(patches)); !strings.Contains(page, said) {
		t.Errorf("the page must say %q", said)
	}
	got := make(map[string]int)
	for _, m := range countRow.FindAllStringSubmatch(page, -1) {
		got[m[1]], _ = strconv.Atoi(m[2])
	}
	if d := gocmp.Diff(counts, got); d != "" {
		t.Errorf("(-patches +page):\n%s", d)
	}
}
