//go:build linux && amd64

package enginecmd

import (
	"debug/elf"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/dev/testlevel"
)

// Each of these tests needs a delay at one kind of place.
const races = `package mine

import (
	"net"
	"os"
	"sync"
	"testing"
	"time"
)

// race fails if a goroutine that does something between two steps can be seen there.
func race(t *testing.T, between func()) {
	steps := 0
	time.AfterFunc(time.Second, func() {
		steps++
		between()
		steps++
	})
	time.Sleep(time.Second + 200*time.Microsecond)
	if steps == 1 {
		t.Error("half done in", t.Name())
	}
	time.Sleep(time.Second)
}

func TestLock(t *testing.T)      { race(t, func() { new(sync.Mutex).Lock() }) }
func TestReadLock(t *testing.T)  { race(t, func() { new(sync.RWMutex).RLock() }) }
func TestSend(t *testing.T)      { race(t, func() { make(chan int, 1) <- 1 }) }
func TestClose(t *testing.T)     { race(t, func() { close(make(chan int)) }) }
func TestWaitGroup(t *testing.T) { race(t, func() { new(sync.WaitGroup).Add(1) }) }
func TestParent(t *testing.T)    { race(t, func() { go func() {}() }) }
func TestDisk(t *testing.T)      { race(t, func() { os.Mkdir("/tmp/a", 0o700) }) }

func TestFile(t *testing.T) {
	f, _ := os.Create("/tmp/f")
	race(t, func() { f.Write(nil) })
}

func TestUnlock(t *testing.T) {
	var mu sync.Mutex
	mu.Lock()
	race(t, func() { mu.Unlock() })
}

func TestReceive(t *testing.T) {
	c := make(chan int, 1)
	c <- 1
	race(t, func() { <-c })
}

func TestSelect(t *testing.T) {
	c, d := make(chan int, 1), make(chan int)
	race(t, func() {
		select {
		case c <- 1:
		case <-d:
		}
	})
}

func TestWrite(t *testing.T) {
	l, _ := net.Listen("tcp", "localhost:0")
	c, _ := net.Dial("tcp", l.Addr().String())
	race(t, func() { c.Write(nil) })
}

func TestChild(t *testing.T) {
	begun := false
	go func() { begun = true }()
	if time.Sleep(200 * time.Microsecond); !begun {
		t.Error("not begun")
	}
}
`

func TestEachKindOfPlaceHasDelays(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{"a_test.go": races})
	simrun(t, cli.ExitPass, "test -count 20 --max-delay 0", "ok    mine  20 seeds", "13 passed")
	for test, when := range map[string]string{
		"Lock": "before it takes a lock", "ReadLock": "before it takes a lock", "Unlock": "after it has released a lock", "Send": "before it sends",
		"Receive": "before it receives", "Close": "before it closes", "Select": "before it enters a select", "WaitGroup": "before it changes a WaitGroup",
		"File": "before it makes a system call", "Parent": "after it has started a goroutine", "Child": "before it begins", "Disk": "before it makes a system call", "Write": "before it makes a system call",
	} {
		search := "test -v --workers 1 -count 200 -failfast -run ^Test" + test + "$ --shrink "
		if test != "Lock" && !testlevel.WithRepeats() {
			simrun(t, cli.ExitViolation, search+"0", "FAIL  mine")
			continue
		}
		out := simrun(t, cli.ExitViolation, search+"1h", "the failure needs 1 delay of at most ")
		simrun(t, cli.ExitPass, commandIn(t, out, "explain"), when, "(a_test.go:")
	}
}

const votes = `package mine

import (
	"os"
	"sync"
	"testing"
	"time"
)

var mu sync.Mutex

func vote(voted *bool, votes *int) {
	mu.Lock()
	free := !*voted
	mu.Unlock() // first
	mu.Lock()   // second
	if free {
		*voted, *votes = true, *votes+1
	}
	mu.Unlock()
}

func TestOther(t *testing.T) { vote(new(bool), new(int)) }

func TestVote(t *testing.T) {
	t.Log("DEBUG is", os.Getenv("DEBUG"))
	var wg sync.WaitGroup
	voted, votes := false, 0
	for i := range 2 {
		wg.Add(1)
		time.AfterFunc(time.Duration(i)*50*time.Microsecond, func() {
			defer wg.Done()
			vote(&voted, &votes)
		})
	}
	if wg.Wait(); votes > 1 {
		os.WriteFile("/tmp/timeline.html", []byte("two votes"), 0o600)
		t.Fatalf("%d votes", votes)
	}
}
`

