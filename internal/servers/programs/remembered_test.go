package programs

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"raftsim/internal/engine/native"
	"raftsim/internal/engine/program"
	"raftsim/internal/run/seedflags"
	"raftsim/internal/servers/clusterfile"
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

func TestSeedFilesKeepTheMeaningOfChoices(t *testing.T) {
	if err := make(clusterfile.Choices).Set(clusterfile.FlagSetting, "cache=1 "); err == nil {
		t.Error("a setting may end with a space, which its seed file loses")
	}
	for flags, want := range map[string]string{
		"--server-dir=default":                           "[]",
		"--server-dir=./default":                         "[--server-dir=./default]",
		"--server-version=default":                       "[]",
		"--server-version=main":                          "[--server-version=v1.0.1-0.20270101000000-0123456789ab]",
		"--server-version=v1.0.0 --upgrade-version=v1.1": "[--server-version=v1.0.0 --upgrade-version=v1.1.7]",
	} {
		f := withFlags(t, flags)
		s := &Set{File: f, binaries: map[*clusterfile.Role][]*native.Binary{f.Servers[0]: {{Executable: program.Executable{Version: "v1.0.1-0.20270101000000-0123456789ab"}}, {Executable: program.Executable{Version: "v1.1.7"}}}}}
		s.settleVersions()
		if fmt.Sprint(s.Remembered()) != want {
			t.Errorf("%s: a seed file has %v, want %s", flags, s.Remembered(), want)
		}
	}
}

// withFlags returns a small file with some flags.
func withFlags(t *testing.T, flags string) *clusterfile.File {
	f := mustParse(t, "version = 1\n[[server]]\npackage = 'example.com/db'\n[[client]]\npackage = './client'\n[workload]\nmodel = 'kv'\n")
	choices, err := f.ParseChoices(strings.Fields(flags))
	if err == nil {
		err = f.Choose(choices)
	}
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func mustParse(t *testing.T, text string) *clusterfile.File {
	t.Helper()
	f, err := clusterfile.Parse("cluster.toml", []byte(text), Faults())
	if err != nil {
		t.Fatal(err)
	}
	return f
}
