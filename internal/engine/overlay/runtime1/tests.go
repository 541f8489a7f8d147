package runtime1

import (
	_ "embed"
	"fmt"
	"strings"

	"raftsim/internal/engine/abi"
	"raftsim/internal/engine/overlay"
)

//go:embed testsabi.go.txt
var testsABISource string

//go:embed tests.go.txt
var tests string

//go:embed start.go.txt
var start string

//go:embed failures.go.txt
var failures string

//go:embed barefail.go.txt
var bareFail string

// addTests makes the changes that only Go tests get, so that they move no stored case of a server. There are more
// places, each of which takes a little time, and the host hears when a test begins or fails.
func (l *library) addTests() {
	l.files["runtime/simtests.go"] = tests
	l.files["runtime/simtestsabi.go"] = strings.Replace(testsABISource, "package abi", "package runtime", 1)
	for _, pkg := range []string{"internal/sync", "sync", "net", "os", "testing"} {
		l.files[pkg+"/simtests.go"] = fmt.Sprintf(testDeclarations, pkg[strings.LastIndexByte(pkg, '/')+1:])
	}
	l.addPrograms()
	l.addFailures()
	l.insert(
		uses("runtime/chan.go", "func chansend1(", "c", abi.SimSend),
		uses("runtime/chan.go", "func selectnbsend(", "c", abi.SimSend),
		uses("runtime/chan.go", "func chanrecv1(", "c", abi.SimReceive),
		uses("runtime/chan.go", "func chanrecv2(", "c", abi.SimReceive),
		uses("runtime/chan.go", "func closechan(", "c", abi.SimClose),
		uses("runtime/select.go", "func selectgo(", "nil", abi.SimSelect),
		uses("internal/sync/mutex.go", "func (m *Mutex) Lock() ", "m", abi.SimLock),
		uses("sync/rwmutex.go", "func (rw *RWMutex) RLock() ", "rw", abi.SimLock),
		place(uses("runtime/chan.go", "func selectnbrecv(", "c", abi.SimReceive), "simAtLock"),
		place(uses("sync/waitgroup.go", "func (wg *WaitGroup) Add(", "wg", abi.SimWaitGroup), "simAtPlace"),
		place(uses("net/net.go", "func (c *conn) Write(", "c", abi.SimSystemCall), "simAtPlace"),
		place(uses("os/file.go", "func (f *File) Write(", "f", abi.SimSystemCall), "simAtPlace"),
		place(uses("os/file.go", "func (f *File) WriteAt(", "f", abi.SimSystemCall), "simAtPlace"),
		change{"runtime/simplaces.go", "func simAtDisk() ", "simUses(nil, SimSystemCall)"},
		change{"runtime/runtime2.go", "\tsigcode1 ", "simObject, simOperation uintptr; simLate int64; simFollowed bool"},
		change{"testing/allocs.go", "func AllocsPerRun(", "simCountsAllocations(1); defer simCountsAllocations(-1)"},
		change{"testing/testing.go", "func tRunner(", "if t.level == 1 { simBeginTest() }"},
	)
	for _, method := range []string{"Error", "Errorf", "Fatal", "Fatalf"} {
		l.insert(change{"testing/testing.go", "func (c *common) " + method + "(", fmt.Sprintf("if c.chatty != nil { print(%q + c.name + \"\\n\") }", overlay.FailureLine)})
	}
	l.replace(
		change{"runtime/simplaces.go", "Depths[kind]), kind", "Depths[kind]), gp.simOperation"},
		change{"runtime/simplaces.go", "if p.hash = hash; simNow >= p.again {", "p.hash = hash; clear(simFrames[n:]); simPass(kind, &p.again); if false {"},
		change{"runtime/proc.go", "func newproc(", "func _("},
		change{"internal/sync/mutex.go", "func (m *Mutex) Unlock() {", fmt.Sprintf(
			"func (m *Mutex) Unlock() { m.unlock(); simUses(unsafe.Pointer(m), %d); simAtLock() }\nfunc (m *Mutex) unlock() {", abi.SimUnlocked)},
	)
}

// addFailures keeps one failure from hiding another. It moves no line, because the stack of a panic is in the digest.
func (l *library) addFailures() {
	l.files["runtime/simfailures.go"] = failures + fmt.Sprintf("\nconst simShows, simPanics, simOutlivedLine = %d, %d, %q\n", overlay.SimShows, overlay.SimPanics, overlay.OutlivedLine)
	l.files["testing/simbarefail.go"] = bareFail + fmt.Sprintf("\nconst simBareLine = %q\n", overlay.BareLine)
	const fatal = "func fatalpanic(msgs *_panic) {\n\tpc := sys.GetCallerPC()\n\tsp := sys.GetCallerSP()"
	const matches = "return true, len(name) < len(m)"
	l.replace(
		change{"runtime/panic.go", fatal, fatal + "; simOutlive(msgs, pc, sp)"},
		change{"testing/testing.go", "\tt.Fail()\n", "\tt.common.Fail()\n"},
		change{"testing/match.go", matches, fmt.Sprintf("if len(m) > 0 && len(name) > len(m) && strings.HasSuffix(m[len(m)-1], %q) { return false, false }; %s", overlay.OnlyThis, matches)},
	)
}

// addPrograms lets tests start programs. The host decides what a name means that is not in the PATH.
func (l *library) addPrograms() {
	l.files["syscall/simstart.go"] = start
	l.files["syscall/simtestsabi.go"] = strings.Replace(testsABISource, "package abi", "package syscall\n\nconst SimAtDisk, SimFrames = "+fmt.Sprint(abi.SimAtDisk, ", ", abi.SimFrames), 1)
	l.replace(
		change{"syscall/exec_unix.go", "return 0, Exec(argv0, nil, nil)", "return simStartProgram(argv0, argv, attr)"},
		change{"os/exec/exec.go", "syscall.Exec(c.Path, nil, nil)", "if errors.Is(c.Err, ErrNotFound) { c.Err = nil }"},
	)
}

const testDeclarations = `package %s

import "unsafe"

type simPointer = unsafe.Pointer

//go:linkname simUses runtime.simUses
//go:noescape
func simUses(object unsafe.Pointer, operation uintptr)

//go:linkname simAtPlace sync.simAtReadLock
func simAtPlace()

//go:linkname simBeginTest runtime.simBeginTest
func simBeginTest()

//go:linkname simCountsAllocations runtime.simCountsAllocations
func simCountsAllocations(change int)
`

// uses returns the change with which a function names its operation and the object of that.
func uses(file, function, object string, operation int) change {
	pointer := "simPointer"
	if strings.HasPrefix(file, "runtime/") {
		pointer = "unsafe.Pointer"
	}
	return change{file, function, fmt.Sprintf("simUses(%s(%s), %d)", pointer, object, operation)}
}

// place adds a place to a function that has none in servers.
func place(c change, call string) change {
	c.text += "; " + call + "()"
	return c
}