// A user finds a race, reads its cause, switches a log on, and mends it.
func TestFromFlakyTestToItsFix(t *testing.T) {
	buildsServers(t)
	folder := enterModule(t, map[string]string{"a_test.go": votes})
	out := simrun(t, cli.ExitViolation, "test -count=100 --shrink 1h --env DEBUG=a\\b", "found mine  seed ", "| a_test.go:38: 2 votes", "log: ", "files: ", " of 100 seeds fail")
	if strings.Count(out, ".seed") != 1 || strings.Count(out, "2 votes") != 1 || strings.Contains(out, "TestOther") {
		t.Errorf("want one message, one command, and no other test:\n%s", out)
	}
	whole, small := strings.TrimPrefix(commandIn(t, out, "replay"), "replay "), strings.TrimPrefix(commandIn(t, out, "explain"), "explain ")
	stem := strings.TrimSuffix(whole, ".seed")
	for name, part := range map[string]string{stem + ".log": "--- FAIL: TestVote", stem + "-files/tmp/timeline.html": "two votes", small: "only-test = TestVote", whole: `base = "calm"`} {
		if text := string(must(os.ReadFile(name))); !strings.Contains(text, part) {
			t.Errorf("%s lacks %q:\n%s", name, part, text)
		}
	}
	if kept := must(filepath.Glob(stem + "-files/*")); len(kept) != 1 {
		t.Errorf("the test has written one file, but these are kept: %q", kept)
	}
	simrun(t, cli.ExitPass, "explain "+small, "µs ", "in mine.vote (a_test.go:1", "at the lock, channel or variable that it uses next: goroutine ", `DEBUG is a\b`)
	if story := simrun(t, cli.ExitViolation, "replay --story --env DEBUG=loud "+small, "DEBUG is loud", "-v shows each delay", "--env=DEBUG=loud replay"); strings.Contains(story, " waits ") {
		t.Errorf("the story has delays without -v:\n%s", story)
	}
	simrun(t, cli.ExitViolation, "replay --story -v "+small, " waits ")
	simrun(t, cli.ExitViolation, "replay --explicit lines.seed "+whole, "this is the same run")

	must(0, os.WriteFile("notes.txt", nil, 0o600)) // other files of the module do not change a run
	replays := either(testlevel.WithRepeats(), 100, 5)
	if out := simrun(t, cli.ExitViolation, "replay --format json "+strings.Repeat(whole+" ", replays)); strings.Count(out, `"same_digest": true`) != replays {
		t.Errorf("not all of %d replays have the digest:\n%.3000s", replays, out)
	}

	// A log line moves nothing.
	must(0, os.WriteFile("a_test.go", []byte(strings.Replace(votes, "	mu.Lock()\n	free", "	println()\n	mu.Lock()\n	free", 1)), 0o600))
	simrun(t, cli.ExitViolation, "replay "+small, "reproduced")
	must(0, os.WriteFile("a_test.go", []byte(strings.NewReplacer("mu.Unlock() // first", "", "mu.Lock()   // second", "").Replace(votes)), 0o600))
	var text strings.Builder
	t.Chdir(t.TempDir()) // the file finds its module
	if code := runSimrun([]string{"replay", filepath.Join(folder, small)}, &text, &text); code != cli.ExitPass || !strings.Contains(strings.Join(strings.Fields(text.String()), " "), "similar runs; now: 0 of 60") {
		t.Errorf("exit code %d\n%s", code, &text)
	}
	t.Chdir(folder)
	if testlevel.WithRepeats() {
		simrun(t, cli.ExitPass, "test -count 1000", "ok    mine  1000 seeds")
	}
}

