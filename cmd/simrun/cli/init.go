//go:build !js

package cli

import (
	"errors"
	"fmt"
	"io"
	"path"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/cifiles"
	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/layout"
	"raftsim/internal/cli/target"
	"raftsim/internal/run/variables"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

func newInit(a *app) *cobra.Command {
	var job cifiles.Job
	var engines []string
	for _, e := range cifiles.Engines() {
		engines = append(engines, e.Name)
	}
	cmd := &cobra.Command{
		Use:   "init ci " + strings.Join(engines, "|"),
		Short: "Write the files for a search in CI, each night and for each change",
		Long: `Write the files with which GitHub Actions, GitLab CI, Kubernetes or Slurm
runs this program. Each night, several shards search one build for bugs. Then
one job merges their results into a store, and writes a report.
For each change, a short job replays the stored cases and runs new seeds.
Both also replay the seed files of the repository.

The jobs run in the current folder, with its cluster.toml and known.toml. If
the program has scenarios of its own, the jobs leave out the built-in ones. You
can change all this in ci/simrun.sh. The command overwrites no file. It refuses
jobs that would test the built-in Raft in place of your code.`,
		Args: cobra.ArbitraryArgs,
		ValidArgsFunction: func(_ *cobra.Command, args []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
			return [][]string{{"ci"}, engines, nil}[min(len(args), 2)], cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) != 2 || args[0] != "ci" || !slices.Contains(engines, strings.ToLower(args[1])) {
				others := ""
				for _, other := range cmd.Commands() {
					others += "; or the word " + other.Name()
				}
				return fmt.Errorf("%s needs the word ci and one of %s, like init ci github%s", cmd.CommandPath(), layout.List(engines), others)
			}
			if a.IsJSON() {
				return errors.New("--format json: init has only text")
			}
			return a.initCI(cifiles.Engines()[slices.Index(engines, strings.ToLower(args[1]))], job)
		},
	}
	flags := cmd.Flags()
	flags.IntVar(&job.Shards, "shards", 3, "number of machines in each night")
	flags.DurationVar(&job.Time, "time", 30*time.Minute, "how long each shard searches")
	flags.StringVar(&job.Source, "source", "", "`URL` of a git repository of raftsim, from which the jobs build this program; only if no go.mod of yours requires it")
	flags.StringVar(&job.Install, "install", "", "shell `command` that installs or builds what a checkout lacks, such as the binary of a server; it runs before each build")
	return cmd
}

func (a *app) initCI(engine cifiles.Engine, job cifiles.Job) error {
	info, ok := debug.ReadBuildInfo()
	if !ok || info.Main.Path == "" || info.Path == "command-line-arguments" {
		return errors.New("this program does not know its package: build it from a folder, like go run ./simrun, and not from a list of files")
	}
	job.Package, job.Module = target.MainPackage(), info.Main.Path
	job.Name, job.Commit = path.Base(job.Package), revisionOf(campaign.ReadBuild())
	job.Arguments, job.Paths, job.Install = a.Call().Arguments, a.Paths(), variables.ForShell(job.Install)
	// A version looks like go1.26.8, go1.26.8-X:nodwarf5 or "devel go1.27-0a1b2c3".
	_, job.Go, _ = strings.Cut(info.GoVersion, "go")
	job.Go, _, _ = strings.Cut(strings.ReplaceAll(job.Go, " ", "-"), "-")
	job.Scenarios = a.ownScenarios()
	job.Cluster = a.Subject().Setup != nil
	job.HasC = slices.ContainsFunc(a.Catalogue().Names(false), a.hasC)
	job.OnlyBuiltin = !a.NeedsCall() && !slices.ContainsFunc(a.Catalogue().Scenarios(), func(s scenarios.Scenario) bool { return !a.Catalogue().IsBuiltin(s.Name) })
	job.Needs = a.Subject().Needs
	text, err := engine.Write(".", job)
	if err != nil {
		return err
	}
	_, err = io.WriteString(a.Out(), text)
	return exit.Unwritten(err)
}

// hasC reports whether a scenario has a server with cgo, or a binary.
func (a *app) hasC(scenario string) bool {
	s, err := a.Catalogue().Lookup(scenario)
	if err != nil {
		return false
	}
	system, ok := s.Protocol.(interface{ HasC() bool })
	return ok && system.HasC()
}

// pseudoVersion is how Go names a commit without a tag.
var pseudoVersion = regexp.MustCompile(`\d{14}-([0-9a-f]{12})$`)

// revisionOf returns the commit or the tag from which a program was built, or "".
func revisionOf(b campaign.Build) string {
	if b.Commit != "" || !strings.HasPrefix(b.Module, "v") {
		return b.Commit
	}
	if parts := pseudoVersion.FindStringSubmatch(b.Module); parts != nil {
		return parts[1]
	}
	return b.Module
}

// ownScenarios returns the scenarios of the user, or nil if a campaign without names is right.
func (a *app) ownScenarios() []string {
	if a.Subject().Setup != nil { // each campaign begins with a run of calm
		return []string{"mixed"}
	}
	usual := a.Catalogue().Names(false)
	if a.NeedsCall() || len(usual) > 0 && !slices.ContainsFunc(usual, a.Catalogue().IsBuiltin) {
		return nil
	}
	var own, byName []string
	for _, s := range a.Catalogue().Scenarios() {
		switch {
		case s.Story || s.Unsafe || a.Catalogue().IsBuiltin(s.Name):
		case s.ByName:
			byName = append(byName, s.Name)
		default:
			own = append(own, s.Name)
		}
	}
	if own == nil {
		return byName
	}
	return own
}
