// Package cli is the command line of simrun. To have it for your own scenarios, call [Run] in a
// main function.
//
// Results go to stdout, progress and errors to stderr. If the command line or a file is wrong, the
// command prints one line to stderr, exits with code 2, and writes nothing else. Only a store learns that its
// campaign has not started.
package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/spf13/pflag"

	"raftsim/internal/bundle"
	"raftsim/internal/command/subject"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

// Exit codes.
const (
	ExitPass             = 0
	ExitViolation        = 1
	ExitUsage            = 2
	ExitInconclusive     = 3
	ExitNotDeterministic = 4
	ExitInternal         = 70  // the harness failed, or a run did not end
	ExitInterrupted      = 130 // what was done until then is reported
)

// Options name the program in the commands that reports and seed files print. The zero value is
// ready to use.
type Options struct {
	// Name is the name of the program. If it is empty, the name by which the program was started is
	// used.
	Name string
	// Test runs seeds of the catalogue as a Go test, with the flags of simtest: "go test ./counter
	// -run Seeds". "" for none, apart from scenarios of this project in programs of its own.
	Test string
	// Call is what the program needs besides the arguments of simrun. nil: nothing.
	Call *Call
	// Source is for the commands of this project, whose flags and seed files select real servers. Leave it nil.
	Source subject.Source
}

// Call describes a command that builds the program under test: the Environment and the Arguments that reports write into
// each command, and the functions with which bisect (Rebuild) and export --go (GoScenarios) reach that program.
type Call = subject.Call

// call returns the beginning of a shell command that starts the program.
func (o *Options) call(command string) string {
	extra := cmp.Or(o.Call, new(Call))
	words := campaign.Inherited(extra.Environment)
	words = append(words, campaign.Program(cmp.Or(command, o.Name)))
	for _, argument := range extra.Arguments {
		if !strings.HasPrefix(argument, "-") {
			argument = campaign.Quoted(argument)
		} else if flag, value, _ := strings.Cut(argument, "="); campaign.Quoted("="+value) != "="+value {
			argument = flag + "=" + campaign.Quoted(value)
		}
		words = append(words, argument)
	}
	return strings.Join(words, " ")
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
	a := &app{
		cat: cat, own: cat, args: args, source: o.Source, name: o.Name, command: command, call: o.call(command), test: o.Test,
		needs: o.Call != nil, builds: *cmp.Or(o.Call, new(Call)), out: stdout, err: stderr, colours: colourful(stdout),
	}
	defer a.bundle.Close()
	root := newRoot(a)
	root.SetArgs(args)
	if named, _, _ := root.Find(args); takesStore(named) {
		a.noteAttempt()
	}
	cmd, err := root.ExecuteC()
	if isUnknown := err != nil && cmd == root; isUnknown { // it may be a misspelled campaign
		a.noteAttempt()
	}
	if err != nil {
		a.code = a.explain(err)
		a.noteUnstarted(cmd, err)
	}
	if a.source == nil || a.code == ExitUsage {
		return a.code
	}
	if err := a.source.Finish(cmd); err != nil {
		return a.explain(err)
	}
	return a.code
}