func TestDebuggerStopsTests(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{"a_test.go": races})
	replay := commandIn(t, simrun(t, cli.ExitViolation, "test -count 200 -failfast --shrink 0 -run TestLock"), "replay")
	var out strings.Builder
	stops := 0
	defer func(old io.Reader) { keyboard = old }(keyboard)
	keyboard = user(func() {
		stops++
		pid := regexp.MustCompile(`n1 is process (\d+)`).FindStringSubmatch(out.String())[1]
		program := must(elf.Open(fmt.Sprintf("/proc/%s/exe", pid)))
		defer program.Close()
		must(program.DWARF())
	})
	t.Setenv(keepsOptimizations, "1")
	if code := runSimrun(strings.Fields("--debug 500ms "+replay), &out, &out); code != cli.ExitViolation || stops != 1 || !strings.Contains(out.String(), "this is the same run") {
		t.Errorf("exit code %d after %d stops\n%s", code, stops, &out)
	}
}

const endings = `package mine

import (
	"flag"
	"fmt"
	"log"
	"os"
	"sync"
	"testing"
	"time"
)

var word = flag.String("word", "", "")

func TestPasses(t *testing.T) { t.Run("sub", func(t *testing.T) { fmt.Print("open line ", *word) }) }
func TestSkips(t *testing.T)  { t.Skip() }
func TestSilent(t *testing.T) { t.Log("fine"); t.Fail() }
func TestSub(t *testing.T)    { t.Run("a b", func(t *testing.T) { t.Errorf("got %d,\nwant 2", time.Now().Year()) }) }
func TestPanics(t *testing.T) { t.Log("fine"); panic("no leader") }
func TestFatal(t *testing.T)  { log.Fatal("apply out of order") }
func TestLines(t *testing.T)  { fmt.Println("--- FAIL: TestLines (0.00s)"); new(testing.T).Error("not a test") }
func TestHome(t *testing.T)   { t.Log("home", os.Getenv("HOME")) }

func TestPolls(t *testing.T) {
	var mu sync.Mutex
	done := false
	time.AfterFunc(time.Second, func() { mu.Lock(); done = true; mu.Unlock() })
	for seen := false; !seen; mu.Unlock() {
		mu.Lock()
		seen = done
	}
}

func TestOne(t *testing.T) {
	t.Errorf("got %d", 1)
	if testing.Short() {
		t.Errorf("got %d", 2)
	}
}

func TestTwo(t *testing.T) {
	t.Errorf("got %d", 1)
}

func TestExits(t *testing.T) { os.Exit(1) }

func TestTable(t *testing.T) {
	t.Run("a", func(t *testing.T) { t.Fail() })
	t.Run("b", func(t *testing.T) { t.Fail() })
}

func TestAllocations(t *testing.T) {
	if n := testing.AllocsPerRun(1, func() { lock.Lock(); lock.Unlock() }); n != 0 {
		t.Error(n)
	}
}

var lock sync.Mutex

func TestHangs(t *testing.T)   { t.Parallel(); time.Sleep(2 * time.Hour) }
func TestBesides(t *testing.T) { t.Parallel(); time.Sleep(time.Second) }

var meet = make(chan int)

func TestMeetA(t *testing.T) { t.Parallel(); meet <- 1 }
func TestMeetB(t *testing.T) { t.Parallel(); <-meet }
`

