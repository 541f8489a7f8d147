//go:build linux && amd64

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

// The server skips its sync in about half of its lives, as its random numbers decide.
func TestFixIsMeasured(t *testing.T) {
	enterProject(t)
	edit(serverFile, `"sync"`, `"sync"; simulated "math/rand"`)
	edit(serverFile, "func main", "var draw = simulated.Intn(2)\n\nfunc main")
	edit(serverFile, syncs, "if draw == 0 { "+syncs+" }")
	if runSimrun(strings.Fields("--cluster . replay case.seed"), new(strings.Builder), new(strings.Builder)) == cli.ExitPass {
		edit(serverFile, "simulated.Intn(2)", "1 - simulated.Intn(2)")
	}
	command(t, cli.ExitViolation, "replay case.seed --explicit lost.seed")
	simrun(t, cli.ExitPass, "shrink --time 0 lost.seed", "5 of ", " similar runs fail")
	share := regexp.MustCompile(`# similar runs that fail: (.*)\n`)
	small := textOf("lost-small.seed")
	before := share.FindStringSubmatch(small)[1]
	harmless := "" // with these, one idle fault is less than a tenth
	for i := range 10 {
		harmless += fmt.Sprintf("pause n1 #%d = at %dms for 1us\n", 100+i, 1+i)
	}
	for name, text := range map[string]string{
		"old.seed":      regexp.MustCompile(`# (similar runs|the cluster forms).*\n`).ReplaceAllString(small, ""),
		"measured.seed": share.ReplaceAllString(small, ""),
		"rare.seed":     strings.Replace(small, before, "2 of 20", 1),
		"stall.seed":    strings.Replace(small, "-- overrides --\n", "-- overrides --\ngoroutine n1 #5 = at 1ms for 1ms\n"+harmless, 1),
		"idle.seed":     strings.Replace(small, "-- overrides --\n", "-- overrides --\ncrash n1 sync t7 #900 = for 1ms\n", 1),
	} {
		must(0, os.WriteFile(name, []byte(text), 0o644))
	}
	simrun(t, cli.ExitViolation, "replay measured.seed --measure", before+" similar runs fail")

	// The run of the file passes by luck. Only other seeds of the process show the bug.
	edit(serverFile, "draw == 0", "draw == 1")
	simrun(t, cli.ExitInconclusive, "replay old.seed --search 0", "cannot tell")
	simrun(t, cli.ExitViolation, "replay old.seed", "old.seed: moved")
	if text := textOf("old-moved.seed"); !strings.Contains(text, "schedule n1 t1 = ") || strings.Contains(text, "schedule n1 t8") || !share.MatchString(text) {
		t.Errorf("want the seeds that the run uses, and a share:\n%s", text)
	}

	edit(serverFile, "draw == 1", "true")
	simrun(t, cli.ExitPass, "replay lost-small.seed", "passes now (before: "+before+" similar runs; now: 0 of 60)")
	if testlevel.WithRepeats() {
		simrun(t, cli.ExitPass, "replay measured.seed --format json", `"outcome": "passes now"`, `"before": { "failed": 5,`, `"now": { "failed": 0, "runs": 60 }`)
	}
	simrun(t, cli.ExitInconclusive, "replay rare.seed --search 5", "cannot tell (before: 2 of 20", "176 similar runs must pass")
	simrun(t, cli.ExitInconclusive, "replay stall.seed --search 20", "cannot tell", "1 fault of the file never took effect", "goroutine n1 #5")
	simrun(t, cli.ExitInconclusive, "replay idle.seed --search 20", "cannot tell", "crash n1 sync t7 #900")
	simrun(t, cli.ExitInconclusive, "replay old.seed --search 5", "cannot tell (before: not measured; now: 0 of 5 similar runs)", "--measure")
	simrun(t, cli.ExitPass, "replay lost-small.seed --search 60 --measure", "needs a build that has the bug")
	if textOf("lost-small.seed") != small {
		t.Error("a build without the bug has changed the share")
	}
}

