package enginecmd

import (
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/bundle"
	"raftsim/internal/cli/subject"
	"raftsim/internal/run/variables"
	"raftsim/scenarios"
)

// watchedSource keeps the tree of the commands.
type watchedSource struct {
	*source
	root *cobra.Command
}

func (s *watchedSource) Extend(root *cobra.Command, given *bundle.Flag, paths *variables.Paths, run func(subject.Campaign) error) {
	s.root = root
	s.source.Extend(root, given, paths, run)
}

const (
	carriedValue = "madeup4711"
	failingRun   = " canary --seed 1"
)

// cheapArguments lets each command that needs no build do its work. The others only read their flags, and refuse the last word.
var cheapArguments = map[string]string{
	"campaign": failingRun + " --shrink 0 --workers 1 --store store --known known.toml --format junit",
	"run":      failingRun + " --out cases", "replay": " ../one.seed", "shrink": " ../one.seed --runs 1 -o small.seed",
	"explain": " ../one.seed", "export": " ../one.seed --record -o a.record", "likelihood": " ../one.seed --points 2 --runs 1",
	"report": " ../store", "merge": " ../store --out merged", "prune": " ../store", "list": " ",
}

// TestNoFlagWritesTheValueOfAVariable gives each flag of each command a variable: as a new name, and as that of a file.
func TestNoFlagWritesTheValueOfAVariable(t *testing.T) {
	top := t.TempDir()
	t.Chdir(top)
	const known = "[[known]]\nrule = 'ES'\nreason = 'a test'\n"
	simrun(t, cli.ExitViolation, "run"+failingRun+" --save one.seed")
	simrun(t, cli.ExitViolation, "campaign"+failingRun+" --shrink 0 --store store")
	watched := &watchedSource{source: newSource()}
	cli.MainOf(must(scenarios.NewCatalogue(scenarios.Builtin()...)), cli.Options{Source: watched}, []string{"version"}, io.Discard, io.Discard)
	t.Setenv("CARRIED", carriedValue)

	try := func(line string) {
		t.Chdir(must(os.MkdirTemp(top, "")))
		must(0, os.WriteFile("known.toml", []byte(known), 0o644))
		must(0, os.WriteFile(carriedValue+".toml", []byte(known), 0o644))
		var printed strings.Builder
		Main(strings.Fields(line), &printed, &printed)
		if strings.Contains(line, "--store="+carriedValue) {
			Main([]string{"report", carriedValue, "-v", "-o", "report.md"}, &printed, &printed)
		}
		must(0, os.WriteFile("printed.txt", []byte(printed.String()), 0o644))
		must(0, filepath.WalkDir(".", func(name string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() {
				return err
			}
			if before, _, isFound := strings.Cut(unpacked(textOf(name)), carriedValue); isFound {
				t.Errorf("%s: %s has the value after %q", line, name, before[max(0, len(before)-80):])
			}
			return nil
		}))
	}
	for all := slices.Clone(watched.root.Commands()); len(all) > 0; all = append(all[1:], all[0].Commands()...) {
		cmd := all[0]
		start := strings.TrimPrefix(cmd.CommandPath(), watched.root.Name()) + cheapArguments[cmd.Name()]
		end := ""
		if cheapArguments[cmd.Name()] == "" {
			end = " --refused"
		}
		flags := cmd.LocalFlags()
		if cmd.Name() == "campaign" {
			flags.AddFlagSet(cmd.InheritedFlags())
		}
		flags.VisitAll(func(f *pflag.Flag) {
			try(start + " --" + f.Name + "=" + carriedValue + end)
			if f.NoOptDefVal == "" && end == "" {
				try(start + " --" + f.Name + " " + carriedValue + ".toml")
			}
		})
	}
	for _, option := range scenarios.ListOptions() {
		try("run" + cheapArguments["run"] + " --set " + option.Key + "=" + carriedValue)
	}
	try("shrink ../one.seed --runs 1 -o" + carriedValue)
}
