//go:build linux && amd64

package native

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"raftsim/internal/sweep"
)

// suite is the short tests of a package, which run inside the simulator.
type suite struct {
	source Source
	limits map[string]string // what a failing test says, with the limit of the simulator behind it
	files  []File
}

// The short form runs the tests of a small package. Each test has a machine of its own. Tests that start a program
// end with an UnsupportedError, and are only counted.
func TestSuites(t *testing.T) {
	sweep.Costly(t, "builds programs")
	suites := []suite{{source: Source{Dir: "testdata/suite"}}}
	if sweep.Long() {
		suites = append(suites, longSuites...)
	}
	for _, s := range suites {
		t.Run(filepath.Base(s.source.Dir+s.source.Package), s.run)
	}
}

func (s suite) run(t *testing.T) {
	s.source.Test = true
	binary := build(t, s.source)
	s.install(t)
	var passed, skipped, start, limited int
	list, _ := s.inside(t, binary, "-test.list=^Test")
	for name := range strings.FieldsSeq(list) {
		if !strings.HasPrefix(name, "Test") {
			continue
		}
		output, exit := s.inside(t, binary, "-test.short", "-test.v", "-test.timeout=10m", "-test.run=^"+name+"$")
		unsupported, _ := errors.AsType[*UnsupportedError](exit.Err)
		known := false
		for sign := range s.limits {
			known = known || strings.Contains(fmt.Sprint(output, exit.Err), sign)
		}
		switch {
		case exit == Exit{} && strings.Contains(output, "--- SKIP: "+name+" "):
			skipped++
		case exit == Exit{} && strings.Contains(output, "--- PASS: "+name+" "):
			passed++
		case unsupported != nil && unsupported.Feature == Exec:
			start++
		case known:
			limited++
		default:
			t.Errorf("%s ends with %+v:\n%.1500s", name, exit, withoutProgress(output))
		}
	}
	if t.Logf("%d pass, %d skip themselves, %d start a program, %d meet a known limit", passed, skipped, start, limited); passed == 0 {
		t.Error("no test passes")
	}
}

func withoutProgress(output string) (rest string) {
	for line := range strings.Lines(output) {
		if !strings.HasPrefix(line, "=== ") && !strings.Contains(line, "--- PASS") {
			rest += line
		}
	}
	return rest
}

// install chooses the files of the machine. A package of the standard library runs in a copy of its folder.
func (s *suite) install(t *testing.T) {
	if s.source.Package == "" || s.source.Version != "" {
		return
	}
	source := filepath.Join(goEnv(t, "GOROOT"), "src")
	const book = "/testdata/Isaac.Newton-Opticks.txt" // beside the folder
	text, err := os.ReadFile(source + book)
	check(t, err)
	s.files = append(s.files, File{book, text})
	folder := os.DirFS(filepath.Join(source, s.source.Package))
	check(t, fs.WalkDir(folder, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
		case d.IsDir() && name != ".":
			s.files = append(s.files, File{Name: "/data/" + name + "/"})
		case !d.IsDir() && (!strings.Contains(name, "/") || strings.HasPrefix(name, "testdata/")):
			var content []byte
			content, err = fs.ReadFile(folder, name)
			s.files = append(s.files, File{"/data/" + name, content})
		}
		return err
	}))
}

// inside runs a test binary on a new machine.
func (s suite) inside(t *testing.T, binary *Binary, args ...string) (string, Exit) {
	var output strings.Builder
	exit, _, err := Alone{Seed: 1, Args: args, Files: s.files, Limit: 11 * time.Minute, Output: &output}.Run(binary)
	check(t, err)
	return output.String(), exit
}

var longSuites = []suite{
	{source: Source{Package: "os"}, limits: map[string]string{
		"system call mknodat":       "no named pipes",
		"atime":                     "files have no time of the last access",
		"executable file not found": "no other programs",
		"pidfd_linux_test.go":       "no /proc/self/fd",
	}},
	{source: Source{Package: "net"}, limits: map[string]string{
		"socket type not supported":        "no raw sockets",
		"sendmsg: operation not supported": "no control messages",
		"SendFile did not handle":          "no sendfile: Go copies the bytes instead",
	}},
	{source: Source{Package: "go.etcd.io/bbolt", Version: "v1.5.0"}, limits: map[string]string{
		"needs more than 2048 MiB": "the limit of memory",
	}},
}
