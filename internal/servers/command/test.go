package command

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"regexp"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/subject"
	"raftsim/scenarios/campaign"
)

// Engine runs the tests of packages, as native processes or as WebAssembly.
type Engine struct {
	GOOS, GOARCH string
	Target       string // the same in a report
	// Compile builds the tests. limit is the virtual time after which a run ends.
	Compile func(p Package, limit time.Duration, notes io.Writer) (TestProgram, error)
}

// TestProgram runs the tests of a package with one seed. It writes the reason of a failure to the output. After an
// error, the run has no verdict.
type TestProgram func(seed uint64, arguments []string, output io.Writer) (failed bool, took time.Duration, err error)

// Package is a package with tests: its import path, its folder, and the folder of its module.
type Package struct{ Name, Path, Root string }

const testHelp = `Run the tests of packages in virtual time. Sleeps cost nothing, and a seed decides
the order in which goroutines take turns. A failure is repeated with its seed.
If no test runs, the exit code is 3.

`

// newTest returns the command test. wasm may be nil.
func newTest(wasm *WebAssembly) *cobra.Command {
	var t tester
	cmd := &cobra.Command{
		Use:     "test [PACKAGES]",
		Short:   "Run Go tests in virtual time",
		Long:    testHelp + "The tests run on the simulated Linux of real servers, which needs linux/amd64.",
		GroupID: subject.GroupOwnCode,
		// RunE parses the flags, after it has translated Go's spelling.
		DisableFlagParsing: true,
		RunE: func(cmd *cobra.Command, args []string) error {
			cmd.DisableFlagParsing = false
			if err := cmd.ParseFlags(withTwoDashes(cmd, args)); err != nil {
				return cmd.FlagErrorFunc()(cmd, err)
			}
			if cmd.Flags().Changed("help") {
				return cmd.Help()
			}
			if err := t.prepare(cmd, wasm); err != nil {
				return err
			}
			return t.testAll(cmd.Flags().Args())
		},
	}
	flags := cmd.Flags()
	flags.SetNormalizeFunc(func(_ *pflag.FlagSet, name string) pflag.NormalizedName {
		long := map[string]string{"v": "verbose", "h": "help"} // Go's flags take --v too
		return pflag.NormalizedName(cmp.Or(long[name], name))
	})
	flags.BoolVar(&t.native, "native", false, "run the tests as a native process on a simulated Linux")
	flags.Uint64Var(&t.seed, "seed", 1, "the first seed")
	flags.IntVar(&t.runs, "runs", 1, "number of seeds")
	flags.StringVar(&t.only, "run", "", "run only the tests that match this regular `expression`")
	flags.StringVar(&t.skip, "skip", "", "leave out the tests that match this regular `expression`")
	flags.BoolVarP(&t.verbose, "verbose", "v", false, "print the output of runs that pass, too")
	flags.BoolVar(&t.short, "short", false, "tell long tests to be short")
	flags.DurationVar(&t.limit, "timeout", time.Hour, "virtual time after which a run is stuck")
	if wasm == nil {
		flags.Lookup("native").Hidden = true
	} else {
		cmd.Long = testHelp + "The tests run as WebAssembly. With --native, they run on the simulated Linux of real servers, which needs linux/amd64. " +
			"A seed is another run there."
	}
	return cmd
}

// withTwoDashes lets flags have one dash, as those of go test do.
func withTwoDashes(cmd *cobra.Command, args []string) (changed []string) {
	isValue := false
	for _, word := range args {
		name, _, joined := strings.Cut(strings.TrimLeft(word, "-"), "=")
		flag := cmd.Flags().Lookup(name)
		isFlag := !isValue && strings.HasPrefix(word, "-") && name != ""
		if isFlag {
			word = "--" + strings.TrimLeft(word, "-")
		}
		isValue = isFlag && !joined && flag != nil && flag.NoOptDefVal == ""
		changed = append(changed, word)
	}
	return changed
}

// prepare checks the parsed flags, and derives the rest of the tester from them.
func (t *tester) prepare(cmd *cobra.Command, wasm *WebAssembly) error {
	if err := refuseInherited(cmd); err != nil {
		return err
	}
	for _, f := range [...]struct{ name, pattern string }{{"run", t.only}, {"skip", t.skip}} {
		if _, err := regexp.Compile(f.pattern); err != nil {
			return fmt.Errorf("--%s: %w", f.name, err)
		} else if f.pattern != "" {
			t.arguments = append(t.arguments, "-test."+f.name+"="+f.pattern)
		}
	}
	if t.runs < 1 || t.limit <= 0 {
		return errors.New("--runs and --timeout must be above 0")
	}
	if t.short {
		t.arguments = append(t.arguments, "-test.short")
	}
	t.out, t.program, t.engine = cmd.OutOrStdout(), cmd.Root().Annotations[subject.Program], nativeEngine
	if t.native {
		t.again = " --native"
	} else if wasm != nil {
		t.engine = wasm.Tests
	}
	for _, name := range [...]string{"run", "short", "skip", "timeout"} {
		if f := cmd.Flags().Lookup(name); f.Changed {
			t.again += " --" + name + "=" + campaign.Quoted(f.Value.String())
		}
	}
	return nil
}

// testAll runs the tests of the packages that the patterns name.
func (t *tester) testAll(patterns []string) error {
	packages, err := testedDirectories(patterns)
	for i := 0; err == nil && i < len(packages); i++ {
		err = t.test(packages[i])
	}
	switch {
	case err != nil:
		return &subject.BuildError{Err: err}
	case t.failed:
		return subject.Exit(cli.ExitViolation)
	case !t.passed:
		return subject.Exit(cli.ExitInconclusive)
	}
	return nil
}

func testedDirectories(packages []string) (all []Package, err error) {
	if len(packages) == 0 {
		packages = []string{"."}
	}
	list := exec.Command("go", append([]string{"list", "-f", "{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}\t{{.Dir}}\t{{.Module.Dir}}{{end}}"}, packages...)...)
	var errors bytes.Buffer
	list.Stderr = &errors
	output, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %s", bytes.TrimSpace(errors.Bytes()))
	}
	for line := range strings.Lines(string(output)) {
		if parts := strings.Split(strings.TrimSpace(line), "\t"); len(parts) == 3 {
			all = append(all, Package{Name: parts[0], Path: parts[1], Root: parts[2]})
		}
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("no tests in %s", strings.Join(packages, " "))
	}
	return all, nil
}
