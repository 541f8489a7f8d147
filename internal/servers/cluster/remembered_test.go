package cluster

import (
	"slices"
	"testing"

	"raftsim/internal/seedflags"
)

// A seed file keeps each argument as it is.
func TestArgumentsSurviveSeedFiles(t *testing.T) {
	want := []string{"-a=b c", "ends with a space ", "two\nlines", `"quoted"`, "'a'", "`b`", "\xff", "größe=${name}"}
	lines := []string{"--faults=kill"}
	for _, argument := range want {
		lines = append(lines, FlagLine(FlagServerArg, argument))
	}
	text := seedflags.Append([]byte("-- case.toml --\n"), lines)
	got, rest := TakeFlag(seedflags.Read(string(text)), FlagServerArg)
	if !slices.Equal(got, want) || !slices.Equal(rest, lines[:1]) {
		t.Errorf("got %q and %q from\n%s", got, rest, text)
	}
}
