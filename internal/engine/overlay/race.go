package overlay

// A build with the race detector needs no C compiler. The detector is an object file of the Go distribution, which calls only a few
// functions of the C library. The go command never sees -race, which would turn cgo on; the compiler and the linker do.

import (
	"fmt"
	"runtime"
	"strings"
)

// RaceLinkerFlags are for -ldflags. The program then names a dynamic loader, which it does not need: remove that name.
const RaceLinkerFlags = " -race -linkmode=internal -libgcc=none"

// libraryOfC has the body of each function that the detector calls, for each architecture. The last ones only return 0.
var libraryOfC = [...]struct{ names, amd64, arm64 string }{
	{"__errno_location", "LEAQ errno<>(SB), AX", "MOVD $errno<>(SB), R0"},
	{"__popcountdi2", "POPCNTQ DI, AX", ""},
	{"strlen", "", "MOVD R0, R1; next: MOVBU.P 1(R1), R2; CBNZ R2, next; SUB R0, R1, R0; SUB $1, R0"},
	{"abort exit", "MOVL $231, AX; SYSCALL", "MOVD $94, R8; SVC"},
	{"getrlimit", "MOVQ $-1, (SI); MOVQ $-1, 8(SI); XORL AX, AX", "MOVD $-1, R0; STP (R0, R0), (R1); MOVD ZR, R0"},
	{"sysconf", "MOVL $4096, AX", "MOVD $4096, R0"},
	{"__sched_cpucount clock_gettime dl_iterate_phdr getrusage getuid isatty mkdir pipe pthread_attr_destroy pthread_attr_getstack " +
		"pthread_attr_init pthread_getattr_np pthread_self sched_getaffinity sched_yield setrlimit sigaction syslog", "XORL AX, AX", "MOVD ZR, R0"},
}

// stubsOfC returns the assembly of libraryOfC.
func stubsOfC() string {
	stubs := "#include \"textflag.h\"\n\nGLOBL errno<>(SB),NOPTR,$8\n"
	for _, f := range libraryOfC {
		body := f.amd64
		if runtime.GOARCH == "arm64" {
			body = f.arm64
		}
		for name := range strings.FieldsSeq(f.names) {
			if body != "" {
				stubs += fmt.Sprintf("\nTEXT %s(SB),NOSPLIT|NOFRAME,$0\n\t%s\n\tRET\n", name, body)
			}
		}
	}
	return stubs
}

// raceThunk is the file through which Go and the detector call each other.
const raceThunk = "runtime/race_" + runtime.GOARCH + ".s"

func (l *library) addRaceDetector() {
	const kernel = "runtime/simkernel.go"
	l.files["runtime/race/simlibc_"+runtime.GOARCH+".s"] = stubsOfC()
	// Without a dynamic import, the linker does not relocate the object file.
	l.files["runtime/race/race.go"] = "package race\n\n//go:cgo_import_dynamic _ _ \"none\"\n"
	l.files["runtime/simrace.go"] = textOf("race.go")
	if runtime.GOARCH == "arm64" {
		l.addDetectorOfARM64()
	} else {
		l.addDetectorOfAMD64()
	}
	l.replace(change{"runtime/race.go", `if !iscgo && GOOS != "darwin"`, "if false"})
	l.insert(
		change{"runtime/race.go", "func racefini() ", "return"}, // the host has each report, so the exit code stays
		// The one processor would pass on what each timer's creator has done to all later timers, and so hide races.
		change{"runtime/time.go", "func (t *timer) unlockAndRun(", "if ts := &getg().m.p.ptr().timers; ts.raceCtx != 0 && bubble == nil { racectxend(ts.raceCtx); ts.raceCtx = 0 }"},
		change{kernel, "number, a := simRegisters[0]", "if simIsDetector() { if result, ok := simForDetector(number, a); ok { return result } }"},
		change{kernel, "at, size, access, flags := a[0]", "if size > 0 && simIsFixed(at, size) { return simMapFixed(a, size) }"},
		change{kernel, "func simUnmap(", "if simIsFixed(a[0], a[1]) { return simReal(11, a[0], a[1], 0, 0, 0, 0) }"},
	)
	// The detector has the functions of sync/atomic. They get other names, so that the usual ones can have a place.
	l.declare("simrace.go", []string{"sync/atomic"}, "simEnters()", "simLeaves()")
	for file, pkg := range map[string]string{"runtime/race.go": "sync/atomic.", raceThunk: "sync∕atomic·"} {
		l.files[file] = strings.ReplaceAll(l.read(file), pkg, pkg+ofDetector)
	}
	for _, function := range []string{"Store", "Swap", "CompareAndSwap"} {
		name := function + "Uintptr\n"
		l.replace(change{"runtime/atomic_pointer.go", " sync/atomic." + name, " sync/atomic." + ofDetector + name})
	}
}

// ofDetector begins the names of the atomic functions of the detector.
const ofDetector = "sim"
