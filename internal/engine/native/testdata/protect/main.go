// Command protect has the functions that change how the host treats the mappings of a program.
package main

import (
	"fmt"
	"os"
	"runtime/debug"
	"syscall"
)

func main() {
	f, _ := os.Create("mapped")
	f.Truncate(4)
	b, _ := syscall.Mmap(int(f.Fd()), 0, 8192, syscall.PROT_READ, syscall.MAP_SHARED)
	syscall.Mprotect(b, syscall.PROT_WRITE)
	copy(b, "kept")
	syscall.Mprotect(b, syscall.PROT_READ)
	text, _ := os.ReadFile("mapped")
	fmt.Printf("%s\n", text)
	os.Remove("mapped")
	debug.SetPanicOnFault(true)
	defer func() { fmt.Println(recover() != nil) }()
	fmt.Println(b[4096])
}
