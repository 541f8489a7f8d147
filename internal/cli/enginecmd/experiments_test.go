package enginecmd

import (
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/check/names"
	"raftsim/internal/cli/subject"
	"raftsim/internal/dev/testlevel"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/scenarios/servers"
)

// enterMissingSync enters the files of init cluster. Its server lacks a sync, and computes at each start. Seed 3 fails.
func enterMissingSync(t *testing.T) {
	buildsServers(t)
	t.Chdir(t.TempDir())
	simrun(t, cli.ExitPass, "init cluster")
	text := regexp.MustCompile(`.*folder.Sync\(\).*`).ReplaceAllString(textOf("sim/server/main.go"), "")
	must(0, os.WriteFile("sim/server/main.go", []byte(text), 0o644))
	costly := "package main\n\nimport \"crypto/sha256\"\n\nvar _ = sha256.Sum256(make([]byte, 4<<20))\n"
	must(0, os.WriteFile("sim/server/costly.go", []byte(costly), 0o644))
}

// interrupter is an output that sends SIGTERM to this process when it gets a text.
type interrupter struct {
	to    io.Writer
	mutex sync.Mutex
	at    string
}

func (w *interrupter) Write(b []byte) (int, error) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if w.at != "" && strings.Contains(string(b), w.at) {
		w.at = ""
		must(0, must(os.FindProcess(os.Getpid())).Signal(syscall.SIGTERM))
		time.Sleep(200 * time.Millisecond) // the command takes its signals on another goroutine
	}
	return w.to.Write(b)
}

// interrupted is simrun for a command that gets SIGTERM when it prints a text.
func interrupted(t *testing.T, line, at string, parts ...string) string {
	t.Helper()
	return outputOf(t, func(args []string, stdout, _ io.Writer) int {
		w := &interrupter{at: at, to: stdout}
		return runSimrun(args, w, w)
	}, cli.ExitInterrupted, line, parts)
}

func TestFailureComesBeforeItsExperiment(t *testing.T) {
	enterMissingSync(t)
	cat := must(scenarios.NewCatalogue(must(servers.Scenarios(t.Context(), "."))...))
	var mutex sync.Mutex
	var seen []campaign.Progress
	ticks, first := make(chan campaign.Progress), ""
	s := must(campaign.Do(t.Context(), campaign.Config{
		Catalogue: cat, Scenarios: []string{"mixed"}, Seeds: campaign.Range{First: 3, Last: 4}, Workers: 1, Out: "out", Every: time.Millisecond,
		Progress: func(p campaign.Progress) {
			mutex.Lock()
			defer mutex.Unlock()
			seen = append(seen, p)
			select {
			case ticks <- p:
			default:
			}
		},
		Failing: func(k campaign.Kept) {
			if k.Seed != 3 {
				return
			}
			<-ticks // that one can be older
			if p := <-ticks; p.Violations != 1 || p.Doing != "" {
				t.Errorf("at the announcement: %+v", p)
			}
			if file, err := campaign.Read(cat, k.File); err != nil || file.Expect.Identity != k.Identity || file.Expect.Cause != "" {
				t.Errorf("the first seed file: %+v, %v", file, err)
			}
			first = k.File
		},
	}))
	isExplaining := func(p campaign.Progress) bool {
		return p.Runs == 0 && strings.HasPrefix(p.Doing, "mixed seed 3: looking for a missing sync, run ")
	}
	if !slices.ContainsFunc(seen, isExplaining) {
		t.Error("the progress has not named the experiment with seed 3")
	}
	if k := s.Kept[0]; k.File != first || !names.IsMissingSync(must(campaign.Read(cat, first)).Expect.Cause) {
		t.Errorf("the file %q of %s has not replaced %q", k.File, k.Identity, first)
	}
}

