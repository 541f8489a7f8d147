//go:build linux && (amd64 || arm64)

package enginecmd

import (
	"path/filepath"
	"regexp"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/dev/testlevel"
)

const oneSeed = "test --workers 1 --shrink 0 "

func enterGoroutines(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{
		"deadlocks_test.go": textOf("testdata/goroutines/deadlocks_test.go"), "races_test.go": textOf("testdata/goroutines/races_test.go"),
		"norace_test.go": "//go:build !race\n\npackage mine\n",
	})
}

func TestDeadlocksAndLeaks(t *testing.T) {
	enterGoroutines(t)
	for test, parts := range map[string][]string{
		"StuckAtOwnLock":   {"(the test) waits for a lock in mine.rejectStale", "has taken it itself in mine.rejectStale"},
		"StuckBehindCycle": {"waits for a lock in mine.takeBoth", "which closes the cycle"},
		"StuckAtChannel":   {"deadlock: goroutine", "waits to receive from a channel of int"},
		"StuckReader":      {"has asked for it first, to write", "has taken it for reading", "which closes the cycle"},
		"StuckInOneOfTwo":  {"TestStuckInOneOfTwo/b: deadlock: "},
		"CycleOfGlobals":   {"which closes the cycle"},
		"CycleAfterwards":  {"TestCycleAfterwards: deadlock: ", "which closes the cycle"},
	} {
		out := simrun(t, cli.ExitViolation, oneSeed+"-run "+test, parts...)
		if regexp.MustCompile(`[:|] panic: test timed out`).MatchString(out) {
			t.Errorf("%s lasts until its timeout:\n%s", test, out)
		}
	}
	simrun(t, cli.ExitViolation, oneSeed+"-timeout 2s -run StuckAtOwnLock", "timed out after 2s: ", "has taken it itself")
	simrun(t, cli.ExitViolation, oneSeed+"-run StuckAt|StuckB|StuckR|Leak$", "; 5 completed tests,", "TestLeak: waits to send")
	simrun(t, cli.ExitPass, oneSeed+"-run Leak", "with --leaks", "in 1 seed: TestLeak: waits to send on a channel of string in mine.answer")
	simrun(t, cli.ExitViolation, oneSeed+"--leaks -run Leak", "can never go on")
	simrun(t, cli.ExitViolation, oneSeed+"--leaks -run LeakOfATimer|BesideIt", "TestLeakOfATimer: goroutine")
	simrun(t, cli.ExitViolation, oneSeed+"--leaks -run LockedOut", "waits for a lock in mine.TestLockedOut.func2", "waits to send")
	simrun(t, cli.ExitPass, oneSeed+"--leaks -count 10 -run Sound(Idle|Lat)", "3 passed")
	simrun(t, cli.ExitPass, oneSeed+"--leaks -count 10 -run HandedOn|WeakChannel|ForATick|PoolOf")
	simrun(t, cli.ExitPass, oneSeed+"--leaks -run SendOfAField|LongLatch")
	simrun(t, cli.ExitViolation, oneSeed+"--leaks -run ItsVariable", "TestSendsItsVariable.func1", "TestSendsItsVariable.func2")
	simrun(t, cli.ExitViolation, oneSeed+"--leaks -run BlocksLate", "can never go on")
	simrun(t, cli.ExitViolation, oneSeed+"--leaks -run BlocksAfter", "can never go on")
	simrun(t, cli.ExitInconclusive, oneSeed+"--leaks -run Outruns", "leaks are unknown")
	simrun(t, cli.ExitInconclusive, oneSeed+"--leaks -run ASpinner", "leaks are unknown")
	simrun(t, cli.ExitViolation, oneSeed+"-cpu 1 -run PoolOf", "deadlock: ")
	simrun(t, cli.ExitViolation, oneSeed+"-timeout 1s -run AmongMany", "TestTimeoutAmongMany: panic: test timed out after 1s")
	if testlevel.WithRepeats() {
		simrun(t, cli.ExitViolation, oneSeed+"-timeout 5s -run FastTicker", "FastTicker: deadlock: ") // the first look would come after 10 s
	}
	repeatsItself(t, "TEST-deadlock")
}

func TestExplainNamesTheSleepOfATest(t *testing.T) {
	enterGoroutines(t)
	for _, test := range []string{"TestLateAnswer", "TestEarlyLook"} {
		out := simrun(t, cli.ExitViolation, "test --workers 1 -count 100 -failfast -run "+test)
		simrun(t, cli.ExitPass, commandIn(t, out, "explain"), "(the test) ends a sleep or reaches a timeout in mine."+test)
	}
	out := simrun(t, cli.ExitViolation, "test --workers 1 --max-delay 0 -run LateStart")
	simrun(t, cli.ExitPass, commandIn(t, out, "explain"), "No delay", "in their order: ", "sends on a channel in mine.TestLateStart.func1")
}

