package guard_test

import (
	"bytes"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"testing"

	"raftsim/internal/dev/guard"
)

// TestProjectIsDeterministic checks every deterministic package of the project.
func TestProjectIsDeterministic(t *testing.T) {
	patterns, rules := guard.Project()
	found, err := guard.Check("../../..", patterns, rules)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range found {
		t.Error(f)
	}
}

// No chain of permitted imports leads from a lower layer to a higher one.
func TestLayersOfTheProject(t *testing.T) {
	_, rules := guard.Project()
	for from, forbidden := range map[string][]string{
		"internal/engine/":  {"internal/servers", "internal/gotest", "internal/command", "internal/bundle", "internal/cores/world", "internal/tools/campaign"},
		"internal/servers/": {"internal/gotest", "internal/command"},
		"internal/gotest":   {"internal/servers", "internal/command"},
		"cmd/simrun/cli":    {"internal/servers", "internal/gotest", "internal/engine/native", "internal/engine/build"},
		"cmd/":              {"internal/dev"},
		"scenarios":         {"internal/dev"},
	} {
		reached := slices.DeleteFunc(slices.Sorted(maps.Keys(rules.Layers)), func(name string) bool { return !strings.HasPrefix(name, from) })
		if len(reached) == 0 {
			t.Errorf("no package begins with %s", from)
		}
		for i := 0; i < len(reached); i++ {
			for _, next := range rules.Layers[reached[i]] {
				if slices.ContainsFunc(forbidden, func(folder string) bool { return strings.HasPrefix(next, folder) }) {
					t.Errorf("%s may reach %s, through %s", from, next, reached[i])
				} else if !slices.Contains(reached, next) {
					reached = append(reached, next)
				}
			}
		}
	}
}

// These folders were each one crowded package. No package in them may grow back to that size.
func TestSplitPackagesStaySmall(t *testing.T) {
	const mostLines = 6000
	for _, folder := range []string{
		"cmd/simrun/cli", "internal/cli",
		"internal/cores/watch",
		"internal/servers/cluster", "internal/servers/exits", "internal/servers/experiments", "internal/servers/programs", "internal/servers/setups",
		"internal/servers/workload", "internal/servers/bulk", "internal/servers/history", "internal/servers/judge", "internal/servers/workplan",
	} {
		lines := map[string]int{} // by package
		tree := os.DirFS("../../..")
		err := fs.WalkDir(tree, folder, func(name string, _ fs.DirEntry, err error) error {
			isSource := path.Ext(name) == ".go" && !strings.HasSuffix(name, "_test.go") && !strings.Contains(name, "/testdata/")
			if err != nil || !isSource {
				return err
			}
			text, err := fs.ReadFile(tree, name)
			lines[path.Dir(name)] += bytes.Count(text, []byte("\n"))
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
		for name, n := range lines {
			if n > mostLines {
				t.Errorf("%s has %d lines of source, and may have %d: move one of its jobs into a new package", name, n, mostLines)
			}
		}
	}
}
