package requests

import (
	"syscall"
	"unsafe"
)

// note calls native.Config.Note.
func note(topic Topic, number int, text string) (reply int) {
	const simReport, kindOfNote = 509, 64 // as in the packages abi and native
	result, _, _ := syscall.RawSyscall6(simReport,
		uintptr(unsafe.Pointer(unsafe.StringData(text))), uintptr(len(text)), kindOfNote+uintptr(topic), uintptr(number), 0, 0)
	return int(result)
}