func TestRacesOfTests(t *testing.T) {
	enterGoroutines(t)
	simrun(t, cli.ExitPass, oneSeed+"-run Race")
	simrun(t, cli.ExitPass, oneSeed+"-race -short -count 30 -run Ordered", "without cgo: norace_test.go")
	simrun(t, cli.ExitViolation, oneSeed+"-race -run OrderedMemory", "2048 MiB")
	simrun(t, cli.ExitViolation, oneSeed+"-race -run Race", "in mine.(*counter).add", "in mine.TestRaceWithAtomic.func1",
		"in mine.TestRaceWithAtomicType.func1", "in mine.TestRaceInMap.func1")
	simrun(t, cli.ExitViolation, oneSeed+"-race -run RaceAfterwards", "in mine.TestRaceAfterwards.func1.1")
	simrun(t, cli.ExitViolation, oneSeed+"-race -run RaceBehindTimers", "in mine.TestRaceBehindTimers.func1")
	out := simrun(t, cli.ExitViolation, "test --workers 1 -race -run Race$")
	simrun(t, cli.ExitPass, commandIn(t, out, "explain"), "the later read, by goroutine", "the earlier write, by goroutine", "was started in")
	repeatsItself(t, "TEST-data-race")

	// A known race does not hide another one, and package testing adds no failure of its own.
	writeKnown(`finding = "TEST/data-race: counter.add: func (c *counter) add() { c.n++ }, and counter.add: func (c *counter) add() { c.n++ }, in mine"`)
	simrun(t, cli.ExitPass, oneSeed+"-race --known known.toml -run Race$")
	simrun(t, cli.ExitViolation, oneSeed+"-race --known known.toml -run Race$|InMap")
}

// repeatsItself replays the first seed file of a rule.
func repeatsItself(t *testing.T, rule string) {
	t.Helper()
	file := must(filepath.Glob("simrun-out/*" + rule + "*.seed"))[0]
	simrun(t, cli.ExitViolation, "replay "+file, "reproduced", "this is the same run")
}

func TestRaceAndDeadlockOfAServer(t *testing.T) {
	buildsServers(t)
	t.Chdir(t.TempDir())
	simrun(t, cli.ExitPass, "init cluster .")
	const campaign = "--cluster . campaign mixed --seeds 1-3 --workers 1 --shrink 0"
	simrun(t, cli.ExitPass, campaign+" --race")
	edit("sim/server/main.go", `"sync"`, `"sync"; "time"`)
	edit("sim/server/main.go", "flag.Parse()", `flag.Parse()
	beats := 0
	for range 2 {
		go func() { time.Sleep(time.Millisecond); beats++ }()
	}
	//deadlock`)
	out := simrun(t, cli.ExitViolation, campaign+" --race -v", "CRASH/data-race", "in main.main.func1", "--race replay")
	repeatsItself(t, "CRASH-data-race")
	simrun(t, cli.ExitPass, "explain "+regexp.MustCompile(`\S+data-race\S+\.seed`).FindString(out), "the later read, by goroutine", "the earlier write, by goroutine")

	edit("sim/server/main.go", "//deadlock", "time.AfterFunc(time.Second, func() { mutex.Lock() })")
	simrun(t, cli.ExitViolation, "--cluster . run calm", "n1 has a long wait for a lock", "has taken it in main.main.func2", "and has ended")
}

func TestDelayDeepInALibraryNamesItsCaller(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{
		"lib/go.mod": "module example.com/lib\ngo 1.24\n",
		"lib/lib.go": "package lib\n//go:noinline\nfunc Send(c chan int) { queue(c) }\n//go:noinline\nfunc queue(c chan int) { push(c) }\n" +
			"//go:noinline\nfunc push(c chan int) { c <- 1 }\n",
		"a_test.go": `package mine

import (
	"testing"
	"time"

	"example.com/lib"
)

var answers = make(chan int, 1)

func TestEarlyLook(t *testing.T) {
	time.AfterFunc(0, answer)
	time.Sleep(2 * time.Millisecond)
	if len(answers) == 0 {
		t.Fatal("no answer")
	}
}

func answer() { lib.Send(answers) }
`,
	})
	edit("go.mod", "go 1.24", "go 1.24\nrequire example.com/lib v1.0.0\nreplace example.com/lib => ./lib")
	out := simrun(t, cli.ExitViolation, "test --workers 1 -count 100 -failfast")
	simrun(t, cli.ExitPass, commandIn(t, out, "explain"), "in lib.push (lib.go:7), called by mine.answer (a_test.go:20)")
}

func TestClockCanTakeTime(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{"work_test.go": `package mine

import (
	"testing"
	"time"
)

func TestWork(t *testing.T) {
	began := time.Now()
	for range 100 {
		time.Now()
	}
	if time.Since(began) < 50*time.Microsecond {
		t.Fatal("too fast")
	}
}
`})
	simrun(t, cli.ExitViolation, oneSeed+"-count 2", "too fast")
	simrun(t, cli.ExitPass, oneSeed+"-count 2 --clock-takes-time")
}
