package overlay

import (
	"fmt"
	"strings"

	"raftsim/internal/engine/abi"
)

const (
	// BareLine is followed by the name of a test, the file and line at which it calls Fail or FailNow, that method, and the goroutine.
	BareLine = "\x16=== BARE "
	// OutlivedLine comes after a panic that has ended only its goroutine.
	OutlivedLine = "\x16=== OUTLIVED\n"
	// OnlyThis ends a pattern of -test.skip that matches the test a, and not its sibling a/b.
	OnlyThis = `$\z`
	// FramedOutput is the flag with which the host starts the tests. With it, the default of -test.parallel is UsualParallel.
	FramedOutput, UsualParallel = "-test.v=test2json", 8
)

// These are further kinds of abi.SimPlace.
const (
	SimShows   = abi.SimBeginsTest + 1 + iota // the frames hold output; the third argument is its length
	SimPanics                                 // a goroutine panics that does not run a test; with the result 1, the program goes on
	SimOwns                                   // a test or subtest begins; the first word is the address of its name, the third argument its length, and the result its number
	SimCrashes                                // a goroutine crashes or exits; the third argument is the number of the test from which it descends, or 0
)

// FailureLine is followed by the name of a test. It comes before the message with which that test fails.
const FailureLine = "\x16=== FAILS "

// The failing goroutine shows these lines before FailureLine, and after its message.
const callerLine, failedLine = "\x16=== CALLER\n", "\x16=== FAILED\n"

// noteOnAllocations follows a count above 0. With CompilerFlags, such a function costs more for the compiler.
const noteOnAllocations = "raftsim: AllocsPerRun can count more than in go test: functions that call sync/atomic or math/bits are inlined less often\n"

// addTests makes the changes that only Go tests get. There are more places, and the host hears when a test begins or fails.
func (l *library) addTests() {
	l.files["runtime/simtests.go"] = textOf("tests.go")
	l.declarePlaces("net", "os")
	l.declare("simtests.go", []string{"testing"}, "simBeginTest()", "simOwn(test string)", "simCountsAllocations(change int)", "simLookAtTimeout()", "simTellDeadline()", "simAside(int32)")
	l.files["runtime/simdeadlocks.go"] = textOf("deadlocks.go")
	l.addPrograms()
	l.addFailures()
	l.addOwners()
	l.addYields()
	l.addActs()
	l.insert(
		place("sync/waitgroup.go", "func (wg *WaitGroup) Add(", "wg", abi.SimWaitGroup),
		place("net/net.go", "func (c *conn) Write(", "c", abi.SimSystemCall),
		place("os/file.go", "func (f *File) Write(", "f", abi.SimSystemCall),
		place("os/file.go", "func (f *File) WriteAt(", "f", abi.SimSystemCall),
		change{"testing/allocs.go", "func AllocsPerRun(", fmt.Sprintf("simCountsAllocations(1); defer func() { if simCountsAllocations(-1); avg > 0 { simShow(%q) } }()", noteOnAllocations)},
		change{"testing/testing.go", "m.timer = time.AfterFunc(*timeout, ", "simLookAtTimeout()"},
		change{"testing/testing.go", "func (t *T) Deadline(", "simTellDeadline()"},
		change{"runtime/debug.go", "func GOMAXPROCS(", "if NumCPU() > 1 { return simShowProcessors(n) }"},
		change{"runtime/debug.go", "func SetDefaultGOMAXPROCS(", "if NumCPU() > 1 { simShownProcessors = NumCPU(); return }"},
		change{"runtime/mgc.go", "sg.c.setUntraceable()", "sg.elem.setUntraceable()"},
		change{"runtime/mgcmark.go", "func scanstack(", "simKeepElements(gp, gcw)"},
		change{"runtime/mgcmark.go", "spw := (*specialWeakHandle)(unsafe.Pointer(sp))", "simKeepWeak(s.base()+uintptr(sp.offset), gcw)"},
		change{"runtime/proc.go", "func runExitHooks(", "defer simBeforeExit(code)"},
		change{"testing/testing.go", "func tRunner(", "if t.level == 1 { simBeginTest() }"},
	)
	for _, method := range []string{"Error", "Errorf", "Fatal", "Fatalf"} {
		l.insert(change{"testing/testing.go", "func (c *common) " + method + "(", fmt.Sprintf("if c.chatty != nil { simShow(%q); print(%q + c.name + \"\\n\") }", callerLine, FailureLine)})
	}
	l.replace(after("testing/testing.go", "func (c *common) Fail() {", fmt.Sprintf("if c.chatty != nil && c.parent == nil { simShow(%q) }", failedLine)))
	usualParallel := fmt.Sprintf("if slices.Contains(os.Args, %q) { *parallel = %d }", FramedOutput, UsualParallel)
	l.replace(after("testing/testing.go", `tests in parallel")`, "; "+usualParallel))
	const unlock = "func (m *Mutex) Unlock() {"
	l.replace(change{"internal/sync/mutex.go", unlock, unlock + " m.unlock(); " + callAt("m", abi.SimUnlocked) + " }\nfunc (m *Mutex) unlock() {"})
}

