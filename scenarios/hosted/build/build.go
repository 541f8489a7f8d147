// Package build compiles Go programs for the simulator.
package build

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"raftsim/internal/engine/toolchain"
	"raftsim/internal/run/tether"
	"raftsim/scenarios/hosted/overlay"
)

// Program compiles the main package in a directory, and returns its WebAssembly code. Tests selects
// the test binary of the package instead. arguments are further ones of `go build`, such as -tags.
func Program(directory string, tests bool, arguments ...string) ([]byte, error) {
	if err := checkDirectory(directory); err != nil {
		return nil, err
	}
	scratch, err := os.MkdirTemp("", "hosted")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(scratch)
	kept := overlayDirectory(scratch)
	tools, err := toolchain.Find(func(arguments ...string) (string, error) {
		output, err := command("go", directory, arguments...).Output()
		return string(output), explained(err)
	}, kept)
	if err != nil {
		return nil, fmt.Errorf("the go command does not run in %s: %w", directory, err)
	}
	replaced, err := overlay.Write(kept, tools.Root, tools.Version)
	if err != nil {
		return nil, err
	}
	output := filepath.Join(scratch, "program.wasm")
	verb := []string{"build"}
	if tests {
		verb = []string{"test", "-c"}
	}
	// The code must not depend on folders and commits, because seed files name the code that they fit.
	build := command(tools.Program, directory, append(append(verb, "-trimpath", "-buildvcs=false", "-overlay", replaced, "-o", output), arguments...)...)
	build.Env = append(append(build.Environ(), tools.Env...), "GOOS=wasip1", "GOARCH=wasm", "CGO_ENABLED=0", "GOFLAGS=")
	text, err := tether.CombinedOutput(build)
	if err != nil {
		return nil, fmt.Errorf("%s cannot run in the simulator: %s\n%s", directory, reasonOf(string(text)), bytes.TrimSpace(text))
	}
	code, err := os.ReadFile(output)
	if err == nil && !bytes.HasPrefix(code, []byte("\x00asm")) { // go build writes an archive then
		return nil, fmt.Errorf("%s is not a program: its package is not main", directory)
	}
	return code, err
}

// overlayDirectory returns the directory for the changed files of the library. It is the same for
// every build, because the build cache compares the names of the files.
func overlayDirectory(scratch string) string {
	cache, err := os.UserCacheDir()
	if err != nil {
		return scratch
	}
	kept := filepath.Join(cache, "raftsim")
	if os.MkdirAll(kept, 0o755) != nil {
		return scratch
	}
	return kept
}

func command(program, directory string, arguments ...string) *exec.Cmd {
	c := exec.CommandContext(context.Background(), program, arguments...)
	c.Dir = directory
	return c
}

// explained adds what a command wrote before it failed.
func explained(err error) error {
	if exit := (*exec.ExitError)(nil); errors.As(err, &exit) && len(exit.Stderr) > 0 {
		return fmt.Errorf("%w: %s", err, bytes.TrimSpace(exit.Stderr))
	}
	return err
}
