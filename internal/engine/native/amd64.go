package native

import (
	"golang.org/x/sys/cpu"

	"raftsim/internal/engine/linux"
)

var amd64 = architecture{
	machine:  "x86_64",
	features: "x86-64-v3 and AES",
	hasFeatures: func() bool {
		x := &cpu.X86
		return x.HasAES && x.HasAVX && x.HasAVX2 && x.HasBMI1 && x.HasBMI2 && x.HasFMA && x.HasPCLMULQDQ && x.HasPOPCNT && x.HasSSE42
	},
	firstRegister: "rax",

	epollEvent: 12,
	statWords:  18,
	modeAndOwner: func(s linux.Stat) (int64, int64, int64) {
		return int64(s.Links), int64(s.Mode) | int64(s.Owner)<<32, int64(s.Owner)
	},

	audit:     0xc000003e,
	gateSize:  16,
	sigreturn: 15,
	// futex, mmap, mprotect, munmap, rt_sigaction, pwrite64 (of the shared memory), mremap, madvise, sigaltstack, arch_prctl, exit_group,
	// and recvmsg and close (of the files that the host sends)
	realCalls: []uint64{202, 9, 10, 11, 13, 18, 25, 28, 131, 158, 231, 47, 3},
}
