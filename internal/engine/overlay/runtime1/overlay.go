// Package runtime1 is the overlay of the cases with behaviour.Behaviour.Runtime1. Any change of what Files returns would
// give those cases other runs, so it gets no features. It has its own copy of package abi. Package overlay describes the changes.
package runtime1

import (
	_ "embed"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

var (
	//go:embed abi.go.txt
	abiSource string
	//go:embed gate.s.txt
	gate string
	//go:embed kernel.go.txt
	kernel string
	//go:embed places.go.txt
	places string
	//go:embed predict.go.txt
	predict string
	//go:embed scheduler.go.txt
	scheduler string
)

// gated are the files whose SYSCALL instructions become calls of simGate.
var gated = []string{"runtime/sys_linux_amd64.s", "syscall/asm_linux_amd64.s", "internal/runtime/syscall/linux/asm_linux_amd64.s"}

const diskCalls = "syscall/zsyscall_linux_amd64.go"

// results ends Syscall and Syscall6. On Linux, their second result is the register that still has the third
// argument. Badger's mremap checks that.
const results = "if r2 != 0 { return r1, 0, Errno(r2) }; return r1, a3, 0"

// change names the only place in a file where anchor stands.
type change struct{ file, anchor, text string }

// insertions put a line after the line of the anchor.
var insertions = []change{
	// The start, and calls.
	{"runtime/rt0_linux_amd64.s", "TEXT _rt0_amd64_linux(SB)", "JMP runtime·simStart(SB)"},
	{"runtime/proc.go", "cpu.Initialize(env)", "simProcessor()"},
	{"syscall/syscall_linux.go", "func runtime_exitsyscall()", "\n//go:linkname simSyscall\nfunc simSyscall(number, a, b, c, d, e, f uintptr) (result, errno uintptr)"},
	{"syscall/syscall_linux.go", "func Syscall(", "r1, r2 = simSyscall(trap, a1, a2, a3, 0, 0, 0); " + results},
	{"syscall/syscall_linux.go", "func Syscall6(", "r1, r2 = simSyscall(trap, a1, a2, a3, a4, a5, a6); " + results},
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
	{diskCalls, "func openat(", "simAtDisk()"},
	{diskCalls, "func Mkdirat(", "simAtDisk()"},
	{diskCalls, "func Fsync(", "simAtDisk()"},
	{diskCalls, "func Fdatasync(", "simAtDisk()"},
	{diskCalls, "func Ftruncate(", "simAtDisk()"},
	{diskCalls, "func Renameat(", "simAtDisk()"},
	{diskCalls, "func unlinkat(", "simAtDisk()"},
	// The collector.
	{"runtime/mgc.go", "func gcinit() ", "debug.gcstoptheworld, debug.asyncpreemptoff, debug.gcshrinkstackoff = 2, 1, 1"},
	{"runtime/mgcscavenge.go", "func (s *scavengerState) wake() ", "return"},
}

// replacements put a text in the place of the anchor.
var replacements = []change{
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
	l := library{source: filepath.Join(goroot, "src"), files: map[string]string{
		"runtime/simabi.go":          strings.Replace(abiSource, "package abi", "package runtime", 1),
		"runtime/simkernel.go":       kernel,
		"runtime/simplaces.go":       places,
		"runtime/simpredict.go":      predict,
		"runtime/simscheduler.go":    scheduler,
		"runtime/time_linux_amd64.s": "// time.now is in timeasm.go.\n",
		"internal/sync/sim.go":       declaration("sync", "simAtLock"),
		"sync/sim.go":                declaration("sync", "simAtReadLock"),
		"syscall/sim.go":             declaration("syscall", "simAtDisk"),
	}}
	for _, name := range gated {
		l.files[name] = strings.ReplaceAll(l.read(name), "\tSYSCALL\n", "\tCALL runtime·simGate(SB)\n")
	}
	l.insert(insertions...)
	l.replace(replacements...)
	l.files[gated[0]] += gate
	if test {
		l.addTests()
	}
	return l.files, l.err
}

// declaration returns a file that lets a package call a function of the runtime.
func declaration(pkg, name string) string {
	return fmt.Sprintf("package %s\n\nimport _ \"unsafe\"\n\n//go:linkname %s\nfunc %[2]s()\n", pkg, name)
}

// library holds the files that have been changed, and the first error.
type library struct {
	source string
	files  map[string]string
	err    error
}

func (l *library) read(name string) string {
	if text, ok := l.files[name]; ok {
		return text
	}
	text, err := os.ReadFile(filepath.Join(l.source, name))
	if l.err == nil {
		l.err = err
	}
	return string(text)
}

func (l *library) insert(changes ...change) {
	for _, c := range changes {
		before, after := l.cut(c)
		l.files[c.file] = before + c.anchor + strings.Replace(after, "\n", "\n\t"+c.text+"\n", 1)
	}
}

func (l *library) replace(changes ...change) {
	for _, c := range changes {
		before, after := l.cut(c)
		l.files[c.file] = before + c.text + after
	}
}

func (l *library) cut(c change) (before, after string) {
	text := l.read(c.file)
	if n := strings.Count(text, c.anchor); n != 1 && l.err == nil {
		l.err = fmt.Errorf("%s has %q %d times", c.file, c.anchor, n)
	}
	before, after, _ = strings.Cut(text, c.anchor)
	return before, after
}