func TestExperimentsCanBeCutShort(t *testing.T) {
	enterMissingSync(t)
	const search, cause, cut = "--cluster . campaign mixed --seeds 3 --shrink 0", "DUR/missing-sync: the rename in main.put", "the search for its cause was cut short"
	const off = "the search for its cause was off"
	for folder, out := range map[string]string{
		"off":    simrun(t, cli.ExitViolation, search+" --out off --experiments off", off),
		"late":   simrun(t, cli.ExitViolation, search+" --out late --experiments 20ms", cut),
		"signal": interrupted(t, search+" --out signal", "seed 3 fails: ", cut, "1 violation"),
	} {
		files := must(filepath.Glob(folder + "/*.seed"))
		if len(files) != 1 || strings.Contains(out, cause) || !strings.Contains(out, "finish: ") || strings.Contains(out, "found in") {
			t.Fatalf("files %q after\n%s", files, out)
		}
		if folder == "signal" || testlevel.WithRepeats() {
			simrun(t, cli.ExitViolation, commandIn(t, out, "replay"), files[0]+" fails: ", "reproduced", cause)
		}
	}
	interrupted(t, "--cluster . run mixed --seed 3 --save run.seed", "fails: ", "saved as run.seed", "mixed seed 3: violation", cut)
	interrupted(t, "replay run.seed --explicit late.seed", "fails: ", "reproduced", cut)
	if _, err := os.Stat("late.seed"); err == nil {
		t.Error("replay has gone on after its interrupt")
	}
	simrun(t, cli.ExitViolation, "replay run.seed --experiments off --format json", `"cut_short"`)
	if testlevel.WithRepeats() {
		out := simrun(t, cli.ExitViolation, "replay run.seed --experiments off", off+" finish: ")
		simrun(t, cli.ExitViolation, commandIn(t, out, "replay"), cause)
		simrun(t, cli.ExitViolation, "--cluster . run mixed --seed 3 --experiments off", off+" finish: ", " run mixed --seed 3 tested: ")
		simrun(t, cli.ExitViolation, "--cluster . campaign mixed --seeds 3 --experiments off", off, "explain: ", "-small.seed")
	}
	simrun(t, cli.ExitUsage, "replay run.seed --experiments never", "must be a time like 30s, off, or all")
}

// savedIn returns the files that an output names as saved.
func savedIn(out string) (files []string) {
	for _, found := range regexp.MustCompile(`saved as (\S+)`).FindAllStringSubmatch(out, -1) {
		files = append(files, found[1])
	}
	return files
}

func TestAnnouncedFilesStayUnlessKnown(t *testing.T) {
	enterMissingSync(t)
	const search, open = "--cluster . campaign mixed --shrink 0 --seeds ", "; the experiment decides whether it is known"
	out := simrun(t, cli.ExitViolation, search+"3-4", "2 violations of 1 kind")
	if strings.Contains(out, "older seed file") {
		t.Errorf("a file of this campaign counts as older:\n%s", out)
	}
	files := savedIn(out)
	if len(files) != 2 || !slices.Equal(slices.Sorted(slices.Values(files)), must(filepath.Glob("simrun-out/*.seed"))) {
		t.Fatalf("the announced files %q are not those of the folder", files)
	}
	writeKnown(`rule = "DUR/missing-sync"`)
	const known, file = "3 --out known --known known.toml --experiments off", "known/mixed-LIN-not-linearizable-3.seed"
	simrun(t, cli.ExitPass, search+known, open+"; saved as "+file, "mixed seed 3: its failure is known; removed "+file, "the rename in main.put")
	if left := must(filepath.Glob("known/*")); len(left) > 0 {
		t.Errorf("a known failure has left %q", left)
	}
	interrupted(t, search+known, "seed 3 fails: ", "1 violation", "finish: ", file)
	simrun(t, cli.ExitViolation, "replay --known known.toml "+file, "after a power loss\n"+file+": reproduced")
	must(0, os.WriteFile(file, []byte(strings.ReplaceAll(textOf(file), "get missed a write", "another symptom")), 0o644))
	interrupted(t, "replay --known known.toml "+file, "fails: ", open)
}

// forgets is a second bug with the symptom of the missing sync. It needs only a restart.
const forgets = `package main

import "os"

func init() { os.Remove("/data/k0") }
`

