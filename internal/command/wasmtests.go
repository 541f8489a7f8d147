package command

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	gobuild "go/build"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/bundle"
	"raftsim/internal/command/subject"
	"raftsim/internal/gotest"
)

// Engine runs the tests of packages as WebAssembly.
type Engine struct {
	GOOS, GOARCH string
	Target       string // the same in a report
	// Compile builds the tests. limit is the virtual time after which a run ends.
	Compile func(p Package, limit time.Duration, notes io.Writer) (TestProgram, error)
}

// TestProgram runs the tests of a package with one seed. It writes the reason of a failure to the output. After an
// error, the run has no verdict.
type TestProgram func(seed uint64, arguments []string, output io.Writer) (failed bool, took time.Duration, err error)

// Package is a package with tests.
type Package = gotest.Package

// tester runs the tests of packages as WebAssembly, and reports on each run.
type tester struct {
	*testCommand
	engine Engine

	passed, failed bool // some run has
	notBegun       bool // some run has exited before its tests, and --may-skip does not declare that
	failures       int  // runs of the current package that have failed
}

const wasmTestHelp = `The tests run as WebAssembly. Sleeps cost nothing, and a seed decides the order in which goroutines take turns.
Flags may have one dash, as those of go test do, and all words after -args go to the tests.
For delays, races and seed files, use simrun test.`

// newWasmTest returns the command test of simrun-hosted.
func newWasmTest(engine Engine, given *bundle.Flag) *cobra.Command {
	t := &tester{testCommand: &testCommand{bundle: given}, engine: engine}
	t.define(wasmTestHelp, t.testNamed)
	all := pflag.NewFlagSet("", pflag.ContinueOnError)
	t.flags.Add(all)
	for _, name := range [...]string{"run", "skip", "short", "timeout"} {
		t.cmd.Flags().AddFlag(all.Lookup(name))
	}
	return t.cmd
}

// testNamed runs the tests of the packages that the command line names.
func (t *tester) testNamed() error {
	if err := cmp.Or(refuseInherited(t.cmd, t.cmd.CommandPath()), t.flags.Check(), t.readSeeds()); err != nil {
		return err
	}
	packages, untested, err := t.packages()
	if err == nil {
		err = t.compileUntested(context.Background(), untested)
	}
	if err != nil {
		return t.buildFailed(err)
	}
	return t.testAll(packages)
}

// testAll returns the exit code as an error.
func (t *tester) testAll(packages []Package) error {
	for _, p := range packages {
		if err := t.test(p); err != nil {
			return &subject.BuildError{Err: err}
		}
	}
	switch {
	case t.failed:
		return subject.Exit(cli.ExitViolation)
	case !t.passed, t.notBegun:
		return subject.Exit(cli.ExitInconclusive)
	}
	return nil
}

// test runs the tests of a package with each seed.
func (t *tester) test(d Package) error {
	files, err := t.engine.filesOf(d, nil, t.out)
	if err != nil || !files.hasTests {
		return err
	}
	program, err := t.engine.Compile(d, t.flags.Limit(), t.out)
	if err != nil {
		return err
	}
	t.failures = 0
	for n := range t.runs {
		if err := t.run(program, d, t.seed+n, len(files.leftOut)); err != nil {
			return err
		}
	}
	if t.runs > 1 && t.failures > 0 {
		fmt.Fprintf(t.out, "total %s  %d of %d seeds fail\n", d.Name, t.failures, t.runs)
	}
	return nil
}