func TestCampaignWritesTheLastingForm(t *testing.T) {
	testlevel.Repeats(t, "TestEditsKeepTheFailureOfAServer")
	enterProject(t)
	edit(serverFile, syncs, syncsNot)
	replay := commandIn(t, simrun(t, cli.ExitViolation, "--cluster . --faults power campaign mixed --seeds 1-20 --stop-at LIN --shrink 1ns"), "replay")
	file := replay[strings.LastIndex(replay, " ")+1:]
	if text := textOf(file); !strings.Contains(text, "base = \"calm\"\n") || !strings.Contains(text, `operations = "listed"`) ||
		!regexp.MustCompile(`(?m)^op .* from `).MatchString(text) || regexp.MustCompile(`(?m)^op .* after `).MatchString(text) || !strings.Contains(text, " of 3\n") {
		t.Errorf("want a calm base, operations with times, and a share:\n%s", text)
	}
	simrun(t, cli.ExitViolation, replay, "reproduced", "this is the same run")
}

// Both sides of this race are in one function, so a run that delays all its places does not show it.
func TestSimilarRunsOfARaceInOneFunction(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{"a_test.go": `package mine

import ("sync"; "testing"; "time")

func TestLate(t *testing.T) {
	var mu sync.Mutex
	done := false
	go func() { mu.Lock(); done = true; mu.Unlock() }()
	time.Sleep(time.Millisecond)
	mu.Lock()
	defer mu.Unlock()
	if !done {
		t.Error("not done")
	}
}
`})
	simrun(t, cli.ExitViolation, "test --workers 1 -count 100 -failfast --shrink 1h")
	if text := string(must(os.ReadFile(must(filepath.Glob("simrun-out/*-small.seed"))[0]))); !strings.Contains(text, "# similar runs that fail: 5 of") {
		t.Error(text)
	}
}

// The function of the delay keeps a place after each edit, so its delay still strikes.
func TestRaceThatMovesIsNotFixed(t *testing.T) {
	buildsServers(t)
	const race = "mu.Lock(); ok := balance > 0; mu.Unlock(); if ok { mu.Lock(); balance--; mu.Unlock() }"
	source := func(body, helpers string) string {
		return `package mine

import ("sync"; "sync/atomic"; "testing")

var (mu sync.Mutex; balance int; calls atomic.Int64)

func TestWithdraw(t *testing.T) {
	balance = 1
	var wg sync.WaitGroup
	for range 2 {
		wg.Go(func() { withdraw() })
	}
	wg.Wait()
	if balance < 0 {
		t.Fatal("overdrawn")
	}
}

func withdraw() { ` + body + "; calls.Add(1) }\n" + helpers
	}
	enterModule(t, map[string]string{"a_test.go": source(race, "")})
	simrun(t, cli.ExitViolation, "test --workers 1 -count 100 -failfast --shrink 1h")
	replay := "replay " + must(filepath.Glob("simrun-out/*-small.seed"))[0]
	change := func(body, helpers string) { must(0, os.WriteFile("a_test.go", []byte(source(body, helpers)), 0o644)) }

	must(0, os.WriteFile("a_test.go", []byte(strings.ReplaceAll(source(race, ""), "withdraw(", "debit(")), 0o644))
	simrun(t, cli.ExitViolation, replay, ": moved", "the program no longer has: mine.withdraw.")
	change("take()", "func take() { "+race+" }")
	simrun(t, cli.ExitViolation, replay, ": moved", "A similar run has it")
	change("outer()", "func outer() { take() }\nfunc take() { "+race+" }")
	simrun(t, cli.ExitViolation, replay, ": moved", "A fresh seed with random delays has it")
	change("take()", "func take() { mu.Lock(); defer mu.Unlock(); balance = max(0, balance-1) }")
	out := simrun(t, cli.ExitPass, replay+" --explicit fixed.seed", "passes now", "60 fresh seeds", "lacks 1 fault", "Keep the original")
	simrun(t, cli.ExitPass, strings.NewReplacer("--time 1m", "-count 2", "\\", "").Replace(out[strings.LastIndex(out, " test ")+1:]))
}
