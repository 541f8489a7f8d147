package enginecmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/cli/subject"
	"raftsim/internal/engine/build"
	"raftsim/internal/engine/native"
	"raftsim/internal/gotest"
	"raftsim/internal/run/seedflags"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

// runNative makes a campaign, in which each package is a scenario.
func (t *testCommand) runNative() error {
	if err := cmp.Or(t.checkArgs(), native.Supported()); err != nil {
		return err
	}
	if t.json && t.cmd.Flags().Changed("format") {
		return errors.New("give -json or --format, not both")
	}
	packages, untested, err := t.testedPackages()
	if err != nil {
		return err
	}
	module := &gotest.Module{Own: t.ownFiles(), Out: t.cmd.Flag("out").Value.String()}
	report := &testReport{testCommand: t, packages: make(map[string]*testedPackage), details: make(map[campaign.Run]string)}
	flags := t.flags
	flags.FailFast = flags.FailFast && !t.cmd.Flags().Changed("known") && !flags.AllowTiming // an accepted failure must not end the other tests
	var systems []*gotest.System
	groups := map[string]*build.Group{}
	for _, p := range packages {
		p.Group = cmp.Or(groups[p.Package.Root], new(build.Group))
		p.Group.Packages = append(p.Group.Packages, p.Package.Name)
		groups[p.Package.Root] = p.Group
		p.Flags, p.Module, p.Status, p.Verbose = flags, module, t.status, t.verbose || t.json
		systems = append(systems, p.System)
		report.packages[p.Scenario().Name] = p
	}
	if len(systems) == 0 {
		return cmp.Or[error](t.compileUntested(context.Background(), untested), subject.Exit(cli.ExitInconclusive))
	}
	tests, err := subjectOf(systems...)
	if err != nil {
		return err
	}
	tests.Call.Arguments = t.bundle.Arguments()
	return t.runTests(tests, report, &testBuilds{testCommand: t, systems: systems, untested: untested})
}

// testedPackages returns the packages that have tests for the simulator, and those that only need to compile.
func (t *testCommand) testedPackages() (tested []*testedPackage, untested []string, err error) {
	if t.bundle.Path != "" {
		tested, err = t.bundledPackages()
		return tested, nil, err
	}
	packages, untested, err := t.packages()
	for _, p := range packages {
		files, err := filesOf(p, t.flags, t.cmd.ErrOrStderr())
		if err != nil {
			return nil, nil, err
		}
		if files.hasTests {
			tested = append(tested, &testedPackage{System: &gotest.System{Package: p}, leftOut: len(files.leftOut)})
		}
	}
	return tested, untested, err
}

// runTests makes the campaign.
func (t *testCommand) runTests(tests *subject.Subject, report *testReport, builds *testBuilds) error {
	live := &liveReport{testReport: report, without: map[string]map[string]int{}}
	defer live.abandon()
	tests.Reporter = live
	c := t.campaignSettings()
	c.Status, c.Tests = t.status, live
	c.Build, c.BuildRest = builds.all, builds.rest
	c.Open = func(r subject.Request) (*subject.Subject, error) {
		if r.Runs {
			return tests, builds.beforeRuns()
		}
		return tests, nil
	}
	return t.runCampaign(c)
}

// ownFiles returns the files and folders that the flags name, and those that take the output.
func (t *testCommand) ownFiles() (all []os.FileInfo) {
	for _, flag := range [...]string{"store", "known"} {
		if info, err := os.Stat(t.cmd.Flag(flag).Value.String()); err == nil {
			all = append(all, info)
		}
	}
	return append(all, outputFiles()...)
}

func outputFiles() (all []os.FileInfo) {
	for _, file := range [...]*os.File{os.Stdout, os.Stderr} {
		if info, err := file.Stat(); err == nil {
			all = append(all, info)
		}
	}
	return all
}

