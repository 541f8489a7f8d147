//go:build linux && amd64

package enginecmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/dev/testlevel"
)

func enterChannels(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{"a_test.go": textOf("testdata/channels/a_test.go")})
}

// smallCaseOf returns the file of the first failure of a test.
func smallCaseOf(t *testing.T, flags string) string {
	t.Helper()
	folder := t.TempDir()
	simrun(t, cli.ExitViolation, "test -count 30 -failfast --workers 1 --shrink 5m --out "+folder+" "+flags)
	return must(filepath.Glob(folder + "/*-small.seed"))[0]
}

func TestAYieldLosesAnUpdate(t *testing.T) {
	enterChannels(t)
	for _, flags := range either(testlevel.WithRepeats(), []string{"-run Sum", "-run Sum -race"}, []string{"-run Sum"}) {
		file := smallCaseOf(t, flags)
		if text := textOf(file); !strings.Contains(text, " = yield ") {
			t.Fatal(text)
		}
		simrun(t, cli.ExitViolation, "replay "+file, "this is the same run")
		simrun(t, cli.ExitPass, "explain "+file, "yields before it", "reads an atomic variable", "writes an atomic variable")
		edit(file, " = yield ", " = yield 1000")
		simrun(t, cli.ExitUsage, "replay "+file, "must be yield 1 to yield 999")
	}
}

func TestExplainKnowsSelects(t *testing.T) {
	enterChannels(t)
	simrun(t, cli.ExitPass, "explain "+smallCaseOf(t, "-run Stop"),
		"The record has no receive of this value", "takes the case `<-stop` of a select", "not the ready case `<-requests`")
	out := simrun(t, cli.ExitPass, "explain "+smallCaseOf(t, "-run Signal"), "takes the default of a select in mine.notify")
	if strings.Contains(out, "loadSetting") {
		t.Errorf("two loads do not conflict:\n%s", out)
	}
}

func TestAPanicAfterAFailureDoesNotLead(t *testing.T) {
	enterChannels(t)
	out := simrun(t, cli.ExitViolation, "test -count 8 --shrink 0 -run Aftermath|Stop", "then: panic", "panicked-1.seed")
	if strings.Index(out, "TestAftermath of mine") < strings.Index(out, "TestStop of mine") {
		t.Errorf("the race must come first:\n%s", out)
	}
}

func TestFlagsWithThePrefixOfTools(t *testing.T) {
	enterChannels(t)
	simrun(t, cli.ExitPass, "test -test.fullpath=true -test.v=test2json -test.count 2 -test.run=EvenPort", "2 runs")
	simrun(t, cli.ExitUsage, "test -test.bench=.", "does not support -bench")
}

func TestEachModuleGetsDelays(t *testing.T) {
	buildsServers(t)
	// A path that begins like one of the standard library needs a runtime of its own.
	for _, module := range either(testlevel.WithRepeats(), []string{"counter", "database/counter"}, []string{"counter"}) {
		enterModule(t, map[string]string{
			"go.work": "go 1.26\nuse .\nuse ./counter\n", "counter/go.mod": "module " + module + "\ngo 1.26\n",
			"counter/a.go": `package counter
import ("sync"; "sync/atomic")
func Twice() int64 {
	var n atomic.Int64
	var all sync.WaitGroup
	for range 2 { all.Go(func() { n.Store(n.Load() + 1) }) }
	all.Wait()
	return n.Load()
}`,
			"a_test.go": "package mine\nimport (\"testing\"; \"" + module + "\")\nfunc TestTwice(t *testing.T) { if counter.Twice() != 2 { t.Fail() } }",
		})
		t.Setenv("GOWORK", must(os.Getwd())+"/go.work")
		simrun(t, cli.ExitViolation, "replay --search 0 "+smallCaseOf(t, ""), "recorded faults: 1, all took effect")
	}
}

func TestABuildForADebuggerConfirmsNoFix(t *testing.T) {
	enterChannels(t)
	file := smallCaseOf(t, "-run Sum")
	edit("a_test.go", "n.Store(n.Load() + 1)", "n.Add(1)")
	simrun(t, cli.ExitPass, "replay "+file, "passes now")
	simrun(t, cli.ExitInconclusive, "replay --debug 1h "+file, "not optimized")
}
