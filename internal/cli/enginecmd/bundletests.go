package enginecmd

import (
	"cmp"
	"context"
	"fmt"
	gobuild "go/build"
	"io"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"raftsim/internal/bundle"
	"raftsim/internal/cli/subject"
	"raftsim/internal/engine/build"
	"raftsim/internal/gotest"
	"raftsim/internal/run/variables"
)

// packedTests describes the Go tests of a bundle.
type packedTests struct {
	Patterns             []string
	Tags                 []string
	Race, ClockTakesTime bool
	Cgo                  bool
	LinkerFlags          string
	Packages             []packedPackage

	bundle *bundle.Bundle
}

// packedPackage is one build of a package.
type packedPackage struct {
	Name    string
	Folder  string // from the folder of the command bundle
	Race    bool
	Build   bundle.Hash // "" if build constraints leave no test
	LeftOut int
	Notes   string
}

func (s *source) packTests(cmd *cobra.Command, w *bundle.Writer) error {
	if err := cmp.Or(refuseInherited(cmd, "a bundle of Go tests", "format", "race"), s.packedFlags.Check(), variables.Check(s.packedFlags.Variables()...)); err != nil {
		return err
	}
	flags := s.packedFlags
	all := packedTests{Patterns: cmd.Flags().Args(), Tags: strings.Split(flags.Tags, ","), ClockTakesTime: flags.ClockTakesTime}
	all.Cgo, all.LinkerFlags = flags.Cgo, flags.LinkerFlags
	all.Race, _ = cmd.Flags().GetBool("race")
	packages, untested, err := listPackages("", flags, all.Patterns)
	if err == nil {
		err = (&testCommand{flags: flags}).compileUntested(context.Background(), untested)
	}
	if err != nil {
		return &subject.BuildError{Err: err}
	}
	module := &gotest.Module{Own: outputFiles()}
	module.Omitted, _ = os.Stat(w.Path) // it need not exist
	var untracked []string
	for _, p := range packages {
		for _, flags.Race = range slices.Compact([]bool{false, all.Race}) {
			system := &gotest.System{Package: p, Flags: flags, Module: module}
			packed, err := packPackage(system, w, cmd.ErrOrStderr())
			if err != nil {
				return &subject.BuildError{Err: err}
			}
			all.Packages = append(all.Packages, packed)
			untracked = append(untracked, system.Untracked(w)...)
		}
	}
	slices.Sort(untracked)
	for _, name := range slices.Compact(untracked) {
		fmt.Fprintf(cmd.ErrOrStderr(), "warning: the bundle has %q, which git does not track: move it away if it is secret\n", name)
	}
	w.Subject = "the Go tests of " + strings.Join(all.Patterns, " ")
	if given := flags.Given(); len(given) > 0 {
		w.Subject += " with --" + strings.Join(given, " --")
	}
	w.Tests = w.AddJSON("list of the packages", all)
	return nil
}

func packPackage(s *gotest.System, w *bundle.Writer, notices io.Writer) (packedPackage, error) {
	here, _ := os.Getwd() // go list has run there
	folder, _ := filepath.Rel(here, s.Package.Path)
	var notes strings.Builder
	both := io.MultiWriter(&notes, notices)
	files, err := filesOf(s.Package, s.Flags, both)
	p := packedPackage{Name: s.Package.Name, Folder: folder, Race: s.Flags.Race, LeftOut: len(files.leftOut), Notes: notes.String()}
	if err != nil || !files.hasTests {
		return p, err
	}
	s.Progress = func(done build.Progress) { fmt.Fprintf(notices, "building the tests of %s: %s\n", p.Name, done) }
	if err := s.Compile(context.Background(), notices); err != nil {
		return p, err
	}
	w.Origin = cmp.Or(w.Origin, s.Origin())
	p.Build, err = s.Pack(w)
	return p, err
}

func readPackedTests(flag *bundle.Flag) (*packedTests, error) {
	b, err := flag.Open()
	if err != nil {
		return nil, err
	}
	if b.Tests == "" {
		return nil, fmt.Errorf("the bundle has %s: for Go tests, give their packages to the command bundle", b.Subject)
	}
	all := &packedTests{bundle: b}
	return all, b.ReadJSON(b.Tests, all)
}

