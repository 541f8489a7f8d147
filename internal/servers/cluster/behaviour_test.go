package cluster

import (
	"fmt"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"raftsim/internal/run/seedflags"
	"raftsim/internal/servers/programs"
	"raftsim/scenarios"
)

// uncompiled returns a system that reads and writes seed files, and makes no runs.
func uncompiled(t *testing.T) *System {
	t.Helper()
	set, err := programs.Open("../../../scenarios/hosted/examples/hashicorp/http.toml", nil)
	if err != nil {
		t.Fatal(err)
	}
	return NewSystem(set)
}

func TestNewSeedFileHasOneLineForItsBehaviour(t *testing.T) {
	cat := catalogueOf(t, uncompiled(t))
	versions := regexp.MustCompile(`(?m)^(behaviour|runtime|revision|fixed_clock|outer_godebug|search|triggers|drawn-clock) = .*`)
	newest := fmt.Sprint("behaviour = ", seedflags.NewestBehaviour)
	for assignment, want := range map[string]string{
		"workload.keys=2":        newest,
		"run.revision=0":         "outer_godebug = false, revision = 0, " + newest,
		"run.fixed_clock=true":   "fixed_clock = true, " + newest,
		"run.outer_godebug=true": "outer_godebug = true, " + newest,
		"run.runtime=1":          "runtime = 1, " + newest,
		"run.behaviour=0":        "fixed_clock = false, runtime = 2, revision = 2",
	} {
		drawn, err := cat.Case("mixed", 1)
		if err != nil || drawn.Options.Set(assignment) != nil {
			t.Fatal(assignment, err)
		}
		for _, c := range []*scenarios.Case{drawn, drawn.Explicit(nil)} {
			text, err := cat.FormatSeedFile(&scenarios.SeedFile{Case: c})
			if got := strings.Join(versions.FindAllString(string(text), -1), ", "); err != nil || got != want {
				t.Errorf("with %s, the file has %q, want %q (%v)", assignment, got, want, err)
			}
			if read, err := cat.ParseSeedFile("a.seed", text); err != nil || !reflect.DeepEqual(read.Case.Options.Run, c.Options.Run) {
				t.Errorf("with %s, the file reads as another case (%v):\n%s", assignment, err, text)
			}
		}
	}
}

func TestOlderVersionsImplyOptions(t *testing.T) {
	const file = "-- case.toml --\nversion = 1\nscenario = 'calm'\nseed = 1\nbase = 'calm'\nworkload.application = 'native'\n%s\n-- overrides --\n"
	cat := catalogueOf(t, uncompiled(t))
	type options struct{ fixedClock, outerGodebug bool }
	for keys, want := range map[string]options{
		"# runtime = 2":                              {},
		"[Run]\r\n'Runtime' = 0x2":                   {fixedClock: true, outerGodebug: true},
		"run = { runtime = 2, revision = 2 }":        {fixedClock: true},
		"run = { runtime = 2, fixed_clock = false }": {outerGodebug: true},
		"run.behaviour = 1":                          {},
	} {
		read, err := cat.ParseSeedFile("a.seed", fmt.Appendf(nil, file, keys))
		if err != nil {
			t.Fatal(err)
		}
		r := read.Case.Options.Run
		if got := (options{fixedClock: r.FixedClock, outerGodebug: r.OuterGodebug}); got != want {
			t.Errorf("%q gives %+v, want %+v", keys, got, want)
		}
	}
	_, err := cat.ParseSeedFile("a.seed", fmt.Appendf(nil, file, fmt.Sprint("run.behaviour = ", seedflags.NewestBehaviour+1)))
	if err == nil || !strings.Contains(err.Error(), "a.seed:7: run.behaviour") || !strings.Contains(err.Error(), "newer simrun") {
		t.Errorf("a newer version gives %v", err)
	}
}
