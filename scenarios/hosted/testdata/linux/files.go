package main

import (
	"errors"
	"io"
	"net"
	"os"
	"syscall"
	"time"

	"raftsim/scenarios/hosted/guest"
)

func smallCases() {
	check(os.MkdirAll("/a/b", 0o755))
	check(os.WriteFile("/a/file", []byte("content"), 0o644))
	reading, writing := must(os.Open("/a/file")), must(os.OpenFile("/a/file", os.O_WRONLY, 0))
	say("write to a read-only file", errorOf(reading.WriteString("x")))
	say("truncate a read-only file", reading.Truncate(0))
	say("read from a write-only file", errorOf(writing.Read(make([]byte, 1))))
	say("open a directory for writes", errorOf(os.OpenFile("/a", os.O_RDWR, 0)))
	say("path through a file", errorOf(os.Open("/a/file/x")))
	say("seek before 0", errorOf(reading.Seek(-1, io.SeekStart)), must(reading.Seek(0, io.SeekCurrent)))
	say("rename into itself", os.Rename("/a", "/a/b/c"), errorOf(os.Stat("/a/b")))
	say("syscall.Fsync", syscall.Fsync(int(writing.Fd())))

	check(os.Link("/a/file", "/hard"))
	check(os.Symlink("a/file", "/soft"))
	say("links", string(must(os.ReadFile("/hard"))), string(must(os.ReadFile("/soft"))), must(os.Readlink("/soft")), must(os.Lstat("/soft")).Mode().Type())
	say("O_NOFOLLOW", errorOf(os.OpenFile("/soft", syscall.O_NOFOLLOW, 0)))
	check(os.Symlink("/a", "/a/b/up"))
	say("RemoveAll keeps the target of a link", os.RemoveAll("/a/b"), errorOf(os.Stat("/a/file")))
	day := time.Date(2020, 2, 3, 0, 0, 0, 0, time.UTC)
	say("Chtimes", os.Chtimes("/hard", day, day), must(os.Stat("/a/file")).ModTime().Equal(day))

	say("a read ends after a sync", closeDuringRead(writing))

	r, w, err := os.Pipe()
	check(err)
	go func() {
		must(w.Write(make([]byte, 200_000)))
		check(w.Close())
	}()
	say("pipe", len(must(io.ReadAll(r))))
}

// closeDuringRead closes a socket that a goroutine waits for. The runtime has used its number and its state before,
// and uses them again.
func closeDuringRead(f *os.File) bool {
	check(f.Sync())
	first, second := must(os.Open("/a/file")), must(os.Open("/a/file"))
	check(errors.Join(first.Close(), second.Close()))
	socket := must(net.ListenPacket("udp", ":0"))
	go func() {
		check(socket.Close())
		must(os.Open("/a/file"))
	}()
	_, _, err := socket.ReadFrom(make([]byte, 1))
	time.Sleep(time.Millisecond)
	return errors.Is(err, net.ErrClosed)
}

// powerLoss writes files in the first life of the second server, and looks for them in the next one.
func powerLoss() {
	if guest.ID() != 2 {
		return
	}
	if _, err := os.Stat("/a"); err == nil {
		for _, name := range []string{"/a/sync", "/a/raw", "/a/plain", "/a/unnamed", "/b/named", "/b/below/file", "/c/deep/file"} {
			text, err := os.ReadFile(name)
			say(name, "<"+string(text)+">", err)
		}
		return
	}
	create := func(name string, flags int) *os.File {
		return must(os.OpenFile(name, os.O_CREATE|os.O_WRONLY|flags, 0o644))
	}
	sync := func(directory string) { check(must(os.Open(directory)).Sync()) }
	check(os.Mkdir("/a", 0o755))
	check(os.Mkdir("/b", 0o755))
	sync("/")
	synchronous, plain := create("/a/sync", os.O_SYNC), create("/a/plain", 0)
	raw := must(syscall.Open("/a/raw", os.O_CREATE|os.O_WRONLY|os.O_SYNC, 0o644))
	sync("/a")
	must(synchronous.WriteString("kept"))
	must(syscall.Write(raw, []byte("kept")))
	must(plain.WriteString("lost"))
	check(os.Mkdir("/b/below", 0o755))
	for _, name := range []string{"/a/unnamed", "/b/named", "/b/below/file"} {
		must(create(name, os.O_SYNC).WriteString("kept"))
	}
	sync("/b")
	check(os.MkdirAll("/c/deep", 0o755))
	must(create("/c/deep/file", os.O_SYNC).WriteString("kept"))
	sync("/c/deep")
}
