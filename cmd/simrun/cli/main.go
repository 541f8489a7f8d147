// Package cli is the command line of simrun. To have it for your own scenarios, call [Run] in a
// main function.
//
// Results go to stdout, progress and errors to stderr. If the command line or a file is wrong, the
// command prints one line to stderr, exits with code 2, and writes nothing else. Only a store learns that its
// campaign has not started.
package cli

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/document"
	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/subject"
	"raftsim/internal/cli/target"
	"raftsim/internal/cli/usage"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

// Exit codes.
const (
	ExitPass             = exit.Pass             // 0
	ExitViolation        = exit.Violation        // 1
	ExitUsage            = exit.Usage            // 2
	ExitInconclusive     = exit.Inconclusive     // 3
	ExitNotDeterministic = exit.NotDeterministic // 4
	ExitInternal         = exit.Internal         // 70: the harness failed, or a run did not end
	ExitInterrupted      = exit.Interrupted      // 130: what was done until then is reported
)

// Report is the result of a command with --format json. "go doc raftsim/internal/cli/document Report" lists its fields.
type Report = document.Report

// Options name the program in the commands that reports and seed files print. The zero value is
// ready to use.
type Options struct {
	// Name is the name of the program. If it is empty, the name by which the program was started is
	// used.
	Name string
	// Test runs seeds of the catalogue as a Go test, with the flags of simtest: "go test ./counter
	// -run Seeds". "" for none, apart from scenarios of this project in programs of its own.
	Test string
	// Source is for the commands of this project, whose flags and seed files select real servers. Leave it nil.
	Source subject.Source
}

// Run runs the command line of the process with these scenarios, and exits. It can be all of a main
// function.
func Run(list ...scenarios.Scenario) {
	cat, err := scenarios.NewCatalogue(list...)
	if err != nil {
		fmt.Fprintln(os.Stderr, "simrun:", err)
		os.Exit(ExitUsage)
	}
	os.Exit(Main(cat, os.Args[1:], os.Stdout, os.Stderr))
}

// Main runs the command line args (without the program's name) and returns the exit code.
func Main(cat *scenarios.Catalogue, args []string, stdout, stderr io.Writer) (exitCode int) {
	return MainOf(cat, Options{}, args, stdout, stderr)
}

// MainOf is Main with options for the name of the program.
func MainOf(cat *scenarios.Catalogue, o Options, args []string, stdout, stderr io.Writer) (exitCode int) {
	if inPage {
		serve(cat)
		return ExitPass
	}
	command := o.Name
	if o.Name == "" {
		o.Name = strings.TrimSuffix(filepath.Base(os.Args[0]), ".exe")
		command = typed(os.Args[0], o.Name)
	}
	con := console.New(o.Name, stdout, stderr)
	defer con.Flush()
	a := &app{con, target.New(con, cat, target.Program{Command: command, Test: o.Test, Source: o.Source})}
	defer a.Bundle().Close()
	root := newRoot(a)
	named, _, _ := root.Find(args)
	carried, err := usage.TakeVariables(named, args, con.Paths())
	if err != nil {
		return a.Fail(err)
	}
	args = carried.Args
	a.SetArgs(args)
	root.SetArgs(args)
	if takesStore(named) {
		noteAttempt(args)
	}
	cmd, err := root.ExecuteC()
	if isUnknown := err != nil && cmd == root; isUnknown { // it may be a misspelled campaign
		noteAttempt(args)
	}
	if err != nil {
		err = carried.Errors.Error(err)
		a.SetCode(a.Fail(err))
		a.noteUnstarted(cmd, err)
	}
	if a.Source() == nil || a.Code() == ExitUsage {
		return a.Code()
	}
	if err := a.Source().Finish(cmd); err != nil {
		return a.Fail(err)
	}
	return a.Code()
}

// typed returns how a program was called: by its name, by its path, or with go run, which builds it
// in a temporary folder.
func typed(path, name string) string {
	switch {
	case strings.Contains(path, "go-build"):
		parent, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", os.Getppid())) // only Linux has it
		return "go run " + modFileFlag(strings.Split(string(parent), "\x00")) + target.MainPackage()
	case path == filepath.Base(path):
		return name
	}
	return path
}

// modFileFlag returns the flag -modfile of the command line of go run or go tool with a space after it, or "".
func modFileFlag(words []string) string {
	for i, word := range words {
		name, file, isJoined := strings.Cut(word, "=")
		if name != "-modfile" && name != "--modfile" {
			continue
		}
		if !isJoined && i+1 < len(words) {
			file = words[i+1]
		}
		return "-modfile=" + campaign.Quoted(file) + " "
	}
	return ""
}

// app is the state that all commands share.
type app struct {
	*console.Console
	*target.Target
}
