//go:build linux && amd64

package enginecmd

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
)

const hiddenFailures = `package mine

import (
	"fmt"
	"os"
	"syscall"
	"testing"
	"time"
)

var variant = os.Getenv("VARIANT")

func TestTwice(t *testing.T) {
	ok := variant != "a"
	if !ok {
		t.Error("mismatch")
	}
	ok = variant != "b"
	if !ok {
		t.Error("mismatch")
	}
}

func TestValue(t *testing.T)  { t.Errorf("got %v", map[string]any{"a": 7, "b": "state=lost"}[variant]) }
func TestPrints(t *testing.T) { t.Log(map[string]string{"a": "too slow", "b": "data lost"}[variant]); t.FailNow() }
func TestSleeps(t *testing.T) { t.Run(variant, func(*testing.T) { select {} }) }

func TestTable(t *testing.T) {
	for i := range 2000 {
		t.Run(fmt.Sprint(i), func(t *testing.T) { t.Error("not supported yet") })
	}
}

func TestPanicsTable(t *testing.T) {
	for _, name := range []string{"a", "b", "c"} {
		t.Run(name, func(t *testing.T) {
			t.Attr("case", name+" 1")
			if name == "b" {
				os.WriteFile("/tmp/before", nil, 0o600)
				panic("no snapshot")
			}
		})
	}
}

func TestFreshDisk(t *testing.T) {
	if _, err := os.Stat("/tmp/before"); err == nil || variant == "a" {
		os.WriteFile("/tmp/after", nil, 0o600)
		t.Error("in the second start:", err)
	}
}

func TestTimer(t *testing.T)  { time.AfterFunc(time.Second, func() { panic("a late timer") }) }
func TestCrash(t *testing.T)  { panic("no leader") }
func TestWaits(t *testing.T)  { time.Sleep(time.Minute) }

func TestCutsOff(t *testing.T) {
	t.Run("paused", func(t *testing.T) { t.Parallel() })
	panic("no snapshot")
}

func TestQuiet(t *testing.T) {
	t.Run("silent", func(t *testing.T) { t.Fail() })
	panic("no snapshot")
}

func TestLeaves(t *testing.T)  { syscall.Exit(0) }
func TestRefusedA(t *testing.T) { syscall.Sethostname([]byte("a")) }
func TestRefusedB(t *testing.T) { os.StartProcess("/bin/true", nil, new(os.ProcAttr)) }
func TestHangA(t *testing.T)    { t.Parallel(); time.Sleep(2 * time.Hour) }
func TestHangB(t *testing.T)    { t.Parallel(); time.Sleep(2 * time.Hour) }
func TestCommit(t *testing.T)  { t.Fatal("a committed entry is lost") }

func Example() {
	panic("in an example")
	// Output:
}

func Example_next() {
	fmt.Println("wrong")
	// Output: right
}
`

// hasOldName is what a campaign says beside the replacement of an entry that it cannot translate.
const hasOldName = "has a name of an older release"

