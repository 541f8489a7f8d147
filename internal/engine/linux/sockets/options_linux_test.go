//go:build amd64 || arm64

package sockets

import (
	"bytes"
	"testing"

	sys "golang.org/x/sys/unix"

	"raftsim/internal/engine/linux"
)

// On Linux, some of these options change later calls. So each value gets a new socket, which sends nothing.
func TestTuningOptionsAgreeWithLinux(t *testing.T) {
	for _, c := range []struct {
		level, name int
		values      []int32
	}{
		{levelSocket, sys.SO_PRIORITY, []int32{0, 6}},
		{levelSocket, sys.SO_MARK, []int32{7, -1}},
		{levelTCP, sys.TCP_CORK, []int32{0, 1, 5}},
		{levelTCP, sys.TCP_DEFER_ACCEPT, []int32{0, 1}},
		{levelTCP, sys.TCP_QUICKACK, []int32{0, 1}},
		{levelTCP, sys.TCP_FASTOPEN, []int32{-1, 0, 100}},
		{levelTCP, sys.TCP_NOTSENT_LOWAT, []int32{0, 16384}},
		{levelIP, sys.IP_PKTINFO, []int32{0, 1, 2}},
		{levelIP, sys.IP_MTU_DISCOVER, []int32{-1, 0, 3, 5, 6}},
		{levelIP, sys.IP_RECVERR, []int32{0, 1}},
		{levelIP, sys.IP_RECVTTL, []int32{0, 1}},
		{levelIP, sys.IP_RECVTOS, []int32{0, 1}},
		{levelIP, sys.IP_BIND_ADDRESS_NO_PORT, []int32{0, 1}},
		{levelIP, sys.IP_FREEBIND, []int32{0, 1, 2}},
		{levelIP, sys.IP_TRANSPARENT, []int32{0, 1}},
		{levelSocket, sys.SO_BUSY_POLL, []int32{0, 50}},
		{levelTCP, sys.TCP_LINGER2, []int32{-1, 30}},
		{levelTCP, sys.TCP_WINDOW_CLAMP, []int32{0, 65535}},
		{levelTCP, sys.TCP_THIN_LINEAR_TIMEOUTS, []int32{0, 1}},
		{levelTCP, sys.TCP_FASTOPEN_CONNECT, []int32{0, 1}},
	} {
		for _, kind := range []int{SOCK_STREAM, SOCK_DGRAM} {
			for _, value := range c.values {
				try := func(k kernel) (set, get linux.Errno, got [4]byte) {
					o, _ := k.socket(AF_INET, kind)
					defer o.Close()
					set = o.SetOption(c.level, c.name, integers(value))
					_, get = o.Option(c.level, c.name, got[:])
					return set, get, got
				}
				set, get, got := try(newSimulated(t))
				wantSet, wantGet, want := try(realKernel{})
				if wantSet == linux.EPERM { // the simulated process is root, and this one is not
					wantSet, want = 0, [4]byte(integers(value))
				}
				if set != wantSet || get != wantGet || got != want {
					t.Errorf("kind %d, option %d of level %d, value %d: got %d %d %v, Linux has %d %d %v",
						kind, c.name, c.level, value, set, get, got, wantSet, wantGet, want)
				}
			}
		}
	}
}

func TestRootMayForceALargeBuffer(t *testing.T) {
	for force, name := range map[int]int{sys.SO_SNDBUFFORCE: sys.SO_SNDBUF, sys.SO_RCVBUFFORCE: sys.SO_RCVBUF} {
		for _, k := range []kernel{newSimulated(t), realKernel{}} {
			o, _ := k.socket(AF_INET, SOCK_DGRAM)
			defer o.Close()
			got := make([]byte, 4)
			err := o.SetOption(levelSocket, force, integers(7<<20))
			if o.Option(levelSocket, name, got); err != linux.EPERM && !bytes.Equal(got, integers(14<<20)) {
				t.Errorf("%T, option %d: got %v and the error %d, want twice the size", k, force, got, err)
			}
		}
	}
}

func TestStateInTCPInfoAgreesWithLinux(t *testing.T) {
	states := func(k kernel) (all []byte) {
		note := func(o object) {
			info := make([]byte, 104)
			if n, err := o.Option(levelTCP, sys.TCP_INFO, info); n != len(info) || err != 0 {
				t.Fatalf("%T: got %d bytes and the error %d", k, n, err)
			}
			all = append(all, info[0])
		}
		listener, _ := k.socket(AF_INET, SOCK_STREAM)
		defer listener.Close()
		note(listener)
		listener.Bind(anyPort)
		listener.Listen(1)
		note(listener)
		dialler, _ := k.socket(AF_INET, SOCK_STREAM)
		defer dialler.Close()
		dialler.Connect(listener.Local())
		await(dialler, sys.POLLOUT)
		note(dialler)
		return all
	}
	if got, want := states(newSimulated(t)), states(realKernel{}); !bytes.Equal(got, want) {
		t.Errorf("got %v, Linux has %v", got, want)
	}
}
