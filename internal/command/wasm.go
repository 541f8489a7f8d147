package command

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"raftsim/internal/bundle"
	"raftsim/internal/command/subject"
	"raftsim/internal/run/seedflags"
	"raftsim/internal/servers/clusterfile"
)

// WebAssembly is the engine of simrun-hosted. It implements subject.Source for one command.
type WebAssembly struct {
	// Program returns the subject for the main package in a folder. It compiles the program only for runs.
	Program func(folder string, runs bool) (*subject.Subject, error)
	// Tests is the engine of the command test.
	Tests Engine

	folder string           // the flag --program
	built  *subject.Subject // nil until the program is compiled
	bundle *bundle.Flag
}

// Main runs the command line args, and returns the exit code.
func (w *WebAssembly) Main(args []string, stdout, stderr io.Writer) int {
	return mainWith(w, args, stdout, stderr)
}

const wasmHelp = `

This command runs a main package on every server, as WebAssembly. --program names its folder. PROGRAM_NAME=VALUE in the environment
becomes NAME=VALUE for it. For the servers of a cluster.toml, use simrun.`

var errWasmBundle = errors.New("a bundle cannot have a WebAssembly program: for real servers and Go tests, use simrun")

// Extend implements subject.Source.
func (w *WebAssembly) Extend(root *cobra.Command, given *bundle.Flag, _ func(subject.Campaign) error) {
	w.bundle = given
	root.Long += wasmHelp
	root.PersistentFlags().StringVar(&w.folder, "program", "", "test the main package in this `folder` (default: the working directory)")
	root.AddCommand(newWasmTest(w.Tests, given))
}

// Help implements subject.Source.
func (*WebAssembly) Help(cmd *cobra.Command) (h subject.Help) {
	switch cmd.Name() {
	case "test":
		h.Example("Run the tests of a module with 100 seeds.", "test ./... --runs 100")
		h.Group("Tests", "run", "skip", "short", "timeout", "may-skip")
		h.Group("Runs", "runs", "seed", "verbose")
	case cmd.Root().Name(), "init", "campaign", "run", "list", "replay", "shrink", "explain", "view", "likelihood", "export", "bisect":
		h.Group("WebAssembly", "program")
	}
	return h
}

// Pack implements subject.Source.
func (*WebAssembly) Pack(*cobra.Command, *bundle.Writer) error { return errWasmBundle }

// Finish implements subject.Source.
func (*WebAssembly) Finish(*cobra.Command) error { return nil }

// Open implements subject.Source.
func (w *WebAssembly) Open(r subject.Request) (*subject.Subject, error) {
	if err := w.check(r); err != nil || w.built != nil {
		return w.built, err
	}
	folder := cmp.Or(w.folder, ".")
	program, err := w.Program(folder, r.Runs)
	if err != nil {
		return nil, &subject.BuildError{Err: err}
	}
	if folder != "." || isFile(clusterfile.FileName) {
		program.Call.Arguments = []string{"--program", folder}
	}
	if r.Runs {
		w.built = program
	}
	return program, nil
}

// check refuses a request that is not for a program, or that lacks a variable of the program.
func (w *WebAssembly) check(r subject.Request) error {
	folder := cmp.Or(w.folder, ".")
	writesJobs := r.Command.Name() == "init" && r.Command.Flags().Arg(0) == "ci"
	hasSubject := w.folder != "" || r.SeedFile != "" || r.Command.Name() == "report" // a store names its own
	switch {
	case w.bundle.Path != "":
		return errWasmBundle
	case !hasSubject && isFile(clusterfile.FileName):
		return errors.New("for the servers of cluster.toml, use simrun --cluster .; for WebAssembly, name the program with --program FOLDER")
	case writesJobs && !hasGoFiles(folder):
		return fmt.Errorf("the folder %s has no Go files: name the subject of the jobs with --program FOLDER", folder)
	}
	for _, name := range seedflags.Variables(string(r.SeedText)) {
		if _, isSet := os.LookupEnv(name); !isSet && r.Runs {
			return fmt.Errorf("%s: the program needs the variable %q, which is not set: set it in your shell", r.SeedFile, name)
		}
	}
	return nil
}

func hasGoFiles(folder string) bool {
	files, _ := os.ReadDir(folder)
	return slices.ContainsFunc(files, func(f os.DirEntry) bool { return strings.HasSuffix(f.Name(), ".go") })
}
