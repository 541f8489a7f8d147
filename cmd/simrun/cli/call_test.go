package cli

import (
	"bytes"
	"testing"

	"raftsim/scenarios"
)

// The commands in reports begin with all that the program needs.
func TestCommandsNameWhatTheProgramNeeds(t *testing.T) {
	o := Options{Name: "simrun-hosted", Call: &Call{Environment: []string{"PROGRAM_MODE=two words"}, Arguments: []string{"--program", "my node"}}}
	for _, c := range []struct{ command, want string }{
		{"", `PROGRAM_MODE="${PROGRAM_MODE?}" simrun-hosted --program 'my node'`},
		{"go run ./hosted", `PROGRAM_MODE="${PROGRAM_MODE?}" go run ./hosted --program 'my node'`},
	} {
		if got := o.call(c.command); got != c.want {
			t.Errorf("%q, want %q", got, c.want)
		}
	}
}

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
