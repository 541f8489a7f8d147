package exits

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"raftsim/internal/crash/logs"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/clusterfile"
)

const (
	javaChain = "java.lang.RuntimeException: cannot run\n\tat db.Main.main(Main.java:9)\n" +
		"Caused by: java.io.IOException: gap at 17\nin the log\n" +
		"\tat java.base/java.io.File.open(File.java:1)\n\tat db.Log.load(Log.java:3)\n\t... 1 more\n"
	javaMark    = "java.io.IOException: gap at, in db.Log.load"
	pythonInner = "Traceback (most recent call last):\n  File \"/app/db.py\", line 2, in load\n    x()\n" +
		"  File \"/usr/lib/python3.11/os.py\", line 2, in x\nValueError: 0 bytes\n"
	pythonOuter = "Traceback (most recent call last):\n  File \"/app/db.py\", line 9, in <module>\nOSError: bad\n"
)

func TestEndsOfBinaries(t *testing.T) {
	for _, c := range []struct {
		signal       int
		output, want string
	}{
		{0, `Exception in thread "main" ` + javaChain, javaMark},
		{0, "[main] ERROR db.Main - Failure\n" + javaChain + "[main] ERROR db.Main - Exiting JVM\n", "exit code 1: " + javaMark},
		{0, "[peer] WARN db.Peer - Broken\n" + javaChain + "[main] ERROR db.Main - No id\n", "exit code 1: db.Main No id"},
		{0, pythonInner + "\nThe above exception was the direct cause of the following exception:\n\n" + pythonOuter, "ValueError: bytes, in db.load"},
		{0, pythonInner + "\nDuring handling of the above exception, another exception occurred:\n\n" + pythonOuter, "OSError: bad, in db.<module>"},
		{0, "ERROR:root:failed\n" + pythonInner, "exit code 1: ValueError: bytes, in db.load"},
		{0, "thread 'main' panicked at src/log.rs:3:5:\ngap at 7\nnote: run with `RUST_BACKTRACE=1`\n", "panic: gap at, in log.rs:3"},
		{6, "thread 'w' panicked at 'gap at 8', src/log.rs:3:5\n", "panic: gap at, in log.rs:3"},
		{6, "db: log.c:3: append: Assertion `n > 0' failed.\n", "assertion failed: n > 0, in append:3"},
		{6, "db: log.cc:3: void Log::add(int): Assertion `n > 0' failed.\n", "assertion failed: n > 0, in Log::add:3"},
		{6, "terminate called after throwing an instance of 'std::range_error'\n  what():  gap 7\n", "std::range_error: gap"},
		{6, "2027-01-01T00:00:01Z|00007|util|EMER|assertion ok failed in run()\n", "SIGABRT: assertion ok failed in run"},
		{0, "double free\nSIGABRT: abort\nPC=0x1 m=0\n", "SIGABRT: double free"},
		{11, "ERROR a peer is down\n", "SIGSEGV"},
	} {
		age := func(int) time.Duration { return 0 }
		e := endingOfBinary(native.Exit{Code: 1}, c.output, age, time.Second)
		if crash := logs.SignalCrash(c.signal, c.output, age, time.Second); crash != nil {
			e = foreignCrash(native.Exit{}, crash)
		}
		if e.mark != c.want || (e.panic == nil) != strings.HasPrefix(c.want, "exit code") {
			t.Errorf("%s: mark %q, panic %v", c.output, e.mark, e.panic)
		}
		for length := range len(c.output) { // a kill can cut a log anywhere
			endingOfBinary(native.Exit{Code: 1}, c.output[:length], age, time.Second)
		}
	}
}

func TestWhatATraceEnds(t *testing.T) {
	for output, want := range map[string]logs.Reach{
		`{"message":"Uncaught exception","stack_trace":` + strconv.Quote(javaChain) + "}": logs.EndsThread,
		`{"event":` + strconv.Quote("Exception in thread a:\n"+pythonInner) + "}":         logs.EndsThread,
		`{"level":"ERROR","message":"Thread a died","thrown":{"name":"db.Gap"}}`:          logs.EndsThread,

		`Exception in thread "sync" ` + javaChain:             logs.EndsThread,
		"ERROR Uncaught exception in sync\n" + javaChain:      logs.EndsThread,
		"ERROR Unexpected exception\n" + javaChain:            logs.EndsNothing,
		"Exception in thread Thread-1 (run):\n" + pythonInner: logs.EndsThread,
		"ERROR:root:failed\n" + pythonInner:                   logs.EndsNothing,
		pythonOuter:                                           logs.EndsUnknown,
		"thread 'w' panicked at src/log.rs:3:5:\ngap\n":       logs.EndsThread,
	} {
		first, _, _ := strings.Cut(output, "\n")
		got := logs.Traces(output)
		if len(got) != 1 || got[0].Ends != want || logs.MayHaveUncaught([]byte(first)) != (want != logs.EndsNothing) {
			t.Errorf("%s: %+v", output, got)
		}
	}
}

func TestJSONWithoutAnUncaughtException(t *testing.T) {
	output := `{"level":"INFO","message":"set a handler for uncaught exceptions"}` + "\n" +
		`{"level":"ERROR","message":"a request failed","exc_info":` + strconv.Quote(pythonInner) + "}"
	if got := logs.Traces(output); got != nil {
		t.Errorf("%+v", got)
	}
}

func afterDiskError(mayExit clusterfile.Permission) *Watch {
	c := &Config{Machine: &stage.Machine{Proc: 1}, Role: &clusterfile.Role{MayExit: mayExit}}
	return &Watch{config: c, trouble: diskTrouble{errorUntil: 1}}
}

func TestAGuessedReasonExcusesNoAbort(t *testing.T) {
	const output = `{"level":"error","msg":"sync: Input/output error"}` + "\n" + `{"level":"fatal","msg":"Fatal assertion"}` + "\n"
	e := foreignCrash(native.Exit{}, logs.SignalCrash(6, output, func(int) time.Duration { return 0 }, time.Second))
	for declared, want := range map[string]bool{"no peer": true, "Fatal assertion": false} {
		w := afterDiskError(clusterfile.Permission{Parts: []string{declared}})
		if doubt := w.doubtOfCrash(e); (doubt != "") != want {
			t.Errorf("with may_exit %q: %q", declared, doubt)
		}
	}
}

func TestAnAbortWithAnUnknownCallerNeedsADeclaration(t *testing.T) {
	for function, want := range map[string]bool{"C.db+0x10": true, "runtime.C.abort": false} {
		crash := logs.SignalCrash(6, "FATAL Input/output error\n", func(int) time.Duration { return 0 }, time.Second)
		e := foreignCrash(native.Exit{}, crash)
		e.addAbort(native.Abort{{Function: function}, {Function: "C.db+0x20"}})
		w := afterDiskError(clusterfile.Permission{})
		if doubt := w.doubtOfCrash(e); (doubt != "") != want {
			t.Errorf("in %s: %q", function, doubt)
		}
	}
}
