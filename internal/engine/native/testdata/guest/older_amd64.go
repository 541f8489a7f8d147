package main

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"
	"syscall"
	"time"
	"unsafe"
)

const sendmmsg, recvmmsg = 307, 299

// These modes make calls that arm64 does not have.
func init() { modes["older"], modes["poll"] = olderCalls, usePoll }

func newNotifier() int { return show(syscall.SYS_INOTIFY_INIT) }

func duplicate(from, to int) error { return syscall.Dup2(from, to) }

func olderCalls() {
	const workingDirectory, mayRun = -100, 1
	syscall.Umask(0o022)
	stat := func(number uintptr, name string) *syscall.Stat_t {
		s := new(syscall.Stat_t)
		if show(number, name, unsafe.Slice((*byte)(unsafe.Pointer(s)), unsafe.Sizeof(*s))) == 0 && s.Mode&syscall.S_IFDIR == 0 {
			fmt.Printf("%o %d %d\n", s.Mode, s.Nlink, s.Size)
		}
		return s
	}
	show(syscall.SYS_MKDIR, "d", 0o750)
	must(syscall.Write(show(syscall.SYS_OPEN, "d/a", syscall.O_CREAT|syscall.O_RDWR, 0o640), []byte("text")))
	show(syscall.SYS_SYMLINK, "d/a", "soft")
	show(syscall.SYS_SYMLINK, "nowhere", "broken")
	for _, name := range []string{"d/a", "soft", "broken", "d", "d/a/b", "missing", ""} {
		stat(syscall.SYS_STAT, name)
		stat(syscall.SYS_LSTAT, name)
		show(syscall.SYS_OPEN, name, syscall.O_WRONLY, 0)
		show(syscall.SYS_ACCESS, name, 0)
		show(syscall.SYS_ACCESS, name, mayRun)
		show(syscall.SYS_CHOWN, name, -1, -1)
		show(syscall.SYS_LCHOWN, name, -1, -1)
		show(syscall.SYS_CHMOD, name, 0o700)
		target := make([]byte, 4)
		fmt.Printf("%d %q\n", show(syscall.SYS_READLINK, name, target, len(target)), target)
		for _, set := range []func() int{
			func() int { return show(syscall.SYS_UTIME, name, words(1, 2)) },
			func() int { return show(syscall.SYS_UTIMES, name, words(1, 2, 3, 4)) },
			func() int { return show(syscall.SYS_FUTIMESAT, workingDirectory, name, words(5, 6, 7, 8)) },
		} {
			if set() == 0 {
				fmt.Println(stat(syscall.SYS_STAT, name).Mtim)
			}
		}
		show(syscall.SYS_UTIMES, name, 0)
		show(syscall.SYS_LINK, name, "hard")
		stat(syscall.SYS_LSTAT, "hard")
		show(syscall.SYS_UNLINK, "hard")
	}
	show(syscall.SYS_UTIMES, "d/a", words(1, 2, 3, 1e6))

	var entries []string
	list := make([]byte, 1000)
	for list = list[:show(syscall.SYS_GETDENTS, show(syscall.SYS_OPEN, ".", 0, 0), list, len(list))]; len(list) > 0; {
		size := binary.LittleEndian.Uint16(list[16:])
		name, _, _ := bytes.Cut(list[18:], []byte{0})
		entries, list = append(entries, fmt.Sprint(string(name), ":", size, ":", list[size-1])), list[size:]
	}
	slices.Sort(entries)
	fmt.Println(entries)

	for _, name := range []string{"new", "soft", "d", "d/a", "d"} {
		show(syscall.SYS_CREAT, name, 0o604)
		stat(syscall.SYS_STAT, name)
		show(syscall.SYS_MKDIR, name, 0o700)
		show(syscall.SYS_RENAME, name, "moved")
		show(syscall.SYS_RENAME, "moved", name)
		show(syscall.SYS_UNLINK, name)
		show(syscall.SYS_RMDIR, name)
	}

	resident, b := make([]byte, 3), mapPages(-1, 2, 0, syscall.MAP_PRIVATE|syscall.MAP_ANON)
	b[0], b[page] = 1, 1
	fmt.Println(show(syscall.SYS_MINCORE, int(address(&b[0])), page+1, resident), resident)
}

func usePoll() {
	const in, out = 1, 4
	var pipe [2]int
	check(syscall.Pipe(pipe[:]))
	counter := show(syscall.SYS_EVENTFD, 0)
	poll := func(number uintptr, timeout any, fds ...int) {
		var list []byte
		for _, fd := range fds {
			events := in | out
			if fd == counter {
				events = in
			}
			list = append(list, words(int64(uint32(fd))|int64(events)<<32|7<<48)...)
		}
		ready, errno := ask(number, list, len(fds), timeout)
		for errno == syscall.EINTR { // the real runtime has signals
			ready, errno = ask(number, list, len(fds), timeout)
		}
		fmt.Print(ready, int(errno))
		for entry := range slices.Chunk(list, 8) {
			fmt.Print(" ", entry[6])
		}
		fmt.Println()
	}
	poll(syscall.SYS_POLL, 0, pipe[0], pipe[1], counter, -1, 999, show(syscall.SYS_CREAT, "file", 0o600))
	begin := time.Now()
	poll(syscall.SYS_POLL, 0, pipe[0])
	poll(syscall.SYS_POLL, 5, pipe[0], counter)
	poll(syscall.SYS_PPOLL, words(0, 5e6), pipe[0], counter)
	want(time.Since(begin) >= 10*time.Millisecond, true)
	time.AfterFunc(time.Millisecond, func() { must(syscall.Write(counter, words(1))) })
	poll(syscall.SYS_POLL, -1, pipe[0], counter)
	time.AfterFunc(time.Millisecond, func() { must(syscall.Write(pipe[1], words(1))) })
	poll(syscall.SYS_PPOLL, 0, pipe[0])
}
