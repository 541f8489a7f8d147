package main

import (
	"errors"
	"fmt"
	"os"
	"syscall"
	"time"
)

func init() { modes["journal"], modes["fill"], modes["download"] = journal, fill, download }

// journal writes to a plain file and to a mapped one, and reads each write from the mapping at once.
func journal() {
	plain, mapped := must(os.Create("plain")), must(os.Create("mapped"))
	check(mapped.Truncate(4096))
	view := must(syscall.Mmap(int(mapped.Fd()), 0, 4096, syscall.PROT_READ, syscall.MAP_SHARED))
	for round := range 100 {
		for i := range 10 {
			must(plain.Write([]byte{byte(i)}))
			must(mapped.WriteAt([]byte{byte(round + 1)}, int64(i)))
			want(view[i], byte(round+1))
		}
		check(plain.Sync())
	}
	// The guest does not know the offsets of these two.
	must(mapped.Write([]byte("x")))
	want(view[0], 'x')
	check(mapped.Truncate(1))
	must(syscall.Pwrite(int(must(os.OpenFile("mapped", os.O_WRONLY|os.O_APPEND, 0)).Fd()), []byte("y"), 0))
	want(string(view[:2]), "xy")

	want(must(plain.Stat()).Size(), 1000)
	_, err := must(os.Open("plain")).Write([]byte("z"))
	want(errors.Is(err, syscall.EBADF), true)
	_, err = plain.WriteAt([]byte("z"), 1<<50)
	want(errors.Is(err, syscall.EFBIG), true)
}

// fill writes while another goroutine syncs, and then again. The test fills the disk at the sync.
func fill() {
	f := must(os.Create("file"))
	fmt.Println(f.WriteString("a"))
	begins := make(chan bool)
	go func() {
		close(begins)
		f.Sync()
	}()
	<-begins
	fmt.Println(f.WriteString("b"))
	time.Sleep(time.Second)
	fmt.Println(f.WriteString("c"))
}

// download copies more bytes from a socket to a file than one hint has.
func download() {
	ends, f := must(syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_NONBLOCK, 0)), must(os.Create("file"))
	part := make([]byte, 4<<10)
	for left := must(syscall.Write(ends[0], make([]byte, 8*len(part)))); left > 0; {
		left -= must(f.Write(part[:must(syscall.Read(ends[1], part))]))
	}
}
