package cifiles

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"
)

func shopJob() Job {
	return Job{Program: Program{Name: "simrun", Package: "shop/simrun", Module: "shop", Go: "1.26.8"}, Shards: 3, Time: time.Hour}
}

func simrunJob(arguments ...string) Job {
	j := shopJob()
	j.Name, j.Package, j.Module, j.Arguments = "simrun", "raftsim/cmd/simrun", "raftsim", arguments
	return j
}

// repository returns a new repository with files, which are pairs of name and content.
func repository(t *testing.T, files ...string) string {
	root := t.TempDir()
	files = append(files, ".git/HEAD", "")
	for i := 0; i < len(files); i += 2 {
		if err := create(filepath.Join(root, files[i]), files[i+1]); err != nil {
			t.Fatal(err)
		}
	}
	return root
}

func read(t *testing.T, root, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func contains(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("want %q in:\n%s", part, text)
		}
	}
}

func TestEnginesShareTheScript(t *testing.T) {
	root := repository(t, "go.mod", "module shop\n")
	for i, e := range Engines() {
		text, err := e.Write(root, shopJob())
		if err != nil || strings.HasPrefix(text, "kept ci/simrun.sh\n") != (i > 0) {
			t.Fatal(text, err)
		}
		for _, f := range e.files {
			if name := regexp.MustCompile(`@[A-Z_]+@`).FindString(read(t, root, f.path)); name != "" {
				t.Errorf("%s has %s", f.path, name)
			}
		}
	}
	contains(t, read(t, root, script.path), "night_time=1h ", "change_time=2m\n", "\ncd ./\n")
	contains(t, read(t, root, "ci/simrun.gitlab-ci.yml"), "simrun-change:\n  extends: .simrun\n  stage: .post\n  needs: []\n") // so it is never alone
	contains(t, read(t, root, "ci/simrun-night.yaml"), "completions: 4 ", "parallelism: 3\n", `value: "5160"`)                 // an hour, its tenth, and 20 minutes
}

func TestOverwritesNothing(t *testing.T) {
	const mine = ".github/workflows/simrun-change.yml"
	root := repository(t, "go.mod", "module shop\n", mine, "mine")
	if _, err := Engines()[0].Write(root, shopJob()); err == nil || !strings.HasPrefix(err.Error(), mine+" exists") {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(root, "ci")); err == nil || read(t, root, mine) != "mine" {
		t.Error("the command has written a file")
	}
}

func TestFindsTheModule(t *testing.T) {
	root := repository(t, "go.mod", "module server\n", "sim/cluster.toml", "",
		"tools/go.mod", "module tools\r\n\r\nrequire (\r\n\traftsim v0.0.0 // indirect\r\n)\r\nreplace raftsim => ../../raftsim\r\nreplace server => ../\r\n")
	j := simrunJob("--cluster", filepath.Join(root, "sim", "cluster.toml"), "--server-arg=--name=$a b")
	text, err := Engines()[0].Write(filepath.Join(root, "sim"), j)
	if err != nil {
		t.Fatal(err)
	}
	contains(t, text, "wrote ../ci/simrun.sh", "../tools/go.mod takes a module from ../../raftsim,",
		"\n  go -C ../tools mod edit -replace raftsim=git.example.com/team/raftsim.git@VERSION\n  go -C ../tools mod tidy\n")
	if n := strings.Count(text, "a module from"); n != 1 {
		t.Errorf("%d warnings:\n%s", n, text)
	}
	contains(t, read(t, root, script.path), "\ncd ./sim/\n", "go build -C ../tools ",
		`{ exec "$program" --cluster ./cluster.toml '--server-arg=--name=$a b' "$@"; }`)
	contains(t, read(t, root, ".github/workflows/simrun-night.yml"), `path: "sim/simrun-ci/store"`)
}

func TestBuildsFromSource(t *testing.T) {
	root, j := repository(t), simrunJob()
	j.Source, j.Commit = "https://git.example.com/raftsim.git", "0a1b2c3"
	if _, err := Engines()[0].Write(root, j); err != nil {
		t.Fatal(err)
	}
	contains(t, read(t, root, script.path), "-- "+j.Source+" ", "checkout --quiet 0a1b2c3\n", "go build -C simrun-ci/raftsim/ ")
}

func TestRefusals(t *testing.T) {
	for want, change := range map[string]func(*Job){
		"--shards 0: must be 1 to 256": func(j *Job) { j.Shards = 0 },
		"--shards 257":                 func(j *Job) { j.Shards = 257 },
		"--time 0s":                    func(j *Job) { j.Time = 0 },
		"--time 6h: must be above 0":   func(j *Job) { j.Time = 6 * time.Hour },
		"no go.mod of the module bank": func(j *Job) { j.Module = "bank" },
		"--source is only for":         func(j *Job) { j.Source = "x" },
		"add --source URL":             func(j *Job) { *j = simrunJob() },
		"../other is outside of":       func(j *Job) { *j = simrunJob("--cluster", "../other") },
	} {
		j := shopJob()
		change(&j)
		if _, err := Engines()[0].Write(repository(t, "go.mod", "module shop\n"), j); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// fakeProgram logs its arguments. Only the report of the race detector has a finding.
const fakeProgram = `#!/bin/sh
echo "$*" >>calls
case "$*" in
campaign*) mkdir -p "$3/nights" ;;
"--race report"*) exit 1 ;;
esac
`

func TestClustersGetTheRaceDetector(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("it needs sh")
	}
	root, j := repository(t, "go.mod", "module shop\n", "simrun-ci/simrun", fakeProgram), shopJob()
	j.Cluster = true
	_, err := Engines()[0].Write(root, j)
	if err := errors.Join(err, os.Chmod(filepath.Join(root, "simrun-ci/simrun"), 0o755)); err != nil {
		t.Fatal(err)
	}
	step := func(code int, words ...string) {
		cmd := exec.Command("sh", append([]string{script.path}, words...)...)
		cmd.Dir, cmd.Env = root, []string{"PATH=" + os.Getenv("PATH")}
		if out, err := cmd.CombinedOutput(); cmd.ProcessState.ExitCode() != code {
			t.Fatalf("%s: %v, want exit code %d\n%s", words, err, code, out)
		}
	}
	step(0, "shard", "7", "1", "1")
	step(1, "report", "7")
	step(1, "change", "a")
	contains(t, read(t, root, "calls"), "--shard 1/1 --time 45m\n", "--race --time 15m ", "--race --time 30s ",
		"merge simrun-ci/store/race simrun-ci/shards/7/1.store/race --out simrun-ci/store/race ")

	j.Arguments = []string{"--race"}
	if usual, race := j.split(time.Hour); usual != "1h" || race != "" {
		t.Errorf("with --race, the times are %q and %q", usual, race)
	}
}
