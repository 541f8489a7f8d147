package cluster

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"raftsim/internal/past/oldnames"
	"raftsim/internal/run/seedflags"
	"raftsim/scenarios"
)

// failInC runs the function fail of the server in C. key is a further line of [[server]].
func failInC(t *testing.T, how, text, key string) trial {
	t.Helper()
	s := serverInCWith(t, fmt.Sprintf("['sync', %q, %q]\n%s", how, text, key))
	if strings.HasPrefix(how, "full-") {
		return play(t, s, "no-space n1 #4 = after 0 for 10ms")
	}
	if strings.HasPrefix(how, "unsynced-") {
		return play(t, s, "sync-fails n1 #4 = yes")
	}
	return play(t, s)
}

const (
	noSpace     = "FATAL No space left on device\n"
	javaFrame   = "\n\tat db.Log.run(Log.java:3)\n"
	unlisted    = "INFO hoppla\njava.util.ConcurrentModificationException" + javaFrame
	nullPointer = "INFO hoppla\njava.lang.NullPointerException" + javaFrame
	pythonInner = "Traceback (most recent call last):\n  File \"/app/db.py\", line 2, in load\n    x()\n" +
		"  File \"/usr/lib/python3.11/os.py\", line 2, in x\nValueError: 0 bytes\n"
	pythonOuter = "Traceback (most recent call last):\n  File \"/app/db.py\", line 9, in <module>\nOSError: bad\n"
)

func TestUnclearFailuresNeedADeclaration(t *testing.T) {
	chain := strings.Replace(pythonInner, "0 bytes\n", noSpace, 1) +
		"\nDuring handling of the above exception, another exception occurred:\n\n" + pythonOuter
	advice := regexp.MustCompile(`add (may_recover = .*) to \[\[|add (".*") to may_exit`)
	for _, c := range [][2]string{
		{"ends", unlisted}, {"async", unlisted}, {"async", nullPointer},
		{"async", `{"level":"info","trace":` + strconv.Quote(pythonInner) + "}\n"},
		{"full-exits", unlisted}, {"full-exits", chain},
	} {
		r := failInC(t, c[0], c[1], "")
		found := advice.FindStringSubmatch(r.Undecided)
		if found == nil || r.Signature != "" {
			t.Errorf("%q: %q, %v", c, r.Undecided, r.Violations)
			continue
		}
		failInC(t, c[0], c[1], found[1]+"\nmay_exit = ["+cmp.Or(found[2], "'other'")+"]").ends(t, "", "")
	}
}

func TestClearFailuresNeedNoDeclaration(t *testing.T) {
	failInC(t, "stays", nullPointer, "").ends(t, "", "")
	failInC(t, "ends", nullPointer, "may_recover = ['hoppla']").ends(t, "CRASH/program-panicked", "NullPointer")
	failInC(t, "full-aborts", noSpace, "").ends(t, "", "")
	failInC(t, "full-frees", noSpace, "").ends(t, "CRASH/program-ended", "SIGABRT")
	for _, line := range []string{"INFO done\n", "writer I> saved\n", "ERROR worker 7 kaputt\n"} {
		failInC(t, "ends", line, "").ends(t, "", "")
	}
}

func TestABinaryThatCannotEnd(t *testing.T) {
	for how, hangs := range map[string]bool{"deadlock": true, "forgets": true, "ignores": false, "well": false} {
		r := play(t, serverInCWith(t, fmt.Sprintf("['sync', 'stops', %q]", how)), termN1)
		if hangs != strings.Contains(r.Identity(), "C.stop_at_signal") || hangs != (r.Signature != "") {
			t.Errorf("%s: %q", how, r.findings())
		}
	}
}

func TestAThreadMayAbortAtItsOwnDiskError(t *testing.T) {
	const text = "FATAL fsync failed, errno=5\n"
	for _, c := range [][2]string{{"aborts", text}, {"aborts", ""}, {"asserts", ""}, {"reports-aborts", text}, {"hides-aborts", text},
		{"syslogs-aborts", text}, {"traps", ""}} {
		failInC(t, "unsynced-"+c[0], c[1], "").ends(t, "", "")
	}
	failInC(t, "full-aborts", "cannot write\n", "").ends(t, "", "")
	for _, how := range []string{"sleeps-aborts", "stores-aborts", "renames-asserts", "goes-on", "other-aborts", "frees", "faults",
		"sleeps-traps", "other-traps"} {
		if r := failInC(t, "unsynced-"+how, text, ""); r.Signature != "CRASH/program-ended" {
			t.Errorf("%s: %v, %q", how, r.Violations, r.Undecided)
		}
	}
}

