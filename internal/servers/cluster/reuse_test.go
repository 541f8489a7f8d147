//go:build linux && amd64

package cluster

import (
	"errors"
	"reflect"
	"strings"
	"testing"

	"raftsim/internal/check/evidence"
	"raftsim/internal/dev/testlevel"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/machinecopy"
	"raftsim/scenarios"
)

func TestUpgradeIsBuiltAtItsFirstUse(t *testing.T) {
	testlevel.Costly(t, "builds programs")
	open := func(text string, defers bool) *System {
		s := systemFor(mustParse(t, text))
		if defers {
			s.DeferUpgrades()
		}
		if err := s.Compile(t.Context()); err != nil {
			t.Fatal(err)
		}
		return s
	}
	whole, late := open(testFile, false), open(testFile, true)
	for _, line := range []string{"", "upgrade #0 = at 400ms for 10ms forward"} {
		if got, want := play(t, late, line), play(t, whole, line); got.Digest != want.Digest || got.record.Build != whole.Build() {
			t.Errorf("%q has another run, or the build %s and not %s", line, got.record.Build, whole.Build())
		}
	}
	broken := open(strings.Replace(testFile, `tags = ["second"]`, `package = "./missing"`, 1), true)
	play(t, broken).ends(t, "", "")
	if err := broken.PrepareRun(broken.makeCalm(1)); err != nil {
		t.Errorf("a case without faults builds the upgrade: %v", err)
	}
	calm, _ := catalogueOf(t, broken).Case("calm", 1)
	_, _, err := scenarios.NewRunner(catalogueOf(t, broken)).Record(calm, machinecopy.NewCollector(machinecopy.Moment{}).Events, nil)
	if err != nil {
		t.Errorf("an export builds the upgrade: %v", err)
	}
	for seed := uint64(1); seed <= 10 && err == nil; seed++ { // only some seeds choose upgrades
		mixed, _ := catalogueOf(t, broken).Case("mixed", seed)
		err = broken.PrepareRun(mixed)
	}
	if err == nil || !strings.Contains(err.Error(), "missing") {
		t.Errorf("got %v for an upgrade that does not build", err)
	}
}

func TestControlIsRemembered(t *testing.T) {
	testlevel.Costly(t, "builds programs")
	compile := func() *System {
		s := systemFor(mustParse(t, testFile))
		if err := s.Compile(t.Context()); err != nil {
			t.Fatal(err)
		}
		return s
	}
	s, others := compile(), []*System{compile(), compile(), compile(), compile()}
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	refuse := func() (*scenarios.Result, error) { return nil, errors.New("a further run") }
	s.ControlResult(func() (*scenarios.Result, error) { return &scenarios.Result{Verdict: scenarios.Inconclusive}, nil })
	first, err := s.ControlResult(func() (*scenarios.Result, error) {
		return scenarios.NewRunner(catalogueOf(t, s)).Run(s.ControlCase(), scenarios.RunOptions{})
	})
	if err != nil || JudgeControl(first).Result != evidence.Noticed {
		t.Fatalf("got %v, %v", first, err)
	}
	if again, err := s.ControlResult(refuse); err != nil || !reflect.DeepEqual(again, first) {
		t.Errorf("the result is not remembered: %v", err)
	}
	for name, change := range map[string]func(*System){
		"programs":  func(s *System) { giveServers(s, &native.Binary{}, &native.Binary{}) },
		"arguments": func(s *System) { s.ServerArgs = []string{"no-sync"} },
		"file":      func(s *System) { s.File.Timeout++ },
		"coverage":  func(s *System) { s.Cover("") },
	} {
		other := others[0]
		others = others[1:]
		change(other)
		if _, err := other.ControlResult(refuse); err == nil {
			t.Errorf("the result survives a change of the %s", name)
		}
	}
}
