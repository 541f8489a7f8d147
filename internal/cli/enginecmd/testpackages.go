package enginecmd

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"raftsim/internal/cli/subject"
	"raftsim/internal/gotest"
	"raftsim/internal/run/redact"
	"raftsim/internal/run/tether"
)

// Package is a package with tests.
type Package = gotest.Package

// packages returns the packages that the command line names.
func (t *testCommand) packages() (tested []Package, untested []string, err error) {
	defer t.status.Begin("", "listing the packages, and downloading their modules").End()
	patterns := t.cmd.Flags().Args()
	if tested, untested, err = listPackages("", t.flags, patterns); err != nil {
		return nil, nil, &packageError{name: cmp.Or(strings.Join(patterns, " "), "."), err: err}
	}
	return tested, untested, nil
}

// compileUntested checks that packages without tests compile, as go test does.
func (t *testCommand) compileUntested(ctx context.Context, names []string) error {
	if len(names) == 0 {
		return nil
	}
	defer t.status.Begin("", "building the packages without tests").End()
	if _, err := runGo(ctx, "", t.flags, slices.Concat([]string{"build", "-buildvcs=false", "-o", os.DevNull}, names)...); err != nil {
		broken := slices.IndexFunc(names, func(name string) bool { return strings.Contains(err.Error(), "# "+name+"\n") })
		return &packageError{name: names[max(broken, 0)], err: err}
	}
	return nil
}

// buildFailed returns the error of the command. If a package does not build, it writes the events of go test for -json.
func (t *testCommand) buildFailed(err error) error {
	broken, ok := errors.AsType[*packageError](err)
	if !ok {
		return err
	}
	name := broken.name
	if t.json {
		var events []testEvent
		for line := range strings.Lines(strings.TrimSpace(err.Error()) + "\n") {
			events = append(events, testEvent{Action: "build-output", ImportPath: name, Output: line})
		}
		events = append(events,
			testEvent{Action: "build-fail", ImportPath: name},
			testEvent{Action: "start", Package: name},
			testEvent{Action: "output", Package: name, Output: "FAIL\t" + name + " [build failed]\n"},
			testEvent{Action: "fail", Package: name, FailedBuild: name})
		for _, e := range events {
			e.Time = time.Now()
			_ = json.NewEncoder(t.out).Encode(e) // the command fails anyway
		}
	}
	return &subject.BuildError{Err: err}
}

// listPackages returns the packages that some patterns name in a folder. At least one must have tests. others has the import
// paths of those without.
func listPackages(folder string, flags gotest.Flags, patterns []string) (tested []Package, others []string, err error) {
	const format = "{{.ImportPath}}\t{{.Dir}}\t{{with .Module}}{{.Dir}}{{end}}\t{{if or .TestGoFiles .XTestGoFiles}}tests{{end}}"
	if len(patterns) == 0 {
		patterns = []string{"."}
	}
	output, err := runGo(context.Background(), folder, flags, append([]string{"list", "-f", format, "--"}, patterns...)...)
	if err != nil {
		return nil, nil, err
	}
	for line := range strings.Lines(output) {
		switch parts := strings.Split(strings.TrimSuffix(line, "\n"), "\t"); {
		case len(parts) != 4 || parts[2] == "": // it is in no module
		case parts[3] == "":
			others = append(others, parts[0])
		default:
			tested = append(tested, Package{Name: parts[0], Path: parts[1], Root: parts[2]})
		}
	}
	if file, err := os.Stat(patterns[0]); len(tested) == 0 && err == nil && !file.IsDir() {
		return nil, nil, fmt.Errorf("%s is a file: name packages, and choose their tests with -run", patterns[0])
	}
	if len(tested) == 0 {
		return nil, nil, fmt.Errorf("no tests in %s: name packages of a module that have some", strings.Join(patterns, " "))
	}
	return tested, others, nil
}

// runGo returns the output of a go command for this machine.
func runGo(ctx context.Context, folder string, flags gotest.Flags, args ...string) (string, error) {
	c := exec.CommandContext(ctx, "go", slices.Insert(args, 1, "-tags="+strings.Join(flags.BuildTags(), ","))...)
	if flags.Cgo { // otherwise a missing compiler would hide packages
		c.Env = append(os.Environ(), "CGO_ENABLED=1")
	}
	var said bytes.Buffer
	c.Dir, c.Stderr = folder, &said
	output, err := tether.Output(c)
	if err != nil {
		return "", flags.Mask().Error(errors.New("go " + args[0] + ": " + cmp.Or(redact.URLs(strings.TrimSpace(said.String())), err.Error())))
	}
	return string(output), nil
}