// playNewest is play with the newest behaviour.
func playNewest(t *testing.T, s *System, lines ...string) trial {
	t.Helper()
	cat := catalogueOf(t, s)
	text := strings.Replace(seedFile(s, 1500*ms, lines...), "[run]\n", fmt.Sprintf("[run]\nbehaviour = %d\n", seedflags.NewestBehaviour), 1)
	file, err := cat.ParseSeedFile("test.seed", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	rec, res, err := scenarios.NewRunner(cat).Record(file.Case, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	return trial{res, rec}
}

func TestAGoroutineMayPanicAtItsOwnDiskError(t *testing.T) {
	const failedSync = "sync-fails n1 #4 = yes"
	for mistakes, signature := range map[string]string{
		"log=errno_5 at-error:panic=stops": "",
		"wait=10ms at-error:panic=stops":   "CRASH/program-ended",
		"panic-elsewhere=stops":            "CRASH/program-ended",
		"nil-map":                          "CRASH/program-ended",

		"to-file=table at-error:log=x at-error:panic=stops": "CRASH/program-ended",
	} {
		if r := playNewest(t, systemOf(t, "at-error:"+mistakes), failedSync); r.Signature != signature || r.Undecided != "" {
			t.Errorf("%s: %v, %q", mistakes, r.Violations, r.Undecided)
		}
	}
}

// A server that goes on without the data of a failed read has a bug.
func TestAPanicAfterAFailedReadMustQuoteIt(t *testing.T) {
	for mistakes, signature := range map[string]string{"log-error later:panic=a_gap": "CRASH/program-ended", "panic-with-error": ""} {
		r := playNewest(t, systemOf(t, "later:read later:"+mistakes), "read-errors n1 #0 = at 700ms for 100ms running")
		if r.Signature != signature || signature == "" && !slices.Contains(r.exemptions(), "exit-on-disk-error") {
			t.Errorf("%s: %v, %v", mistakes, r.Violations, r.exemptions())
		}
	}
}

func TestAHandlerMayPanicAtItsOwnDiskError(t *testing.T) {
	const panicked = "CRASH/program-panicked"
	for mistakes, signature := range map[string]string{
		"recover-panic=stops":                                "",
		"recover-panic=stops exit":                           "",
		"to-file=node.log recover-panic=stops":               "",
		"panic-and-answer log=recovered_from_a_panic:_stops": "",
		"wait=10ms recover-panic-with-error":                 "",

		"wait=10ms recover-panic=stops":                     panicked,
		"answer wait=1ms recover-panic=stops":               panicked,
		"recover-panic=stops wait=10ms recover-panic=a_gap": panicked,
		"recover-nil-map":                                   panicked,
	} {
		s := systemOf(t, "at-error:"+strings.ReplaceAll(mistakes+" leave", " ", " at-error:"))
		if r := playNewest(t, s, "sync-fails n1 #4 = yes"); r.Signature != signature || r.Undecided != "" {
			t.Errorf("%s: %v, %q", mistakes, r.Violations, r.Undecided)
		}
	}
}

func TestAnExitAtARefusedCallIsNotAViolation(t *testing.T) {
	inC := func(how, text string) *System {
		return serverInCWith(t, fmt.Sprintf("['sync', %q, %q]", how, text))
	}
	inGo := func(mistakes string) *System { return systemOf(t, "later:setuid later:"+mistakes) }
	for i, s := range []*System{inC("drops-syslogs-exits", "no user\n"), inC("drops-aborts", ""), inGo("log=no_user later:exit"), inGo("panic=no_user")} {
		if r := playNewest(t, s); r.Signature != "" || !strings.Contains(r.Undecided, "setuid") || !strings.Contains(r.Undecided, "key user") {
			t.Errorf("%d: %v, %q", i, r.Violations, r.Undecided)
		}
	}
	for i, s := range []*System{
		inC("drops-looks-exits", ""), inC("drops-sleeps-exits", ""), inC("drops-other-aborts", ""), inC("drops-traps", ""),
		inGo("panic-elsewhere=a_gap"), inGo("nil-map"), inGo("wait=20ms later:exit"),
	} {
		if r := playNewest(t, s); r.Signature != "CRASH/program-ended" {
			t.Errorf("%d: %v, %q", i, r.Violations, r.Undecided)
		}
	}
	playNewest(t, inC("limits", "8")).ends(t, "", "")
	small := inC("limits", "1")
	if r := playNewest(t, small); r.Signature != "" || !strings.Contains(r.Undecided, "key memory") {
		t.Errorf("%v, %q", r.Violations, r.Undecided)
	}
}

func TestMayExitCoversOnlyADeliberateAbortAfterADiskError(t *testing.T) {
	const ended, all = "CRASH/program-ended", "may_exit = true"
	advice := regexp.MustCompile(`add (may_exit = .*) to \[\[`)
	for _, text := range []string{
		"cannot write\nFATAL stops\n--- end of the report ---\n", `{"level":"fatal","msg":"cannot write"}` + "\n",
		"\x1b[31mFATAL\x1b[0m cannot write\n", "", "avoids a SIGSEGV and a double free\n",
	} {
		v, _ := failInC(t, "full-sleeps-aborts", text, "").Primary()
		found := advice.FindStringSubmatch(v.Limitations)
		if found == nil {
			t.Fatalf("%q: no advice in %+v", text, v)
		}
		for _, key := range []string{found[1], all} {
			failInC(t, "full-sleeps-aborts", text, key).ends(t, "", "")
			failInC(t, "aborts", text, key).ends(t, ended, "SIGABRT")
		}
	}
	failInC(t, "full-sleeps-aborts", "cannot write\n", "may_exit = ['other']").ends(t, ended, "SIGABRT")
	failInC(t, "full-goes-on", "cannot write\n", "may_exit = ['cannot write']").ends(t, ended, "a gap")
	failInC(t, "full-frees", noSpace, all).ends(t, ended, "SIGABRT")
	failInC(t, "full-faults", noSpace, all).ends(t, ended, "SIGSEGV")
	failInC(t, "full-other-aborts", "a gap\n", all).ends(t, ended, "SIGABRT")
}

func TestAFaultDoesNotExcuseTheTraceAfterGivingUp(t *testing.T) {
	const key = "gives_up = ['giving up']"
	if r := failInC(t, "full-gives-up", nullPointer, key); !strings.Contains(r.Undecided, "NullPointer") {
		t.Errorf("%q, %v", r.Undecided, r.Violations)
	}
	failInC(t, "full-gives-up", noSpace, key).ends(t, "", "")
	failInC(t, "gives-up", noSpace, key).ends(t, "CRASH/program-ended", "giving up")
}

func TestCallSitesNameAborts(t *testing.T) {
	name := func(how, text string) string {
		v, _ := failInC(t, how, text, "").Primary()
		return v.Identity()
	}
	const text = "FATAL gap at 5 msgid=1\n"
	first := name("aborts", text)
	if other := name("aborts", "FATAL gap at 6 msgid=1\n"); other != first {
		t.Errorf("a value gives %q and %q", first, other)
	}
	if first == name("aborts-elsewhere", text) || first == name("aborts", "FATAL gap at 5 msgid=2\n") {
		t.Errorf("two aborts share %q", first)
	}
}

func TestAStepNamesItsSignal(t *testing.T) {
	if _, err := tryRun(t, serverInC(t, `"check"`, `"long"`)); err == nil || !strings.Contains(err.Error(), "SIGBUS after") {
		t.Error(err)
	}
}

func TestAFaultNamesACrashWhateverItsHandlerDoes(t *testing.T) {
	for _, handling := range []string{"return", "abort", "resend", "exit", "kill", "fault"} {
		for text, function := range map[string]string{"1": "first_fault", "2": "second_fault", "3": "null_call"} {
			v, _ := failInC(t, "handles-"+handling, text, "may_exit = true").Primary()
			if !strings.HasPrefix(v.Mark, "SIGSEGV, in C."+function) {
				t.Errorf("%s in %s: %q", handling, function, v.Identity())
			}
		}
	}
}

func TestAnAbortNamesACrashAlthoughItsHandlerExits(t *testing.T) {
	for text, function := range map[string]string{"1": "first_abort", "2": "second_abort"} {
		if v, _ := failInC(t, "hides-abort", text, "").Primary(); !strings.HasPrefix(v.Mark, "SIGABRT, in C."+function) {
			t.Errorf("%s: %q", function, v.Identity())
		}
	}
}

func TestAHandlerThatExitsDoesNotChangeAnAbort(t *testing.T) {
	const assertion = "server: log.c:21: check: Assertion `%s' failed.\n"
	var seen []string
	for _, c := range [][2]string{
		{"aborts", "FATAL a gap\n"}, {"aborts-elsewhere", "FATAL a gap\n"}, {"aborts", "FATAL a loop\n"},
		{"aborts", fmt.Sprintf(assertion, "first")}, {"aborts", fmt.Sprintf(assertion, "second")},
	} {
		plain, _ := failInC(t, c[0], c[1], "").Primary()
		handled, _ := failInC(t, "hides-"+c[0], c[1], "").Primary()
		if handled.Identity() != plain.Identity() || slices.Contains(seen, plain.Identity()) {
			t.Errorf("%q: %q with a handler, and %q without", c, handled.Identity(), plain.Identity())
		}
		seen = append(seen, plain.Identity())
	}
	failInC(t, "full-hides-aborts", noSpace, "").ends(t, "", "")
	failInC(t, "full-hides-frees", noSpace, "").ends(t, "CRASH/program-ended", "SIGABRT")
}

func TestTheWordsOfAHandlerDoNotJoinTwoAborts(t *testing.T) {
	for _, handling := range []string{"exit", "resend", "return"} {
		for _, message := range []string{"a gap", "a loop"} {
			v, _ := failInC(t, "logs-"+handling, "ERROR "+message+"\n", "").Primary()
			const old = "CRASH/program-ended: SIGABRT: caught a signal"
			if !strings.HasPrefix(v.Mark, "SIGABRT: "+message+", then caught a signal, call site ") || !oldnames.MayBe(old, v) {
				t.Errorf("%s after %s: %q, formerly %q", handling, message, v.Identity(), old)
			}
		}
	}
	if v, _ := failInC(t, "logs-exit", "FATAL a gap\n", "").Primary(); !strings.HasPrefix(v.Mark, "SIGABRT: a gap, call site ") {
		t.Errorf("a fatal message gives %q", v.Identity())
	}
}
