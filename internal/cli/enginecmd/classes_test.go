//go:build linux && amd64

package enginecmd

import (
	"encoding/json"
	"io"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/dev/testlevel"
)

func TestClassesOfFailures(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{
		"store.go": textOf("testdata/classes/store.go"), "store_test.go": textOf("testdata/classes/store_test.go"),
		"timers.go": textOf("testdata/classes/timers.go"), "timers_test.go": textOf("testdata/classes/timers_test.go"),
		"other/poll.go": `package other
import "time"
func Poll(holds func() bool) {
	tick := make(chan int)
	go func() { for { select { case <-time.After(2 * time.Millisecond): tick <- 1; case <-tick: return } } }()
	for <-tick; !holds(); <-tick {}
}`,
		"other/go.mod": "module example.org/other\n",
		"other/a.go":   "package other\nimport \"time\"\nfunc Flush(f func()) { go f(); time.Sleep(2 * time.Millisecond) }\n",
		"other_test.go": `package mine
import ("testing"; "example.org/other")
func TestOtherModule(t *testing.T) { done := false; other.Flush(func() { work(9); done = true }); check(t, done) }`,
	})
	must(exec.Command("go", "mod", "edit", "-require=example.org/other@v1.0.0", "-replace=example.org/other=./other").Output())
	compileOnce(t)
	t.Run("worst first", worstFailureIsFirst)
	t.Run("behind an assertion", panicBehindAssertionHasItsFile)
	t.Run("entries", entriesAreForPeople)
	t.Run("long delays", longDelaysShowOrderOrClock)
	t.Run("same run", experimentsRepeatTheRun)
	t.Run("timing passes", timingFailuresCanPass)
	t.Run("bugs do not", func(t *testing.T) { bugsNeverPassAsTiming(t, testlevel.WithRepeats()) })
}

const sorted = "test --workers 1 --shrink 0 "

func worstFailureIsFirst(t *testing.T) {
	out := simrun(t, cli.ExitViolation, sorted+"-count 20 -run Always|TimingSleep|TestOrder|Stuck|Library", "20 of 20 seeds fail")
	want := "(?s)== Panics.*TestStuckA.*the same cause fails TestStuckB.*shrink.*TEST-stuck.*== Failures that need only.*TestOrder.*" +
		"depend on the clock.*Library.*== Delays.*TimingSleep.*store_test.go:24.*every seed.*TestAlways"
	if !regexp.MustCompile(want).MatchString(out) || strings.Contains(out, "\nTestStuckB of") {
		t.Error(out)
	}
	simrun(t, cli.ExitViolation, sorted+"-run Always|StuckA --format junit", `type="always"`, `type="crash"`)
	simrun(t, cli.ExitViolation, sorted+"-run Always -json", `"Class":"always"`)
	simrun(t, cli.ExitViolation, sorted+"-run TimingSelect -count 20 --format json", `"class": "timing"`, `(store_test.go:31)"`)
	simrun(t, cli.ExitViolation, sorted+"-run RareOrder -v --seed 4 -count 100", "timing: delays outlast", "== Failures that need only")
}

func panicBehindAssertionHasItsFile(t *testing.T) {
	out := simrun(t, cli.ExitViolation, "test -v --workers 1 --shrink 1h -run Always|Stream --store store")
	for _, file := range [...]string{"simrun-out/mine-TEST-panicked-1.seed", "simrun-out/mine-TEST-panicked-1-small.seed"} {
		if !strings.Contains(out, file) || !strings.Contains(textOf(file), "only-test = TestStream") {
			t.Errorf("%s is not named, or runs other tests:\n%s", file, out)
		}
		simrun(t, cli.ExitViolation, "replay "+file, "reproduced", "closed channel", "this is the same run")
		simrun(t, cli.ExitPass, "explain "+file, "mine.deliver")
		simrun(t, cli.ExitPass, "shrink --time 0 "+file, ".seed: TEST/panicked")
	}
	simrun(t, cli.ExitViolation, "report store", "3 new", "TEST/panicked")
}

