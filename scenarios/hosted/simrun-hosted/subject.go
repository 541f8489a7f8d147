package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/servers/cluster"
	"raftsim/scenarios"
	"raftsim/scenarios/hosted"
)

// subject is what the command tests: a cluster.toml, or else a program.
type subject struct {
	cluster    string
	serverArgs []string
	choices    cluster.Choices
	seedFiles  []string          // that the command reads
	piped      map[string][]byte // the beginnings of those that are pipes
	notices    io.Writer
	cover      *covering
	debugAt    string
	debug      *debugging // nil without --debug
	program    string
	named      bool // the command line has --program
}

// subjectFlags are the flags that simrun lacks. Each has a value.
var subjectFlags = [...]struct{ name, wants string }{
	{"--program", "the folder of a main package, like --program ./cmd/node"},
	{"--cluster", "a cluster.toml or its folder, like --cluster ./cluster.toml"},
	{"--server-arg", "an argument for the servers, like --server-arg=--no-sync"},
	{cluster.FlagVersion, "a version of the system under test, like --server-version v1.2.3"},
	{cluster.FlagCheckout, "a checkout of the system under test, like --server-dir ../etcd"},
	{cluster.FlagUpgrade, "the version to which seeds upgrade, like --upgrade-version v1.3.0"},
	{cluster.FlagSetting, "a setting and its value for all runs, like --setting cache=10"},
	{cluster.FlagFaults, "the permitted faults, like --faults kill,partition"},
	{cluster.FlagDisk, "posix or ext4, like --disk-model posix"},
	{"--cover", "a file for the coverage profile of the servers, like --cover cover.out"},
	{"--cover-packages", "the packages of the profile, like --cover-packages example.com/db/...,example.com/raft"},
	{"--debug", "a process and a virtual time at which it waits for a debugger, like --debug n2@1.5s"},
}

// wantedAfter describes the value of one of subjectFlags. It returns "" for other words.
func wantedAfter(word string) string {
	for _, f := range subjectFlags {
		if f.name == word {
			return f.wants
		}
	}
	return ""
}

// subjectOf takes subjectFlags from the arguments.
func subjectOf(arguments []string) (s subject, rest []string, err error) {
	s.choices, s.cover, s.notices = make(cluster.Choices), new(covering), io.Discard
	forCluster := "" // a flag that needs a cluster.toml
	for i := 0; i < len(arguments); i++ {
		flag, value, joined := strings.Cut(arguments[i], "=")
		want := wantedAfter(flag)
		if want == "" || strings.HasPrefix(arguments[0], "__complete") && i == len(arguments)-1 {
			rest = append(rest, arguments[i])
			continue
		}
		if !joined && i+1 < len(arguments) {
			i++
			value = arguments[i]
		}
		switch {
		case value == "":
			return s, nil, fmt.Errorf("%s: name %s", flag, want)
		case flag == "--program":
			s.program = value
		case flag == "--cluster":
			s.cluster = value
		case flag == "--debug":
			s.debugAt = value
		case flag == "--cover":
			s.cover.profile, forCluster = value, flag
		case flag == "--cover-packages":
			s.cover.packages, forCluster = value, flag
		case flag == "--server-arg":
			s.serverArgs, forCluster = append(s.serverArgs, value), flag
		default:
			if err := s.choices.Set(flag, value); err != nil {
				return s, nil, err
			}
			forCluster = flag
		}
	}
	rest = commandFirst(rest)
	s.named, s.seedFiles = s.program != "", seedFilesOf(rest)
	if s.program == "" && s.cluster == "" {
		if hasClusterFile() && (needsProgram(rest) || forCluster != "" || listsSystem(rest)) {
			s.cluster = cluster.FileName
		} else {
			s.program = "."
		}
	}
	switch {
	case s.program != "" && s.cluster != "":
		err = errors.New("give --cluster or --program, not both")
	case s.program != "" && forCluster != "":
		err = errors.New(forCluster + " needs a cluster.toml: name it with --cluster")
	default:
		err = s.cover.check(rest)
	}
	return s, rest, err
}

// commandFirst moves the name of the command before the flags, as in "--format json replay FILE". Like simrun, it takes
// the word after such a flag for its value.
func commandFirst(words []string) []string {
	for i := 0; i < len(words) && !slices.Contains([]string{"--help", "-h", "--version", "--"}, words[i]); i++ {
		switch word := words[i]; {
		case !strings.HasPrefix(word, "-"):
			return slices.Concat(words[i:i+1], words[:i], words[i+1:])
		case !strings.Contains(word, "=") && (strings.HasPrefix(word, "--") || len(word) == 2):
			i++
		}
	}
	return words
}

// listsSystem reports whether a command names the system, or its scenarios, rules or options. Other commands
// without runs, such as help, work beside a wrong cluster.toml.
func listsSystem(arguments []string) bool {
	return len(arguments) > 0 && (arguments[0] == "list" || arguments[0] == "init" || strings.HasPrefix(arguments[0], "__complete"))
}

// hasClusterFile reports whether the current folder has a cluster.toml.
func hasClusterFile() bool {
	_, err := os.Stat(cluster.FileName)
	return err == nil
}

