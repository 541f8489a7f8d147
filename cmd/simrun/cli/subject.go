package cli

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"raftsim/internal/command/subject"
	"raftsim/internal/run/recordfile"
	"raftsim/internal/run/seedflags"
	"raftsim/scenarios"
)

// extend gives the command line the flags and commands of Options.Source. Commands that test nothing accept these
// flags too, because scripts give the same flags to each command. Their completions leave the flags out.
func (a *app) extend(root *cobra.Command) {
	if a.source == nil {
		return
	}
	root.Annotations = map[string]string{subject.Program: a.program()}
	a.openSubject = a.source.Open
	a.source.Extend(root, &a.bundle, a.campaignOfSource)
	for _, cmd := range root.Commands() {
		if slices.Contains([]string{groupSearch, groupSeedFile}, cmd.GroupID) || cmd.Name() == "init" {
			continue
		}
		for _, f := range sourceFlags(root) {
			if cmd.Flags().Lookup(f.Name) != nil { // it has a meaning of its own there
				continue
			}
			hidden := *f
			hidden.Hidden = true
			cmd.Flags().AddFlag(&hidden)
		}
	}
}

// sourceFlags returns the flags of Options.Source.
func sourceFlags(root *cobra.Command) (all []*pflag.Flag) {
	root.PersistentFlags().VisitAll(func(f *pflag.Flag) {
		if f.Name != "format" {
			all = append(all, f)
		}
	})
	return all
}

// selectSubject comes before each command. Commands that get a file wait for it, because it can select the subject.
func (a *app) selectSubject(cmd *cobra.Command, args []string) error {
	a.cmd = cmd
	if cmd.GroupID == groupBuiltin {
		for _, f := range sourceFlags(cmd.Root()) {
			if cmd.Flags().Changed(f.Name) && f.Name != "bundle" {
				return fmt.Errorf("%s tests only the built-in Raft, so it takes no --%s: to test your own code, use campaign", cmd.Name(), f.Name)
			}
		}
	}
	switch cmd.Name() {
	case "run", "campaign", "list", "init", "report":
	case "view", "export":
		if len(args) > 0 && a.namesFile(args[0]) {
			return nil
		}
	default:
		return nil
	}
	return a.open(subject.Request{})
}

// namesFile reports whether an argument is an existing file, and is not the name of a scenario.
func (a *app) namesFile(name string) bool {
	_, unknown := a.own.Lookup(name)
	_, err := os.Stat(name)
	return unknown != nil && err == nil
}

// open asks Options.Source what the command tests, and makes that the subject of all later steps.
func (a *app) open(r subject.Request) error {
	if a.source == nil {
		return nil
	}
	r.Command = a.cmd
	s, err := a.openSubject(r)
	if err != nil {
		return err
	}
	a.subject, a.cat, a.builds = *s, a.own, s.Call
	a.needs = s.Catalogue != nil
	if a.needs {
		a.cat = s.Catalogue
	}
	a.call = (&Options{Call: &a.builds}).call(a.command)
	return nil
}

// compileFor compiles the programs that runs of these scenarios need. That can take minutes, so it checks the names first.
func (a *app) compileFor(names ...string) error {
	for _, name := range names {
		if _, err := a.cat.Lookup(name); err != nil {
			return err
		}
	}
	return a.open(subject.Request{Runs: true})
}

// openSeedFile reads a seed file, and opens its subject. If the command makes runs, it compiles the programs after it has
// found the file to be valid.
func (a *app) openSeedFile(path string, runs bool) (*scenarios.SeedFile, error) {
	text, err := recordfile.ReadSeedFile(path)
	if err != nil {
		return nil, err
	}
	file, wrong := a.own.ParseSeedFile(path, text)
	r := subject.Request{SeedFile: path, SeedText: text, RealServers: errors.As(wrong, new(*seedflags.NeedsCluster))}
	if err := a.open(r); err != nil {
		return nil, err
	}
	if a.cat == a.own {
		return file, wrong
	}
	file, wrong = a.cat.ParseSeedFile(path, text)
	if wrong != nil {
		return nil, wrong
	}
	r.Runs = runs
	return file, a.open(r)
}

// hangFor returns the limit of real time for the run of a seed file. A Go test counts as stuck after it has computed for a
// CPU minute, so the default of --hang would end that run before its finding.
func (a *app) hangFor(file *scenarios.SeedFile, hang time.Duration) time.Duration {
	const forStuckTests = 10 * time.Minute
	if file.Expect.Signature == "TEST/stuck" && !a.cmd.Flags().Changed("hang") {
		return forStuckTests
	}
	return hang
}

// withUnused begins an error about a rule with the subject that the user may have meant, which has other rules.
func (a *app) withUnused(err error) error {
	if a.subject.Unused == "" {
		return err
	}
	return fmt.Errorf("%s (without that: %w)", a.subject.Unused, err)
}
