// Command simrun-hosted is simrun for any Go program. It runs the servers and clients of a cluster.toml
// as they are, or the program in a directory as WebAssembly on every server.
//
//	simrun-hosted --cluster cluster.toml campaign mixed --seeds 1-100
//	simrun-hosted --program ./cmd/node campaign --seeds 1-100
package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/recordfile"
	"raftsim/scenarios"
	"raftsim/scenarios/campaign"
	"raftsim/scenarios/hosted"
	"raftsim/scenarios/hosted/build"
	"raftsim/scenarios/hosted/internal/machinecode"
)

const usage = `simrun-hosted runs Go programs in a simulated cluster.

  simrun-hosted init cluster [FOLDER]       write a cluster.toml with a small server and a client
  simrun-hosted init ci ENGINE              write the jobs for github, gitlab or kubernetes
  simrun-hosted --cluster FILE COMMAND      run the servers and clients of a cluster.toml (linux/amd64)
  simrun-hosted --program FOLDER COMMAND    run the main package in FOLDER on every server, as WebAssembly
  simrun-hosted test [--native] [PACKAGES]  run Go tests in virtual time; test --help lists its flags

Without these two flags, it uses ./cluster.toml if there is one, and otherwise --program .
With --cluster, --server-arg=ARGUMENT adds an argument for every server; it may be repeated.
With --cluster, these flags change the file for one command. Seed files remember them; the value default undoes that.
  --server-version v1.2.3, --server-dir CHECKOUT    another build of the system under test, without the upgrade of the file
  --upgrade-version v1.3.0                          the build to which seeds upgrade
  --setting NAME=VALUE                              the same value in all runs; it may be repeated, and has no default
  --faults kill,partition, --disk-model posix       in place of survives and except, and of the model of the disk
With --cluster, --cover FILE builds the servers with Go's coverage, reports what no run of the command has reached,
and writes a profile. --cover-packages PATTERNS names other packages than those of the module under test.
With --cluster, --debug n2@1.5s makes run or replay wait there, so that a debugger can attach to n2.
With --program, PROGRAM_NAME=VALUE in the environment becomes NAME=VALUE for the program.
COMMAND is one of simrun:

`

func main() { os.Exit(run(os.Args[1:], os.Stdout, os.Stderr)) }

// run carries out a command, and returns the exit code.
func run(arguments []string, out, complaints io.Writer) (code int) {
	switch {
	case len(arguments) == 0:
	case arguments[0] == "test":
		return runTests(arguments[1:], out, complaints)
	case strings.HasPrefix(arguments[0], "__complete") && complete(arguments[1:], arguments[0] == "__complete", out):
		return cli.ExitPass
	}
	debug := &debugging{out: complaints}
	defer debug.report()
	note := func(result int, err error) {
		if err != nil {
			fmt.Fprintln(complaints, "simrun-hosted:", err)
			result = cli.ExitUsage
		}
		code = worseCode(code, result)
	}
	if len(arguments) > 1 && arguments[0] == "init" && arguments[1] == "cluster" {
		note(cli.ExitPass, initCluster(arguments[2:], out))
		return code
	}
	s, rest, err := subjectOf(arguments)
	if err == nil {
		rest, err = debug.take(&s, rest)
	}
	if err == nil {
		var done func()
		rest, done, err = s.readPipes(rest)
		defer done()
	}
	var commands [][]string
	if err == nil {
		commands, err = s.splitByFlags(rest)
	}
	note(cli.ExitPass, err)
	for _, command := range commands {
		if code != cli.ExitInterrupted {
			note(s.run(command, out, complaints))
		}
	}
	return code
}

// run carries out a command of simrun.
func (s subject) run(rest []string, out, complaints io.Writer) (code int, err error) {
	s.seedFiles, s.notices = seedFilesOf(rest), complaints
	cat, call, err := s.prepare(rest, out)
	if err != nil {
		return 0, err
	}
	if code = cli.MainOf(cat, cli.Options{Call: call}, rest, out, complaints); code != cli.ExitUsage {
		err = s.cover.report(rest, out, complaints)
	}
	return code, err
}

// prepare returns what simrun needs for a command.
func (s subject) prepare(rest []string, out io.Writer) (cat *scenarios.Catalogue, call *cli.Call, err error) {
	if len(rest) > 0 && rest[0] == "init" && !slices.Contains(rest, "--help") && !slices.Contains(rest, "-h") {
		if err := s.checkInit(rest[1:]); err != nil {
			return nil, nil, err
		}
	}
	runs := needsProgram(rest)
	if !runs && (len(rest) == 0 || strings.HasPrefix(rest[0], "-")) {
		fmt.Fprint(out, usage)
	}
	cat, call, err = s.catalogue(false)
	// bisect builds other commits, and export --go makes no run.
	if err == nil && runs && rest[0] != "bisect" && !slices.Contains(rest, "--go") && !refusesSeedFile(cat, rest) {
		cat, call, err = s.catalogue(true)
	}
	return cat, call, err
}

// refusesSeedFile reports whether a command gets only one file, and will refuse it. The command then says why
// without a build, which would fail for the file of another engine.
func refusesSeedFile(cat *scenarios.Catalogue, arguments []string) bool {
	if !takesSeedFile(arguments[0]) {
		return false
	}
	refused := false
	for _, argument := range arguments[1:] {
		if info, err := os.Stat(argument); err == nil {
			// A pipe can be read only once.
			if !info.Mode().IsRegular() {
				return false
			} else if _, err := campaign.Read(cat, argument); err == nil {
				return false
			}
			refused = refused || argument == arguments[1] && strings.HasSuffix(argument, ".seed")
		}
	}
	return refused
}

// environment returns the variables for the program, and the same as the command has them. Their order
// is always the same, because the program is another one with another order.
func environment(all []string) (program, call []string) {
	for _, variable := range all {
		if setting, ok := strings.CutPrefix(variable, "PROGRAM_"); ok {
			program = append(program, setting)
			call = append(call, variable)
		}
	}
	slices.Sort(program)
	slices.Sort(call)
	return program, call
}

// compile builds the program in a directory, or the tests there.
func compile(directory string, tests bool) (*hosted.Program, error) {
	code, err := build.Program(directory, tests)
	if err != nil {
		return nil, err
	}
	name := filepath.Base(directory)
	if tests {
		name += ".test"
	}
	return hosted.NewProgram(name, code, machinecode.Folder(code))
}

// needsProgram reports whether a command of simrun makes runs of the program.
func needsProgram(arguments []string) bool {
	if len(arguments) == 0 || slices.Contains(arguments, "--help") || slices.Contains(arguments, "-h") || readsRecord(arguments) {
		return false
	}
	completes := strings.HasPrefix(arguments[0], "__complete") // how shells ask for completions
	return !completes && !slices.Contains([]string{"help", "list", "version", "--version", "check", "measure", "powerloss", "completion", "init", "merge", "prune", "report"}, arguments[0])
}

// readsRecord reports whether a command gets a saved record, which has the whole run.
func readsRecord(arguments []string) bool {
	if !slices.Contains([]string{"explain", "view", "export"}, arguments[0]) {
		return false
	}
	for i, argument := range arguments[1:] {
		if !writesTo(arguments[i]) && !strings.HasPrefix(argument, "-") && recordfile.Is(argument) {
			return true
		}
	}
	return false
}