func TestKnownEntriesOfTests(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{"a_test.go": hiddenFailures})
	compileOnce(t)
	const test = "test --shrink 0 --known known.toml -run "
	proposed := regexp.MustCompile(`finding = .*`)
	for name, former := range map[string]string{
		"Twice": `failed: TestTwice: t.Error("mismatch")`, "Value": `failed: TestValue: func TestValue(t *testing.T) { t.Errorf("got %v", map[string]any{"a": 7, "b": "state=lost"}[variant]) }`,
		"Prints": "failed: TestPrints", "Sleeps": "stuck: TestSleeps",
	} {
		writeKnown()
		writeKnown(proposed.FindString(simrun(t, cli.ExitViolation, test+name+" --env VARIANT=a")))
		simrun(t, cli.ExitPass, test+name+" --env VARIANT=a")
		simrun(t, cli.ExitViolation, test+name+" --env VARIANT=b")
		writeKnown(fmt.Sprintf("finding = %q", "TEST/"+former))
		if name == "Prints" { // its old name does not say which failure it was
			simrun(t, cli.ExitViolation, test+name+" --env VARIANT=a", hasOldName)
			continue
		}
		simrun(t, cli.ExitPass, test+name+" --env VARIANT=a")
	}

	writeKnown("rule = 'TEST/panicked'\ndetail = 'no leader'")
	simrun(t, cli.ExitPass, test+"Crash|Waits")
	simrun(t, cli.ExitViolation, test+"Timer|Crash|Waits", "a late timer")

	writeKnown("rule = 'TEST/failed'\ndetail = 'not supported yet'", "rule = 'TEST/panicked'",
		"finding = 'TEST/stuck: TestHangA: does not end, in mine'", "finding = 'TEST/stuck: TestHangB: does not end, in mine'")
	simrun(t, cli.ExitPass, test+"TestTable", "; 2001 completed tests,")
	simrun(t, cli.ExitViolation, test+"TestTable|Commit", "a committed entry is lost")
	simrun(t, cli.ExitPass, test+"PanicsTable|FreshDisk", "; 5 completed tests,")
	simrun(t, cli.ExitPass, test+"PanicsTable --skip /c", "; 3 completed tests,")
	simrun(t, cli.ExitPass, test+"Hang", "TestHangA: does not end", "TestHangB: does not end")
	simrun(t, cli.ExitViolation, test+"Quiet", "TestQuiet/silent")
	simrun(t, cli.ExitViolation, test+"Leaves", "TestLeaves: exit code 0")
	simrun(t, cli.ExitViolation, test+"Example", "Example_next")
	simrun(t, cli.ExitInconclusive, test+"CutsOff", "open  mine  inconclusive", "1 test did not end: TestCutsOff/paused")
	simrun(t, cli.ExitInconclusive, test+"Refused|Twice", "their end: 1 of 3", "in TestRefusedA", "in TestRefusedB")
	simrun(t, cli.ExitInconclusive, test+"PanicsTable -args -test.skip=", "does not obey -test.skip")

	// A failure of a later start has its files, replays, and shrinks.
	out := simrun(t, cli.ExitViolation, test+"PanicsTable|FreshDisk --env VARIANT=a --shrink 1h -v", "no such file", "-files (1)", "needs no delay")
	simrun(t, cli.ExitViolation, commandIn(t, out, "replay"), "this is the same run")
	simrun(t, cli.ExitPass, commandIn(t, out, "explain"), "in the second start")

	want := []string{
		"start ", "run TestPanicsTable", "run TestPanicsTable/a", "attr TestPanicsTable/a case=a 1", "pass TestPanicsTable/a",
		"run TestPanicsTable/b", "attr TestPanicsTable/b case=b 1", "fail TestPanicsTable/b", "fail TestPanicsTable",
		"run TestPanicsTable", "run TestPanicsTable/a", "attr TestPanicsTable/a case=a 1", "pass TestPanicsTable/a",
		"run TestPanicsTable/c", "attr TestPanicsTable/c case=c 1", "pass TestPanicsTable/c", "fail TestPanicsTable", "fail ",
	}
	if got := actionsOf(t, cli.ExitViolation, "--shrink 0 -run PanicsTable"); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// actionsOf returns the events of test -json, apart from the output.
func actionsOf(t *testing.T, code int, flags string) (all []string) {
	t.Helper()
	var out strings.Builder
	if got := runSimrun(strings.Fields("test -json "+flags), &out, io.Discard); got != code {
		t.Errorf("%s: exit code %d, want %d", flags, got, code)
	}
	for line := range strings.Lines(out.String()) {
		var e testEvent
		must(0, json.Unmarshal([]byte(line), &e))
		if e.Key != "" {
			e.Test += " " + e.Key + "=" + e.Value
		}
		if !strings.HasSuffix(e.Action, "output") {
			all = append(all, e.Action+" "+e.Test+e.ImportPath+e.FailedBuild)
		}
	}
	return all
}

