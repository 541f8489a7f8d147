package requests

import (
	"syscall"
	"unsafe"
)

// reportWhole gives a response to native.Config.Response, as long as the simulator wants them. It takes no virtual
// time and allocates nothing, so it moves no run.
func (c *client) reportWhole(server string, a *answer, err error) {
	const kindOfResponder, kindOfResponse = 65, 66 // as in package native
	if err != nil || !c.reportsWhole {
		return
	}
	text := a.text
	if a.null {
		text = "nil"
	}
	c.reportsWhole = reportText(kindOfResponder, server, 0) && reportText(kindOfResponse, text, a.status)
}

func reportText(kind uintptr, text string, number int) (wanted bool) {
	const simReport = 509 // as in package abi
	result, _, _ := syscall.RawSyscall6(simReport,
		uintptr(unsafe.Pointer(unsafe.StringData(text))), uintptr(len(text)), kind, uintptr(number), 0, 0)
	return result == 1
}