// typed returns how a program was called: by its name, by its path, or with go run, which builds it
// in a temporary folder.
func typed(path, name string) string {
	switch {
	case strings.Contains(path, "go-build"):
		parent, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", os.Getppid())) // only Linux has it
		return "go run " + modFileFlag(strings.Split(string(parent), "\x00")) + mainPackage()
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

// program returns how the program is called in a command to paste.
func (a *app) program() string { return cmp.Or(a.call, campaign.Program(cmp.Or(a.command, a.name))) }

// app holds the state that all commands share. A command leaves its exit code in code, or returns
// an error.
type app struct {
	own     *scenarios.Catalogue // with which the program was built
	source  subject.Source       // may be nil
	bundle  bundle.Flag
	flags   *pflag.FlagSet  // of the command that runs
	args    []string        // of the command line
	cmd     *cobra.Command  // that runs
	subject subject.Subject // that the source has opened last

	openSubject   func(subject.Request) (*subject.Subject, error) // nil without a source
	campaignFlags campaignFlags                                   // commands of the source share some

	cat     *scenarios.Catalogue // of the subject
	command string               // to paste; the name if it is ""
	call    string               // the beginning of a command to paste, with Options.Call
	needs   bool                 // the subject has a Call, or Options.Call is set
	builds  Call                 // its value
	name    string               // of the program
	test    string               // Options.Test
	out     io.Writer
	err     io.Writer
	colours bool   // out shows them
	format  string // one of formatsOf the command
	code    int

	verbose, quiet bool              // of the commands that have these flags
	several        bool              // seed files are replayed
	broken         map[string]uint64 // by rule: how many of them break it

	messages testMessages // of a campaign with a reporter
}

const (
	formatText = "text"
	formatJSON = "json"

	formatMarkdown = "markdown" // of explain
)

// hints says how to go on with a case of a scenario.
func (a *app) hints(scenario string) campaign.Hints {
	h := campaign.HintsFor(a.cat, scenario, cmp.Or(a.command, a.name), a.test)
	if a.needs {
		h.Call = a.call
	}
	return h
}

func (a *app) json() bool { return a.format == formatJSON }

// failure is an error with an exit code of its own. Any other error is a mistake of the caller.
type failure struct {
	code int
	err  error
}

func (f *failure) Error() string { return f.err.Error() }
func (f *failure) Unwrap() error { return f.err }

// codeOf returns the exit code that an error stands for.
func codeOf(err error) int {
	var f *failure
	switch {
	case errors.As(err, &f):
		return f.code
	case errors.As(err, new(*campaign.DivergedError)):
		return ExitNotDeterministic
	case campaign.Internal(err):
		return ExitInternal
	}
	return ExitUsage
}

// after returns what went wrong after a result was known, like a file that could not be written. A
// violation keeps its exit code, unless the command line names a file that holds something else, or
// the command was interrupted.
func (a *app) after(err error) error {
	if err == nil {
		return nil
	}
	if code := codeOf(err); a.code == ExitPass || code == ExitInterrupted || errors.Is(err, campaign.ErrDiffers) {
		a.code = code
	}
	return &failure{a.code, err}
}

// explain prints an error and returns the exit code it stands for.
func (a *app) explain(err error) int {
	var panicked *campaign.PanicError
	var exit subject.Exit
	switch {
	case errors.As(err, &exit):
		return int(exit)
	case a.format == formatGitHub:
		io.WriteString(a.err, annotation(a.name, joined(strings.Split(err.Error(), "\n"))))
	case errors.As(err, new(*campaign.DivergedError)):
		for line := range strings.SplitSeq(a.name+": "+err.Error(), "\n") {
			text := strings.TrimLeft(line, " ")
			indent := line[:len(line)-len(text)]
			writeWrapped(a.err, indent, indent+"  ", text)
		}
	case errors.As(err, new(*subject.BuildError)):
		fmt.Fprintln(a.err, a.name+":", err)
	case errors.As(err, &panicked):
		a.complain(err)
		fmt.Fprintf(a.err, "%s", panicked.Stack)
	default:
		a.complain(err)
	}
	return codeOf(err)
}

// complain prints an error in one line.
func (a *app) complain(err error) {
	name := a.name + ":"
	if colourful(a.err) {
		name = red.of(name)
	}
	fmt.Fprintln(a.err, name, sim.Printable(strings.Join(strings.Fields(err.Error()), " ")))
}

// verdictCode returns the exit code of a single run.
func verdictCode(v scenarios.Verdict) int {
	switch v {
	case scenarios.Violation:
		return ExitViolation
	case scenarios.Inconclusive:
		return ExitInconclusive
	}
	return ExitPass
}
