package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"time"

	"raftsim/internal/servers/native"
	"raftsim/scenarios/hosted"
)

// engine runs the tests of packages as WebAssembly, or as native processes.
type engine struct {
	goos, goarch string
	target       string // the same in a report
	compile      func(t *tester, d tested) (testProgram, error)
}

// testProgram runs the tests of a package with one seed. It writes the reason of a failure to the output. After an
// error, the run has no verdict.
type testProgram func(seed uint64, arguments []string, output io.Writer) (failed bool, took time.Duration, err error)

var (
	wasmEngine   = engine{"wasip1", "wasm", "GOOS=wasip1", compileWasmTests}
	nativeEngine = engine{"linux", "amd64", "linux/amd64 without cgo", compileNativeTests}
)

func compileWasmTests(t *tester, d tested) (testProgram, error) {
	program, err := compile(d.path, true)
	return func(seed uint64, arguments []string, output io.Writer) (bool, time.Duration, error) {
		exit, took, err := program.RunAlone(hosted.Alone{Seed: seed, Root: d.root, Directory: d.path, Limit: t.runLimit(), Output: output, Arguments: arguments})
		if err != nil {
			fmt.Fprintln(output, err)
		}
		return exit != 0 || err != nil, took, nil
	}, err
}

// testPatience is how long a native test may calculate without a system call.
const testPatience = time.Minute

func compileNativeTests(t *tester, d tested) (testProgram, error) {
	if err := native.Supported(); err != nil {
		return nil, fmt.Errorf("%w (for tests: leave out --native)", err)
	}
	binary, err := native.Build(context.Background(), native.Source{Dir: d.path, Test: true})
	if err != nil {
		return nil, err
	}
	module := moduleCopy{root: d.root, room: moduleRoom}
	// The package comes first, so that large files elsewhere leave room for its own.
	if err := errors.Join(module.add(d.path, ""), module.add(d.root, d.path)); err != nil {
		return nil, err
	}
	if n := len(module.leftOut); n > 0 {
		fmt.Fprintf(t.out, "note  %s  tests can read %d MiB of their module; files beyond that: %d, such as %s\n", d.name, moduleRoom>>20, n, module.leftOut[0])
	}
	return func(seed uint64, arguments []string, output io.Writer) (bool, time.Duration, error) {
		exit, took, err := native.Alone{
			Seed: seed, Args: append(arguments, "-test.paniconexit0"), Dir: module.inside(d.path), Files: module.files,
			Limit: t.runLimit(), Patience: testPatience, Output: output,
		}.Run(binary)
		limit, _ := errors.AsType[*native.LimitError](exit.Err)
		switch {
		case limit != nil && (limit.Limit == native.Spin || limit.Limit == native.Memory):
			fmt.Fprintf(output, "%s\n%v\n", limit.Stacks, limit)
		case errors.Is(exit.Err, native.ErrStuck):
			fmt.Fprintln(output, exit.Err)
		case exit.Err != nil:
			err = exit.Err
		case exit.Signal != 0:
			fmt.Fprintf(output, "signal %d has ended the tests\n", exit.Signal)
		}
		return exit != native.Exit{}, took, err
	}, nil
}

// moduleRoom bounds the bytes of a moduleCopy, because each run writes them to its disk.
const moduleRoom = 64 << 20

// moduleCopy has the files of a module for a simulated machine. There they are below /src, so that a run does not
// depend on the real folder.
type moduleCopy struct {
	root    string
	room    int64
	files   []native.File
	leftOut []string // for lack of room
}

// inside returns the path that a real file has on the machine.
func (m *moduleCopy) inside(name string) string {
	return path.Join("/src", filepath.ToSlash(strings.TrimPrefix(name, m.root)))
}

// add copies a folder without the folder except, and without .git. It follows links to files. It leaves out files
// that it may not read.
func (m *moduleCopy) add(folder, except string) error {
	return fs.WalkDir(os.DirFS(folder), ".", func(below string, entry fs.DirEntry, err error) error {
		name := filepath.Join(folder, below)
		switch {
		case errors.Is(err, fs.ErrPermission):
			return nil
		case err != nil:
			return fmt.Errorf("%s: %w", folder, err)
		case entry.IsDir() && (name == except || entry.Name() == ".git"):
			return fs.SkipDir
		case entry.IsDir():
			m.files = append(m.files, native.File{Name: m.inside(name) + "/"})
			return nil
		}
		switch info, err := os.Stat(name); {
		case err != nil || !info.Mode().IsRegular():
		case info.Size() > m.room:
			m.leftOut = append(m.leftOut, name)
		default:
			if content, err := os.ReadFile(name); err == nil {
				m.files, m.room = append(m.files, native.File{Name: m.inside(name), Content: content}), m.room-info.Size()
			}
		}
		return nil
	})
}
