//go:build linux && amd64

package enginecmd

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
)

const dependentTests = `package mine

import (
	simulated "math/rand"
	"os"
	"testing"
	"time"
)

var store map[string]int

func TestSetup(t *testing.T) { store = map[string]int{"a": 1} }
func TestCrash(t *testing.T) { panic("known") }
func TestTimer(t *testing.T) {
	time.AfterFunc(time.Second, func() { panic("known") })
	time.Sleep(2 * time.Second)
}
func TestReads(t *testing.T) {
	if store["a"] != 1 {
		t.Fatal("invented")
	}
}
func TestWrites(t *testing.T) { store["b"] = 1 }
func TestUnrelated(t *testing.T) {
	if store["b"] == 1 {
		t.Error("a stale key")
	}
}
func TestMasked(t *testing.T) { store["c"] = 1; t.Error("behind the setup") }
func TestVictim(t *testing.T) {
	if store != nil {
		t.Error("not empty")
	}
}

func TestFlaky(t *testing.T) {
	if simulated.Intn(2) == 0 && store == nil {
		t.Error("by chance")
	}
}

func TestSteps(t *testing.T) {
	t.Parallel()
	var term *int
	t.Run("start", func(*testing.T) { term = new(int) })
	t.Run("restart", func(*testing.T) { *term++; time.Sleep(2 * time.Second) })
}

func TestWorker(t *testing.T) {
	t.Parallel()
	time.AfterFunc(time.Second, func() { panic("known") })
	time.Sleep(3 * time.Second)
}

func TestExit(t *testing.T) {
	t.Parallel()
	time.Sleep(time.Second)
	println("known")
	os.Exit(1)
}

func TestLosesLog(t *testing.T) {
	t.Parallel()
	time.AfterFunc(2*time.Second, func() { panic("the log is lost") })
	time.Sleep(3 * time.Second)
}

func TestNeedsStore(t *testing.T) {
	t.Parallel()
	time.AfterFunc(2*time.Second, func() { store["d"] = 1 })
	time.Sleep(3 * time.Second)
}

func TestLatePanic(t *testing.T) {
	t.Parallel()
	time.Sleep(5 * time.Second)
	panic("known")
}

func TestQuitsLate(t *testing.T) {
	t.Parallel()
	time.Sleep(5 * time.Second)
	println("known")
	os.Exit(1)
}

func TestBystander(t *testing.T) {
	t.Parallel()
	time.Sleep(10 * time.Second)
}

func TestTable(t *testing.T) {
	t.Run("a//b+c", func(*testing.T) {
		for {
		}
	})
	t.Run("later", func(t *testing.T) { t.Error("an entry is lost") })
}
`

func TestRestartsInventAndHideNoFailure(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{"a_test.go": dependentTests})
	compileOnce(t)
	writeKnown("rule = 'TEST'\ndetail = 'known'")
	const flags = "--shrink 0 --known known.toml -run "
	simrun(t, cli.ExitPass, "test "+flags+"Setup|Crash|Reads|Writes", "3 passed")
	simrun(t, cli.ExitPass, "test -count 5 "+flags+"Steps|Worker", "3 passed")
	simrun(t, cli.ExitPass, "test "+flags+"Steps|Exit", "3 passed")
	simrun(t, cli.ExitViolation, "test -count 10 "+flags+"Setup|Exit|LosesLog|Bystander", "the log is lost", "10 of 10 seeds fail")
	simrun(t, cli.ExitPass, "test -count 10 "+flags+"Setup|Exit|NeedsStore|Bystander", "3 passed")
	simrun(t, cli.ExitPass, "test -count 10 "+flags+"Setup|Crash|NeedsStore|LatePanic", "2 passed")
	simrun(t, cli.ExitViolation, "test -count 10 "+flags+"Setup|Crash|LosesLog|LatePanic", "the log is lost", "10 of 10 seeds fail")
	simrun(t, cli.ExitViolation, "test "+flags+"Setup|Crash|NeedsStore|QuitsLate|Bystander", "without tests that it may need")
	simrun(t, cli.ExitViolation, "test "+flags+"Setup|Crash|Victim", "not empty")
	simrun(t, cli.ExitViolation, "test "+flags+"Setup|Crash|Writes|Unrelated", "a stale key")
	simrun(t, cli.ExitPass, "test "+flags+"Setup|Timer|Writes")
	simrun(t, cli.ExitInconclusive, "test "+flags+"Setup|Timer|Writes|Unrelated", "a stale key")
	alone := simrun(t, cli.ExitViolation, "test -count 20 "+flags+"Flaky", " of 20 seeds fail")
	asOften := regexp.MustCompile(` \d+ of 20 seeds fail`).FindString(alone)
	simrun(t, cli.ExitViolation, "test -count 20 "+flags+"Setup|Crash|Flaky", "by chance", asOften)
	if out := simrun(t, cli.ExitViolation, "test "+flags+"Setup|Crash|Masked", "behind the setup"); strings.Contains(out, "nil map") {
		t.Error(out)
	}
	want := []string{"start ", "run TestSetup", "pass TestSetup", "run TestCrash", "fail TestCrash", "run TestWrites", "pass TestWrites", "pass "}
	if got := actionsOf(t, cli.ExitPass, flags+"Setup|Crash|Writes"); !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}

	out := simrun(t, cli.ExitInternal, "test -v --hang 2s "+flags+"Table", "1 of 1 seeds fail", "ran without TestTable/a//b+c")
	_, out, _ = strings.Cut(out, "FAIL  mine  seed 1: TestTable/later")
	simrun(t, cli.ExitViolation, commandIn(t, out, "replay"), "an entry is lost", "this is the same run")
}
