//go:build linux && amd64

package enginecmd

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/dev/testlevel"
)

// plantedBug is a bug in a file of testdata/notfixed. Each list has pairs of an old and a new text.
type plantedBug struct {
	name, file      string
	search          string
	plant, wrongFix []string
}

// idleEdits fix nothing. Both files of testdata/notfixed have their texts.
var idleEdits = []struct {
	name  string
	pairs []string
}{
	{"a slower start", []string{"startTime = 1000", "startTime = 4000"}},
	{"a faster start", []string{"startTime = 1000", "startTime = 0"}},
	{"other timeouts", []string{"tick      = 2", "tick      = 7"}},
	{"a helper", []string{"// helper\n", "helper(s, v)\n}\nfunc helper(s *state, v string) {\n"}},
	{"a rename", []string{"apply", "execute"}},
	{"a new message", []string{"is wrong", "does not fit"}},
	{"another file name", []string{`"value"`, `"register"`}}, // the source file moves, too
}

func TestOnlyAFixIsFixed(t *testing.T) {
	testlevel.Repeats(t, "TestAWrongFixOnlyMovesTheBug")
	buildsServers(t)
	const servers, tests = "--cluster . campaign mixed --seeds 1-40 --stop-at LIN,CRASH --faults ", "test -count 200 -failfast --shrink 1h -run "
	for _, bug := range []plantedBug{{
		name: "late sync", file: "main.go", search: servers + "power",
		plant:    []string{"syncFolder() // now", "time.AfterFunc(time.Second, syncFolder)"},
		wrongFix: []string{"time.Second, syncFolder", "3*time.Millisecond, syncFolder"},
	}, {
		name: "panic after a restart", file: "main.go", search: servers + "kill",
		plant:    []string{"s.length = len(s.value)", "s.length = 0"},
		wrongFix: []string{"panic(", "log.Fatal("},
	}, {
		name: "late cleanup", file: "main.go", search: servers + "kill",
		plant:    []string{"// cleanup", `time.AfterFunc(100*tick, func() { os.Remove("value") })`},
		wrongFix: []string{"100*tick", "400*tick"},
	}, {
		name: "send after close", file: "a_test.go", search: tests + "Close",
		plant:    []string{"s.mu.Lock() // close\n\tdefer s.mu.Unlock()", ""},
		wrongFix: []string{"s.events <- v", "select { case s.events <- v: default: }"},
	}, {
		name: "sleep in place of a wait", file: "a_test.go", search: tests + "Count",
		plant:    []string{"<-done", "time.Sleep(tick)"},
		wrongFix: []string{"time.Sleep(tick)", "time.Sleep(3 * tick)"},
	}} {
		t.Run(bug.name, bug.check)
	}
}

func (bug plantedBug) check(t *testing.T) {
	changed := func(text string, pairs []string) string {
		if !strings.Contains(text, pairs[0]) {
			t.Fatalf("the source lacks %q", pairs[0])
		}
		return strings.NewReplacer(pairs...).Replace(text)
	}
	correct := textOf("testdata/notfixed/" + bug.file)
	planted := changed(correct, bug.plant)
	enterModule(t, map[string]string{bug.file: planted, "cluster.toml": textOf("testdata/notfixed/cluster.toml")})
	simrun(t, cli.ExitViolation, bug.search+" --workers 1")
	small := must(filepath.Glob("simrun-out/*-small.seed"))[0]
	must(0, os.Remove(bug.file))
	replay := func(edit, file, source string, want ...int) {
		must(0, os.WriteFile(file, []byte(source), 0o644))
		defer os.Remove(file)
		var out strings.Builder
		if code := runSimrun([]string{"replay", small}, &out, &out); !slices.Contains(want, code) {
			t.Errorf("%s: exit code %d, want %d\n%s", edit, code, want, &out)
		}
	}
	for i, edit := range idleEdits {
		file := bug.file
		if i == len(idleEdits)-1 {
			file = "other_" + file
		}
		replay(edit.name, file, changed(planted, edit.pairs), cli.ExitViolation, cli.ExitInconclusive)
	}
	replay("a wrong fix", bug.file, changed(planted, bug.wrongFix), cli.ExitViolation)
	replay("the fix", bug.file, correct, cli.ExitPass)
	replay("the fix with a slower start", bug.file, changed(correct, idleEdits[0].pairs), cli.ExitPass)
}