func TestAListedSyncHidesNoBugWithItsSymptom(t *testing.T) {
	enterMissingSync(t)
	writeKnown(`finding = "DUR/missing-sync: the rename in main.put, called by main.serve"
version = 4
symptoms = ["a lost write"]
callers = ["main.put < main.serve"]`)
	const search = "--cluster . campaign mixed --seeds 3-4 --shrink 0 --known known.toml -v"
	simrun(t, cli.ExitPass, search, "called by main.serve in 1 of 1 run", "steered past known.toml:1: 1 run", "deciding trials 2 ")
	must(0, os.WriteFile("sim/server/forgets.go", []byte(forgets), 0o644))
	simrun(t, cli.ExitViolation, search+" --experiments off --store store --night 1 --time 1h", "2 violations")
	simrun(t, cli.ExitViolation, "report store", "Night 1 is not green", "LIN/not-linearizable")
	steered := must(filepath.Glob("simrun-out/*-4.seed"))
	if len(steered) != 1 || !strings.Contains(textOf(steered[0]), "steer_past") {
		t.Fatalf("the steered run has the files %q", steered)
	}
	simrun(t, cli.ExitViolation, "replay --experiments off "+steered[0], "reproduced", "the same run")
}

// busy keeps the server in its start. It makes system calls, so it does not count as stuck.
const busy = `package main

import ("crypto/sha256"; "time")

func init() {
	for data := make([]byte, 16<<20); ; time.Sleep(time.Nanosecond) {
		data[0] = sha256.Sum256(data)[0]
	}
}
`

func TestASignalEndsACampaignWhoseServerIsBusy(t *testing.T) {
	buildsServers(t)
	t.Chdir(t.TempDir())
	simrun(t, cli.ExitPass, "init cluster")
	must(0, os.WriteFile("sim/server/busy.go", []byte(busy), 0o644))
	outputOf(t, func(args []string, stdout, _ io.Writer) int {
		w := &interrupter{at: "0/1 run", to: stdout} // the status line
		return MainWithout(subject.Omitted{Checks: true}, args, w, w)
	}, cli.ExitInterrupted, "--cluster . campaign mixed --seeds 1", []string{"mixed, seed 1 does not count", "interrupted after 0 runs"})
}

func TestAResumedNightHasOnlyTheCause(t *testing.T) {
	enterMissingSync(t)
	const night = "--cluster . campaign mixed --seeds 3 --shrink 0 --store store --night 2027-01-01"
	interrupted(t, night, "seed 3 fails: ", "1 violation")
	simrun(t, cli.ExitInconclusive, "report store")
	simrun(t, cli.ExitViolation, night)
	simrun(t, cli.ExitViolation, "report store", "DUR/missing-sync", "1 new finding")
}

const hangs = `package mine

import ("context"; "os/exec"; "sync"; "testing"; "time")

func beat(t *testing.T) {
	go func() {
		for tick := time.Tick(200 * time.Millisecond); t.Context().Err() == nil; { <-tick }
	}()
}

var never = make(chan int)

func TestWaits(t *testing.T) { beat(t); <-never }
func TestPolls(t *testing.T) { beat(t); for { time.Sleep(50 * time.Millisecond) } }
func TestTimers(t *testing.T) { var f func(); f = func() { time.AfterFunc(time.Second/5, f) }; f(); t.Run("row", func(*testing.T) { <-never }) }

func TestSleepsOnce(t *testing.T) { beat(t); time.Sleep(12 * time.Minute) }
func TestSleepsOften(t *testing.T) { beat(t); for range 700 { time.Sleep(time.Second) } }
func TestSleepsAlone(t *testing.T) { for range 7000 { time.Sleep(time.Second / 10) } }
func TestSleepsInRows(t *testing.T) { beat(t); for range 3 { t.Run("row", func(*testing.T) { for range 2400 { time.Sleep(time.Second / 10) } }) } }
func TestSleepsInSelect(t *testing.T) { beat(t); select { case <-never: case <-time.After(12 * time.Minute): } }
func TestSleepsInHelper(t *testing.T) { beat(t); var wg sync.WaitGroup; wg.Add(1); go func() { time.Sleep(12 * time.Minute); wg.Done() }(); wg.Wait() }
func TestSleepsInContext(t *testing.T) { beat(t); ctx, cancel := context.WithTimeout(t.Context(), 12*time.Minute); defer cancel(); <-ctx.Done() }

func TestReason(t *testing.T) {
	t.Errorf("\n\tError Trace:\t/a/very/long/path/a_test.go:1\n\t            \t/another/one.go:2\n\tError:      \tNot equal: \n\t            \texpected: 1\n\tTest:       \tTestReason\n\tMessages:   \tthe term")
}

func TestSoak(t *testing.T) { for { time.Sleep(time.Nanosecond) } }
func TestFailsAndSoaks(t *testing.T) { t.Error("wrong"); TestSoak(t) }
func TestRefused(t *testing.T) { _, err := exec.LookPath("git"); panic(err) }

func TestSleepsUntilDeadline(t *testing.T) { beat(t); for end, _ := t.Deadline(); time.Until(end) > time.Minute; { time.Sleep(time.Second / 2) } }
func TestSlowlyPolls(t *testing.T) { beat(t); for { time.Sleep(time.Second) } }

func Example() {
	go func() { for range time.Tick(200 * time.Millisecond) {} }()
	<-never
	// Output:
}
`

