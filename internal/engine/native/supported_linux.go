//go:build amd64 || arm64

package native

import (
	"fmt"
	"os"

	"golang.org/x/sys/unix"
)

// Supported returns an *UnsupportedError if this machine cannot run guests.
func Supported() error {
	if err := checkMachine(); err != nil {
		return err
	}
	var limit unix.Rlimit
	if unix.Getrlimit(unix.RLIMIT_FSIZE, &limit) == nil && limit.Cur < uint64(sharedSize) {
		return fmt.Errorf("ulimit -f limits files to %d bytes, but each process needs a huge sparse file in memory: run ulimit -f unlimited", limit.Cur)
	}
	return nil
}

// guestPage and guestEnd are the page size and the end of the addresses that the guest's kernel assumes.
const guestPage, guestEnd = 4096, 0x58 << 40

// checkMachine looks for an emulator first, because that may also lack features of the processor.
func checkMachine() error {
	// Without a program, the call installs nothing. A kernel with filters answers EFAULT.
	switch _, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, 0, 0); {
	case errno == unix.ENOSYS, errno == unix.EINVAL:
		return &UnsupportedError{Emulation, errno.Error()}
	case errno == unix.EPERM, errno == unix.EACCES:
		return &UnsupportedError{Filter, errno.Error()}
	case !arch.hasFeatures():
		return &UnsupportedError{Processor, arch.features}
	case os.Getpagesize() != guestPage:
		return &UnsupportedError{PageSize, fmt.Sprint(os.Getpagesize()>>10, " KiB")}
	case !canMap(guestEnd - guestPage):
		return &UnsupportedError{Addresses, "47 bits"}
	}
	return nil
}

// canMap reports whether a process may have a page at an address.
func canMap(address uintptr) bool {
	const flags, noFile = unix.MAP_PRIVATE | unix.MAP_ANON | unix.MAP_FIXED_NOREPLACE, ^uintptr(0)
	at, _, errno := unix.Syscall6(unix.SYS_MMAP, address, guestPage, unix.PROT_NONE, flags, noFile, 0)
	if errno == 0 {
		unix.Syscall(unix.SYS_MUNMAP, at, guestPage, 0)
	}
	return errno != unix.ENOMEM
}
