package overlay

// A build with the race detector needs no C compiler. The detector is an object file of the Go distribution, which calls only a few
// functions of the C library. The go command never sees -race, which would turn cgo on; the compiler and the linker do.

import (
	"fmt"
	"strings"
)

// RaceLinkerFlags are for -ldflags. The program then names a dynamic loader, which it does not need: remove that name.
const RaceLinkerFlags = " -race -linkmode=internal -libgcc=none"

// libraryOfC has the body of each function that the detector calls. An empty one returns 0.
var libraryOfC = [...]struct{ names, body string }{
	{"__errno_location", "LEAQ errno<>(SB), AX"},
	{"__popcountdi2", "POPCNTQ DI, AX"},
	{"abort exit", "MOVL $231, AX; SYSCALL"},
	{"getrlimit", "MOVQ $-1, (SI); MOVQ $-1, 8(SI); XORL AX, AX"},
	{"sysconf", "MOVL $4096, AX"},
	{"__sched_cpucount clock_gettime dl_iterate_phdr getrusage getuid isatty mkdir pipe pthread_attr_destroy pthread_attr_getstack " +
		"pthread_attr_init pthread_getattr_np pthread_self sched_getaffinity sched_yield setrlimit sigaction syslog", "XORL AX, AX"},
}

// trapOfC takes the place of simGate after a trap. C code uses the 128 bytes below its stack pointer, and expects its vector registers back.
const trapOfC = `
TEXT simTrapOfC<>(SB),NOSPLIT|NOFRAME,$0
	LEAQ	runtime·simVectors+15(SB), CX
	ANDQ	$-16, CX
	FXSAVE64	(CX)
	MOVB	$1, runtime·simTrapped(SB)
	CALL	runtime·simGate(SB)
	MOVB	$0, runtime·simTrapped(SB)
	LEAQ	runtime·simVectors+15(SB), CX
	ANDQ	$-16, CX
	FXRSTOR64	(CX)
	BYTE $0xc2; BYTE $128; BYTE $0 // RET 128
`

// otherStack follows the boot, and keeps AX. The detector watches all global variables, but must not watch the stack of the system,
// on which timers run code of package time.
const otherStack = `MOVQ AX, BX
	MOVL $9, AX; XORL DI, DI; MOVL $const_simSystemStackSize, SI; MOVL $3, DX; MOVL $0x22, R10 // mmap
	CALL runtime·simGate(SB)
	MOVQ AX, runtime·simSystemStack(SB)
	LEAQ (const_simSystemStackSize-1024)(AX), SP
	MOVQ BX, AX
	`

func (l *library) addRaceDetector() {
	const kernel, thunk = "runtime/simkernel.go", "runtime/race_amd64.s"
	stubs := "#include \"textflag.h\"\n\nGLOBL errno<>(SB),NOPTR,$8\n"
	for _, f := range libraryOfC {
		for name := range strings.FieldsSeq(f.names) {
			stubs += fmt.Sprintf("\nTEXT %s(SB),NOSPLIT|NOFRAME,$0\n\t%s\n\tRET\n", name, f.body)
		}
	}
	l.files["runtime/race/simlibc_amd64.s"] = stubs
	// Without a dynamic import, the linker does not relocate the object file.
	l.files["runtime/race/race.go"] = "package race\n\n//go:cgo_import_dynamic _ _ \"none\"\n"
	l.files["runtime/simrace.go"] = textOf("race.go")
	l.files[gated[0]] += trapOfC
	l.replace(
		change{"runtime/race.go", `if !iscgo && GOOS != "darwin"`, "if false"},
		change{gated[0], "MOVQ\tAX, DI\n\tLEAQ\truntime·simArguments", otherStack + "MOVQ\tAX, DI\n\tLEAQ\truntime·simArguments"},
		change{gated[0], "SUBQ\t$8, AX\n\tMOVQ\tCX, (AX)", "SUBQ\t$136, AX\n\tMOVQ\tCX, (AX)"},
		change{gated[0], "LEAQ\truntime·simGate(SB), CX", "LEAQ\tsimTrapOfC<>(SB), CX"},
	)
	l.insert(
		change{"runtime/race.go", "func racefini() ", "return"}, // the host has each report, so the exit code stays
		// The one processor would pass on what each timer's creator has done to all later timers, and so hide races.
		change{"runtime/time.go", "func (t *timer) unlockAndRun(", "if ts := &getg().m.p.ptr().timers; ts.raceCtx != 0 && bubble == nil { racectxend(ts.raceCtx); ts.raceCtx = 0 }"},
		change{kernel, "number, a := simRegisters[0]", "if simIsDetector() { if result, ok := simForDetector(number, a); ok { return result } }"},
		change{kernel, "at, size, access, flags := a[0]", "if size > 0 && simIsFixed(at, size) { return simMapFixed(a, size) }"},
		change{kernel, "func simUnmap(", "if simIsFixed(a[0], a[1]) { return simReal(11, a[0], a[1], 0, 0, 0, 0) }"},
	)
	// The detector has the functions of sync/atomic. They get other names, so that the usual ones can have a place.
	// Go 1.26 loses its goroutine if a report comes from a timer.
	l.files[thunk] = strings.Replace(l.read(thunk), "CMPQ\tR13, R15\n\tJEQ\tnoswitch", "CMPQ\tR14, R15\n\tJEQ\tnoswitch", 1)
	l.declare("simrace.go", []string{"sync/atomic"}, "simEnters()", "simLeaves()")
	for file, pkg := range map[string]string{"runtime/race.go": "sync/atomic.", thunk: "sync∕atomic·"} {
		l.files[file] = strings.ReplaceAll(l.read(file), pkg, pkg+ofDetector)
	}
	for _, function := range []string{"Store", "Swap", "CompareAndSwap"} {
		name := function + "Uintptr\n"
		l.replace(change{"runtime/atomic_pointer.go", " sync/atomic." + name, " sync/atomic." + ofDetector + name})
	}
}

// ofDetector begins the names of the atomic functions of the detector.
const ofDetector = "sim"
