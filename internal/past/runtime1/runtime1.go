// Package runtime1 has the first overlay of Go's runtime, with which the programs of the oldest cases are built. Any change of what
// Files returns would give those cases other runs, so it gets no features. It has its own copy of package abi.
package runtime1

import (
	"embed"
	"fmt"
	"strings"

	"raftsim/internal/engine/abi"
	"raftsim/internal/engine/overlay"
)

//go:embed *.txt
var texts embed.FS

func textOf(name string) string {
	text, err := texts.ReadFile(name + ".txt")
	if err != nil {
		panic(err)
	}
	return string(text)
}

// change names the only place in a file where anchor stands.
type change struct{ file, anchor, text string }

type library struct{ *overlay.Editor }

func (l library) insert(changes ...change) {
	for _, c := range changes {
		l.Insert(c.file, c.anchor, c.text)
	}
}

func (l library) replace(changes ...change) {
	for _, c := range changes {
		l.Replace(c.file, c.anchor, c.text)
	}
}

// gated1 are the files whose SYSCALL instructions become calls of simGate.
var gated1 = []string{"runtime/sys_linux_amd64.s", "syscall/asm_linux_amd64.s", "internal/runtime/syscall/linux/asm_linux_amd64.s"}

const diskCalls1 = "syscall/zsyscall_linux_amd64.go"

// results1 ends Syscall and Syscall6. On Linux, their second result is the register that still has the third
// argument. Badger's mremap checks that.
const results1 = "if r2 != 0 { return r1, 0, Errno(r2) }; return r1, a3, 0"

// insertions1 put a line after the line of the anchor.
var insertions1 = []change{
	// The start, and calls.
	{"runtime/rt0_linux_amd64.s", "TEXT _rt0_amd64_linux(SB)", "JMP runtime·simStart(SB)"},
	{"runtime/proc.go", "cpu.Initialize(env)", "simProcessor()"},
	{"syscall/syscall_linux.go", "func runtime_exitsyscall()", "\n//go:linkname simSyscall\nfunc simSyscall(number, a, b, c, d, e, f uintptr) (result, errno uintptr)"},
	{"syscall/syscall_linux.go", "func Syscall(", "r1, r2 = simSyscall(trap, a1, a2, a3, 0, 0, 0); " + results1},
	{"syscall/syscall_linux.go", "func Syscall6(", "r1, r2 = simSyscall(trap, a1, a2, a3, a4, a5, a6); " + results1},
	// The host hears the name of a program that the guest wants to start.
	{"syscall/exec_unix.go", "func forkExec(", "return 0, Exec(argv0, nil, nil)"},
	{"os/exec/exec.go", "func (c *Cmd) Start() ", "syscall.Exec(c.Path, nil, nil)"},
	// Clocks.
	{"runtime/time_nofake.go", "func nanotime() ", "return simNow"},
	{"runtime/time.go", "func time_runtimeNano() ", "simSpend(simHeader().LookCost)"},
	{"runtime/asm_amd64.s", "TEXT runtime·cputicks(SB)", "MOVQ runtime·simNow(SB), AX; MOVQ AX, ret+0(FP); RET"},
	// One thread.
	{"runtime/proc.go", "func startTemplateThread() ", "return"},
	{"runtime/proc.go", "func dolockOSThread() ", "return"},
	{"runtime/proc.go", "func wakep() ", "return"},
	{"runtime/proc.go", "func procresize(", "nprocs = 1"},
	{"runtime/lock_futex.go", "func notetsleepg(", "return simAwait(n, ns)"},
	// The scheduler and the poller.
	{"runtime/proc.go", "func findRunnable() ", "simSwitched()"},
	{"runtime/proc.go", "func runqget(", "simPick(pp)"},
	{"runtime/lock_futex.go", "func beforeIdle(", "simIdle(); return nil, true"},
	{"runtime/netpoll_epoll.go", "func netpollinit() ", "return"},
	{"runtime/netpoll_epoll.go", "func netpollBreak() ", "return"},
	// Places.
	{"runtime/chan.go", "func chansend1(", "simAtLock()"},
	{"runtime/chan.go", "func chanrecv1(", "simAtLock()"},
	{"runtime/chan.go", "func chanrecv2(", "simAtLock()"},
	{"runtime/chan.go", "func selectnbsend(", "simAtLock()"},
	{"runtime/chan.go", "func closechan(", "simAtLock()"},
	{"runtime/select.go", "func selectgo(", "simAtLock()"},
	{"internal/sync/mutex.go", "func (m *Mutex) Lock() ", "simAtLock()"},
	{"sync/rwmutex.go", "func (rw *RWMutex) RLock() ", "simAtReadLock()"},
	{diskCalls1, "func openat(", "simAtDisk()"},
	{diskCalls1, "func Mkdirat(", "simAtDisk()"},
	{diskCalls1, "func Fsync(", "simAtDisk()"},
	{diskCalls1, "func Fdatasync(", "simAtDisk()"},
	{diskCalls1, "func Ftruncate(", "simAtDisk()"},
	{diskCalls1, "func Renameat(", "simAtDisk()"},
	{diskCalls1, "func unlinkat(", "simAtDisk()"},
	// The collector.
	{"runtime/mgc.go", "func gcinit() ", "debug.gcstoptheworld, debug.asyncpreemptoff, debug.gcshrinkstackoff = 2, 1, 1"},
	{"runtime/mgcscavenge.go", "func (s *scavengerState) wake() ", "return"},
}

