// Package enginecmd adds the systems on the engine to the command line of package cli: the flag --cluster and its companions,
// init cluster, and test. It is the only part of simrun that a browser cannot run.
//
// It is a source of package subject: after parsing, cli asks it what the command tests. Programs are compiled only when runs
// follow. The folder start has a copy of package simclient, which the tests renew with -rewrite.
package enginecmd

import (
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/bundle"
	"raftsim/internal/cli/subject"
	"raftsim/internal/gotest"
	"raftsim/internal/run/variables"
	"raftsim/internal/servers/cluster"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/programs"
	"raftsim/scenarios"
)

// Main runs the command line args, and returns the exit code.
func Main(args []string, stdout, stderr io.Writer) int {
	return MainWithout(subject.Omitted{}, args, stdout, stderr)
}

// MainWithout is Main for tests that read only the verdicts of many short campaigns.
func MainWithout(work subject.Omitted, args []string, stdout, stderr io.Writer) int {
	s := newSource()
	s.omitted = work
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		fmt.Fprintln(stderr, "simrun:", err)
		return cli.ExitInternal
	}
	return cli.MainOf(cat, cli.Options{Source: s}, args, stdout, stderr)
}

// source implements subject.Source for one command.
type source struct {
	flags
	opened   []*openedCluster
	compiled []*cluster.System
	tests    map[string]*gotest.System // compiled for seed files, by their flags
	paths    *variables.Paths          // of the command; it also gets those that seed files remember

	bundle      *bundle.Flag
	bundled     *programs.Bundled // nil unless the command tests the servers of a bundle
	packedFlags gotest.Flags      // of the command bundle
	packedPaths []string          // its flag --include

	omitted subject.Omitted
}

func newSource() *source { return &source{tests: make(map[string]*gotest.System)} }

const serversHelp = `

Real servers are your own programs. They run on a simulated Linux, without changes to their source: Go programs on amd64 or arm64, and programs with cgo or in other
languages on amd64. To begin, run init cluster. It writes a cluster.toml, and --cluster makes a command test its servers. Their seed files need no flag. Without --cluster or such a file, a command tests the built-in Raft.`

// Extend implements subject.Source.
func (s *source) Extend(root *cobra.Command, given *bundle.Flag, paths *variables.Paths, run func(subject.Campaign) error) {
	s.bundle, s.paths = given, paths
	root.Long += serversHelp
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
	remembered, err := s.readRemembered(r)
	if err != nil {
		return nil, err
	}
	if tests, err := s.openTestsOf(r, remembered); tests != nil || err != nil {
		return tests, err
	}
	path := s.cluster
	if path == "" && r.RealServers {
		if path, err = remembered.findCluster(); err != nil {
			return nil, err
		}
	}
	if path == "" && r.Command.Name() == "init" && isFile(clusterfile.FileName) {
		path = clusterfile.FileName
	}
	switch {
	case path != "":
		return s.openCluster(r, path, remembered)
	case s.forCluster != "":
		return nil, s.needsCluster()
	case makesRuns(r.Command) && bundle.AroundProgram() != "": // a pass of the built-in Raft would be taken for one of the bundle
		return nil, fmt.Errorf("this program is part of a bundle: add --bundle %s", bundle.AroundProgram())
	case isFile(clusterfile.FileName) && r.SeedFile == "":
		return &subject.Subject{Unused: "for the servers of cluster.toml, add --cluster ."}, nil
	}
	return new(subject.Subject), nil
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
