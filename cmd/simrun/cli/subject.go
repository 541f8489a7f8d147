package cli

import (
	"fmt"
	"os"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"raftsim/internal/cli/help"
	"raftsim/internal/cli/subject"
)

// extend gives the command line the flags and commands of Options.Source. Commands that test nothing accept these
// flags too, because scripts give the same flags to each command. Their completions leave the flags out.
func (a *app) extend(root *cobra.Command, runCampaign func(subject.Campaign) error) {
	if a.Source() == nil {
		return
	}
	root.Annotations = map[string]string{subject.Program: a.Program()}
	a.Source().Extend(root, a.Bundle(), a.Paths(), runCampaign)
	for _, cmd := range root.Commands() {
		if slices.Contains([]string{help.GroupSearch, help.GroupSeedFile}, cmd.GroupID) || cmd.Name() == "init" {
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
	if cmd.GroupID == help.GroupBuiltin {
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
	return a.Open(subject.Request{})
}

// namesFile reports whether an argument is an existing file, and is not the name of a scenario.
func (a *app) namesFile(name string) bool {
	_, unknown := a.Own().Lookup(name)
	_, err := os.Stat(name)
	return unknown != nil && err == nil
}
