package command

import (
	"bytes"
	"fmt"
	gobuild "go/build"
	"io"
	"os"
	"regexp"
	"strings"
	"time"
)

// tester runs the tests of packages, and reports on each run.
type tester struct {
	native, verbose, short bool // the flags
	seed                   uint64
	runs                   int
	only, skip             string
	limit                  time.Duration

	out       io.Writer
	program   string // begins a command
	engine    Engine
	arguments []string // for the tests
	again     string   // the flags that a repetition needs besides its seed

	passed, failed bool // some run has
	failures       int  // runs of the current package that have failed
}

// test runs the tests of a package with each seed.
func (t *tester) test(d Package) error {
	files, err := t.engine.filesOf(d.Path)
	if err != nil {
		return err
	}
	if len(files.leftOut) > 0 {
		fmt.Fprintf(t.out, "note  %s  left out by build constraints for %s: %s\n", d.Name, t.engine.Target, strings.Join(files.leftOut, ", "))
	}
	if !files.hasTests {
		fmt.Fprintf(t.out, "none  %s  no test ran\n", d.Name)
		return nil
	}
	program, err := t.engine.Compile(d, t.runLimit(), t.out)
	if err != nil {
		return err
	}
	t.failures = 0
	for n := range t.runs {
		if err := t.run(program, d, t.seed+uint64(n), len(files.leftOut)); err != nil {
			return err
		}
	}
	if t.runs > 1 && t.failures > 0 {
		fmt.Fprintf(t.out, "total %s  %d of %d seeds fail\n", d.Name, t.failures, t.runs)
	}
	return nil
}

// runLimit returns the limit of a run, which ends TestMain, too. Before it, at their own timeout, the tests print
// where each goroutine waits.
func (t *tester) runLimit() time.Duration { return max(t.limit, t.limit+time.Second) }

// run runs the tests with one seed.
func (t *tester) run(program TestProgram, d Package, seed uint64, leftOut int) error {
	var output bytes.Buffer
	begun := time.Now()
	failed, took, err := program(seed, append([]string{"-test.timeout=" + t.limit.String(), "-test.v"}, t.arguments...), &output)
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
	switch {
	case failed:
		result, remarks, t.failed = "FAIL", "", true
		t.failures++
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
		fmt.Fprintf(t.out, "repeat: %s test %s --seed %d%s\n", t.program, d.Name, seed, t.again)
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
	if !strings.Contains(output, "testing: warning: no tests to run\n") {
		passes = strings.Count(output, "--- PASS: ")
	}
	return passes, strings.Count(output, "--- SKIP: ")
}

// files says which Go files of a package the simulator gets.
type files struct {
	hasTests bool
	leftOut  []string // test files, and other files that a build for this machine has
}

func (engine Engine) filesOf(directory string) (f files, err error) {
	entries, err := os.ReadDir(directory)
	if err != nil {
		return f, err
	}
	simulated := gobuild.Default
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
		here, _ := gobuild.Default.MatchFile(directory, name)
		test := strings.HasSuffix(name, "_test.go")
		f.hasTests = f.hasTests || test && there
		if !there && (test || here) {
			f.leftOut = append(f.leftOut, name)
		}
	}
	return f, nil
}