// replacements1 put a text in the place of the anchor.
var replacements1 = []change{
	{"runtime/proc.go", "const haveSysmon = ", "const haveSysmon = false && "},
	{"runtime/proc.go", "if mp.spinning || 2*", "if false && 2*"},
	{"runtime/timeasm.go", "nsec int32, mono int64)", "nsec int32, mono int64) { return simTime() }"},
	// The return from a real signal is a real call.
	{"runtime/sys_linux_amd64.s", "TEXT runtime·sigreturn__sigaction(SB),NOSPLIT,$0",
		"TEXT runtime·sigreturn__sigaction(SB),NOSPLIT|NOFRAME,$0\n\tMOVQ $SYS_rt_sigreturn, AX; SYSCALL"},
}

// Files returns the changed and the new files of the library in goroot, by their names below its folder src.
// It returns an error if the library looks different from what the changes expect. test is for the build of Go tests.
func Files(goroot string, test bool) (map[string]string, error) {
	l := library{overlay.NewEditor(goroot)}
	for name, text := range map[string]string{
		"runtime/simabi.go":          strings.Replace(textOf("abi.go"), "package abi", "package runtime", 1),
		"runtime/simkernel.go":       textOf("kernel.go"),
		"runtime/simplaces.go":       textOf("places.go"),
		"runtime/simpredict.go":      textOf("predict.go"),
		"runtime/simscheduler.go":    textOf("scheduler.go"),
		"runtime/time_linux_amd64.s": "// time.now is in timeasm.go.\n",
		"internal/sync/sim.go":       declaration1("sync", "simAtLock"),
		"sync/sim.go":                declaration1("sync", "simAtReadLock"),
		"syscall/sim.go":             declaration1("syscall", "simAtDisk"),
	} {
		l.Write(name, text)
	}
	for _, name := range gated1 {
		l.Write(name, strings.ReplaceAll(l.Read(name), "\tSYSCALL\n", "\tCALL runtime·simGate(SB)\n"))
	}
	l.insert(insertions1...)
	l.replace(replacements1...)
	l.Write(gated1[0], l.Read(gated1[0])+textOf("gate.s"))
	if test {
		l.addTests1()
	}
	return l.Files()
}

// declaration1 returns a file that lets a package call a function of the runtime.
func declaration1(pkg, name string) string {
	return fmt.Sprintf("package %s\n\nimport _ \"unsafe\"\n\n//go:linkname %s\nfunc %[2]s()\n", pkg, name)
}

