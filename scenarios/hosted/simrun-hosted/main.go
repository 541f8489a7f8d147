// Command simrun-hosted is simrun with another engine: it runs the program in a folder as WebAssembly on every server.
//
//	simrun-hosted --program ./cmd/node campaign --seeds 1-100
package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"raftsim/internal/command"
	"raftsim/internal/command/subject"
	"raftsim/internal/report/status"
	"raftsim/scenarios"
	"raftsim/scenarios/hosted"
	"raftsim/scenarios/hosted/build"
	"raftsim/scenarios/hosted/internal/machinecode"
)

func main() { os.Exit(run(os.Args[1:], os.Stdout, os.Stderr)) }

// run carries out a command, and returns the exit code.
func run(arguments []string, out, complaints io.Writer) int {
	tests := command.Engine{GOOS: "wasip1", GOARCH: "wasm", Target: "GOOS=wasip1", Compile: compileTests}
	engine := command.WebAssembly{Program: open, Tests: tests}
	return engine.Main(arguments, out, complaints)
}

// open is a command.WebAssembly.Program.
func open(folder string, runs bool) (_ *subject.Subject, err error) {
	program := new(hosted.Program) // enough for a command that makes no run
	if runs {
		if program, err = compile(folder, false); err != nil {
			return nil, err
		}
	}
	s := &subject.Subject{Name: "the program in the folder " + folder + ", as WebAssembly"}
	program.Env, s.Call.Environment = environment(os.Environ())
	for _, variable := range s.Call.Environment {
		name, _, _ := strings.Cut(variable, "=")
		program.Inherited = append(program.Inherited, name)
	}
	s.Call.Rebuild = func(_ context.Context, folderOfCommit func(string) (string, error)) (*scenarios.Catalogue, error) {
		directory, err := folderOfCommit(folder)
		if err != nil {
			return nil, err
		}
		old, err := compile(directory, false)
		if err != nil {
			return nil, err
		}
		old.Name, old.Env, old.Inherited = filepath.Base(folder), program.Env, program.Inherited
		return scenarios.NewCatalogue(hosted.Scenarios(old)...)
	}
	s.Catalogue, err = scenarios.NewCatalogue(hosted.Scenarios(program)...)
	return s, err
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
	defer status.Remind(status.FirstSilence, func(passed time.Duration) {
		fmt.Fprintf(os.Stderr, "building %q, for %s now\n", directory, passed)
	})()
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

// compileTests is a command.Engine.Compile.
func compileTests(p command.Package, limit time.Duration, _ io.Writer) (command.TestProgram, error) {
	program, err := compile(p.Path, true)
	return func(seed uint64, arguments []string, output io.Writer) (bool, time.Duration, error) {
		exit, took, err := program.RunAlone(hosted.Alone{Seed: seed, Root: p.Root, Directory: p.Path, Limit: limit, Output: output, Arguments: arguments})
		if err != nil {
			fmt.Fprintln(output, err)
		}
		return exit != 0 || err != nil, took, nil
	}, err
}
