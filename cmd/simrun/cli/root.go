package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/builtincmd"
	"raftsim/internal/cli/campaigncmd"
	"raftsim/internal/cli/checkcmd"
	"raftsim/internal/cli/help"
	"raftsim/internal/cli/listcmd"
	"raftsim/internal/cli/runcmd"
	"raftsim/internal/cli/showcmd"
	"raftsim/internal/cli/storecmd"
	"raftsim/internal/cli/subject"
	"raftsim/internal/cli/usage"
)

// addCommands adds the commands, in groups by what a user has.
func (a *app) addCommands(root *cobra.Command) {
	add := func(id, title string, commands ...*cobra.Command) {
		root.AddGroup(&cobra.Group{ID: id, Title: title})
		for _, cmd := range commands {
			cmd.GroupID = id
		}
		root.AddCommand(commands...)
	}
	search, runCampaign := campaigncmd.NewCampaign(a.Console, a.Target)
	add(subject.GroupOwnCode, "With your own code, or a history that it has recorded:", newInit(a), checkcmd.NewCheck(a.Console), newBundle(a))
	add(help.GroupSearch, "With a system to test:", search, runcmd.NewRun(a.Console, a.Target), listcmd.NewList(a.Console, a.Target))
	add(help.GroupSeedFile, "With a seed file:", runcmd.NewReplay(a.Console, a.Target), runcmd.NewShrink(a.Console, a.Target), showcmd.NewExplain(a.Console, a.Target), showcmd.NewView(a.Console, a.Target), runcmd.NewLikelihood(a.Console, a.Target), runcmd.NewBisect(a.Console, a.Target), showcmd.NewExport(a.Console, a.Target))
	add(help.GroupStore, "With the store of a campaign:", storecmd.NewReport(a.Console, a.Target), storecmd.NewMerge(a.Console, a.Target), storecmd.NewPrune(a.Console, a.Target))
	add(help.GroupBuiltin, "Only for the built-in Raft:", builtincmd.NewMeasure(a.Console))
	root.AddCommand(newVersion(a))
	a.extend(root, runCampaign)
}

func newRoot(a *app) *cobra.Command {
	var version bool
	root := &cobra.Command{
		Use:   a.Name(),
		Short: "Test Go servers and Raft cores by deterministic simulation with faults",
		Long: `A scenario and a seed make one run, which repeats exactly.

Exit codes: 0 pass, 1 violation, 2 invalid command line, file, or user-defined scenario or application, 3 inconclusive,
4 not deterministic, 70 the harness failed or a run did not end, 130 interrupted. Results go to stdout, progress and errors to stderr.

The command bisect builds programs. It needs Go and a clone of the repository. The command view needs Go and the source of ` + a.Name() + `, except in a release. Real servers need Go, too.`,
		SilenceUsage: true, SilenceErrors: true, DisableSuggestions: true,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if version {
				return a.version()
			}
			if len(args) == 0 {
				return fmt.Errorf("a command is missing: try %s campaign --seeds 1-200 (see %s --help)", a.Name(), a.Name())
			}
			return usage.UnknownCommand(cmd, args[0])
		},
		PersistentPreRunE: func(cmd *cobra.Command, args []string) error {
			a.Begin(cmd)
			if err := usage.CheckFlags(a.Console, cmd); err != nil {
				return err
			}
			if err := usage.RefuseURLs(cmd, args); err != nil {
				return err
			}
			if err := a.checkBundle(cmd); err != nil {
				return err
			}
			return a.selectSubject(cmd, args)
		},
	}
	a.AddFormat(root)
	root.PersistentFlags().Var(a.Bundle(), "bundle", "take the programs from this bundle: the `file`, or the folder in which it is unpacked")
	root.Flags().BoolVar(&version, "version", false, "print the versions of the program, its seed files and Go")
	root.SetOut(a.Out()) // cobra's command completion takes it when it is added
	root.SetErr(a.Err())
	root.SetFlagErrorFunc(usage.FlagError)
	helper := help.New(a.Target)
	root.SetHelpCommand(&cobra.Command{
		Use:   "help [command]",
		Short: "List all commands, or explain one with all its flags",
		RunE: func(_ *cobra.Command, args []string) error {
			cmd, _, err := root.Find(args) // further words are arguments, as in "help init ci"
			if err != nil || cmd == root && len(args) > 0 {
				return usage.UnknownCommand(root, args[0])
			}
			helper.WriteFullHelp(cmd)
			return nil
		},
	})
	a.addCommands(root)
	root.SetHelpFunc(helper.WriteHelp)
	helper.AddCompletion(root)
	return root
}
