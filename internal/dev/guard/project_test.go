package guard_test

import (
	"maps"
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
		"internal/engine/":  {"internal/servers", "internal/gotest", "internal/cli/enginecmd", "internal/bundle", "internal/cores/world", "internal/tools/campaign"},
		"internal/servers/": {"internal/gotest", "internal/cli/enginecmd"},
		"internal/gotest":   {"internal/servers", "internal/cli/enginecmd"},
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
