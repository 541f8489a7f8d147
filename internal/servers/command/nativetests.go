package command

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
)

var nativeEngine = Engine{GOOS: "linux", GOARCH: "amd64", Target: "linux/amd64 without cgo", Compile: compileNativeTests}

// testPatience is how long a native test may calculate without a system call.
const testPatience = time.Minute

func compileNativeTests(d Package, limit time.Duration, notes io.Writer) (TestProgram, error) {
	if err := native.Supported(); err != nil {
		return nil, err
	}
	binary, err := native.Build(context.Background(), native.Source{Dir: d.Path, Test: true})
	if err != nil {
		return nil, err
	}
	if ignored := native.IgnoredFlags(context.Background()); ignored != "" {
		fmt.Fprintf(notes, "note  %s  %s\n", d.Name, ignored)
	}
	module := moduleCopy{root: d.Root, room: moduleRoom}
	// The package comes first, so that large files elsewhere leave room for its own.
	if err := errors.Join(module.add(d.Path, ""), module.add(d.Root, d.Path)); err != nil {
		return nil, err
	}
	if n := len(module.leftOut); n > 0 {
		fmt.Fprintf(notes, "note  %s  tests can read %d MiB of their module; files beyond that: %d, such as %s\n", d.Name, moduleRoom>>20, n, module.leftOut[0])
	}
	return func(seed uint64, arguments []string, output io.Writer) (bool, time.Duration, error) {
		exit, took, err := native.Alone{
			Seed: seed, Args: append(arguments, "-test.paniconexit0"), Dir: module.inside(d.Path), Files: module.files,
			Limit: limit, Patience: testPatience, Output: output,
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
