package main

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"raftsim/scenarios"
)

var rewrite = flag.Bool("rewrite", false, "write testdata/mutants/README.md anew")

func plantedBugs(t *testing.T) []*patch {
	t.Helper()
	patches, err := allPatches(root)
	if err != nil {
		t.Fatal(err)
	}
	return patches
}

// rowOf returns the row of a patch in the table of bugs.
func rowOf(p *patch) string {
	violates, in := "`"+strings.Join(p.violates, "`, `")+"`", p.scenario
	if len(p.violates) == 0 {
		violates, in = "-", p.test.String()
	}
	caught := "yes"
	if p.missed != "" {
		caught = "**no**: " + p.missed
	}
	return fmt.Sprintf("| [%s](%[1]s.patch) | %s%s. | %s | `%s` | %s |\n", p.name, strings.ToUpper(p.title[:1]), p.title[1:], violates, in, caught)
}

const tableHead = `# Planted bugs

Each patch in this folder plants one bug. A hunt catches it if a run of its scenario breaks a property or rule of its
row, or if its Go test fails. [The manual](../../docs/evidence/planted-bugs.md) has the command that checks the last column.

Do not edit this page. This command makes it from the headers of the patches:

    go test ./internal/dev/mutants -run TestTableOfBugs -rewrite

| id | bug | violates | in | caught |
|---|---|---|---|---|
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
	if d := cmp.Diff(want, readText(t, file)); d != "" {
		t.Errorf("run go test ./internal/dev/mutants -run TestTableOfBugs -rewrite (-patches +table):\n%s", d)
	}
}

// sourceOf returns the row of a patch in the page's table of sources.
func sourceOf(p *patch) string {
	switch {
	case strings.Contains(p.source, "a mechanical change"):
		return "a mechanical change of the source, such as a negated condition"
	case strings.HasPrefix(p.source, "planted here"):
		return "made up for this project"
	case strings.HasPrefix(p.source, "this project"):
		return "an earlier version of this project"
	}
	return "a report about another implementation, or the literature"
}

// showsIn returns the row of a patch in the page's table of how bugs show.
func showsIn(p *patch) string {
	isStory := func(s scenarios.Scenario) bool { return s.Story && s.Name == p.scenario }
	switch {
	case len(p.violates) == 0:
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
	hunts, err := huntsOfPatches(root, nil)
	if err != nil {
		t.Fatal(err)
	}
	if said := fmt.Sprintf("catch %d of the %d bugs", len(hunts), len(patches)); !strings.Contains(page, said) {
		t.Errorf("the page must say %q", said)
	}
	got := make(map[string]int)
	for _, m := range countRow.FindAllStringSubmatch(page, -1) {
		got[m[1]], _ = strconv.Atoi(m[2])
	}
	if d := cmp.Diff(counts, got); d != "" {
		t.Errorf("(-patches +page):\n%s", d)
	}
}
