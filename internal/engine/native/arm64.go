package native

import (
	"golang.org/x/sys/cpu"

	"raftsim/internal/engine/linux"
)

var arm64 = architecture{
	machine:  "aarch64",
	features: "AES, PMULL, SHA-1, SHA-2 and CRC32",
	hasFeatures: func() bool {
		a := &cpu.ARM64
		return a.HasAES && a.HasPMULL && a.HasSHA1 && a.HasSHA2 && a.HasCRC32
	},
	firstRegister: "r0",

	epollEvent: 16,
	statWords:  16,
	modeAndOwner: func(s linux.Stat) (int64, int64, int64) {
		return int64(s.Mode) | int64(s.Links)<<32, int64(s.Owner) | int64(s.Owner)<<32, 0
	},

	audit:     0xc00000b7,
	gateSize:  40,
	sigreturn: 139,
	// futex, mmap, mprotect, munmap, rt_sigaction, pwrite64 (of the shared memory), mremap, madvise, sigaltstack, exit_group
	realCalls: []uint64{98, 222, 226, 215, 134, 68, 216, 233, 132, 94},
}