func TestBrokenPackagesFail(t *testing.T) {
	buildsServers(t)
	const passes = "package mine\n\nimport \"testing\"\n\nfunc TestA(t *testing.T) {}\n"
	enterModule(t, map[string]string{
		"a_test.go": passes, "server/main.go": "package main\n\nfunc main() { serve() }\n", "tool/main.go": "package main\n\nfunc main() {}\n",
		"b/b_test.go": passes + "var _ = missing\n",
	})
	simrun(t, cli.ExitPass, "test . ./tool")
	simrun(t, cli.ExitUsage, "test . ./tool ./server", "undefined: serve")
	for flags, name := range map[string]string{". ./server ./tool": "mine/server", ". ./b": "mine/b", "./missing": "./missing"} {
		want := []string{"build-fail " + name, "start ", "fail " + name}
		if got := actionsOf(t, cli.ExitUsage, flags); !slices.Equal(got[max(len(got)-len(want), 0):], want) {
			t.Errorf("%s: got %q, want %q", flags, got, want)
		}
	}
}

func TestOtherFilesAreAnotherBuild(t *testing.T) {
	buildsServers(t)
	const reads = `package mine

import (
	"os"
	"testing"
)

func TestCase(t *testing.T) {
	if text, _ := os.ReadFile("testdata/one"); string(text) != "good" {
		t.Error("bad case")
	}
}
`
	enterModule(t, map[string]string{"a_test.go": reads, "cases/one": "good"})
	must(0, os.Symlink("cases", "testdata"))
	const night = "test --shrink 0 --store store --night 1"
	simrun(t, cli.ExitPass, night)
	simrun(t, cli.ExitPass, night, "has ended before")
	edit("cases/one", "good", "bad")
	simrun(t, cli.ExitViolation, night, "bad case")
}

const failuresBeside = `package mine

import (
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func has(word string) bool { return strings.Contains(os.Getenv("VARIANT"), word) }

func TestSiblings(t *testing.T) {
	t.Run("a", func(*testing.T) { panic("known") })
	t.Run("a/b", func(t *testing.T) {
		if has("sibling") {
			t.Error("in the sibling")
		}
	})
}

func TestBare(t *testing.T) {
	if has("before") {
		t.Fail()
	}
	t.Error("known")
	if has("after") {
		t.Fail()
	}
	if has("stops") {
		t.FailNow()
	}
}

func FuzzKnown(f *testing.F) {
	f.Error("known")
}

func FuzzBare(f *testing.F) {
	f.Error("known")
	if has("bare") {
		f.Fail()
	}
}

func TestBareAlone(t *testing.T) {
	if has("one") {
		t.Fail()
	}
	if has("two") {
		t.Fail()
	}
}

func TestOften(t *testing.T) {
	for i := range 20 {
		t.Error("known", 7+i/19, i)
	}
	for i := 0; i < 2000 && has("much"); i++ {
		t.Error("known", 7, i, strings.Repeat("x", 900))
	}
}

func TestFailsThenPanics(t *testing.T) {
	t.Fail()
	panic("known")
}

func require(t testing.TB) {
	t.Helper()
	t.Error("known")
	t.FailNow()
}

func TestRepeats(t *testing.T) {
	t.Run("helper", func(t *testing.T) { require(t) })
	t.Run("bubble", func(t *testing.T) { synctest.Test(t, func(t *testing.T) { t.Error("known") }) })
	t.Run("next", func(t *testing.T) {
		t.Errorf("%s",
			"known")
		t.FailNow()
	})
	if t.Failed() {
		t.FailNow()
	}
}

func leave(seconds time.Duration, variant string, f func()) {
	if has(variant) {
		time.AfterFunc(seconds*time.Second, f)
	}
}

func TestLeftA(t *testing.T) {
	leave(2, "earlier", func() { panic("of an earlier test") })
	leave(2, "failed", func() { panic("of a failed test") })
	if has("failed") {
		t.Error("known")
	}
}

func TestLeftB(t *testing.T) {
	leave(1, "panic", func() { panic("known") })
	leave(1, "exit", func() { println("known"); os.Exit(1) })
	leave(2, "same", func() { _ = *(*int)(nil) })
}

func TestLeftC(t *testing.T) { time.Sleep(time.Minute) }
`

