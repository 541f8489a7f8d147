package main

import (
	"fmt"
	"io"
	"net"
	"os"
	"syscall"
	"time"
	"unsafe"
)

func init() {
	modes["advice"], modes["times"], modes["options"], modes["lacks"] = useAdvice, useTimes, useOptions, askForMissingEffects
	modes["chmod"], modes["linger"], modes["late-reader"] = useChmod, closeAndLinger, readLate
	modes["marks"] = func() {
		useMarks("127.0.0.1", syscall.IPPROTO_IP, syscall.IP_TOS, syscall.IP_TTL, syscall.IP_RECVTOS, syscall.IP_RECVTTL)
	}
	modes["marks6"] = func() {
		useMarks("::1", syscall.IPPROTO_IPV6, syscall.IPV6_TCLASS, syscall.IPV6_UNICAST_HOPS, syscall.IPV6_RECVTCLASS, syscall.IPV6_RECVHOPLIMIT)
	}
}

func useAdvice() {
	f := must(os.Create("mapped"))
	must(f.WriteAt([]byte("f"), page))
	for _, b := range [][]byte{
		mapPages(-1, 2, 0, syscall.MAP_PRIVATE|syscall.MAP_ANON), mapPages(-1, 2, 0, syscall.MAP_SHARED|syscall.MAP_ANON),
		mapPages(int(f.Fd()), 2, 0, syscall.MAP_PRIVATE), mapPages(int(f.Fd()), 2, 0, syscall.MAP_SHARED),
	} {
		for _, advice := range []int{syscall.MADV_RANDOM, syscall.MADV_WILLNEED, syscall.MADV_DONTFORK, syscall.MADV_DONTNEED, 7, -1} {
			b[0], b[page] = 'a', 'b'
			fmt.Println(advice, syscall.Madvise(b[page:], advice), syscall.Madvise(b[1:], advice))
			firsts(b)
		}
	}
}

// mask calls rt_sigprocmask as the package unix does.
func mask(how uintptr, set uint64) (old uint64, errno syscall.Errno) {
	old = 1
	_, _, errno = syscall.RawSyscall6(syscall.SYS_RT_SIGPROCMASK, how, uintptr(unsafe.Pointer(&set)), uintptr(unsafe.Pointer(&old)), 8, 0, 0)
	return old, errno
}

// askForMissingEffects has calls that succeed on Linux.
func askForMissingEffects() {
	const block, unblock, user1, sendMore = 0, 1, 1 << (syscall.SIGUSR1 - 1), 0x8000
	want(syscall.Madvise(mapPages(-1, 1, 0, syscall.MAP_SHARED|syscall.MAP_ANON), syscall.MADV_REMOVE), error(syscall.EINVAL))
	want(fmt.Sprint(mask(block, user1)), fmt.Sprint(1, syscall.ENOSYS))
	want(fmt.Sprint(mask(unblock, user1)), fmt.Sprint(0, syscall.Errno(0)))
	_, errno := ask(syscall.SYS_RT_SIGACTION, int(syscall.SIGUSR1), words(1, 0, 0, 0), 0, 8)
	want(errno, syscall.ENOSYS)
	udp := must(syscall.Socket(syscall.AF_INET, syscall.SOCK_DGRAM, 0))
	want(syscall.Sendto(udp, []byte("a"), sendMore, &syscall.SockaddrInet4{Port: 9, Addr: [4]byte{127, 0, 0, 1}}), error(syscall.EOPNOTSUPP))
	want(syscall.Fchmod(must(syscall.Open("/dev/null", syscall.O_RDONLY, 0)), 0o600), error(syscall.EPERM))
	check(syscall.Setrlimit(syscall.RLIMIT_STACK, &syscall.Rlimit{Cur: 1 << 20, Max: 1 << 20}))
}

func useChmod() {
	var pipe [2]int
	check(syscall.Pipe(pipe[:]))
	socket := must(syscall.Socket(syscall.AF_UNIX, syscall.SOCK_STREAM, 0))
	showModes := func() {
		for _, fd := range []int{pipe[0], pipe[1], socket, syscall.Stdout} {
			var s syscall.Stat_t
			fmt.Println(syscall.Fstat(fd, &s), s.Mode)
		}
	}
	showModes()
	check(syscall.Fchmod(pipe[1], 0o640))
	check(syscall.Fchmod(socket, 0o600))
	check(os.Stdout.Chmod(0o644))
	showModes()
	check(syscall.Bind(socket, &syscall.SockaddrUnix{Name: "private"}))
	fmt.Println(must(os.Stat("private")).Mode())
}

