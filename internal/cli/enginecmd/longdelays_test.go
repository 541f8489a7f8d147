//go:build linux && amd64

package enginecmd

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
)

// impatientTest runs before the tests of the tutorial's Raft, and ends the program at a long delay.
const impatientTest = `package goraft

import (
	"testing"
	"time"
)

func TestImpatient(t *testing.T) {
	c := newCluster(t)
	c.commit(1)
	for range 300 {
		before := time.Now()
		c.reach(0)
		if time.Since(before) > timeout/2 {
			panic("too slow")
		}
	}
}
`

const seedWithPanic = `raftsim seed file
-- case.toml --
# flag: --package=goraft
version = 1
scenario = "goraft"
seed = "1"
base = "noise 1"
[workload]
application = "go-test"
-- overrides --
`

// The test has each verdict of docs/raft/raft-with-goroutines.md: the finding, its small case, and the fix.
func TestOnlyRaftsRulesCountWithLongDelays(t *testing.T) {
	buildsServers(t)
	root, folder := must(filepath.Abs("../../..")), t.TempDir()
	must(0, os.CopyFS(folder, os.DirFS(filepath.Join(root, "testdata/goraft"))))
	t.Chdir(folder)
	edit("go.mod", "../../scenarios/hosted/simclient", fmt.Sprintf("%q", filepath.Join(root, "scenarios/hosted/simclient")))
	must(0, os.WriteFile("a_test.go", []byte(impatientTest), 0o644))

	t.Run("with the bug", findsTheBugOfTheTutorial)

	edit("replicate.go", "reply.Term > request.Term", "reply.Term > rf.term")
	compileOnce(t)
	simrun(t, cli.ExitPass, "replay "+must(filepath.Glob("simrun-out/*-small.seed"))[0], "passes now (before: ")
	simrun(t, cli.ExitPass, "test -count 20 -run CutOff", "Raft's rules checked on", "except for Raft's rules (--max-delay)")
}

func findsTheBugOfTheTutorial(t *testing.T) {
	compileOnce(t)
	const test = "test -count 20 --shrink 0 -run Impatient|CutOff"
	// The tests count once for each seed.
	out := simrun(t, cli.ExitViolation, test, "TestLeaderIsCutOff of goraft", "with long delays", "(1 distinct failure)", "; 40 completed tests")
	small := simrun(t, cli.ExitPass, commandIn(t, out, "shrink")+" --time 1h", "after: 1 fault")
	simrun(t, cli.ExitViolation, commandIn(t, small, "replay"), "ES/term-went-back", "this is the same run")
	simrun(t, cli.ExitPass, commandIn(t, small, "explain"), "What the failure needs", "(replicate.go:", "enters term")
	simrun(t, cli.ExitPass, test+" --max-delay 0", "delays above 0s (--max-delay)")

	// This seed has the finding, and is over its time before the long delays.
	first := must(filepath.Glob("simrun-out/*[0-9].seed"))[0]
	seed := strings.TrimSuffix(first[strings.LastIndexByte(first, '-')+1:], ".seed")
	simrun(t, cli.ExitPass, "test -run Impatient|CutOff --time 1ns --seed "+seed, "delays above 10ms (--max-delay)")

	// A seed file from the middle of a run has all tests.
	before, only, hasOnly := strings.Cut(string(must(os.ReadFile(first))), "\nonly-test")
	if !hasOnly {
		t.Fatalf("%s runs all tests", first)
	}
	_, after, _ := strings.Cut(only, "\n")
	must(0, os.WriteFile("all.seed", []byte(before+"\n"+strings.Replace(after, "# tests: ", "# tests: TestImpatient ", 1)), 0o644))
	simrun(t, cli.ExitPass, "shrink all.seed --runs 10", "without the other tests")
	if !strings.Contains(string(must(os.ReadFile("all-small.seed"))), "\nonly-test") {
		t.Error("the small case runs all tests")
	}

	must(0, os.WriteFile("a.seed", []byte(seedWithPanic), 0o644))
	story := simrun(t, cli.ExitPass, "replay --story a.seed", "a.seed: passes")
	_, long, _ := strings.Cut(story, "=== AGAIN with delays")
	if _, rest, _ := strings.Cut(long, "panic: too slow"); !strings.Contains(rest, "=== RUN   TestLeaderCrashes") {
		t.Errorf("want a panic with long delays, and then the other tests:\n%s", story)
	}
}
