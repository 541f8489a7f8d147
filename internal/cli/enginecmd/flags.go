package enginecmd

import (
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/nemesis"
	"raftsim/internal/servers/programs"
)

// flags are the flags that select and change the servers.
type flags struct {
	cluster    string
	serverArgs []string
	settings   []string
	env        []string // of Go tests
	cover      covering
	debug      debugging

	choices    clusterfile.Choices // nil before check
	forCluster string              // the name of a given flag that needs a cluster.toml, or ""
}

// choiceFlags have one value each, and become clusterfile.Choices.
var choiceFlags = [...]struct {
	name, usage string
	words       []string // that a shell offers
}{
	{name: clusterfile.FlagVersion, usage: "build this `version` of the servers, like v1.2.3; with --server-dir, the version of that checkout"},
	{name: clusterfile.FlagCheckout, usage: "build the servers from the checkout in this `folder`"},
	{name: clusterfile.FlagUpgrade, usage: "let seeds upgrade the servers to this `version`"},
	{name: clusterfile.FlagFaults, usage: "permit only these `faults`, like kill,partition, or all", words: append(nemesis.FaultNames(), "all")},
	{name: clusterfile.FlagOperations, usage: "give each run only these `operations`, like put,compact, besides the write of the model and the key always"},
	{name: clusterfile.FlagDisk, usage: "the `model` of what a power loss takes: posix, ext4 or ext4-then-posix", words: clusterfile.DiskModels()},
}

// bare returns the name of a flag without its dashes.
func bare(flag string) string { return flag[len("--"):] }

func (f *flags) add(root *cobra.Command) {
	set := root.PersistentFlags()
	set.StringVar(&f.cluster, bare(programs.FlagCluster), "", "test the real servers of this cluster.toml: the `file` or its folder")
	set.StringArrayVar(&f.serverArgs, bare(programs.FlagServerArg), nil, "give each server this further `argument`; may be repeated")
	set.StringArrayVar(&f.settings, bare(clusterfile.FlagSetting), nil, "give a setting of cluster.toml one value in all runs, `NAME=VALUE`; may be repeated")
	set.StringArrayVar(&f.env, "env", nil, "give Go tests this variable, `NAME=VALUE`, or NAME for its value here, which no file gets; may be repeated")
	set.StringVar(&f.cover.profile, "cover", "", "report which code of the servers no run reached, and write Go's coverage profile to this `file`")
	set.StringVar(&f.cover.packages, "cover-packages", "", "with --cover: these `patterns` of packages instead of the module under test")
	set.StringVar(&f.debug.place, "debug", "", "wait for a debugger at `PROCESS@TIME`, like n2@1.5s")
	set.Bool(bare(clusterfile.FlagRace), false, "build the servers with Go's race detector, and report data races")
	for _, choice := range choiceFlags {
		set.String(bare(choice.name), "", choice.usage)
		if choice.words != nil {
			_ = root.RegisterFlagCompletionFunc(bare(choice.name), cobra.FixedCompletions(choice.words, cobra.ShellCompDirectiveNoFileComp))
		}
	}
}

// check reads the flags after they are parsed, and refuses wrong ones before builds and runs take their time.
func (f *flags) check(cmd *cobra.Command) error {
	if f.choices != nil {
		return nil
	}
	if err := f.readChoices(cmd); err != nil {
		return err
	}
	for _, name := range [...]string{programs.FlagServerArg, clusterfile.FlagSetting, "--cover", "--cover-packages"} {
		if cmd.Flags().Changed(bare(name)) {
			f.forCluster = name
		}
	}
	if f.debug.place != "" && makesRuns(cmd) {
		f.forCluster = "--debug"
	}
	if slices.Contains(f.serverArgs, "") {
		return errors.New("--server-arg: name an argument for the servers, like --server-arg=--no-sync")
	}
	if err := f.cover.check(cmd); err != nil {
		return err
	}
	return f.debug.check(cmd)
}

func (f *flags) readChoices(cmd *cobra.Command) error {
	f.choices = make(clusterfile.Choices)
	for _, setting := range f.settings {
		if err := f.choices.Set(clusterfile.FlagSetting, setting); err != nil {
			return err
		}
	}
	names := []string{clusterfile.FlagRace}
	for _, choice := range choiceFlags {
		names = append(names, choice.name)
	}
	for _, name := range names {
		given := cmd.Flags().Lookup(bare(name))
		if !given.Changed {
			continue
		}
		f.forCluster = name
		if err := f.choices.Set(name, given.Value.String()); err != nil {
			return err
		}
	}
	return nil
}

func (f *flags) needsCluster() error {
	return errors.New(f.forCluster + " needs a cluster.toml: name it with --cluster")
}

// makesRuns reports whether a command can make runs.
func makesRuns(cmd *cobra.Command) bool {
	return !slices.Contains([]string{"list", "init", "report"}, cmd.Name())
}

// refuseInherited is for Go tests, which take only a few of the flags that all commands have.
func refuseInherited(cmd *cobra.Command, who string, taken ...string) (err error) {
	cmd.Root().PersistentFlags().VisitAll(func(f *pflag.Flag) {
		if cmd.Flags().Changed(f.Name) && !slices.Contains(taken, f.Name) {
			err = fmt.Errorf("%s takes no --%s", who, f.Name)
		}
	})
	return err
}