// find returns the builds for some flags and patterns of packages.
func (all *packedTests) find(flags gotest.Flags, patterns []string) (found []packedPackage, err error) {
	packed := gotest.Flags{Tags: strings.Join(all.Tags, ",")}
	set := func(tags []string) []string { return slices.Compact(slices.Sorted(slices.Values(tags))) }
	switch {
	case flags.Race && !all.Race:
		return nil, bundle.Lacks("--race")
	case flags.ClockTakesTime != all.ClockTakesTime:
		return nil, bundle.Lacks(fmt.Sprint("--clock-takes-time=", flags.ClockTakesTime))
	case flags.Cgo != all.Cgo:
		return nil, bundle.Lacks(fmt.Sprint("--cgo=", flags.Cgo))
	case variables.Expand(flags.LinkerFlags) != variables.Expand(all.LinkerFlags):
		return nil, bundle.Lacks(fmt.Sprintf("--linker-flags=%q", flags.LinkerFlags))
	case !slices.Equal(set(flags.BuildTags()), set(packed.BuildTags())):
		return nil, bundle.Lacks(fmt.Sprintf("--tags=%q", flags.Tags))
	}
	builds := slices.DeleteFunc(slices.Clone(all.Packages), func(p packedPackage) bool { return p.Race != flags.Race })
	if slices.Equal(patterns, all.Patterns) { // some may be absolute, or name only packages without tests
		return builds, nil
	}
	for _, pattern := range patterns {
		matching := slices.DeleteFunc(slices.Clone(builds), func(p packedPackage) bool { return !p.matches(pattern) })
		if len(matching) == 0 {
			return nil, fmt.Errorf("the bundle has no tests in %s: it has %s", pattern, all.bundle.Subject)
		}
		found = append(found, slices.DeleteFunc(matching, func(p packedPackage) bool { return slices.Contains(found, p) })...)
	}
	return found, nil
}

// matches reads a pattern as the go command does.
func (p packedPackage) matches(pattern string) bool {
	name := p.Name
	if gobuild.IsLocalImport(pattern) {
		name = p.Folder
	}
	expression := regexp.QuoteMeta(strings.ToValidUTF8(path.Clean(pattern), "?"))
	if above, ok := strings.CutSuffix(expression, `/\.\.\.`); ok {
		expression = above + `(/.*)?`
	}
	return regexp.MustCompile("^" + strings.ReplaceAll(expression, `\.\.\.`, ".*") + "$").MatchString(name)
}

func (all *packedTests) system(p packedPackage) *gotest.System {
	return &gotest.System{Package: Package{Name: p.Name}, Bundled: &gotest.Bundled{Bundle: all.bundle, Build: p.Build}}
}

// bundledPackages is testedPackages for a bundle, whose flags are the defaults.
func (t *testCommand) bundledPackages() (tested []*testedPackage, err error) {
	all, err := readPackedTests(t.bundle)
	if err != nil {
		return nil, err
	}
	if !t.cmd.Flags().Changed("tags") {
		t.flags.Tags = strings.Join(all.Tags, ",")
	}
	if !t.cmd.Flags().Changed("clock-takes-time") {
		t.flags.ClockTakesTime = all.ClockTakesTime
	}
	if !t.cmd.Flags().Changed("cgo") {
		t.flags.Cgo = all.Cgo
	}
	if !t.cmd.Flags().Changed("linker-flags") {
		t.flags.LinkerFlags = all.LinkerFlags
	}
	if err := variables.Check(t.flags.Variables()...); err != nil {
		return nil, err
	}
	patterns := t.cmd.Flags().Args()
	if len(patterns) == 0 {
		patterns = all.Patterns
	}
	found, err := all.find(t.flags, patterns)
	for _, p := range found {
		fmt.Fprint(t.cmd.ErrOrStderr(), p.Notes)
		if p.Build != "" {
			tested = append(tested, &testedPackage{System: all.system(p), leftOut: p.LeftOut})
		}
	}
	return tested, err
}

// findBundledTests is findTests for a bundle.
func (s *source) findBundledTests(name string, flags gotest.Flags) (*gotest.System, error) {
	all, err := readPackedTests(s.bundle)
	if err != nil {
		return nil, err
	}
	found, err := all.find(flags, []string{name})
	if err != nil {
		return nil, err
	}
	if found[0].Name != name || found[0].Build == "" {
		return nil, bundle.Lacks(name)
	}
	return all.system(found[0]), nil
}
