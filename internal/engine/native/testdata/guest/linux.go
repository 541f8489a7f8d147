package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"runtime"
	"syscall"
	"time"
	"unsafe"
)

func address(p *byte) uintptr { return uintptr(unsafe.Pointer(p)) }

// meanwhile checks that a call takes time, and that other goroutines run during it.
func meanwhile(other func(), call func()) {
	ran := false
	go func() {
		time.Sleep(100 * time.Microsecond)
		runtime.GC()
		ran = true
		other()
	}()
	call()
	want(ran, true)
}

func useFiles() {
	check(os.MkdirAll("a/b", 0o755))
	check(os.Chdir("a"))
	want(must(os.Getwd()), "/data/a")
	big := bytes.Repeat([]byte("0123456789"), 300_000)
	check(os.WriteFile("b/one", big, 0o600))
	check(os.Rename("b/one", "two"))
	check(os.Symlink("two", "soft"))
	check(os.Link("two", "hard"))
	want(must(os.Readlink("soft")), "two")
	want(bytes.Equal(must(os.ReadFile("soft")), big), true)
	want(fmt.Sprint(must(os.ReadDir("."))), "[d b/ - hard L soft - two]")
	check(os.Truncate("hard", 10))
	check(os.Chtimes("hard", time.Time{}, time.Unix(77, 5)))
	check(os.Chmod("hard", 0o640))
	info := must(os.Stat("two"))
	want(fmt.Sprint(info.Size(), info.Mode(), info.ModTime().UnixNano()), "10 -rw-r----- 77000000005")

	f, g := must(os.OpenFile("two", os.O_RDWR, 0)), must(os.OpenFile("two", os.O_RDWR|os.O_SYNC, 0))
	fd, gd := int(f.Fd()), int(g.Fd())
	meanwhile(func() {}, func() { check(f.Sync()) })
	meanwhile(func() {}, func() { want(must(g.WriteString("ab")), 2) })
	_, _, errno := syscall.RawSyscall(syscall.SYS_FSYNC, f.Fd(), 0, 0) // the whole process waits
	want(errno, 0)
	check(syscall.Flock(fd, syscall.LOCK_EX))
	want(syscall.Flock(gd, syscall.LOCK_EX|syscall.LOCK_NB), error(syscall.EAGAIN))
	meanwhile(func() { check(syscall.Flock(fd, syscall.LOCK_UN)) }, func() { check(syscall.Flock(gd, syscall.LOCK_EX)) })
	const get, set, wait = 36, 37, 38 // F_OFD_*
	check(syscall.FcntlFlock(f.Fd(), set, &syscall.Flock_t{Type: syscall.F_WRLCK, Start: 3, Len: 4}))
	lock := syscall.Flock_t{Type: syscall.F_RDLCK}
	check(syscall.FcntlFlock(g.Fd(), get, &lock))
	want(lock, syscall.Flock_t{Type: syscall.F_WRLCK, Start: 3, Len: 4, Pid: -1})
	meanwhile(func() { f.Close() }, func() { check(syscall.FcntlFlock(g.Fd(), wait, &syscall.Flock_t{Type: syscall.F_WRLCK})) })

	view := must(syscall.Mmap(gd, 0, 10<<30, syscall.PROT_READ, syscall.MAP_SHARED))
	must(g.WriteAt([]byte("far"), 9000))
	want(string(view[:4])+string(view[9000:9003]), "ab23far")
	edit := must(syscall.Mmap(gd, 8192, 4096, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED))
	edit[9000-8192] = 'c'
	want(string(view[9000:9003])+string(must(os.ReadFile("two"))[9000:]), "carcar")
	check(errors.Join(g.Truncate(1), g.Truncate(4), syscall.Munmap(edit)))
	want(string(view[:4]), "a\x00\x00\x00")
	check(syscall.Munmap(view))

	copied := must(os.Create("copy"))
	want(must(io.Copy(copied, must(os.Open("two")))), 4)
	check(os.RemoveAll("/data/a"))
}

// store leaves a change in a mapping.
func store() {
	f := must(os.Create("mapped"))
	check(f.Truncate(4))
	copy(must(syscall.Mmap(int(f.Fd()), 0, 4, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)), "kept")
	time.Sleep(time.Hour)
}

