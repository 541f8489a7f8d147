package enginecmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"raftsim/internal/bundle"
	"raftsim/internal/cli/subject"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/programs"
)

const bundleHelp = `

With --cluster, the bundle has the servers, and their flags become its defaults. With PACKAGES, it has those Go tests, and all
files of their module that tests can read. It leaves out the files that git ignores, unless --include names them.
--race and --cover add builds, which the same flags select later.`

// extendBundle lets the command bundle take Go tests.
func (s *source) extendBundle(cmd *cobra.Command) {
	cmd.Use += " [PACKAGES]"
	cmd.Long += bundleHelp
	cmd.Args = cobra.ArbitraryArgs
	cmd.Flags().StringArrayVar(&s.packedPaths, "include", nil, "pack this file or folder, `PATH`, although git ignores it; may be repeated")
	var all pflag.FlagSet
	s.packedFlags.Add(&all)
	for _, name := range testBuildFlags {
		cmd.Flags().AddFlag(all.Lookup(name))
	}
}

// testBuildFlags are the flags of the command test that a bundle fixes.
var testBuildFlags = []string{"tags", "cgo", "linker-flags", "clock-takes-time"}

// Pack implements subject.Source.
func (s *source) Pack(cmd *cobra.Command, w *bundle.Writer) error {
	for _, name := range s.packedPaths {
		path, _ := filepath.Abs(name) // without a working directory, Lstat fails
		if _, err := os.Lstat(path); err != nil || name == "" {
			return fmt.Errorf("--include %q: must be a file or a folder", name)
		}
		w.Ignored.Except = append(w.Ignored.Except, path)
	}
	if err := s.packSubject(cmd, w); err != nil {
		return err
	}
	leftOut, err := w.Ignored.LeftOut()
	if len(leftOut) > 0 && err == nil {
		const mostNamed = 5
		fmt.Fprintf(cmd.ErrOrStderr(), "note: the bundle lacks what git ignores, unless --include names it; such paths: %d, such as %q\n",
			len(leftOut), leftOut[:min(len(leftOut), mostNamed)])
	}
	return err
}

func (s *source) packSubject(cmd *cobra.Command, w *bundle.Writer) error {
	changed := cmd.Flags().Changed
	switch {
	case changed("env"):
		return errors.New("a bundle has no variables: give --env to the command test that uses it")
	case cmd.Flags().NArg() > 0:
		return s.packTests(cmd, w)
	case slices.ContainsFunc(testBuildFlags, changed):
		return errors.New("--cgo, --linker-flags, --tags and --clock-takes-time are for Go tests: name their packages, like ./... for all")
	}
	if err := s.flags.check(cmd); err != nil {
		return err
	}
	switch {
	case s.cluster != "":
		return s.packCluster(cmd, w, s.cluster)
	case s.forCluster != "":
		return s.needsCluster()
	}
	return nil
}

func (s *source) packCluster(cmd *cobra.Command, w *bundle.Writer, path string) error {
	c, err := s.load(path, remembered{})
	if err != nil {
		return err
	}
	s.prepareBuild(cmd, c)
	if err := c.system.Pack(context.Background(), w); err != nil {
		return &subject.BuildError{Err: err}
	}
	w.Subject, w.Origin = c.name(), c.system.Origin()
	return nil
}

// openBundled is Open with --bundle. It never falls back to the source, or to another subject.
func (s *source) openBundled(r subject.Request, b *bundle.Bundle) (*subject.Subject, error) {
	if s.cluster != "" {
		return nil, errors.New("--bundle names what the command tests: leave out --cluster")
	} else if s.debug.place != "" {
		return nil, bundle.ErrDebug
	}
	m, err := s.readRemembered(r)
	if err != nil {
		return nil, err
	}
	if tests, err := s.openTestsOf(r, m); tests != nil || err != nil {
		return tests, err
	}
	switch {
	case b.Servers != "":
		if s.bundled, err = programs.ReadBundle(b); err != nil {
			return nil, err
		}
		return s.openCluster(r, s.bundled.Path, m)
	case r.RealServers, s.forCluster != "":
		return nil, fmt.Errorf("%s is for real servers, and the bundle has %s: make one with --cluster",
			cmp.Or(s.forCluster, r.SeedFile), b.Subject)
	case b.Tests == "":
		return new(subject.Subject), nil
	case makesRuns(r.Command):
		return nil, fmt.Errorf("the bundle has %s: use the command test, or one of its seed files", b.Subject)
	}
	return &subject.Subject{Call: subject.Call{Arguments: s.bundle.Arguments()}}, nil
}

// loadBundled returns the cluster.toml of the bundle. Without a seed file, m gets the flags of the bundle.
func (s *source) loadBundled(m *remembered) (*clusterfile.File, error) {
	if m.file == "" {
		*m = remembered{file: "the bundle"}
		m.serverArgs, m.others = programs.TakeFlag(s.bundled.Flags, programs.FlagServerArg)
	}
	if s.cover.profile != "" {
		s.cover.packages = cmp.Or(s.cover.packages, s.bundled.CoverPackages)
	}
	return s.bundled.LoadFile(s.paths)
}