func (t *testCommand) campaignSettings() subject.Campaign {
	c := t.campaign
	// A run without a test is inconclusive. The command is so only if all its runs are, or if a run has left tests.
	c.MaxInconclusive = sim.Ratio{Num: 999_999, Den: 1_000_000}
	c.Quiet = t.json // readers of these events take each line on stderr for an error
	if t.flags.FailFast {
		c.StopAt = []string{"TEST", "ES", "LAO", "LM", "LC", "SMS", "DUR"} // the others are of reported states
	}
	return c
}

func subjectOf(systems ...*gotest.System) (*subject.Subject, error) {
	var all []scenarios.Scenario
	var names []string
	for _, s := range systems {
		all, names = append(all, s.Scenario()), append(names, s.Package.Name)
	}
	const mostNamed = 2
	if len(names) > mostNamed {
		names = []string{fmt.Sprintf("%d packages", len(names))}
	}
	cat, err := scenarios.NewCatalogue(all...)
	return &subject.Subject{Catalogue: cat, Name: "the Go tests of " + strings.Join(names, ", ")}, err
}

// compileSystem is a variable, so that a test with many commands can build once.
var compileSystem = (*gotest.System).Compile

func compileTests(s *gotest.System, cmd *cobra.Command, quiet bool) error {
	if !quiet {
		s.Progress = func(p build.Progress) {
			fmt.Fprintf(cmd.ErrOrStderr(), "building the tests of %s: %s\n", s.Package.Name, p)
		}
	}
	if err := compileSystem(s, context.Background(), cmd.ErrOrStderr()); err != nil {
		return &subject.BuildError{Err: err}
	}
	return nil
}

// openTestsOf returns the subject of a seed file for Go tests. For any other request it returns nil.
func (s *source) openTestsOf(r subject.Request, m remembered) (*subject.Subject, error) {
	lines := seedflags.Read(m.text)
	name, flags, wrong, err := gotest.ReadRemembered(lines)
	switch {
	case err != nil:
		return nil, m.refuse(wrong, err)
	case name == "" && s.env != nil:
		return nil, errors.New("--env is for the command test, and for its seed files")
	case name == "":
		return nil, nil
	}
	flags.Env = append(flags.Env, s.env...)
	if err := errors.Join(refuseInherited(r.Command, "a seed file of Go tests", "env", "format", "debug", "bundle"), flags.Check()); err != nil {
		return nil, err
	}
	if err := m.checkVariables(flags.Variables()); err != nil && r.Runs {
		return nil, err
	}
	key := strings.Join(lines, "\n")
	system := s.tests[key]
	if system == nil {
		if system, err = s.newTests(r, m, name, flags); err != nil {
			return nil, err
		}
	}
	if r.Runs {
		s.tests[key] = system
	}
	tests, err := subjectOf(system)
	tests.Call.Arguments = s.bundle.Arguments()
	for _, variable := range s.env {
		tests.Call.Arguments = append(tests.Call.Arguments, "--env="+variable)
	}
	return tests, err
}

// findTests finds the package of a seed file in the module of the current folder, or in that of the file.
func (s *source) findTests(m remembered, name string, flags gotest.Flags) (*gotest.System, error) {
	if s.bundle.Path != "" {
		return s.findBundledTests(name, flags)
	}
	packages, _, err := listPackages("", flags, []string{name})
	if err != nil {
		packages, _, _ = listPackages(filepath.Dir(m.file), flags, []string{name})
	}
	if !slices.ContainsFunc(packages, func(p Package) bool { return p.Name == name }) {
		return nil, fmt.Errorf("the file is for the tests of %s: run the command in a folder of their module", name)
	}
	return &gotest.System{Package: packages[0]}, nil
}

func (s *source) newTests(r subject.Request, m remembered, name string, flags gotest.Flags) (*gotest.System, error) {
	system, err := s.findTests(m, name, flags)
	if err != nil {
		return nil, m.refuse("--package="+name, err)
	}
	system.Flags = flags
	if !r.Runs {
		return system, nil
	}
	system.TellsDelays, _ = r.Command.Flags().GetBool("verbose") // a command without that flag tells no story
	if err := s.debug.prepareTests(r.Command, system); err != nil {
		return nil, err
	}
	return system, compileTests(system, r.Command, r.Command.Flags().Changed("quiet"))
}