func entriesAreForPeople(t *testing.T) {
	simrun(t, cli.ExitViolation, sorted+"-count 2 -v -run TwoMessages|Stream --out two",
		"TestTwoMessages of mine, in 2 of 2 seeds | store_test.go:200: want 1 got 2 no seed passes",
		"then: ", "the mock lacks a call two/mine-TEST-failed-1-3.seed", "finding: TEST/failed: TestTwoMessages: t.FailNow()",
		"closed channel, in mine.deliver (store.go:32)", "2 runs: 2 failed (2 distinct failures)")
	if !strings.Contains(textOf("two/mine-TEST-failed-1.seed"), "only-test = TestStream") {
		t.Error("the file of the first failure runs other tests")
	}
}

func longDelaysShowOrderOrClock(t *testing.T) {
	simrun(t, cli.ExitViolation, sorted+"-count 40 -run LostUpdate", "== Failures that need only", "overtaken in mine.addTwice")
	simrun(t, cli.ExitViolation, sorted+"-count 40 -run Clock", "depend on the clock", "time passes in mine.work")
	simrun(t, cli.ExitViolation, sorted+"-count 10 -run Watchdog", "depend on the clock", "the timeout in mine.watch")
	simrun(t, cli.ExitViolation, sorted+"-count 40 -run Lease", "depend on the clock", "the timer that starts mine.")
	simrun(t, cli.ExitViolation, sorted+"-count 20 -run RaceWithTimer", "== Failures that need only", "overtaken in mine.increase")
	simrun(t, cli.ExitViolation, sorted+"-count 40 -run AfterPoll", "== Failures that need only", "overtaken in")
	simrun(t, cli.ExitViolation, sorted+"-count 40 -run OtherModule", "could not settle", "may be a helper")
}

func experimentsRepeatTheRun(t *testing.T) {
	if out := simrun(t, cli.ExitViolation, sorted+"-count 4 -run Cancels"); strings.Contains(out, "did not fail in this way") {
		t.Error(out)
	}
}

func timingFailuresCanPass(t *testing.T) {
	simrun(t, cli.ExitPass, sorted+"--allow-timing -count 40 -run Timing", "all pass, apart from timing failures",
		"--allow-timing permits", "store_test.go:24", "store_test.go:31", "store_test.go:39", "store_test.go:57",
		"TestTimingDeadline", "TestTimingPolls", "timers_test.go:17")
}

func bugsNeverPassAsTiming(t *testing.T, withRepeats bool) {
	tests := []string{
		"TestOrder", "LostUpdate", "HalfDone", "Library", "LatePanic",
		"OtherModule", "NeverHalfway", "EventuallyLost", "Clock", "PacedRace", "StaggeredRace", "UnusedSleep",
	}
	if withRepeats {
		tests = append(tests, "LostWakeUp")
	}
	for _, test := range tests {
		out := simrun(t, cli.ExitViolation, sorted+"--allow-timing -count 100 -run "+test+either(withRepeats, "", " -failfast"))
		if strings.Contains(out, "not counted") {
			t.Error(out)
		}
	}
	simrun(t, cli.ExitViolation, sorted+"--allow-timing -run TimingSleep|StuckA -failfast", "not counted", "TestStuckA")
	simrun(t, cli.ExitViolation, sorted+"--allow-timing -run TimingSleep|StuckA -args -test.failfast")

	// One assertion fails for both causes. Each run that has lost the update must count.
	const both = sorted + "--allow-timing -count 200 -run BothCauses"
	logs := strings.Split(simrun(t, cli.ExitViolation, both+" -v", "not counted", "in the end: 1"), "=== SEED")[1:]
	var text strings.Builder
	var report cli.Report
	runSimrun(strings.Fields(both+" --format json"), &text, io.Discard)
	must(0, json.Unmarshal([]byte(text.String()), &report))
	for i, run := range report.Campaign.FirstRuns {
		log, _, _ := strings.Cut(logs[i], "--- ")
		if strings.Contains(log, "in the end: 1") && run.Verdict != "violation" {
			t.Errorf("seed %s loses an update, and passes", run.Seed)
		}
	}
}