// addFailures keeps one failure from hiding another.
func (l *library) addFailures() {
	l.files["runtime/simfailures.go"] = textOf("failures.go") + fmt.Sprintf("\nconst simShows, simPanics, simOutlivedLine = %d, %d, %q\n", SimShows, SimPanics, OutlivedLine)
	l.files["testing/simbarefail.go"] = textOf("barefail.go") + fmt.Sprintf("\nconst simBareLine = %q\n", BareLine)
	l.files["testing/simspecs.go"] = textOf("specs.go") + fmt.Sprintf("\nconst simOnlyThis = %q\n", OnlyThis)
	const fatal = "func fatalpanic(msgs *_panic) {\n\tpc := sys.GetCallerPC()\n\tsp := sys.GetCallerSP()"
	const matches = "return true, len(name) < len(m)"
	l.replace(
		change{"runtime/panic.go", fatal, fatal + "; simOutlive(msgs, pc, sp)"},
		change{"testing/testing.go", "\tt.Fail()\n", "\tt.common.Fail()\n"},
		before("testing/testing.go", `if p.lastName == "" {`, "simShowWriter()"),
		change{"testing/match.go", matches, fmt.Sprintf("if len(m) > 0 && len(name) > len(m) && strings.HasSuffix(m[len(m)-1], %q) { return false, false }; %s", OnlyThis, matches)},
	)
}

// addOwners tells the host which test has started a goroutine that crashes. The new fields fit into the padding of their structures.
func (l *library) addOwners() {
	l.files["runtime/simowners.go"] = textOf("owners.go") + fmt.Sprintf("\nconst simOwns, simCrashes = %d, %d\n", SimOwns, SimCrashes)
	l.insert(
		change{"runtime/simlocks.go", "// the top-level test from which it descends", "owner int32"},
		change{"runtime/simlocks.go", "// of the goroutine that has set it", "owner int32"},
		change{"runtime/time.go", "func (t *timer) unlockAndRun(", "simFiringOwner = t.sim.owner"},
		change{"runtime/panic.go", "func startpanic_m(", "simTellCrash()"},
		change{"testing/testing.go", "func tRunner(", "if t.level > 0 { simOwn(t.name) }"},
	)
	const ofTimer = "test: getg().sim.test"
	l.replace(change{"runtime/simclock.go", ofTimer, ofTimer + ", owner: getg().sim.owner"})
}

// addPrograms lets tests start programs. The host decides what a name means that is not in the PATH.
func (l *library) addPrograms() {
	l.files["syscall/simstart.go"] = textOf("start.go")
	l.files["syscall/simtestsabi.go"] = strings.Replace(abi.TestSource, "package abi", "package syscall\n\nconst SimAtDisk, SimFrames = "+fmt.Sprint(abi.SimAtDisk, ", ", abi.SimFrames), 1)
	l.replace(
		change{"syscall/exec_unix.go", "return 0, Exec(argv0, nil, nil)", "return simStartProgram(argv0, argv, attr)"},
		change{"os/exec/exec.go", "syscall.Exec(c.Path, nil, nil)", "if errors.Is(c.Err, ErrNotFound) { c.Err = nil }"},
	)
}

func (l *library) addYields() {
	const order, delays = "runtime/simorder.go", "if gp := getg(); length > 0 {"
	l.files["runtime/simyields.go"] = textOf("yields.go")
	l.replace(
		change{"runtime/simplaces.go", delays, "if length&SimYields != 0 { simYield(length &^ SimYields) } else " + delays},
		change{order, "case s.system && simCollecting:", "case simYieldRank > 0: simRankYield(&s.simReadiness, slice); case s.system && simCollecting:"},
		before(order, "gp := simReadyHeap.ptr()", "if simRedraw != 0 { simDrawAgain() }"),
	)
}

// addActs reports the operations of goroutines, for a record.
func (l *library) addActs() {
	const selects, channels, pc = "runtime/select.go", "runtime/chan.go", "sys.GetCallerPC()"
	const triesSend, triesReceive = "chansend(c, elem, false, " + pc + ")", "chanrecv(c, elem, false)"
	const tellsCases, tellsTry = "simTellCases(" + pc + ", cas0, nsends, nrecvs, ", "; simTellTry(" + pc + ", c, selected); return"
	l.files["runtime/simacts.go"] = textOf("acts.go")
	l.files["runtime/simactsabi.go"] = strings.Replace(abi.ActSource, "package abi", "package runtime", 1)
	l.replace(
		after("runtime/simplaces.go", "simStandStill(simPass(p, first, kind, object, operation))", "; simTellAct(p, first, kind, object, operation)"),
		before(selects, callAt("nil", abi.SimSelect), tellsCases+"false)"),
		before(selects, "var casi int", tellsCases+"true)"),
		before(selects, "return casi, recvOK", "simTellChoice("+pc+", casi)"),
		before(channels, "c.dataqsiz = uint(size)", "simTellChannel("+pc+", c)"),
		change{channels, "return " + triesSend, "selected = " + triesSend + tellsTry},
		change{channels, "return " + triesReceive, "selected, received = " + triesReceive + tellsTry},
	)
}
