//go:build unix

package nights

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	_ "raftsim/cmd/simrun/cli" // so that go test runs again after a change of the command
)

// shared has the programs that the tests have built, and a go command that builds each only once.
var shared string

// goOnce stands before the go command. It calls that for the first build of each $SOURCE.
const goOnce = `#!/bin/sh
[ "$1" = build ] || exec "$REAL_GO" "$@"
for word in "$@"; do [ "${last:-}" != -o ] || out=$word; last=$word; done
built=$(dirname "$0")/$SOURCE
[ -f "$built" ] || { "$REAL_GO" "$@" && cp "$out" "$built"; } || exit
ln -f "$built" "$out"
`

func TestMain(m *testing.M) {
	shared = must(os.MkdirTemp("", "nights"))
	defer os.RemoveAll(shared)
	check(os.WriteFile(filepath.Join(shared, "go"), []byte(goOnce), 0o777))
	m.Run()
}

// project is the repository of a user. Its module is in the folder "the shop".
type project struct {
	*testing.T
	root  string
	flags string // of each campaign
	whole bool   // each machine builds its own program, and campaigns write pages
	// dies reports whether the machine of a shard is lost, so that none of its files arrive.
	dies func(shard int) bool
}

const (
	module = "the shop"
	work   = module + "/simrun-ci"
)

// newProject makes the repository, and lets its program write the files for an engine.
func newProject(t *testing.T, engine, bugs string) *project {
	p := &project{T: t, root: t.TempDir(), dies: func(int) bool { return false }}
	p.write(".git/HEAD", "")
	p.write(module+"/go.mod", strings.NewReplacer("raftsim/internal/cli/cifiles/nights", "shop", "../../../..", fmt.Sprintf("%q", must(filepath.Abs("../../../..")))).Replace(read("go.mod")))
	p.write(module+"/go.sum", read("go.sum"))
	p.plant(bugs)
	m := p.machine()
	m.run(`cd "the shop" && go build -o "$PWD/../stock" shop/stock`, nil)
	m.folder = filepath.Join(p.root, module)
	if m.run(`"$PROGRAM" init ci `+engine, map[string]string{"PROGRAM": filepath.Join(m.home, "stock")}) != 0 {
		t.Fatal(&m.log)
	}
	return p
}

func (p *project) write(name, text string) {
	name = filepath.Join(p.root, name)
	check(os.MkdirAll(filepath.Dir(name), 0o777))
	check(os.WriteFile(name, []byte(text), 0o666))
}

// plant commits the program with bugs in these operations.
func (p *project) plant(bugs string) {
	p.write(module+"/stock/main.go", strings.Replace(read("stock/main.go"), `bugs = ""`, fmt.Sprintf("bugs = %q", bugs), 1))
}

// search lets the next campaigns end after a range of seeds, and not after a time.
func (p *project) search(seeds string) { p.flags = "--seeds " + seeds }

// decode reads the last document of a YAML file.
func (p *project) decode(name string, into any) {
	documents := strings.Split(read(filepath.Join(p.root, name)), "\n---\n")
	check(yaml.Unmarshal([]byte(documents[len(documents)-1]), into))
}

// machine runs one job.
type machine struct {
	*project
	home, folder string
	log          strings.Builder
	code         int // of the first step that failed
}

// machine returns a new machine with a checkout.
func (p *project) machine() *machine {
	home := p.TempDir()
	copyFiles(p.root, home)
	return &machine{project: p, home: home, folder: home}
}

func (m *machine) path(name string) string { return filepath.Join(m.home, name) }

// run runs a step. It passes on no variables of a CI engine that runs the test itself.
func (m *machine) run(script string, variables map[string]string) int {
	cmd := exec.Command("sh", "-ec", script)
	cmd.Dir, cmd.Stdout, cmd.Stderr = m.folder, &m.log, &m.log
	for _, v := range os.Environ() {
		if !strings.HasPrefix(v, "GITHUB_") && !strings.HasPrefix(v, "CI_") && !strings.HasPrefix(v, "SIMRUN_") {
			cmd.Env = append(cmd.Env, v)
		}
	}
	flags, goFlags := "--workers 1 --shrink 0 ", "-buildvcs=false"
	if !m.whole { // pages and -trimpath would each compile all packages again
		flags, goFlags = flags+"--pages=false ", goFlags+" -trimpath=false"
		source := sha256.Sum256([]byte(read(m.path(module + "/stock/main.go"))))
		cmd.Env = append(cmd.Env, fmt.Sprintf("SOURCE=%x", source), "REAL_GO="+must(exec.LookPath("go")), "PATH="+shared+":"+os.Getenv("PATH"))
	}
	cmd.Env = append(cmd.Env, "SIMRUN_FLAGS="+flags+m.flags, "GOFLAGS="+goFlags, "GOWORK=off")
	for name, value := range variables {
		cmd.Env = append(cmd.Env, name+"="+value)
	}
	fmt.Fprintln(&m.log, "$", script)
	if err := cmd.Run(); err != nil && !errors.As(err, new(*exec.ExitError)) {
		m.Fatal(err)
	}
	code := cmd.ProcessState.ExitCode()
	if m.code == 0 {
		m.code = code
	}
	return code
}

// copyFiles copies the files below a folder, without empty folders and times, as artifacts do. It
// returns their number.
func copyFiles(from, to string) (n int) {
	check(filepath.WalkDir(from, func(name string, entry fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) || err == nil && entry.IsDir() {
			return nil
		} else if err != nil {
			return err
		}
		target := filepath.Join(to, must(filepath.Rel(from, name)))
		if strings.ContainsAny(entry.Name(), `":<>|*?`) {
			return fmt.Errorf("an artifact cannot contain %s", name)
		}
		n++
		check(os.MkdirAll(filepath.Dir(target), 0o777))
		return os.WriteFile(target, []byte(read(name)), 0o666)
	}))
	return n
}

// sum returns a hash of the files below a folder.
func sum(folder string) string {
	h := sha256.New()
	check(filepath.WalkDir(folder, func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			_, err = io.WriteString(h, name+read(name))
		}
		return err
	}))
	return string(h.Sum(nil))
}

func read(name string) string { return string(must(os.ReadFile(name))) }

func must[T any](v T, err error) T {
	check(err)
	return v
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