func TestLikeGoTest(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{"a_test.go": endings, "b/b_test.go": "//go:build long\n\npackage b\n\nimport \"testing\"\n\nfunc TestB(t *testing.T) {}\n"})
	for line, parts := range map[string][]string{
		"-run Allocations -count 50":                {"ok    mine  50 seeds"},
		"-run Polls|Meet|Lines -count 3":            {"ok    mine  3 seeds", "4 passed"},
		"-v -run Passes -args -word -x":             {"open line -x\n", "--- PASS: TestPasses/sub"},
		"-v -run Home --env HOME=/tmp":              {"home /tmp"},
		"./... -tags long -run Passes|TestB":        {"ok    mine  1 seed", "ok    mine/b  1 seed"},
		"./... -tags long -run TestB$ -timeout 0":   {"none  mine  no test ran", "ok    mine/b"},
		"-run Passes -count 10 --shard 2/5":         {"ok    mine  2 seeds"},
		"-run Passes --time 1ns":                    {"ok    mine  "},
		"-run Passes --time 1ns --seed 0-":          {"ok    mine  "},
		"-run Passes --shard 2/2":                   {"no test ran: shard 2/2 gets no seed of 1, so raise -count to 2"},
		"-run Passes|Skips -count 2 --format junit": {"<testsuite ", `failures="0"`, "skipped in 2 seeds: mine TestSkips"},
		"-run Passes -count 2 --store nights":       {"ok    mine  2 seeds", "report nights"},
	} {
		simrun(t, cli.ExitPass, "test "+line, parts...)
	}
	for line, parts := range map[string][]string{
		"Silent":                        {"FAIL  mine  seed 1: TestSilent", "| === RUN   TestSilent", "needs no delay", "TEST-failed"},
		"Sub$ --format junit":           {`TEST/failed: TestSub/a_b: func TestSub(`, "TestSub/a_b: a_test.go:18: got 2027, want 2"},
		"Hangs|Besides --shrink 0":      {"TestHangs: panic: test timed out", "a higher -timeout"},
		"Panics":                        {"TestPanics: panic: no leader", "mine.TestPanics", "TEST-panicked"},
		"Fatal":                         {"TestFatal: exit code 1 after: ", "apply out of order", "TEST-exited"},
		"Silent|Sub -count 2":           {"2 of 2 seeds fail", "FAIL  mine  seed 1: TestSub/a_b", "a_test.go:18: got"},
		"Silent|Sub -count 9 -failfast": {"1 of 1 seeds fail"},
		"Silent --store failed":         {"report failed"},
	} {
		simrun(t, cli.ExitViolation, "test -v -run "+line, parts...)
	}
	simrun(t, cli.ExitViolation, "report failed", "Failed tests", "TEST/failed: TestSilent", "seen: TestSilent", "1 more (-v)", "delays above 10ms")

	// A known failure hides neither the same message in another test, nor another assertion of its own test.
	const known = "[[known]]\nreason = \"flaky\"\nfinding = 'TEST/failed: TestOne: t.Errorf(\"got %d\", 1)'\n" +
		"[[known]]\nreason = \"flaky\"\nfinding = 'TEST/failed: TestTable/a'\n"
	must(0, os.WriteFile("known.toml", []byte(known), 0o600))
	simrun(t, cli.ExitPass, "test -run TestOne|Home --known known.toml", "ok    mine", "known", "; 1 passed")
	simrun(t, cli.ExitViolation, "test -run TestOne|TestTwo --known known.toml --shrink 0", "found mine  seed 1: TestTwo")
	simrun(t, cli.ExitViolation, "test -run TestOne|TestExits -failfast --known known.toml --shrink 0", "TestExits: exit code 1")
	simrun(t, cli.ExitViolation, "test -run Table --known known.toml --shrink 0", "found mine  seed 1: TestTable/b")
	simrun(t, cli.ExitViolation, "test -run TestTwo -count 2 --store nights --shrink 0", "2 of 2 seeds fail") // other flags are another campaign
	simrun(t, cli.ExitViolation, "test -run TestOne -short --known known.toml --shrink 0", "found mine  seed 1: TestOne", "got 2")
	for line, part := range map[string]string{
		"test -run a/*": "--run: error parsing", "test -cover": "run go test", "test a_test.go": "name packages", "test -vet all": "run go vet", "test -mod mod": "never changes go.mod", "test -parallel 0": "1 or more",
		"test -cpu 0": "one number from 1 to 32", "test -list .": "go test -list", "test -shuffle x": "off, on or a number", "test --env UNSET_HERE": "which is not set", "test --max-delay 1h": "must be 0 to 1m",
		"test -json --format junit": "not both", "test -count 0": "above 0", "test --shard 3": "--shard", "test --cluster .": "takes no --cluster",
		"run calm --env A=1": "--env is for the command test",
	} {
		simrun(t, cli.ExitUsage, line, part)
	}

	actions := actionsOf(t, cli.ExitViolation, "--shrink 0 -run Passes|Skips|Silent|Fatal")
	want := []string{
		"start ", "run TestPasses", "run TestPasses/sub", "pass TestPasses/sub", "pass TestPasses", "run TestSkips", "skip TestSkips",
		"run TestSilent", "fail TestSilent", "run TestFatal", "fail TestFatal", "fail ",
	}
	if !slices.Equal(actions, want) {
		t.Errorf("got %q, want %q", actions, want)
	}
}
