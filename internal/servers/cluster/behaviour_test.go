package cluster

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"raftsim/internal/run/behaviour"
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
	versions := regexp.MustCompile(`(?m)^(behaviour|runtime|revision|search|triggers|drawn-clock) = .*`)
	newest := fmt.Sprint("behaviour = ", behaviour.Newest)
	for assignment, want := range map[string]string{
		"workload.keys=2": newest,
		"run.revision=0":  "revision = 0, " + newest,
		"run.runtime=1":   "runtime = 1, " + newest,
		"run.behaviour=0": "runtime = 2, revision = 2",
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
			if read, err := cat.ParseSeedFile("a.seed", text); err != nil || read.Case.Options.Run != c.Options.Run {
				t.Errorf("with %s, the file reads as another case (%v):\n%s", assignment, err, text)
			}
		}
	}
}

func TestProgramsFollowTheParsedSeedFile(t *testing.T) {
	const file = "-- case.toml --\nversion = 1\nscenario = 'calm'\nseed = 1\nbase = 'calm'\nworkload.application = 'native'\n%s\n-- overrides --\n"
	s := uncompiled(t)
	for keys, want := range map[string]bool{
		"# runtime = 2":                        true,
		"run = { runtime = 2, revision = 2 }":  false,
		"[Run]\r\n'Runtime' = 0x2":             false,
		"run.behaviour = 1":                    false,
		"run = { runtime = 1, behaviour = 3 }": true,
	} {
		s.PreferRuntimeOf(fmt.Sprintf(file, keys))
		if s.HasRuntime1() != want {
			t.Errorf("%q gives runtime 1: %t, want %t", keys, s.HasRuntime1(), want)
		}
	}
	_, err := catalogueOf(t, s).ParseSeedFile("a.seed", fmt.Appendf(nil, file, fmt.Sprint("run.behaviour = ", behaviour.Newest+1)))
	if err == nil || !strings.Contains(err.Error(), "a.seed:7: run.behaviour") || !strings.Contains(err.Error(), "newer simrun") {
		t.Errorf("a newer version gives %v", err)
	}
}
