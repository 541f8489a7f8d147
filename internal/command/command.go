// Package command adds real servers to the command line of package cli: the flag --cluster and its companions, init cluster,
// and test. simrun and simrun-hosted both consist of it.
//
// It is a source of package subject: after parsing, cli asks it what the command tests. Programs are compiled only when runs
// follow. The folder start has a copy of package simclient, which the tests renew with -rewrite.
package command

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/bundle"
	"raftsim/internal/command/subject"
	"raftsim/internal/gotest"
	"raftsim/internal/run/seedflags"
	"raftsim/internal/servers/cluster"
	"raftsim/internal/servers/clusterfile"
	"raftsim/scenarios"
)

// WebAssembly is the engine that simrun-hosted adds. With it, a command never tests the built-in scenarios. Without
// flags, it tests ./cluster.toml, or else the program in the current folder.
type WebAssembly struct {
	// Open returns the subject for the main package in a folder. It compiles the program only for runs.
	Open func(folder string, runs bool) (*subject.Subject, error)
	// Tests is the engine of the command test without --native.
	Tests Engine
}

// Main runs the command line args, and returns the exit code. wasm may be nil.
func Main(wasm *WebAssembly, args []string, stdout, stderr io.Writer) int {
	return newSource(wasm).main(args, stdout, stderr)
}

// MainWithoutSeedFiles is Main for tests that read only the verdicts of many short campaigns. A seed file costs seven further runs.
func MainWithoutSeedFiles(args []string, stdout, stderr io.Writer) int {
	s := newSource(nil)
	s.noSeedFiles = true
	return s.main(args, stdout, stderr)
}

func (s *source) main(args []string, stdout, stderr io.Writer) int {
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		fmt.Fprintln(stderr, "simrun:", err)
		return cli.ExitInternal
	}
	return cli.MainOf(cat, cli.Options{Source: s}, args, stdout, stderr)
}

// source implements subject.Source for one command.
type source struct {
	wasm *WebAssembly
	flags
	opened   []*openedCluster
	compiled []*cluster.System
	tests    map[string]*gotest.System // compiled for seed files, by their flags
	built    *subject.Subject          // the WebAssembly program, once it is compiled

	bundle      *bundle.Flag
	bundled     *cluster.Bundled // nil unless the command tests the servers of a bundle
	packedFlags gotest.Flags     // of the command bundle
	packedPaths []string         // its flag --include

	noSeedFiles bool
}

func newSource(wasm *WebAssembly) *source {
	return &source{wasm: wasm, tests: make(map[string]*gotest.System)}
}

const serversHelp = `

Real servers are your own programs. They run unmodified on a simulated Linux: Go programs on amd64 or arm64, and programs with cgo or in other
languages on amd64. To begin, run init cluster. It writes a cluster.toml, and --cluster makes a command test its servers. Their seed files need no flag.`

const wasmHelp = `

--program runs a main package on every server, as WebAssembly. PROGRAM_NAME=VALUE in the environment becomes NAME=VALUE
for it. Without --cluster and --program, a command tests ./cluster.toml if there is one, and otherwise --program .`

// Extend implements subject.Source.
func (s *source) Extend(root *cobra.Command, given *bundle.Flag, run func(subject.Campaign) error) {
	s.bundle = given
	root.Long += serversHelp
	if s.wasm != nil {
		root.Long += wasmHelp
		root.PersistentFlags().StringVar(&s.program, "program", "", "test the main package in this `folder`, as WebAssembly")
	} else {
		root.Long += " Without --cluster or such a file, a command tests the built-in Raft."
	}
	s.flags.add(root)
	root.AddCommand(newTest(root, s, run))
	for _, cmd := range root.Commands() {
		switch cmd.Name() {
		case "init":
			addInitCluster(cmd)
		case "bundle":
			s.extendBundle(cmd)
		case "list":
			addListCalls(cmd)
		}
	}
}

// Open implements subject.Source.
func (s *source) Open(r subject.Request) (*subject.Subject, error) {
	if err := s.flags.check(r.Command); err != nil {
		return nil, err
	}
	if b, err := s.bundle.Open(); err != nil {
		return nil, err
	} else if b != nil {
		return s.openBundled(r, b)
	}
	if s.program != "" {
		return s.openProgram(r, s.program)
	}
	remembered, err := readRemembered(r)
	if err != nil {
		return nil, err
	}
	if tests, err := s.openTestsOf(r, remembered); tests != nil || err != nil {
		return tests, err
	}
	path := s.cluster
	if path == "" && r.RealServers {
		if path, err = remembered.findCluster(s.wasm != nil); err != nil {
			return nil, err
		}
	}
	// The report of a store needs the flags only for its commands, so it also works beside a wrong file.
	needsFile := r.Command.Name() != "report" || s.forCluster != ""
	takesFileHere := s.wasm != nil || r.Command.Name() == "init"
	if path == "" && takesFileHere && isFile(clusterfile.FileName) && needsFile {
		path = clusterfile.FileName
	}
	switch {
	case path != "":
		return s.openCluster(r, path, remembered)
	case s.forCluster != "":
		return nil, s.needsCluster()
	case s.wasm != nil:
		return s.openProgram(r, ".")
	case makesRuns(r.Command) && bundle.AroundProgram() != "": // a pass of the built-in Raft would be taken for one of the bundle
		return nil, fmt.Errorf("this program is part of a bundle: add --bundle %s", bundle.AroundProgram())
	case isFile(clusterfile.FileName) && r.SeedFile == "":
		return &subject.Subject{Unused: "for the servers of cluster.toml, add --cluster ."}, nil
	}
	return new(subject.Subject), nil
}

// openProgram returns the subject for a WebAssembly program.
func (s *source) openProgram(r subject.Request, folder string) (*subject.Subject, error) {
	for _, name := range seedflags.Variables(string(r.SeedText)) {
		if _, isSet := os.LookupEnv(name); !isSet && r.Runs {
			return nil, fmt.Errorf("%s: the program needs the variable %q, which is not set: set it in your shell", r.SeedFile, name)
		}
	}
	if s.built != nil {
		return s.built, nil
	}
	if r.Command.Name() == "init" && r.Command.Flags().Arg(0) == "ci" && !hasGoFiles(folder) {
		return nil, fmt.Errorf("the folder %s has no Go files: name the subject of the jobs with --program FOLDER or --cluster FILE", folder)
	}
	program, err := s.wasm.Open(folder, r.Runs)
	if err != nil {
		return nil, &subject.BuildError{Err: err}
	}
	if folder != "." || s.program != "" && isFile(clusterfile.FileName) {
		program.Call.Arguments = []string{"--program", folder}
	}
	if r.Runs {
		s.built = program
	}
	return program, nil
}

// Finish implements subject.Source.
func (s *source) Finish(cmd *cobra.Command) error {
	if s.debug.report(cmd); len(s.compiled) == 0 {
		return nil
	}
	return s.cover.report(cmd, s.compiled[0])
}

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && !info.IsDir()
}

func hasGoFiles(folder string) bool {
	files, _ := os.ReadDir(folder)
	return slices.ContainsFunc(files, func(f os.DirEntry) bool { return strings.HasSuffix(f.Name(), ".go") })
}
