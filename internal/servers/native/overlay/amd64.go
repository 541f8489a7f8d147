package overlay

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
