package cli

import (
	"bytes"
	"testing"

	"raftsim/scenarios"
)

// Errors name the program that the user has started.
func TestErrorsNameTheProgram(t *testing.T) {
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	for want, args := range map[string][]string{
		"banksim: a command is missing: try banksim campaign --seeds 1-200 (see banksim --help)\n":                          nil,
		"banksim: banksim list shows scenarios, disturbances, options, counters, rules or exemptions, not \"everything\"\n": {"list", "everything"},
	} {
		var out, errs bytes.Buffer
		if code := MainOf(cat, Options{Name: "banksim"}, args, &out, &errs); code != ExitUsage || errs.String() != want {
			t.Errorf("exit code %d: %q, want %q", code, errs.String(), want)
		}
	}
}
