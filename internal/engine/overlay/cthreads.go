package overlay

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/engine/abi"
)

// hookFlags makes the linker of a static program lead the calls of abi.Hooked to hooksInC.
func hookFlags() string {
	return "-Wl,--wrap=" + strings.Join(slices.Concat(abi.Hooked[:]...), ",--wrap=")
}

// hooksInC returns the C source of the code that simNewStub makes for a shared library.
func hooksInC() string {
	const stub = `__asm__(".pushsection .text; .globl __wrap_%[1]s; __wrap_%[1]s: mov __real_%[1]s@GOTPCREL(%%rip), %%r10; ` +
		`mov $%[2]d, %%eax; jmp *simHookEntry(%%rip); .popsection");` + "\n"
	text := "#include <pthread.h>\n" + `__attribute__((visibility("hidden"))) void *simHookEntry = 0;` + "\n"
	for kind, names := range abi.Hooked {
		for _, name := range names {
			line := fmt.Sprintf(stub, name, kind)
			if kind == abi.SimHookSpinLock {
				line = "#ifdef __GLIBC__\n" + line + "#else\n" + fmt.Sprintf(stub, name, abi.SimHookWait) + "#endif\n"
			}
			text += line
		}
	}
	return text
}

// addThreads gives the threads of C their places, their clock and their stacks.
func (l *library) addThreads() {
	const traceback = "runtime/traceback.go"
	for _, name := range []string{"cclock.go", "cmutex.go", "cplaces.go", "cstacks.go"} {
		l.files["runtime/sim"+name] = textOf(name)
	}
	l.files["runtime/simcabi.go"] = strings.Replace(abi.CSource, "package abi", "package runtime", 1)
	l.files["runtime/cgo/gcc_simhooks.c"] = hooksInC()
	l.insert(
		change{"runtime/simplaces.go", "\tfirst, cost := ", "if c := &getg().sim.c; c.callers != 0 { first, c.callers = unsafe.Pointer(c.callers), 0 }"},
		change{"runtime/simlocks.go", "print(gp.sim.wants, ", "simPrintHolderInC(gp)"},
		change{traceback, "func traceback1(", "if simPrintThread(gp); simHidesGo(gp) { return }"},
		change{traceback, "func printcreatedby(", "if simHidesGo(gp) { return }"},
		change{traceback, "\t\tlastN = 0", "if skip == 0 && max > 0 { simPrintCallerOfCallback(gp, u.frame.fp) }"},
		change{traceback, "status = gp.waitreason.String()", "status = simStateOf(gp, status)"},
	)
}