// readLate lets each connection wait for three seconds.
func readLate() {
	listener := must(net.Listen("tcp", ":7"))
	for {
		c := must(listener.Accept())
		time.AfterFunc(3*time.Second, func() { io.Copy(io.Discard, c) })
	}
}

// closeAndLinger sends more than the peer's buffer takes, and prints how long close waits.
func closeAndLinger() {
	for _, seconds := range []int{-1, 1, 10} {
		c := must(net.Dial("tcp", "n1:7")).(*net.TCPConn)
		check(c.SetLinger(seconds))
		must(c.Write(make([]byte, 1<<20)))
		start := time.Now()
		fmt.Println(c.Close(), time.Since(start).Round(time.Second))
	}
}

func useTimes() {
	check(os.WriteFile("a", nil, 0o600))
	show := func() {
		s := must(os.Stat("a")).Sys().(*syscall.Stat_t)
		fmt.Println(s.Atim, min(s.Mtim.Sec, 100), s.Ctim != s.Mtim)
	}
	check(os.Chtimes("a", time.Unix(10, 1), time.Unix(20, 2)))
	show()
	check(os.Chtimes("a", time.Unix(30, 3), time.Time{}))
	show()
	check(os.Chtimes("a", time.Time{}, time.Unix(40, 4)))
	show()
	check(os.Chtimes("a", time.Time{}, time.Time{}))
	show()
	fmt.Println(syscall.UtimesNano("a", []syscall.Timespec{{Nsec: 1e9}, {}}))
	check(syscall.Utimes("a", []syscall.Timeval{{Sec: 50, Usec: 5}, {Sec: 60}}))
	show()
	check(syscall.Utime("a", &syscall.Utimbuf{Actime: 70, Modtime: 80}))
	show()
}

func useOptions() {
	const latePort = 24
	loopback := [4]byte{127, 0, 0, 1}
	portOf := func(fd int) int { return must(syscall.Getsockname(fd)).(*syscall.SockaddrInet4).Port }
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	for _, isOn := range []int{0, 1} {
		tcp := must(syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0))
		check(syscall.SetsockoptInt(tcp, syscall.IPPROTO_IP, latePort, isOn))
		fmt.Println(syscall.Bind(tcp, &syscall.SockaddrInet4{Addr: loopback}), portOf(tcp) != 0)
		fmt.Println(syscall.Connect(tcp, &syscall.SockaddrInet4{Addr: loopback, Port: listener.Addr().(*net.TCPAddr).Port}), portOf(tcp) != 0)

		udp, deaf := must(syscall.Socket(syscall.AF_INET, syscall.SOCK_DGRAM, 0)), must(net.ListenPacket("udp", "127.0.0.1:0"))
		own := deaf.LocalAddr().(*net.UDPAddr)
		check(deaf.Close())
		check(syscall.SetsockoptInt(udp, syscall.IPPROTO_IP, syscall.IP_RECVERR, isOn))
		check(syscall.Sendto(udp, nil, 0, &syscall.SockaddrInet4{Addr: loopback, Port: own.Port}))
		time.Sleep(10 * time.Millisecond)
		fmt.Println(syscall.GetsockoptInt(udp, syscall.SOL_SOCKET, syscall.SO_ERROR))
	}
}

// useMarks takes the options that set the class and the hop limit of a datagram, and those that report them.
func useMarks(host string, level, class, hops int, reports ...int) {
	k := must(net.ListenUDP("udp", &net.UDPAddr{IP: net.ParseIP(host)}))
	set := func(option, value int) {
		check(must(k.SyscallConn()).Control(func(fd uintptr) { check(syscall.SetsockoptInt(int(fd), level, option, value)) }))
	}
	exchange := func(control []byte) {
		fmt.Println(k.WriteMsgUDP([]byte("a"), control, k.LocalAddr().(*net.UDPAddr)))
		room := make([]byte, 100)
		_, n, _, _, err := k.ReadMsgUDP(make([]byte, 1), room)
		fmt.Println(room[:n], err)
	}
	set(hops, 9)
	for _, option := range reports {
		set(option, 1)
		exchange(nil)
	}
	set(class, 0x10)
	set(hops, 200)
	exchange(nil)
	exchange(words(20, int64(level)|int64(class)<<32, 2))
}
