package main

import (
	"bytes"
	"flag"
	"fmt"
	"io"
	"os/exec"
	"regexp"
	"strings"
	"time"

	"raftsim/cmd/simrun/cli"
	"raftsim/scenarios/campaign"
)

const testUsage = `Runs the tests of packages in virtual time. Sleeps cost nothing, and a seed decides
the order in which goroutines take turns. A failure is repeated with its seed.
If no test runs, the exit code is 3.

The tests run as WebAssembly. With --native, they run on the simulated Linux of
cluster.toml, which needs linux/amd64. A seed is another run there.

  simrun-hosted test [PACKAGES] [flags]

`

// newTestFlags returns the flags of the subcommand test. They write to t.
func newTestFlags(t *tester) *flag.FlagSet {
	flags := flag.NewFlagSet("simrun-hosted test", flag.ContinueOnError)
	flags.BoolVar(&t.native, "native", false, "run the tests as a native process on a simulated Linux")
	flags.Uint64Var(&t.seed, "seed", 1, "the first seed")
	flags.IntVar(&t.runs, "runs", 1, "number of seeds")
	flags.StringVar(&t.only, "run", "", "run only the tests that match this regular expression")
	flags.StringVar(&t.skip, "skip", "", "leave out the tests that match this regular expression")
	flags.BoolVar(&t.verbose, "v", false, "print the output of runs that pass, too")
	flags.BoolVar(&t.short, "short", false, "tell long tests to be short")
	flags.DurationVar(&t.limit, "timeout", time.Hour, "virtual time after which a run is stuck")
	flags.Usage = func() { fmt.Fprint(flags.Output(), testUsage); flags.PrintDefaults() }
	return flags
}

// runTests is the subcommand test. It returns the exit code.
func runTests(arguments []string, out, complaints io.Writer) int {
	t := tester{out: out, engine: wasmEngine}
	flags := newTestFlags(&t)
	flags.SetOutput(complaints)
	var packages []string
	for len(arguments) > 0 { // packages may stand before and between the flags
		if !strings.HasPrefix(arguments[0], "-") {
			packages, arguments = append(packages, arguments[0]), arguments[1:]
			continue
		}
		if err := flags.Parse(arguments); err == flag.ErrHelp {
			return 0
		} else if err != nil {
			return 2
		}
		arguments = flags.Args()
	}
	for _, f := range [...]struct{ name, pattern string }{{"run", t.only}, {"skip", t.skip}} {
		if _, err := regexp.Compile(f.pattern); err != nil {
			fmt.Fprintf(complaints, "simrun-hosted test: --%s: %v\n", f.name, err)
			return cli.ExitUsage
		} else if f.pattern != "" {
			t.arguments = append(t.arguments, "-test."+f.name+"="+f.pattern)
		}
	}
	if t.runs < 1 || t.limit <= 0 {
		fmt.Fprintln(complaints, "simrun-hosted test: --runs and --timeout must be above 0")
		return cli.ExitUsage
	}
	if t.short {
		t.arguments = append(t.arguments, "-test.short")
	}
	if t.native {
		t.engine, t.again = nativeEngine, " --native"
	}
	flags.Visit(func(f *flag.Flag) {
		if f.Name == "run" || f.Name == "skip" || f.Name == "short" || f.Name == "timeout" {
			t.again += " --" + f.Name + "=" + campaign.Quoted(f.Value.String())
		}
	})
	directories, err := testedDirectories(packages)
	for i := 0; err == nil && i < len(directories); i++ {
		err = t.test(directories[i])
	}
	if err != nil {
		fmt.Fprintln(complaints, err)
		return cli.ExitUsage
	}
	switch {
	case t.failed:
		return cli.ExitViolation
	case !t.passed:
		return cli.ExitInconclusive
	}
	return cli.ExitPass
}

// tested is a package with tests.
type tested struct{ name, path, root string }

func testedDirectories(packages []string) (all []tested, err error) {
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
			all = append(all, tested{name: parts[0], path: parts[1], root: parts[2]})
		}
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("no tests in %s", strings.Join(packages, " "))
	}
	return all, nil
}
