package requests

import (
	"syscall"
	"unsafe"
)

// note gives a text to native.Config.Note. Unlike a message to the device, that takes no virtual time, and so moves no run.
func note(text string) {
	const simReport, kindOfNote = 509, 64 // as in the packages abi and native
	_, _, _ = syscall.RawSyscall(simReport, uintptr(unsafe.Pointer(unsafe.StringData(text))), uintptr(len(text)), kindOfNote)
}
