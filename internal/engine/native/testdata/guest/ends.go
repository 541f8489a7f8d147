package main

import (
	"fmt"
	"os"
	"syscall"
)

func init() { modes["gaps"], modes["past"] = gaps, past }

func onPages(call uintptr, b []byte, argument uintptr) syscall.Errno {
	_, _, errno := syscall.Syscall(call, address(&b[0]), uintptr(len(b)), argument)
	return errno
}

// gaps touches no page past the end of its file.
func gaps() {
	f := must(os.Create("mapped"))
	view := must(syscall.Mmap(int(f.Fd()), 0, 1<<24, syscall.PROT_READ, syscall.MAP_SHARED|syscall.MAP_POPULATE))
	check(syscall.Madvise(view, syscall.MADV_WILLNEED))
	for pages := 1; pages < 5; pages++ {
		check(f.Truncate(1))
		must(f.WriteAt([]byte("w"), int64(pages-1)*page))
		firsts(view[:pages*page])
	}
	for _, b := range [][]byte{mapPages(int(f.Fd()), 3, 0, syscall.MAP_SHARED), mapPages(-1, 3, 0, syscall.MAP_PRIVATE|syscall.MAP_ANON)} {
		want(onPages(syscall.SYS_MUNMAP, b[page:2*page], 0), 0)
		b[2*page] = 's'
		for _, part := range [][]byte{b, b[:page], b[page : 2*page], b[2*page:]} {
			fmt.Println(onPages(syscall.SYS_MSYNC, part, syscall.MS_SYNC), onPages(syscall.SYS_MSYNC, part, syscall.MS_ASYNC))
		}
	}
	firsts(must(os.ReadFile("mapped")))
}

func past() {
	f := must(os.Create("mapped"))
	check(f.Truncate(4 * page))
	fd := int(f.Fd())
	b := must(syscall.Mmap(fd, 0, 4*page, syscall.PROT_READ, syscall.MAP_SHARED))
	firsts(b)
	check(f.Truncate(5))
	switch os.Args[2] {
	case "load":
		must(f.WriteAt([]byte{b[2*page]}, 2*page))
	case "store":
		mapPages(fd, 2, 1, syscall.MAP_PRIVATE)[page] = 1
	case "write":
		must(f.Write(b[page:]))
	case "read":
		must(f.Read(mapPages(fd, 1, 1, syscall.MAP_SHARED)))
	case "protect":
		want(onPages(syscall.SYS_MPROTECT, b, syscall.PROT_WRITE), 0)
		check(syscall.Munmap(b))
	case "private":
		mapPages(fd, 3<<30/page, 0, syscall.MAP_PRIVATE|syscall.MAP_NORESERVE)
	}
	fmt.Println("goes on")
}