func TestKnownFailuresHideNoneBeside(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{"a_test.go": failuresBeside})
	compileOnce(t)
	test := func(code int, name, variant string, parts ...string) string {
		t.Helper()
		return simrun(t, code, "test --shrink 0 --known known.toml -run ^Test"+name+" --env VARIANT="+variant, parts...)
	}
	writeKnown("rule = 'TEST'\ndetail = 'known'")
	test(cli.ExitPass, "Siblings", "", "; 3 completed tests,")
	test(cli.ExitViolation, "Siblings", "sibling", "in the sibling", "without a subtest that it may need")

	test(cli.ExitPass, "Bare$", "")
	test(cli.ExitViolation, "Bare$", "before", "TestBare: t.Fail(), in mine")
	test(cli.ExitViolation, "Bare$", "after", "TestBare: t.Fail() #2, in mine")
	test(cli.ExitViolation, "Bare$", "stops", "TestBare: t.FailNow(), in mine")
	test(cli.ExitViolation, "FailsThenPanics", "", "TestFailsThenPanics: t.Fail()")
	test(cli.ExitPass, "Repeats", "")
	simrun(t, cli.ExitPass, "test --known known.toml -run FuzzKnown")
	simrun(t, cli.ExitInconclusive, "test --known known.toml -run FuzzBare --env VARIANT=bare", "open mine inconclusive", "may hide its call of f.Fail")

	test(cli.ExitPass, "Left", "panic")
	test(cli.ExitViolation, "Left", "panic,earlier", "panic: of an earlier test")
	test(cli.ExitViolation, "Left", "panic,failed", "panic: of a failed test")
	test(cli.ExitViolation, "Left", "panic,same", "nil pointer dereference")
	test(cli.ExitInconclusive, "Left", "exit,same", "may hide their failures")

	test(cli.ExitPass, "Often", "")
	test(cli.ExitInconclusive, "Often", "much", "repeats too often")
	writeKnown("rule = 'TEST'\ndetail = 'known 7'")
	test(cli.ExitViolation, "Often", "", "known 8 19")

	writeKnown("finding = 'TEST/failed: TestBareAlone: t.Fail(), in mine'")
	test(cli.ExitPass, "BareAlone", "one")
	test(cli.ExitViolation, "BareAlone", "two")
	test(cli.ExitViolation, "BareAlone", "one,two")

	test(cli.ExitViolation, "Left", "exit", "TestLeftB of mine", "which fails during TestLeftC")
	for _, blamed := range []string{"TestLeftB", "TestLeftC"} { // today's name, and the former one
		writeKnown("finding = 'TEST/exited: " + blamed + ": exit code 1: known, in mine'")
		test(cli.ExitInconclusive, "Left", "exit", "may hide their failures")
	}
}

func TestOnlyATestThatPassesIsFixed(t *testing.T) {
	buildsServers(t)
	const tests = `package mine

import (
	"testing"
	"time"
)

func is(name string) bool { return name == state }

func TestA(t *testing.T) {
	if is("gone") {
		return
	}
	t.Run("sub", func(t *testing.T) {
		if is("skipped") {
			t.Skip()
		}
		if is("broken") {
			t.Error("wrong")
		}
	})
}

func TestLeaves(t *testing.T) {
	if is("skipped") || is("gone") {
		t.Skip()
	}
	if is("broken") {
		time.AfterFunc(time.Second, func() { panic("late") })
	}
}

func TestWaits(t *testing.T) { time.Sleep(time.Minute) }
`
	enterModule(t, map[string]string{"a_test.go": tests})
	writeKnown("rule = 'TEST'")
	for i, state := range []string{"broken", "skipped", "gone", "mended"} {
		must(0, os.WriteFile("state.go", fmt.Appendf(nil, "package mine\n\nvar state = %q\n", state), 0o600))
		simrun(t, cli.ExitPass, fmt.Sprintf("test --shrink 0 --known known.toml --store store -count 6 --seed %[1]d0 --night %[1]d", i+1))
		switch state {
		case "skipped", "gone":
			simrun(t, cli.ExitPass, "report store -v", "2 not seen", "TestA/sub.", "TestLeaves.")
		case "mended":
			simrun(t, cli.ExitPass, "report store -v", "2 fixed")
		}
	}
}
