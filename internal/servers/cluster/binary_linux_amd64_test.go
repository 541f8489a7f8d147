package cluster

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/programs"
	"raftsim/scenarios"
	"raftsim/sim"
)

// serverInC builds testdata/binary in a new folder, with some texts of its file replaced.
func serverInC(t *testing.T, replace ...string) *System {
	t.Helper()
	testlevel.Costly(t, "builds programs")
	dir := t.TempDir()
	script := exec.Command("sh", "make.sh", dir)
	script.Dir = "testdata/binary"
	if out, err := script.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	name := filepath.Join(dir, clusterfile.FileName)
	text, _ := os.ReadFile(name)
	f, err := clusterfile.Parse(name, []byte(strings.NewReplacer(replace...).Replace(string(text))), programs.Faults())
	if err != nil {
		t.Fatal(err)
	}
	s := systemFor(f)
	if err := s.Compile(t.Context()); err != nil {
		t.Fatal(err)
	}
	return s
}

// serverInCWith returns the server of serverInC with other arguments. Keys that do not change its program may follow them.
func serverInCWith(t *testing.T, arguments string) *System {
	t.Helper()
	const name = "binary"
	if firstSystems[name] == nil {
		firstSystems[name] = serverInC(t)
	}
	text, err := os.ReadFile("testdata/binary/" + clusterfile.FileName)
	if err != nil {
		t.Fatal(err)
	}
	return compiledOnce(t, name, mustParse(t, strings.Replace(string(text), `["sync"]`, arguments, 1)))
}

func TestBinaryLosesWritesOnlyWithoutSyncs(t *testing.T) {
	faults := []string{"blackout #0 = at 700ms for 100ms side n1", "blackout #1 = at 1300ms for 100ms side n1"}
	here, there := serverInC(t), serverInC(t)
	first := play(t, here, faults...)
	first.ends(t, "", "")
	if play(t, there, faults...).Digest != first.Digest || here.Programs() != there.Programs() {
		t.Error("a copy in another folder has another run or another hash")
	}
	if play(t, here, faults...).Digest != first.Digest {
		t.Error("the kept files of the step give another run")
	}
	play(t, serverInCWith(t, `["lazy"]`), faults...).ends(t, "LIN/not-linearizable", "")
}

func TestSecondCommandTakesThePreparedDisk(t *testing.T) {
	const secret = "value-of-a-secret-variable"
	withSecret := []string{"[[step]]", "[[step]]\nenv = { TOKEN = '" + secret + "' }"}
	first, second, third := serverInC(t, withSecret...), serverInC(t, withSecret...), serverInC(t, withSecret...)
	folder := t.TempDir()
	t.Setenv("XDG_CACHE_HOME", folder)
	want := play(t, first).Digest
	entries, _ := filepath.Glob(filepath.Join(folder, "raftsim/entries/disk-*/value"))
	if len(entries) == 0 {
		t.Fatal("the cache has no disk")
	}
	if content, err := os.ReadFile(entries[0]); err != nil || strings.Contains(string(content), secret) {
		t.Errorf("the cache has the secret (%v)", err)
	}
	// A command that runs the step replaces the file.
	runsStep := func(s *System) bool {
		before, _ := os.Stat(entries[0])
		if play(t, s).Digest != want {
			t.Error("the run has another digest")
		}
		after, _ := os.Stat(entries[0])
		return !os.SameFile(before, after)
	}
	if runsStep(second) {
		t.Error("the second command runs the step again")
	}
	if err := os.WriteFile(entries[0], []byte(strings.Repeat("damage", 100)), 0o644); err != nil {
		t.Fatal(err)
	}
	if !runsStep(third) {
		t.Error("a damaged entry stays")
	}
}

func TestBinaryNamesTheFilesThatItLacks(t *testing.T) {
	const want = `to include: "share"`
	s := serverInC(t, `["share"]`, "[]")
	if advice := strings.Join(adviceOn(t, s), "\n"); !strings.Contains(advice, want) {
		t.Errorf("for a server: %s", advice)
	}
	if _, err := tryRun(t, serverInC(t, `"share", `, "")); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("for a step: %v", err)
	}
}

func TestWaitForAnIdleChildIsInconclusive(t *testing.T) {
	play(t, serverInC(t, `["sync"]`, "['forks']\nidle_fork = true")).ends(t, "", "")
	for mode, want := range map[string]string{
		"waits": "on n1, the program waits in wait4", "pauses": "may wait for its child", "delegates": "and then starts a child",
	} {
		r := play(t, serverInC(t, `["sync"]`, "['"+mode+"']\nidle_fork = true"))
		if r.Signature != "" || !strings.Contains(r.Undecided, want) {
			t.Errorf("%s: violations %v, undecided %q", mode, r.Violations, r.Undecided)
		}
	}
}

type tracedLog struct{ lines []string }

func (*tracedLog) Step(uint64, sim.Event, []byte, uint64) {}
func (l *tracedLog) Logged(_ sim.ProcID, line string)     { l.lines = append(l.lines, line) }

func TestTraceHasTheLogOfAFailedStart(t *testing.T) {
	s, log := serverInC(t, `["share"]`, "[]"), new(tracedLog)
	cat := catalogueOf(t, s)
	file, err := cat.ParseSeedFile("test.seed", []byte(seedFile(s, time.Second)))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := scenarios.NewRunner(cat).Run(file.Case, scenarios.RunOptions{Tracer: log}); err != nil || log.lines == nil {
		t.Errorf("the trace has %q: %v", log.lines, err)
	}
}

func TestBinaryFaultsPastTheEndOfItsFiles(t *testing.T) {
	for _, how := range []string{`"long"`, `"denywrite"`, `"grow"`} {
		play(t, serverInCWith(t, "["+how+"]")).ends(t, "CRASH/program-ended", "SIGBUS")
	}
}
