package main

import (
	"encoding/binary"
	"fmt"
	"os"
	"runtime"
	"slices"
	"syscall"
	"time"
)

// ask makes a system call. Its arguments are numbers, strings and bytes.
func ask(number uintptr, arguments ...any) (int, syscall.Errno) {
	var words [6]uintptr
	var pins runtime.Pinner
	defer pins.Unpin()
	for i, a := range arguments {
		if text, ok := a.(string); ok {
			a = append([]byte(text), 0)
		}
		switch a := a.(type) {
		case int:
			words[i] = uintptr(a)
		case []byte:
			pins.Pin(&a[0])
			words[i] = address(&a[0])
		}
	}
	result, _, errno := syscall.Syscall6(number, words[0], words[1], words[2], words[3], words[4], words[5])
	return int(result), errno
}

// show prints the error number of a call, and returns its result.
func show(number uintptr, arguments ...any) int {
	result, errno := ask(number, arguments...)
	fmt.Println("call", number, slices.DeleteFunc(arguments, func(a any) bool { _, text := a.(string); return !text }), int(errno))
	return result
}

func words(values ...int64) []byte { return must(binary.Append(nil, binary.LittleEndian, values)) }

// notify waits for events in the poller of the runtime, as the package fsnotify does.
func notify() {
	const wanted = syscall.IN_ALL_EVENTS | syscall.IN_EXCL_UNLINK
	fd := must(syscall.InotifyInit1(syscall.IN_NONBLOCK | syscall.IN_CLOEXEC))
	show(syscall.SYS_INOTIFY_ADD_WATCH, fd, "missing", wanted)
	show(syscall.SYS_INOTIFY_ADD_WATCH, 1, ".", wanted)
	show(syscall.SYS_INOTIFY_RM_WATCH, newNotifier(), 1)
	watch := must(syscall.InotifyAddWatch(fd, ".", wanted))
	time.AfterFunc(time.Millisecond, func() {
		check(os.WriteFile("a", []byte("text"), 0o600))
		check(os.Chmod("a", 0o644))
		check(os.Rename("a", "b"))
		must(os.ReadFile("b"))
		removed := must(os.OpenFile("b", os.O_RDWR, 0))
		check(os.Remove("b"))
		must(removed.WriteString("unheard"))
		check(removed.Truncate(1))
		check(removed.Close())
		must(syscall.InotifyRmWatch(fd, uint32(watch)))
	})
	events, buffer := os.NewFile(uintptr(fd), "events"), make([]byte, 32)
	for {
		event := buffer[:must(events.Read(buffer))]
		mask := binary.LittleEndian.Uint32(event[4:])
		if fmt.Printf("%d %#x %q\n", event[0], mask, event[16:]); mask == syscall.IN_IGNORED {
			return
		}
	}
}
