package overlay

import "strings"

// addAMD64 connects the library with the guest's kernel on amd64.
func (l *library) addAMD64() {
	l.files["runtime/time_linux_amd64.s"] = "// time.now is in timeasm.go.\n"
	l.addGate("SYSCALL", "CALL runtime·simGate(SB)", textOf("gate.s"))
	// On Linux, the second result is the register that still has the third argument. Badger's mremap checks that.
	l.addSyscalls("a3")
	l.insert(
		change{"runtime/rt0_linux_amd64.s", "TEXT _rt0_amd64_linux(SB)", "JMP runtime·simStart(SB)"},
		change{"runtime/proc.go", "cpu.Initialize(env)", "simProcessor()"},
		change{"runtime/asm_amd64.s", "TEXT runtime·cputicks(SB)", "MOVQ runtime·simNow(SB), AX; MOVQ AX, ret+0(FP); RET"},
	)
	l.replace(
		change{"runtime/timeasm.go", "nsec int32, mono int64)", "nsec int32, mono int64) { return simTime() }"},
		// The return from a real signal is a real call.
		change{gated[0], "TEXT runtime·sigreturn__sigaction(SB),NOSPLIT,$0",
			"TEXT runtime·sigreturn__sigaction(SB),NOSPLIT|NOFRAME,$0\n\tMOVQ $SYS_rt_sigreturn, AX; SYSCALL"},
	)
}

// addDetectorOfAMD64 lets the race detector make system calls, and gives it a stack.
func (l *library) addDetectorOfAMD64() {
	l.files[gated[0]] += trapOfC
	l.replace(
		change{gated[0], "MOVQ\tAX, DI\n\tLEAQ\truntime·simArguments", otherStack + "MOVQ\tAX, DI\n\tLEAQ\truntime·simArguments"},
		change{gated[0], "SUBQ\t$8, AX\n\tMOVQ\tCX, (AX)", "SUBQ\t$136, AX\n\tMOVQ\tCX, (AX)"},
		change{gated[0], "LEAQ\truntime·simGate(SB), CX", "LEAQ\tsimTrapOfC<>(SB), CX"},
	)
	// Go 1.26 loses its goroutine if a report comes from a timer.
	l.files[raceThunk] = strings.Replace(l.read(raceThunk), "CMPQ\tR13, R15\n\tJEQ\tnoswitch", "CMPQ\tR14, R15\n\tJEQ\tnoswitch", 1)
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