// addTests1 makes the changes that only Go tests get, so that they move no stored case of a server. There are more
// places, each of which takes a little time, and the host hears when a test begins or fails.
func (l library) addTests1() {
	l.Write("runtime/simtests.go", textOf("tests.go"))
	if strings.Contains(l.Read("runtime/runtime2.go"), "\tcheaprand64 ") { // from Go 1.27 on
		l.replace(change{"runtime/simtests.go", "mp.cheaprand = rand()", "mp.cheaprand, mp.cheaprand64 = uint32(rand()), rand()"})
	}
	l.Write("runtime/simtestsabi.go", strings.Replace(textOf("testsabi.go"), "package abi", "package runtime", 1))
	for _, pkg := range []string{"internal/sync", "sync", "net", "os", "testing"} {
		l.Write(pkg+"/simtests.go", fmt.Sprintf(testDeclarations1, pkg[strings.LastIndexByte(pkg, '/')+1:]))
	}
	l.addPrograms1()
	l.addFailures1()
	l.insert(
		uses1("runtime/chan.go", "func chansend1(", "c", abi.SimSend),
		uses1("runtime/chan.go", "func selectnbsend(", "c", abi.SimSend),
		uses1("runtime/chan.go", "func chanrecv1(", "c", abi.SimReceive),
		uses1("runtime/chan.go", "func chanrecv2(", "c", abi.SimReceive),
		uses1("runtime/chan.go", "func closechan(", "c", abi.SimClose),
		uses1("runtime/select.go", "func selectgo(", "nil", abi.SimSelect),
		uses1("internal/sync/mutex.go", "func (m *Mutex) Lock() ", "m", abi.SimLock),
		uses1("sync/rwmutex.go", "func (rw *RWMutex) RLock() ", "rw", abi.SimLock),
		place1(uses1("runtime/chan.go", "func selectnbrecv(", "c", abi.SimReceive), "simAtLock"),
		place1(uses1("sync/waitgroup.go", "func (wg *WaitGroup) Add(", "wg", abi.SimWaitGroup), "simAtPlace"),
		place1(uses1("net/net.go", "func (c *conn) Write(", "c", abi.SimSystemCall), "simAtPlace"),
		place1(uses1("os/file.go", "func (f *File) Write(", "f", abi.SimSystemCall), "simAtPlace"),
		place1(uses1("os/file.go", "func (f *File) WriteAt(", "f", abi.SimSystemCall), "simAtPlace"),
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

// addFailures1 keeps one failure from hiding another. It moves no line, because the stack of a panic is in the digest.
func (l library) addFailures1() {
	l.Write("runtime/simfailures.go", textOf("failures.go")+fmt.Sprintf("\nconst simShows, simPanics, simOutlivedLine = %d, %d, %q\n", overlay.SimShows, overlay.SimPanics, overlay.OutlivedLine))
	l.Write("testing/simbarefail.go", textOf("barefail.go")+fmt.Sprintf("\nconst simBareLine = %q\n", overlay.BareLine))
	const fatal = "func fatalpanic(msgs *_panic) {\n\tpc := sys.GetCallerPC()\n\tsp := sys.GetCallerSP()"
	const matches = "return true, len(name) < len(m)"
	l.replace(
		change{"runtime/panic.go", fatal, fatal + "; simOutlive(msgs, pc, sp)"},
		change{"testing/testing.go", "\tt.Fail()\n", "\tt.common.Fail()\n"},
		change{"testing/match.go", matches, fmt.Sprintf("if len(m) > 0 && len(name) > len(m) && strings.HasSuffix(m[len(m)-1], %q) { return false, false }; %s", overlay.OnlyThis, matches)},
	)
}

// addPrograms1 lets tests start programs. The host decides what a name means that is not in the PATH.
func (l library) addPrograms1() {
	l.Write("syscall/simstart.go", textOf("start.go"))
	l.Write("syscall/simtestsabi.go", strings.Replace(textOf("testsabi.go"), "package abi", "package syscall\n\nconst SimAtDisk, SimFrames = "+fmt.Sprint(abi.SimAtDisk, ", ", abi.SimFrames), 1))
	l.replace(
		change{"syscall/exec_unix.go", "return 0, Exec(argv0, nil, nil)", "return simStartProgram(argv0, argv, attr)"},
		change{"os/exec/exec.go", "syscall.Exec(c.Path, nil, nil)", "if errors.Is(c.Err, ErrNotFound) { c.Err = nil }"},
	)
}

const testDeclarations1 = `package %s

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

// uses1 returns the change with which a function names its operation and the object of that.
func uses1(file, function, object string, operation int) change {
	pointer := "simPointer"
	if strings.HasPrefix(file, "runtime/") {
		pointer = "unsafe.Pointer"
	}
	return change{file, function, fmt.Sprintf("simUses(%s(%s), %d)", pointer, object, operation)}
}

// place1 adds a place to a function that has none in servers.
func place1(c change, call string) change {
	c.text += "; " + call + "()"
	return c
}
