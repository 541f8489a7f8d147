package cli

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"raftsim/internal/command/subject"
	"raftsim/sim"
)

// These are the groups of commands in the help.
const (
	groupSearch   = "search"
	groupSeedFile = "seed file"
	groupStore    = "store"
	groupBuiltin  = "built-in"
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
	add(subject.GroupOwnCode, "With your own code, or a history that it has recorded:", newInit(a), newCheck(a), newBundle(a))
	add(groupSearch, "With a system to test:", newCampaign(a), newRun(a), newList(a))
	add(groupSeedFile, "With a seed file:", newReplay(a), newShrink(a), newExplain(a), newView(a), newLikelihood(a), newBisect(a), newExport(a))
	add(groupStore, "With the store of a campaign:", newReport(a), newMerge(a), newPrune(a))
	add(groupBuiltin, "Only for the built-in Raft:", newMutants(a), newPowerLoss(a), newMeasure(a))
	root.AddCommand(newVersion(a))
}

func newRoot(a *app) *cobra.Command {
	var version bool
	root := &cobra.Command{
		Use:   a.name,
		Short: "Test Go servers and Raft cores by deterministic simulation with faults",
		Long: `A scenario and a seed make one run, which repeats exactly.

Exit codes: 0 pass, 1 violation, 2 invalid command line, file, or user-defined scenario or application, 3 inconclusive,
4 not deterministic, 70 the harness failed or a run did not end, 130 interrupted. Results go to stdout, progress and errors to stderr.

The commands mutants and bisect build programs. They need Go and a clone of the repository. The command view needs Go and the source of ` + a.name + `, except in a release. Real servers need Go, too.`,
		SilenceUsage: true, SilenceErrors: true, DisableSuggestions: true,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if version {
				return a.version()
			}
			if len(args) == 0 {
				return fmt.Errorf("a command is missing: try %s campaign --seeds 1-200 (see %s --help)", a.name, a.name)
			}
			return unknownCommand(cmd, args[0])
		},
		PersistentPreRunE: func(cmd *cobra.Command, args []string) error {
			a.flags = cmd.Flags()
			if err := a.checkFlags(cmd); err != nil {
				return err
			}
			if err := refuseURLs(cmd, args); err != nil {
				return err
			}
			if err := a.checkBundle(cmd); err != nil {
				return err
			}
			return a.selectSubject(cmd, args)
		},
	}
	root.PersistentFlags().StringVar(&a.format, "format", formatText, "format of results")
	root.PersistentFlags().Var(&a.bundle, "bundle", "take the programs from this bundle: the `file`, or the folder in which it is unpacked")
	root.Flags().BoolVar(&version, "version", false, "print the versions of the program, its seed files and Go")
	root.SetOut(a.out) // cobra's command completion takes it when it is added
	root.SetErr(a.err)
	root.SetFlagErrorFunc(flagError)
	root.SetHelpCommand(&cobra.Command{
		Use:   "help [command]",
		Short: "List all commands, or explain one with all its flags",
		RunE: func(_ *cobra.Command, args []string) error {
			cmd, _, err := root.Find(args) // further words are arguments, as in "help init ci"
			if err != nil || cmd == root && len(args) > 0 {
				return unknownCommand(root, args[0])
			}
			a.writeFullHelp(cmd)
			return nil
		},
	})
	a.addCommands(root)
	a.extend(root)
	root.SetHelpFunc(a.writeHelp)
	a.addCompletion(root)
	return root
}

func unknownCommand(root *cobra.Command, name string) error {
	var names []string
	for _, c := range root.Commands() {
		names = append(names, c.Name())
	}
	if near := sim.Nearest(name, names); near != "" {
		return fmt.Errorf("unknown command %q: did you mean %q?", name, near)
	}
	return fmt.Errorf("unknown command %q: see %s --help", name, root.CommandPath())
}

// exactly refuses any number of arguments but n. The text what describes them.
func exactly(n int, what string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) == n {
			return nil
		}
		if n == 0 {
			return fmt.Errorf("%s takes no arguments, not %q", cmd.CommandPath(), strings.Join(args, " "))
		}
		return fmt.Errorf("%s needs %s, not %d arguments", cmd.CommandPath(), what, len(args))
	}
}

// positive refuses a time limit that is not positive.
func positive(name string, d time.Duration) error {
	if d < 0 {
		return errors.New("--" + name + ": must not be negative")
	}
	return nil
}
