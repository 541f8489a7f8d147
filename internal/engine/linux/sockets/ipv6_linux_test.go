//go:build amd64 || arm64

package sockets

import (
	"fmt"
	"net/netip"
	"testing"

	sys "golang.org/x/sys/unix"

	"raftsim/internal/dev/testlevel"
)

func at6(address string) Address { return Address{Family: AF_INET6, IP: at(address).IP} }

// hasIPv6 reports whether the real machine has ::1.
func hasIPv6() bool {
	o, err := realKernel{}.socket(AF_INET6, SOCK_STREAM)
	if err != 0 {
		return false
	}
	defer o.Close()
	return o.Bind(at6("[::1]:0")) == 0
}

type binding struct {
	address  Address
	onlyIPv6 int32
}

// open returns a TCP socket. A real one gets only packets of its own machine.
func (b binding) open(k kernel) object {
	o, _ := k.socket(b.address.Family, SOCK_STREAM)
	o.SetOption(levelSocket, sys.SO_BINDTODEVICE, []byte("lo"))
	o.SetOption(levelSocket, sys.SO_REUSEADDR, integers(1))
	o.SetOption(levelIPv6, ipv6Only, integers(b.onlyIPv6))
	return o
}

func (b binding) atPortOf(o object) Address {
	return Address{Family: b.address.Family, IP: netip.AddrPortFrom(b.address.IP.Addr(), o.Local().IP.Port())}
}

// Each kind of listener meets each other address, in a bind and in a dial. One socket holds the port for all addresses.
func TestDualStackAgreesWithLinux(t *testing.T) {
	if !hasIPv6() {
		testlevel.Lacks(t, "this machine has no ::1")
	}
	all := []binding{
		{at6("[::]:0"), 0}, {at6("[::]:0"), 1}, {at6("[::1]:0"), 0}, {at6("127.0.0.1:0"), 0}, {at6("127.0.0.1:0"), 1},
		{at("0.0.0.0:0"), 0}, {anyPort, 0},
	}
	meet := func(k kernel, first, second binding) string {
		holder, listener, rival, dialler := all[0].open(k), first.open(k), second.open(k), second.open(k)
		for _, o := range []object{holder, dialler, listener, rival} {
			defer o.Close()
		}
		if err := holder.Bind(all[0].address); err != 0 {
			t.Fatal(err)
		}
		if err := listener.Bind(first.atPortOf(holder)); err != 0 {
			return fmt.Sprint(err)
		}
		text := fmt.Sprintln(listener.Listen(1), listener.SetOption(levelIPv6, ipv6Only, integers(1)))
		text += fmt.Sprintln(rival.Bind(second.atPortOf(holder)), dialler.Connect(second.atPortOf(holder)))
		await(dialler, sys.POLLOUT)
		if !hasPeer(dialler) {
			return text
		}
		await(listener, sys.POLLIN)
		accepted, from, _ := listener.accept()
		defer accepted.Close()
		return text + fmt.Sprintln(from.Family, from.IP.Addr(), accepted.Local().IP.Addr())
	}
	for _, first := range all {
		for _, second := range all {
			if got, want := meet(newSimulated(t), first, second), meet(realKernel{}, first, second); got != want {
				t.Errorf("%v and %v: got %q, Linux has %q", first, second, got, want)
			}
		}
	}
}

// await returns when a real socket has an event. A simulated one has it at once.
func await(o object, event int16) {
	for d, waits := o.(descriptor); waits; {
		_, err := sys.Poll([]sys.PollFd{{Fd: int32(d), Events: event}}, -1)
		waits = err == sys.EINTR
	}
}