// catalogue returns the scenarios of the subject. It compiles the programs if the command makes runs.
func (s subject) catalogue(runs bool) (*scenarios.Catalogue, *cli.Call, error) {
	of := s.ofProgram
	if s.cluster != "" {
		of = s.ofCluster
	}
	all, call, err := of(runs)
	if err != nil {
		return nil, nil, err
	}
	cat, err := scenarios.NewCatalogue(all...)
	return cat, call, err
}

// ofCluster returns the scenarios of a cluster.toml.
func (s subject) ofCluster(runs bool) ([]scenarios.Scenario, *cli.Call, error) {
	file, err := cluster.Load(s.cluster)
	if err == nil {
		err = s.choose(file)
	}
	if err != nil {
		return nil, nil, err
	}
	system, err := cluster.NewSystem(file, s.serverArgs...)
	if err != nil {
		return nil, nil, fmt.Errorf("--server-arg: %w", err)
	}
	if err := s.debug.prepare(system); err != nil {
		return nil, nil, err
	}
	call := &cli.Call{
		GoScenarios: func(folder string) (string, string, error) { return s.goScenarios(file.Path(), file.Flags(), folder) },
		Rebuild: func(ctx context.Context, folder func(string) (string, error)) (*scenarios.Catalogue, error) {
			old, err := system.WithServersFrom(folder)
			if err == nil {
				err = old.Compile(ctx)
			}
			if err != nil {
				return nil, err
			}
			return scenarios.NewCatalogue(old.Scenarios()...)
		},
	}
	if runs {
		if s.cover.profile != "" {
			system.Cover(s.cover.packages)
			s.cover.system = system
		}
		slow := time.AfterFunc(5*time.Second, func() {
			fmt.Fprintf(os.Stderr, "compiling the programs of %s; the first time, that can take minutes\n", s.cluster)
		})
		defer slow.Stop()
		asked := file.Choices()
		if err = system.Compile(context.Background()); err == nil {
			s.tellChoices(file, asked)
		}
	}
	if s.cluster != cluster.FileName {
		call.Arguments = []string{"--cluster", s.cluster}
	}
	for _, flag := range file.Choices().Flags() {
		call.Arguments = append(call.Arguments, strings.SplitN(flag, "=", 2)...)
	}
	for _, argument := range s.serverArgs {
		call.Arguments = append(call.Arguments, "--server-arg="+argument)
	}
	call.Arguments = append(call.Arguments, s.cover.arguments()...)
	return system.Scenarios(), call, err
}

// tellChoices says where the runs may differ from what the flags suggest.
func (s subject) tellChoices(file *cluster.File, asked cluster.Choices) {
	for _, flag := range []string{cluster.FlagVersion, cluster.FlagUpgrade} {
		if built := file.Choices()[flag]; built != asked[flag] {
			fmt.Fprintf(s.notices, "simrun-hosted: %s %s is %s. The cache keeps that meaning; for a newer one, name its commit.\n", flag, asked[flag], built)
		}
	}
	if len(s.seedFiles) == 0 {
		for _, sentence := range file.Idle() {
			fmt.Fprintln(s.notices, "simrun-hosted:", sentence)
		}
	}
}

// goScenarios is a cli.Call.GoScenarios for a cluster.toml.
func (s subject) goScenarios(file string, flags []string, folder string) (expression, importPath string, err error) {
	file, err = filepath.Abs(file)
	if err == nil {
		folder, err = filepath.Abs(folder)
	}
	if err == nil {
		file, err = filepath.Rel(folder, file)
	}
	expression = fmt.Sprintf("hosted.ClusterScenarios(t.Context(), %q", filepath.ToSlash(file))
	if flags != nil {
		expression = fmt.Sprintf("hosted.ClusterScenariosWith(t.Context(), %q, %#v", filepath.ToSlash(file), flags)
	}
	for _, argument := range s.serverArgs {
		expression += ", " + strconv.Quote(argument)
	}
	return expression + ")", "raftsim/scenarios/hosted", err
}

// ofProgram is ofCluster for a program that runs as WebAssembly.
func (s subject) ofProgram(runs bool) (_ []scenarios.Scenario, _ *cli.Call, err error) {
	program := new(hosted.Program) // enough for a command that makes no run
	if runs {
		if program, err = compile(s.program, false); err != nil {
			return nil, nil, err
		}
	}
	call := new(cli.Call)
	if s.program != "." || s.named && hasClusterFile() {
		call.Arguments = []string{"--program", s.program}
	}
	program.Env, call.Environment = environment(os.Environ())
	call.Rebuild = func(_ context.Context, folder func(string) (string, error)) (*scenarios.Catalogue, error) {
		directory, err := folder(s.program)
		if err != nil {
			return nil, err
		}
		old, err := compile(directory, false)
		if err != nil {
			return nil, err
		}
		old.Name, old.Env = filepath.Base(s.program), program.Env
		return scenarios.NewCatalogue(hosted.Scenarios(old)...)
	}
	return hosted.Scenarios(program), call, nil
}