// enterWrittenCase plants a bug in the server, and writes bug.seed with a put and these faults.
func enterWrittenCase(t *testing.T, old, with, faults string) {
	buildsServers(t)
	head, _, _ := strings.Cut(strings.Replace(lostWrite, `window = "1s"`, "window = '4s'\nruntime = 2", 1), "power-at")
	enterModule(t, map[string]string{
		"main.go": textOf("testdata/notfixed/main.go"), "cluster.toml": textOf("testdata/notfixed/cluster.toml"),
		"case.seed": head + "op c1 t0 = put k0 at n1 from 1.3s\n" + faults,
	})
	edit("main.go", old, with)
	command(t, cli.ExitViolation, "replay case.seed --explicit bug.seed")
}

// Each fix lets the run of the file pass. Only other times of the faults show that the bug is still there.
func TestAWrongFixOnlyMovesTheBug(t *testing.T) {
	t.Run("late sync", func(t *testing.T) {
		enterWrittenCase(t, "syncFolder() // now", "time.AfterFunc(time.Second, syncFolder)", "power-at n1 #0 = at 1.5s for 100ms\n")
		edit("main.go", "time.Second, syncFolder", "3*time.Millisecond, syncFolder")
		simrun(t, cli.ExitViolation, "replay bug.seed --search 10", ": moved")
	})
	t.Run("late cleanup", func(t *testing.T) {
		enterWrittenCase(t, "// cleanup", `time.AfterFunc(100*tick, func() { os.Remove("value") })`,
			"crash-at n1 #0 = at 1.5s for 100ms\ncrash-at n1 #1 = at 2.85s for 100ms\n")
		edit("main.go", "100*tick", "400*tick")
		simrun(t, cli.ExitViolation, "replay bug.seed --search 10", ": moved")
	})
}

func TestASlowerStartHidesNoBugOfARestart(t *testing.T) {
	enterWrittenCase(t, "// cleanup", `if len(stored) > 0 { os.Remove("value"); time.Sleep(50*tick); apply(s, s.value) }`,
		"crash-at n1 #0 = at 1.5s for 100ms\ncrash-at n1 #1 = at 2.65s for 100ms\n")
	edit("main.go", "startTime = 1000", "startTime = 3000")
	simrun(t, cli.ExitViolation, "replay bug.seed --search 10", ": moved")
	edit("main.go", `os.Remove("value");`, "")
	simrun(t, cli.ExitInconclusive, "replay bug.seed --search 10", "starts at another speed")
}

func TestOtherViolationsOfAReplay(t *testing.T) {
	enterWrittenCase(t, "syncFolder() // now", "// no sync", "power-at n1 #0 = at 1.5s for 100ms\n")
	must(0, os.WriteFile("known.toml", []byte("[[known]]\nrule = 'CRASH'\nreason = 'a'\n[[known]]\nrule = 'LIVE'\nreason = 'b'\n"), 0o644))
	const replay, lock = "replay bug.seed --search 10", `check(os.Mkdir("lock", 0o755)); syncFolder()`
	edit("main.go", "// cleanup", lock)
	simrun(t, cli.ExitInconclusive, replay+" --known known.toml", "could hide the finding")

	edit("main.go", lock, `if os.Mkdir("lock", 0o755) != nil { os.Remove("lock"); panic("locked") }; syncFolder()`)
	simrun(t, cli.ExitViolation, replay+" --known known.toml", "reproduced")
	edit("main.go", "// no sync", "syncFolder()")
	simrun(t, cli.ExitViolation, replay, "different violation", "--known")
	simrun(t, cli.ExitPass, replay+" --known known.toml", "passes now", "known, not counted: CRASH/program-ended")
}

// The stored case's own run has only a known panic. Some similar runs invent a value.
func TestAKnownViolationHidesNoNewOneFromAStore(t *testing.T) {
	enterWrittenCase(t, "syncFolder() // now", "// no sync", "power-at n1 #0 = at 1.5s for 100ms\n")
	const campaign = "--cluster . --faults power campaign --store store "
	simrun(t, cli.ExitViolation, campaign+"mixed --night 1 --seeds 1-20 --stop-at LIN")
	edit("main.go", "// no sync", "syncFolder()")
	edit("main.go", `"sync"`, `"sync"; simulated "math/rand"`)
	edit("main.go", "// cleanup", `log.Print("recovered a panic: old")
		if s.value != "" && simulated.Intn(5) == 0 { s.value, s.length = "junk", 4 }`)
	writeKnown("rule = 'CRASH/program-panicked'")
	simrun(t, cli.ExitViolation, campaign+"calm --night 2 --seeds 1 --shrink 0 --known known.toml", "no client wrote", "in a stored case")
}

func TestASlowerWriteIsNoFix(t *testing.T) {
	enterWrittenCase(t, "syncFolder() // now", "// no sync", "power-at n1 #0 = at 1.32s for 100ms\n")
	edit("main.go", "// helper", "time.Sleep(250 * tick)")
	simrun(t, cli.ExitInconclusive, "replay bug.seed --search 10", "write-before-fault")
}
