package enginecmd

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/dev/testlevel"
)

var functionHeader = regexp.MustCompile(`(?m)^func .*\{$`)

// editHarmlessly gives each function of a file a comment, a log line and a map. One of them also starts an idle ticker, and
// the package gets an unused function. The program has not logged before, so it now loads its time zone.
func editHarmlessly(file, withTicker string) {
	const ticker = "\ngo func() { for range clock.Tick(3 * clock.Millisecond) {} }()"
	text := functionHeader.ReplaceAllStringFunc(string(must(os.ReadFile(file))), func(header string) string {
		added := "\n// a comment\n\nlogger.Println(\"here\")\nfor k := range map[int]int{1: 2, 3: 4} { _ = k }"
		if strings.Contains(header, " "+withTicker+"(") {
			added += ticker
		}
		return header + added
	})
	text = strings.Replace(text, "import (", "import (\nlogger \"log\"\nclock \"time\"", 1) + "\nfunc Beside" + withTicker + "() {}\n"
	must(0, os.WriteFile(file, []byte(text), 0o644))
}

// times matches the time of a violation, and that of the end of the run, which follows from the last answer.
var times = regexp.MustCompile(`at [\d.]+.?s, step|[\d.]+.?s of virtual time`)

// sameAfterEdits replays the files of simrun-out before and after an edit. Each must have its failure at the same nanosecond.
func sameAfterEdits(t *testing.T, fewestFiles int, edit func()) {
	t.Helper()
	files := must(filepath.Glob("simrun-out/*.seed"))
	if len(files) < fewestFiles {
		t.Fatalf("only these files: %v", files)
	}
	replay := func() (all []string) {
		for _, file := range files {
			out := simrun(t, cli.ExitViolation, "replay --search 0 "+file, ": reproduced")
			all = append(all, fmt.Sprint(file, times.FindAllString(strings.Join(strings.Fields(out), " "), -1)))
		}
		return all
	}
	before := replay()
	edit()
	simrun(t, cli.ExitViolation, "replay --search 0 "+files[0], "has changed since")
	for i, after := range replay() {
		if after != before[i] || !strings.Contains(after, "virtual time") {
			t.Errorf("before: %s; after: %s", before[i], after)
		}
	}
}

func TestEditsKeepTheFailureOfAGoTest(t *testing.T) {
	buildsServers(t)
	read := func(name string) string { return string(must(os.ReadFile("../../../testdata/racy/" + name))) }
	enterModule(t, map[string]string{"raft.go": read("raft.go"), "raft_test.go": read("raft_test.go")})
	seeds := either(testlevel.WithRepeats(), []string{"1", "21", "41", "61", "81"}, []string{"1", "21"})
	for _, seed := range seeds {
		simrun(t, cli.ExitViolation, "test --workers 1 --shrink 0 -failfast -count 20 --seed "+seed)
	}
	sameAfterEdits(t, len(seeds), func() {
		editHarmlessly("raft.go", "campaign") // before its own closure
		editHarmlessly("raft_test.go", "TestAgreement")
	})
}

func TestEditsKeepTheFailureOfAServer(t *testing.T) {
	buildsServers(t)
	t.Chdir(t.TempDir())
	simrun(t, cli.ExitPass, "init cluster .")
	edit("sim/server/main.go", "check(folder.Sync())", "")
	shortenRuns()
	searches := either(testlevel.WithRepeats(), []string{"1-15", "16-30", "31-45", "46-60"}, []string{"1-15"})
	for _, seeds := range searches {
		simrun(t, cli.ExitViolation, "--cluster . campaign mixed --workers 1 --shrink 1ns --stop-at LIN --seeds "+seeds)
	}
	if testlevel.WithRepeats() {
		simrun(t, cli.ExitPass, "shrink --time 0 "+must(filepath.Glob("simrun-out/*.seed"))[0])
		if small := must(filepath.Glob("simrun-out/*-small.seed"))[0]; !strings.Contains(string(must(os.ReadFile(small))), "\nbehaviour = ") {
			t.Error("shrinking has changed the runtime")
		}
	}
	sameAfterEdits(t, len(searches), func() { editHarmlessly("sim/server/main.go", "main") })
}

// busyTest fails in each run. How far its loop gets shows when the clock has jumped.
const busyTest = `package mine

import (
	"sync"
	"testing"
	"time"
)

var mu sync.Mutex

func step() {
	mu.Lock()
	mu.Unlock()
}

func TestBusy(t *testing.T) {
	steps := 0
	for start := time.Now(); time.Since(start) < 7*time.Millisecond; steps++ {
		step()
	}
	time.Sleep(time.Duration(steps) * time.Microsecond)
	t.Fatal("over")
}
`

func TestEditsKeepTheRunOfABusyLoop(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{"a_test.go": busyTest})
	seeds := either(testlevel.WithRepeats(), []string{"1", "2", "3", "4"}, []string{"1"})
	for _, seed := range seeds {
		simrun(t, cli.ExitViolation, "test --workers 1 --shrink 0 --max-delay 10us --seed "+seed)
	}
	sameAfterEdits(t, len(seeds), func() { editHarmlessly("a_test.go", "TestBusy") })
}