func useDescriptors() {
	r, w, err := os.Pipe()
	check(err)
	go func() {
		must(w.Write(make([]byte, 1<<20)))
		w.Close()
	}()
	want(len(must(io.ReadAll(r))), 1<<20)

	var pipe [2]int
	var onStack [8]byte
	check(syscall.Pipe(pipe[:]))
	twin := must(syscall.Dup(pipe[1]))
	check(syscall.Close(pipe[1]))
	meanwhile(func() { must(syscall.Write(twin, []byte("x"))) }, func() { want(string(onStack[:must(syscall.Read(pipe[0], onStack[:]))]), "x") })
	meanwhile(func() {}, func() { check(syscall.Nanosleep(&syscall.Timespec{Nsec: 1e6}, nil)) })

	set, events := must(syscall.EpollCreate1(0)), make([]syscall.EpollEvent, 4)
	counter, _, _ := syscall.Syscall(syscall.SYS_EVENTFD2, 0, 0, 0)
	check(syscall.EpollCtl(set, syscall.EPOLL_CTL_ADD, int(counter), &syscall.EpollEvent{Events: syscall.EPOLLIN, Fd: 7}))
	meanwhile(func() {}, func() { want(must(syscall.EpollWait(set, events, 5)), 0) })
	meanwhile(func() { must(syscall.Write(int(counter), []byte{2, 7: 0})) }, func() { want(must(syscall.EpollWait(set, events, 50)), 1) })
	want(events[0], syscall.EpollEvent{Events: syscall.EPOLLIN, Fd: 7})
	must(syscall.Read(int(counter), onStack[:]))
	want(onStack, [8]byte{2})

	udp := must(net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 53}))
	to := udp.LocalAddr().(*net.UDPAddr)
	must(udp.WriteToUDP([]byte("one"), to))
	udp.WriteMsgUDP([]byte("too long for it"), nil, to)
	n, from, err := udp.ReadFromUDP(onStack[:])
	want(fmt.Sprintln(string(onStack[:n]), from, err), "one 127.0.0.1:53 <nil>\n")
	n, _, flags, from, err := udp.ReadMsgUDP(onStack[:], nil)
	want(fmt.Sprintln(string(onStack[:n]), flags, from, err), "too long 32 127.0.0.1:53 <nil>\n")

	for _, a := range [][2]string{{"tcp", "localhost:80"}, {"unix", "@name"}} {
		l := must(net.Listen(a[0], a[1]))
		go func() {
			c := must(l.Accept())
			must(io.Copy(c, c))
			c.Close()
		}()
		c := must(net.Dial(a[0], a[1]))
		go func() {
			must((&net.Buffers{make([]byte, 5<<20), []byte("end")}).WriteTo(c))
			check(c.(interface{ CloseWrite() error }).CloseWrite())
		}()
		want(string(must(io.ReadAll(c))[5<<20:]), "end")
	}

	l := must(net.Listen("tcp", ":81"))
	blocking := must(syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0))
	check(syscall.Connect(blocking, &syscall.SockaddrInet4{Port: 81, Addr: [4]byte{127, 0, 0, 1}}))
	must(l.Accept()).Close()
	want(must(syscall.Read(blocking, onStack[:])), 0)
}

func useMachine() {
	var limit syscall.Rlimit
	var space syscall.Statfs_t
	check(errors.Join(syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit), syscall.Statfs(".", &space)))
	check(os.WriteFile(os.DevNull, []byte("lost"), 0))
	var random [16]byte
	must(io.ReadFull(must(os.Open("/dev/urandom")), random[:]))
	want(random != [16]byte{} && space.Bavail > 0, true)
	var info syscall.Sysinfo_t
	var now syscall.Timeval
	check(errors.Join(syscall.Sysinfo(&info), syscall.Gettimeofday(&now)))
	want(now.Sec, time.Now().Unix())
	want(bytes.HasPrefix(must(os.ReadFile("/proc/meminfo")), fmt.Append(nil, "MemTotal: ", info.Totalram*uint64(info.Unit)>>10, " kB")), true)
	want(len(bytes.Fields(must(os.ReadFile(fmt.Sprintf("/proc/%d/stat", os.Getpid()))))), 52)
	fmt.Println(must(os.Hostname()), os.Getuid(), os.Getpid(), runtime.NumCPU(), limit.Cur, must(os.Executable()), os.Environ())
	fmt.Fprintln(must(os.OpenFile("/dev/stderr", os.O_WRONLY, 0)), must(net.InterfaceAddrs()), must(net.InterfaceByName("eth0")).MTU)
}

// showID prints the id of the process, and whether the first process of the machine still runs.
func showID() {
	id := os.Getpid()
	check(errors.Join(syscall.Kill(id, 0), syscall.Setgid(0), syscall.Setuid(0)))
	want(syscall.Setuid(1), error(syscall.EPERM))
	want(must(syscall.Setsid()), id)
	want(string(bytes.Fields(must(os.ReadFile(fmt.Sprintf("/proc/%d/stat", id))))[0]), fmt.Sprint(id))
	fmt.Println(id, syscall.Kill(100, 0))
}
