//go:build amd64 || arm64

package sockets

import (
	"net/netip"
	"os"
	"unsafe"

	sys "golang.org/x/sys/unix"

	"raftsim/internal/engine/linux"
)

// kernel is Linux or the simulator.
type kernel interface {
	socket(family, kind int) (object, linux.Errno)
	pair(kind int) (a, b object)
	pipe() (read, write object)
	unlink(path string)
}

// object is a socket or an end of a pipe. Pipes only have the methods of linux.Pollable.
type object interface {
	Read([]byte) (int, linux.Errno)
	Write([]byte) (int, linux.Errno)
	Ready() (read, write bool)
	Close()
	Bind(Address) linux.Errno
	Listen(backlog int) linux.Errno
	accept() (object, Address, linux.Errno)
	Connect(Address) linux.Errno
	Shutdown(how int) linux.Errno
	Local() Address
	Peer() (Address, linux.Errno)
	SendTo([]byte, Address) (int, linux.Errno)
	ReceiveFrom(p []byte, flags int) (int, Address, bool, linux.Errno)
	SetOption(level, name int, value []byte) linux.Errno
	Option(level, name int, value []byte) (int, linux.Errno)
}

type simulated struct {
	*Stack
	files *fileNames
}

func newSimulated(t failer) simulated {
	s := simulated{calm(t).n1, new(fileNames)}
	s.UseNames(s.files)
	s.ActFor(Credentials{PID: uint32(os.Getpid()), User: linux.User(os.Geteuid())})
	return s
}

type simulatedSocket struct{ *Socket }

// simulatedPipe has the methods of its end, because those of sockets are embedded more deeply.
type simulatedPipe struct {
	linux.Pollable
	simulatedSocket
}

func (s simulated) socket(family, kind int) (object, linux.Errno) {
	k, err := s.Socket(family, kind, 0)
	return simulatedSocket{k}, err
}

func (s simulated) pair(kind int) (object, object) {
	a, b, _ := s.Pair(AF_UNIX, kind, 0)
	return simulatedSocket{a}, simulatedSocket{b}
}

func (s simulated) pipe() (object, object) {
	r, w := s.Pipe()
	return simulatedPipe{Pollable: r}, simulatedPipe{Pollable: w}
}

func (s simulated) unlink(path string) { delete(s.files.inodes, path) }

func (k simulatedSocket) accept() (object, Address, linux.Errno) {
	accepted, err := k.Accept()
	if err != 0 {
		return nil, Address{}, err
	}
	return simulatedSocket{accepted}, accepted.Accepted(), 0
}

type realKernel struct{}

// descriptor is an object of Linux. Addresses reach it through Address.Append and ParseAddress.
type descriptor int

const realFlags = sys.SOCK_NONBLOCK | sys.SOCK_CLOEXEC

func errno(err error) linux.Errno {
	if err == nil {
		return 0
	}
	return linux.Errno(err.(sys.Errno))
}

func (realKernel) socket(family, kind int) (object, linux.Errno) {
	fd, err := sys.Socket(family, kind|realFlags, 0)
	return descriptor(fd), errno(err)
}

func (realKernel) pair(kind int) (object, object) {
	fds, err := sys.Socketpair(AF_UNIX, kind|realFlags, 0)
	if err != nil {
		panic(err)
	}
	return descriptor(fds[0]), descriptor(fds[1])
}

func (realKernel) pipe() (object, object) {
	var fds [2]int
	if err := sys.Pipe2(fds[:], realFlags); err != nil {
		panic(err)
	}
	return descriptor(fds[0]), descriptor(fds[1])
}

func (realKernel) unlink(path string) { os.Remove(path) }

func (d descriptor) Read(p []byte) (int, linux.Errno) {
	n, err := sys.Read(int(d), p)
	return max(n, 0), errno(err)
}

func (d descriptor) Write(p []byte) (int, linux.Errno) {
	n, err := sys.Write(int(d), p)
	return max(n, 0), errno(err)
}