func TestHangsEndAfterTenMinutes(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{"a_test.go": hangs})
	compileOnce(t)
	for _, test := range []string{"Once", "Often", "Alone", "InRows", "InSelect", "InHelper", "InContext", "UntilDeadline"} {
		simrun(t, cli.ExitPass, "test -run TestSleeps"+test)
	}
	for test, line := range map[string]string{"TestWaits": "13", "TestPolls": "14", "TestTimers": "15"} {
		out := simrun(t, cli.ExitViolation, "test -v --out "+test+" -run "+test, "test timed out after 10m0s", "(a_test.go:"+line+")", "it is not shrunk")
		if files := must(filepath.Glob(test + "/*.seed")); len(files) != 1 || strings.Contains(textOf(files[0]), "similar runs") {
			t.Errorf("%s has further runs: %q", test, files)
		}
		if test == "TestWaits" || testlevel.WithRepeats() {
			simrun(t, cli.ExitViolation, commandIn(t, out, "replay"), "reproduced", "10m0.0")
		}
	}
	out := simrun(t, cli.ExitViolation, "test -v -timeout 1h -run TestWaits", "panic: test timed out after 1h0m0s")
	simrun(t, cli.ExitViolation, commandIn(t, out, "replay"), "the same run", "1h0m")

	out = interrupted(t, "test --out cut --put-last 0 -count 2 --workers 1 -run TestReason|TestSoak", "found mine",
		"seed 1: TestReason: a_test.go:26: Not equal: expected: 1 Messages: the term; saved as cut/mine-TEST-failed-1.seed\n", "1 failed", "--experiments all")
	simrun(t, cli.ExitViolation, "test -run TestReason --shrink 0 --experiments off", "--experiments off has cut the experiments short", "finish: ")
	if file := textOf(strings.TrimPrefix(commandIn(t, out, "replay"), "replay ")); !strings.Contains(file, "TestReason") {
		t.Errorf("after the interrupt:\n%s", file)
	}
}

func TestHangsGetFewFurtherRuns(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{"a_test.go": hangs})
	compileOnce(t)
	simrun(t, cli.ExitViolation, "test -run Example --store store", "Example of mine", "test timed out after 10m0s")
	if files := must(filepath.Glob("store/nights/*/*.seed")); len(files) != 1 || strings.Contains(textOf(files[0]), "similar") {
		t.Errorf("the store has made further runs: %q", files)
	}
	out := simrun(t, cli.ExitViolation, "test --out polls -run TestSlowlyPolls", "after 1h0m0s", "sleeps in mine.TestSlowlyPolls (a_test.go:34)", "it is not shrunk", "replay: ")
	if log := textOf("polls/mine-TEST-stuck-1.log"); !strings.Contains(log, "TestSlowlyPolls: panic: test timed out") {
		t.Errorf("the log is not that of the first run:\n%s\n%s", log, out)
	}
	if out := simrun(t, cli.ExitInternal, "test -run TestFailsAndSoaks --hang 1s", "TestFailsAndSoaks of mine"); strings.Contains(out, "has ended the experiments") {
		t.Errorf("a run without an end has had experiments:\n%s", out)
	}
	simrun(t, cli.ExitViolation, "test -run TestRefused --shrink 0 --experiments off", "--experiments off has cut the experiments short", "finish: ")
}
