package cpuid

import (
	"encoding/binary"
	"errors"
	"os"
)

// Supported returns an error if the kernel does not let a process switch between its C threads.
func Supported() error {
	vector, err := os.ReadFile("/proc/self/auxv")
	if err != nil || permitsFSBase(vector) { // without /proc, only a run can tell
		return nil
	}
	return errors.New("cgo and binaries need the instruction WRFSBASE, which this machine does not permit: " +
		"use Linux 5.9 or later on amd64, without the boot option nofsgsbase")
}

// permitsFSBase reads an auxiliary vector, which has pairs of a key and a value.
func permitsFSBase(vector []byte) bool {
	const word, keyHWCap2, bitFSGSBase = 8, 26, 1 << 1
	for ; len(vector) >= 2*word; vector = vector[2*word:] {
		if binary.LittleEndian.Uint64(vector) == keyHWCap2 {
			return binary.LittleEndian.Uint64(vector[word:])&bitFSGSBase != 0
		}
	}
	return false
}
