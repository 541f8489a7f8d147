// Command calls runs a part of calls.c through cgo.
package main

// #cgo CFLAGS: -w
// void run(const char *name);
import "C"

import (
	"fmt"
	"os"
	"syscall"
)

func main() {
	if os.Args[1] == "go" {
		mapInGo()
	}
	C.run(C.CString(os.Args[1]))
}

func mapInGo() {
	const hint, low, anonymous = 1 << 33, 0x40, syscall.MAP_PRIVATE | syscall.MAP_ANON
	hinted, _, _ := syscall.Syscall6(syscall.SYS_MMAP, hint, 1, 0, anonymous, 0, 0)
	at, _, _ := syscall.Syscall6(syscall.SYS_MMAP, 0, 1, 0, anonymous|low, 0, 0)
	f, _ := os.Create("mapped")
	f.Truncate(4)
	b, _ := syscall.Mmap(int(f.Fd()), 0, 4, syscall.PROT_READ, syscall.MAP_SHARED)
	syscall.Mprotect(b, syscall.PROT_WRITE)
	copy(b, "kept")
	text, _ := os.ReadFile("mapped")
	fmt.Println(hinted == hint, at < 1<<31, string(text))
}
