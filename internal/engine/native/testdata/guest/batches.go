package main

import (
	"fmt"
	"net"
	"os"
	"slices"
	"syscall"
	"unsafe"
)

func init() { modes["listings"], modes["batches"] = useListings, useBatches }

func useListings() {
	has := func(folder, name string) {
		entries := must(os.ReadDir(folder))
		i := slices.IndexFunc(entries, func(e os.DirEntry) bool { return e.Name() == name })
		fmt.Println(folder, i >= 0 && entries[i].Type() == must(entries[i].Info()).Mode().Type())
	}
	has("/proc", fmt.Sprint(os.Getpid()))
	has("/proc", "self")
	has("/proc/self", "status")
	has("/proc/self/task", "none")
	has("/sys/devices/system/cpu", "cpu0")
	for range 500 { // more than one call can list
		must(syscall.Dup(0))
	}
	has("/proc/self/fd", "499")
	fmt.Println(len(must(os.ReadDir("/proc/self/fd"))) / 100)
}

// useBatches sends a datagram with a control message on loopback, as QUIC does.
func useBatches() {
	c := must(net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)}))
	sender := must(net.DialUDP("udp4", nil, c.LocalAddr().(*net.UDPAddr)))
	typeOfService := []byte{20, 12: syscall.IP_TOS, 16: 2, 23: 0}
	fmt.Println(sender.WriteMsgUDP([]byte("first"), typeOfService, nil))
	batch := func(c *net.UDPConn, call uintptr, b []byte) {
		part := syscall.Iovec{Base: &b[0], Len: uint64(len(b))}
		message := struct {
			syscall.Msghdr
			length uint32
		}{Msghdr: syscall.Msghdr{Iov: &part, Iovlen: 1}}
		try := func(fd uintptr) bool {
			n, _, errno := syscall.Syscall6(call, fd, uintptr(unsafe.Pointer(&message)), 1, 0, 0, 0)
			if errno != syscall.EAGAIN {
				fmt.Println(n, errno, string(b[:message.length]))
			}
			return errno != syscall.EAGAIN
		}
		check(must(c.SyscallConn()).Read(try))
	}
	batch(sender, sendmmsg, []byte("second"))
	batch(c, recvmmsg, make([]byte, 9))
	batch(c, recvmmsg, make([]byte, 9))
	fmt.Println(sender.Close(), c.Close())
}
