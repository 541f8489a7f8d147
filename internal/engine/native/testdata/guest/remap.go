package main

import (
	"fmt"
	"os"
	"syscall"
	"unsafe"
)

// The modes of this file and of older*.go print the same on the real kernel.

const page = 4096

func mapPages(fd, pages, offset, flags int) []byte {
	at, _, errno := syscall.Syscall6(syscall.SYS_MMAP, 0, uintptr(pages*page), syscall.PROT_READ|syscall.PROT_WRITE, uintptr(flags), uintptr(fd), uintptr(offset*page))
	want(errno, 0)
	return pagesAt(at, pages)
}

func pagesAt(at uintptr, pages int) []byte {
	return unsafe.Slice(*(**byte)(unsafe.Pointer(&at)), pages*page)
}

func resize(b []byte, pages, flags int) []byte {
	at, second, errno := syscall.Syscall6(syscall.SYS_MREMAP, address(&b[0]), uintptr(len(b)), uintptr(pages*page), uintptr(flags), 0, 0)
	if fmt.Println("mremap", len(b), pages, flags, second, int(errno)); errno != 0 {
		return b
	}
	if pages*page <= len(b) {
		want(at, address(&b[0]))
	}
	return pagesAt(at, pages)
}

// firsts prints the first byte of each page.
func firsts(b []byte) {
	for at := 0; at < len(b); at += page {
		fmt.Printf("%q ", b[at])
	}
	fmt.Println()
}

func remap() {
	const mayMove = 1
	f := must(os.Create("mapped"))
	check(f.Truncate(8 * page))
	for _, b := range [][]byte{
		mapPages(-1, 2, 0, syscall.MAP_PRIVATE|syscall.MAP_ANON),
		mapPages(int(f.Fd()), 2, 0, syscall.MAP_PRIVATE),
		mapPages(int(f.Fd()), 2, 1, syscall.MAP_SHARED),
	} {
		b[0], b[page] = 'a', 'b'
		resize(b[1:], 1, 0)
		resize(b, 0, mayMove)
		resize(b, 4, 64)
		resize(b[:page], 2, 0) // its own second page is in the way
		b = resize(b, 5, mayMove)
		b[4*page] = 'e'
		must(f.WriteAt([]byte("w"), 3*page))
		firsts(b)
		b = resize(b, 4, 0)
		firsts(must(os.ReadFile("mapped")))
		tail := resize(b[2*page:], 4, mayMove)
		b[0], tail[3*page] = 'A', 'f'
		firsts(b[:2*page])
		firsts(tail)
		firsts(must(os.ReadFile("mapped")))
	}

	// The mapping outlives its descriptor, and a large one costs only what it holds.
	b := mapPages(int(f.Fd()), 1, 0, syscall.MAP_SHARED)
	const many = 1 << 19
	check(f.Truncate(many * page))
	check(f.Close())
	b = resize(b, many, mayMove)
	b[0], b[len(b)-page] = 'x', 'y'
	_, _, errno := syscall.Syscall(syscall.SYS_MUNMAP, address(&b[0]), uintptr(len(b)), 0)
	want(errno, 0)
	f = must(os.Open("mapped"))
	for _, at := range []int64{0, (many - 1) * page} {
		one := make([]byte, 1)
		must(f.ReadAt(one, at))
		firsts(one)
	}
}