// run runs the tests with one seed.
func (t *tester) run(program TestProgram, d Package, seed uint64, leftOut int) error {
	var output bytes.Buffer
	begun := time.Now()
	failed, took, err := program(seed, slices.Concat(t.flags.Arguments(), []string{"-test.v"}, t.flags.Args), &output)
	if t.verbose || failed && err == nil || strings.Contains(output.String(), "--- FAIL: ") && err != nil {
		_, _ = t.out.Write(output.Bytes())
	}
	if test := lastTest(output.String()); err != nil && test != "" {
		return fmt.Errorf("%s, seed %d, in %s (--skip leaves out a test): %w", d.Name, seed, test, err)
	} else if err != nil {
		return fmt.Errorf("%s, seed %d: %w", d.Name, seed, err)
	}
	passes, skips := resultsOf(output.String())
	result, remarks := "ok  ", fmt.Sprintf("; %d passed", passes)
	lines := strings.Split(strings.TrimSpace(output.String()), "\n")
	hasBegun := passes+skips > 0 || slices.Contains(lines, "PASS")
	switch exit, isDeclared := t.flags.EarlyExit(d.Name, lines[len(lines)-1]); {
	case failed:
		result, remarks, t.failed = "FAIL", "", true
		t.failures++
	case !hasBegun && !isDeclared:
		result, remarks = "open", "; "+exit.String()
		t.notBegun = true
	case passes == 0:
		result, remarks = "none", "; no test ran"
	default:
		t.passed = true
	}
	if skips > 0 {
		remarks += fmt.Sprintf("; %d skipped", skips)
	}
	if leftOut > 0 {
		remarks += fmt.Sprintf("; files left out: %d", leftOut)
	}
	fmt.Fprintf(t.out, "%s  %s  seed %d: %v of virtual time in %v%s\n", result, d.Name, seed, took.Round(time.Millisecond), time.Since(begun).Round(time.Millisecond), remarks)
	if failed {
		fmt.Fprintf(t.out, "repeat: %s\n", t.repetition(d, seed, t.flags))
	}
	return nil
}

var testBegins = regexp.MustCompile(`(?m)^=== (?:RUN|CONT|NAME) +(\S+)$`)

// lastTest returns the test that has begun or gone on last, in the output of -test.v.
func lastTest(output string) (name string) {
	for _, match := range testBegins.FindAllStringSubmatch(output, -1) {
		name = match[1]
	}
	return name
}

// resultsOf counts the tests and subtests that have passed and that were skipped, in the output of
// -test.v. If --run selects no subtest, the test around it passes, but that does not count.
func resultsOf(output string) (passes, skips int) {
	byResult := map[string][]string{}
	begun := map[string]bool{}
	for line := range strings.Lines(output) {
		isLogged := strings.HasPrefix(line, "    ") // a message can quote the output of other tests
		if _, test, begins := strings.Cut(line, "=== RUN "); begins && !isLogged {
			begun[strings.TrimSpace(test)] = true
		} else if m := testEnds.FindStringSubmatch(line); m != nil && begun[m[2]] {
			byResult[m[1]] = append(byResult[m[1]], m[2])
		}
	}
	if !strings.Contains(output, "testing: warning: no tests to run\n") {
		passes = gotest.ProvenPasses(byResult["PASS"], byResult["SKIP"])
	}
	return passes, len(byResult["SKIP"])
}

var testEnds = regexp.MustCompile(`--- (PASS|SKIP): (\S+)`)

// files says which Go files of a package the simulator gets.
type files struct {
	hasTests bool
	leftOut  []string // test files, and other files that a build for this machine has
}

// filesOf also tells the user what is left out.
func (engine Engine) filesOf(p Package, tags []string, notes io.Writer) (f files, err error) {
	directory := p.Path
	entries, err := os.ReadDir(directory)
	if err != nil {
		return f, err
	}
	real := gobuild.Default
	real.BuildTags = tags
	simulated := real
	simulated.GOOS, simulated.GOARCH, simulated.CgoEnabled = engine.GOOS, engine.GOARCH, false
	for _, e := range entries {
		name := e.Name()
		if e.IsDir() || !strings.HasSuffix(name, ".go") || name[0] == '_' || name[0] == '.' {
			continue
		}
		there, err := simulated.MatchFile(directory, name)
		if err != nil {
			return f, err
		}
		here, _ := real.MatchFile(directory, name)
		test := strings.HasSuffix(name, "_test.go")
		f.hasTests = f.hasTests || test && there
		if !there && (test || here) {
			f.leftOut = append(f.leftOut, name)
		}
	}
	if len(f.leftOut) > 0 {
		fmt.Fprintf(notes, "note  %s  left out by build constraints for %s: %s\n", p.Name, engine.Target, strings.Join(f.leftOut, ", "))
	}
	if !f.hasTests {
		fmt.Fprintf(notes, "none  %s  no test ran\n", p.Name)
	}
	return f, nil
}