func (d descriptor) Ready() (read, write bool) {
	fds := []sys.PollFd{{Fd: int32(d), Events: sys.POLLIN | sys.POLLOUT}}
	sys.Poll(fds, 0)
	const over = sys.POLLHUP | sys.POLLERR
	return fds[0].Revents&(sys.POLLIN|over) != 0, fds[0].Revents&(sys.POLLOUT|over) != 0
}

func (d descriptor) Close()                         { sys.Close(int(d)) }
func (d descriptor) Listen(backlog int) linux.Errno { return errno(sys.Listen(int(d), backlog)) }
func (d descriptor) Shutdown(how int) linux.Errno   { return errno(sys.Shutdown(int(d), how)) }
func (d descriptor) Bind(a Address) linux.Errno     { return d.give(sys.SYS_BIND, a) }
func (d descriptor) Connect(a Address) linux.Errno  { return d.give(sys.SYS_CONNECT, a) }

// give makes a call that takes an address.
func (d descriptor) give(call uintptr, a Address) linux.Errno {
	raw := a.Append(nil)
	_, _, err := sys.Syscall(call, uintptr(d), uintptr(unsafe.Pointer(&raw[0])), uintptr(len(raw)))
	return linux.Errno(err)
}

// ask makes a call that returns an address.
func (d descriptor) ask(call uintptr) (int, Address, linux.Errno) {
	var raw [unixSize]byte
	size := uint32(len(raw))
	n, _, err := sys.Syscall6(call, uintptr(d), uintptr(unsafe.Pointer(&raw)), uintptr(unsafe.Pointer(&size)), realFlags, 0, 0)
	if err != 0 {
		return 0, Address{}, linux.Errno(err)
	}
	a, wrong := ParseAddress(raw[:size])
	return int(n), a, wrong
}

func (d descriptor) accept() (object, Address, linux.Errno) {
	fd, a, err := d.ask(sys.SYS_ACCEPT4)
	return descriptor(fd), a, err
}

func (d descriptor) Local() Address {
	_, a, _ := d.ask(sys.SYS_GETSOCKNAME)
	return a
}

func (d descriptor) Peer() (Address, linux.Errno) {
	_, a, err := d.ask(sys.SYS_GETPEERNAME)
	return a, err
}

func (d descriptor) SendTo(p []byte, to Address) (int, linux.Errno) {
	var a sys.Sockaddr = &sys.SockaddrUnix{Name: to.Path}
	if to.Family == AF_INET {
		a = &sys.SockaddrInet4{Addr: to.IP.Addr().As4(), Port: int(to.IP.Port())}
	} else if to.Family == AF_INET6 {
		a = &sys.SockaddrInet6{Addr: to.IP.Addr().As16(), Port: int(to.IP.Port())}
	}
	n, err := sys.SendmsgN(int(d), p, nil, a, 0)
	return n, errno(err)
}

func (d descriptor) ReceiveFrom(p []byte, flags int) (int, Address, bool, linux.Errno) {
	n, _, result, from, err := sys.Recvmsg(int(d), p, nil, flags)
	var a Address
	switch from := from.(type) {
	case *sys.SockaddrInet4:
		a = inet(netip.AddrPortFrom(netip.AddrFrom4(from.Addr), uint16(from.Port)))
	case *sys.SockaddrInet6:
		a = Address{Family: AF_INET6, IP: netip.AddrPortFrom(netip.AddrFrom16(from.Addr).Unmap(), uint16(from.Port))}
	case *sys.SockaddrUnix:
		a = Address{Family: AF_UNIX, Path: from.Name}
	}
	return max(n, 0), a, result&MSG_TRUNC != 0, errno(err)
}

func (d descriptor) SetOption(level, name int, value []byte) linux.Errno {
	return errno(sys.SetsockoptString(int(d), level, name, string(value)))
}

func (d descriptor) Option(level, name int, value []byte) (int, linux.Errno) {
	size := uint32(len(value))
	_, _, err := sys.Syscall6(sys.SYS_GETSOCKOPT, uintptr(d), uintptr(level), uintptr(name), uintptr(unsafe.Pointer(&value[0])), uintptr(unsafe.Pointer(&size)), 0)
	if err != 0 {
		return 0, linux.Errno(err)
	}
	return int(size), 0
}
