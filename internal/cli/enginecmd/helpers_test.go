package enginecmd

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/engine/build"
	"raftsim/internal/engine/native"
	"raftsim/internal/gotest"
	"raftsim/scenarios"
	"raftsim/scenarios/servers"
)

// run is simrun. It adds --cluster for ./cluster.toml to the commands that name a scenario.
func run(args []string, stdout, stderr io.Writer) int {
	has := func(pattern string) bool { return slices.ContainsFunc(args, regexp.MustCompile(pattern).MatchString) }
	if isFile("cluster.toml") && has("^(run|campaign|list)$") && !has("^--cluster") {
		args = slices.Concat([]string{"--cluster", "."}, args)
	}
	return Main(args, stdout, stderr)
}

func runSimrun(args []string, stdout, stderr io.Writer) int { return Main(args, stdout, stderr) }

// command calls run, which must end with this exit code and write these parts.
func command(t *testing.T, code int, line string, parts ...string) string {
	t.Helper()
	return outputOf(t, run, code, line, parts)
}

// simrun is command without a further flag.
func simrun(t *testing.T, code int, line string, parts ...string) string {
	t.Helper()
	return outputOf(t, runSimrun, code, line, parts)
}

// outputOf looks for the parts also across the ends of wrapped lines, and across status lines.
func outputOf(t *testing.T, program func([]string, io.Writer, io.Writer) int, code int, line string, parts []string) string {
	t.Helper()
	var out strings.Builder
	got := program(strings.Fields(line), &out, &out)
	text := out.String() + strings.Join(strings.Fields(strings.ReplaceAll(out.String(), "\\\n", "")), " ")
	text += strings.ReplaceAll(out.String(), "\n  | ", " ") // the message of a test
	text += withoutStatus(out.String())
	for _, part := range append(parts, "") {
		if got != code || !strings.Contains(text, part) {
			t.Fatalf("%s: exit code %d, want %d and %q\n%s", line, got, code, part, &out)
		}
	}
	return withoutStatus(out.String())
}

// withoutStatus drops the lines that a command prints only if the machine is slow enough.
func withoutStatus(out string) string {
	return regexp.MustCompile(`(?m)^((\d+[hms])+: |found \S+  seed \d+).*\n`).ReplaceAllString(out, "")
}

// buildsServers skips a test where real servers cannot run, and unless costly tests are asked for.
func buildsServers(t *testing.T) {
	t.Helper()
	testlevel.Costly(t, "builds servers")
	if err := native.Supported(); err != nil {
		testlevel.Lacks(t, err.Error())
	}
}

// needsSimulatedLinux skips a test if this platform, kernel or version of Go cannot run the servers in a folder.
func needsSimulatedLinux(t *testing.T, folder string) {
	t.Helper()
	all, err := servers.Scenarios(t.Context(), folder)
	if err == nil {
		cat := must(scenarios.NewCatalogue(all...))
		_, err = scenarios.NewRunner(cat).Run(must(cat.Case("calm", 1)), scenarios.RunOptions{})
	}
	lacks, ok := errors.AsType[*native.UnsupportedError](err)
	badMachine := ok && slices.Contains([]native.Feature{native.Platform, native.Processor, native.Filter}, lacks.Feature)
	unbuilt, ok := errors.AsType[*build.UnsupportedError](err)
	if badMachine || ok && unbuilt.Feature == build.GoVersion {
		testlevel.Lacks(t, err.Error())
	}
	must(0, err)
}

// either returns the seeds or cases of a test: all with its repeats, and else the few that .ci/run needs.
func either[T any](withRepeats bool, all, few T) T {
	if withRepeats {
		return all
	}
	return few
}

// shortenRuns edits the cluster.toml of init cluster.
func shortenRuns() {
	edit("cluster.toml", "\n[faults]", "\n[snapshots]\nbulk_writes = 0\n[faults]\nwindow = '1s'\nrecovery = '2s'")
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func edit(name, old, with string) {
	must(0, os.WriteFile(name, []byte(strings.Replace(string(must(os.ReadFile(name))), old, with, 1)), 0o644))
}

// enterModule writes a module with these files, and makes its folder the working directory.
func enterModule(t *testing.T, files map[string]string) (folder string) {
	t.Helper()
	folder = filepath.Join(t.TempDir(), "my code")
	files["go.mod"] = "module mine\n\ngo 1.24\n"
	for name, text := range files {
		path := filepath.Join(folder, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	t.Chdir(folder)
	return folder
}

func textOf(name string) string { return string(must(os.ReadFile(name))) }

// compileOnce lets the commands of a test share the build of each package.
func compileOnce(t *testing.T) {
	compile, built := compileSystem, map[string]gotest.System{}
	t.Cleanup(func() { compileSystem = compile })
	var mutex sync.Mutex
	compileSystem = func(s *gotest.System, ctx context.Context, notes io.Writer) error {
		mutex.Lock()
		defer mutex.Unlock()
		first, ok := built[s.Package.Name]
		if !ok {
			err := compile(s, ctx, notes)
			built[s.Package.Name] = *s
			return err
		}
		first.Flags, first.Verbose, first.Status, first.Halt = s.Flags, s.Verbose, s.Status, s.Halt
		first.TellsDelays = s.TellsDelays
		*s = first
		return nil
	}
}
