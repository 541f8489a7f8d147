//go:build amd64 || arm64

package sockets

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	sys "golang.org/x/sys/unix"
	"pgregory.net/rapid"

	"raftsim/internal/dev/fixedseed"
	"raftsim/internal/dev/testlevel"
	"raftsim/internal/engine/linux"
)

// TestCallsAgreeWithLinux runs drawn sequences of calls on Linux and in the simulator.
//
// It only ever addresses ports of 127.0.0.1 and ::1 that it holds. Two TCP sockets with SO_REUSEADDR hold the ports at
// which the others listen, and UDP sockets stay open until the sequence ends.
//
// Linux nearly always delivers a packet on loopback before the call returns, but a busy machine may be later. So a
// difference counts only if it comes again in each of several runs with pauses between the calls.
func TestCallsAgreeWithLinux(t *testing.T) {
	folder, err := os.MkdirTemp("", "s") // the path of t.TempDir may be too long for a socket
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(folder)
	sequences, calls, repeated, errors := 0, 0, 0, make(map[linux.Errno]int)
	hosts := []Address{anyPort}
	if hasIPv6() {
		hosts = append(hosts, at6("[::1]:0"), at6("127.0.0.1:0"))
	}
	fixedseed.Check(t, testlevel.Size(1500, 10_000), func(t *rapid.T) {
		theme := rapid.SampledFrom([]string{"tcp", "tcp", "tcp", "udp", "unix", "unixpacket", "unixgram", "pipe"}).Draw(t, "theme")
		steps := rapid.SliceOfN(drawStep(theme), 25, 70).Draw(t, "steps")
		host := rapid.SampledFrom(hosts).Draw(t, "host")
		want := play(newSimulated(t), host, folder, theme, steps, 0)
		var got *session
		for _, pause := range []time.Duration{0, 1, 2, 4, 8, 1, 0} {
			if got = play(realKernel{}, host, folder, theme, steps, pause*time.Millisecond); slices.Equal(got.lines, want.lines) {
				sequences, calls = sequences+1, calls+len(got.lines)
				for _, err := range got.errors {
					errors[err]++
				}
				return
			}
			repeated++
		}
		same := 0
		for got.lines[same] == want.lines[same] {
			same++
		}
		t.Fatalf("\n%s\nLinux:     %s\nsimulator: %s", strings.Join(got.lines[:same], "\n"), got.lines[same], want.lines[same])
	})
	t.Logf("%d sequences with %d calls agree, %d runs were repeated, errors: %v", sequences, calls, repeated, slices.Sorted(maps.Keys(errors)))
	for _, err := range []linux.Errno{
		linux.EAGAIN, linux.EPIPE, linux.ECONNRESET, linux.ECONNREFUSED, linux.EADDRINUSE, linux.EALREADY, linux.EISCONN,
		linux.ENOTCONN, linux.EINVAL, linux.ENOENT, linux.EMSGSIZE, linux.EDESTADDRREQ, linux.ENOPROTOOPT,
	} {
		if !t.Failed() && errors[err] == 0 {
			t.Errorf("no call has returned %v", sys.Errno(err))
		}
	}
}

// step is a call on one of the open objects. The numbers choose the object and the arguments.
type step struct {
	call         string
	object, a, b int
}

func drawStep(theme string) *rapid.Generator[step] {
	const unixCalls = "write read close pair dialling accept shutdown listening socket bind listen connect receive ready addresses error unlink set get"
	calls := map[string]string{
		"tcp":        "write read close connected dialling accept write read shutdown listening socket bind listen connect receive ready addresses error linger set get",
		"unix":       unixCalls,
		"unixpacket": unixCalls,
		"unixgram":   "send " + unixCalls,
		"udp":        "socket send receive write read connect taken bind listen accept shutdown ready addresses error set get",
		"pipe":       "pipe write read close ready",
	}[theme]
	return rapid.Custom(func(t *rapid.T) step {
		number := rapid.IntRange(0, 999)
		return step{rapid.SampledFrom(strings.Fields(calls)).Draw(t, "call"), number.Draw(t, "object"), number.Draw(t, "a"), number.Draw(t, "b")}
	})
}

// session is one run of a sequence.
type session struct {
	kernel       kernel
	theme        string
	host         Address // with the port 0
	family, kind int
	pause        time.Duration
	open         []object
	names        map[object]string
	places       []Address // where sockets may listen, and what they may address
	sends        int
	lines        []string
	errors       []linux.Errno
}

var anyPort = at("127.0.0.1:0")

func play(k kernel, host Address, folder, theme string, steps []step, pause time.Duration) *session {
	s := &session{kernel: k, theme: theme, host: host, family: host.Family, kind: SOCK_STREAM, pause: pause, names: make(map[object]string)}
	for i := range 2 {
		switch theme {
		case "tcp":
			holder, _ := k.socket(s.family, SOCK_STREAM)
			defer holder.Close()
			holder.SetOption(levelSocket, sys.SO_REUSEADDR, integers(1))
			if err := holder.Bind(host); err != 0 {
				panic(sys.Errno(err))
			}
			s.places = append(s.places, holder.Local())
		case "unix", "unixpacket", "unixgram":
			s.kind = map[string]int{"unix": SOCK_STREAM, "unixpacket": SOCK_SEQPACKET, "unixgram": SOCK_DGRAM}[theme]
			path := filepath.Join(folder, fmt.Sprint(i))
			defer k.unlink(path)
			s.family, s.places = AF_UNIX, append(s.places, Address{Family: AF_UNIX, Path: path})
		case "udp":
			s.kind = SOCK_DGRAM
			s.socket(false)
		}
	}
	for _, step := range steps {
		if !s.make(step) && len(s.open) > 0 {
			s.use(s.open[len(s.open)-1-step.object%len(s.open)], step)
		}
	}
	for _, o := range s.open {
		if theme == "tcp" { // so that nothing stays in TIME-WAIT
			o.SetOption(levelSocket, soLinger, integers(1, 0))
		}
		o.Close()
	}
	return s
}

func (s *session) note(o object, call string, err linux.Errno, results ...any) {
	for i, r := range results {
		if a, ok := r.(Address); ok {
			results[i] = s.name(a)
		}
	}
	s.lines, s.errors = append(s.lines, fmt.Sprintf("%s %s: %v %v", s.names[o], call, results, sys.ErrnoName(sys.Errno(err)))), append(s.errors, err)
	time.Sleep(s.pause)
}

// name returns an address without the port that a kernel has chosen.
func (s *session) name(a Address) string {
	if i := slices.Index(s.places, a); i >= 0 {
		return fmt.Sprint("place ", i)
	}
	if a.IP.Port() != 0 {
		return fmt.Sprint(a.IP.Addr(), ":ephemeral")
	}
	return fmt.Sprint(a)
}

func (s *session) add(objects ...object) {
	for _, o := range objects {
		s.open, s.names[o] = append(s.open, o), fmt.Sprint("s", len(s.lines))
		s.note(o, "is open", 0)
	}
}

func (s *session) socket(reuse bool) object {
	o, err := s.kernel.socket(s.family, s.kind)
	if err != 0 {
		panic(sys.Errno(err))
	}
	s.add(o)
	switch s.theme {
	case "udp":
		s.note(o, "bind", o.Bind(s.host))
		s.places = append(s.places, o.Local())
	case "tcp":
		o.SetOption(levelTCP, sys.TCP_NODELAY, integers(1))
		if reuse {
			s.note(o, "reuse", o.SetOption(levelSocket, sys.SO_REUSEADDR, integers(1)))
		}
	}
	return o
}

// make carries out a step that makes or removes something, and reports whether it was one.
func (s *session) make(st step) bool {
	switch st.call {
	case "socket":
		s.socket(st.a%4 != 3)
	case "pair":
		s.add(s.kernel.pair(s.kind))
	case "pipe":
		s.add(s.kernel.pipe())
	case "unlink":
		s.kernel.unlink(s.place(st).Path)
		s.note(nil, "unlink", 0, s.place(st))
	case "taken":
		o, _ := s.kernel.socket(s.family, s.kind)
		s.note(nil, "bind", o.Bind(s.place(st)), s.place(st))
		o.Close()
	case "listening":
		o := s.socket(true)
		s.use(o, step{call: "bind", a: st.a})
		s.use(o, step{call: "listen", a: st.b})
	case "dialling":
		s.use(s.socket(false), step{call: "connect", a: st.a})
	case "connected":
		s.make(step{call: "listening", a: st.a})
		l := s.open[len(s.open)-1]
		s.make(step{call: "dialling", a: st.a})
		s.use(l, step{call: "accept"})
		s.use(l, step{call: "close"})
	default:
		return false
	}
	return true
}

func (s *session) place(st step) Address { return s.places[st.a%len(s.places)] }

// settings has options with values that all versions of Linux treat alike.
var settings = []struct {
	level, name int
	values      []int32
}{
	{levelSocket, sys.SO_KEEPALIVE, []int32{0, 1, 7}},
	{levelSocket, sys.SO_BROADCAST, []int32{0, 1}},
	{levelSocket, sys.SO_SNDBUF, []int32{65536, 100_000}},
	{levelSocket, sys.SO_RCVBUF, []int32{65536, 100_000}},
	{levelSocket, sys.SO_TYPE, []int32{1}},
	{levelSocket, 9999, []int32{1}},
	{levelTCP, sys.TCP_NODELAY, []int32{1, -1}},
	{levelTCP, sys.TCP_KEEPIDLE, []int32{0, 15, 32767, 32768}},
	{levelTCP, sys.TCP_KEEPINTVL, []int32{0, 15, 32768}},
	{levelTCP, sys.TCP_KEEPCNT, []int32{0, 9, 127, 128}},
	{levelTCP, sys.TCP_SYNCNT, []int32{0, 6, 128}},
	{levelTCP, sys.TCP_USER_TIMEOUT, []int32{-1, 0, 20_000}},
	{levelIP, sys.IP_TTL, []int32{0, 1, 255, 256}},
}

// use makes a call on an object.
func (s *session) use(o object, st step) {
	size := []int{5, 1, 40, 0}[st.b%4]
	data, space := bytes.Repeat([]byte{byte('a' + len(s.lines)%26)}, size), make([]byte, size)
	if s.theme == "udp" && st.b%16 == 15 {
		data = make([]byte, largestIPv6Datagram+1)
	}
	if s.theme == "unixpacket" && size == 0 { // at a close, some versions of Linux overlook an unread empty message
		data = []byte("?")
	}
	if s.theme == "unixgram" && (st.call == "write" || st.call == "send") {
		if s.sends++; s.sends > 10 { // max_dgram_qlen differs between machines
			return
		}
	}
	switch st.call {
	case "bind":
		a := s.place(st)
		if s.theme == "udp" || s.theme == "tcp" && st.b%4 == 3 {
			a = s.host
		}
		s.note(o, "bind", o.Bind(a), a)
	case "listen":
		// Without an address, Linux would listen on all. Its versions differ about a socket that has dialled before.
		if s.theme != "tcp" || o.Local().IP.Addr().IsLoopback() && !s.has(o, "connect") {
			s.note(o, "listen", o.Listen(st.a%3), st.a%3)
		}
	case "connect":
		if s.theme != "tcp" || !slices.Contains(s.places, o.Local()) { // otherwise it could dial itself
			s.note(o, "connect", o.Connect(s.place(st)), s.place(st))
		}
	case "accept":
		accepted, from, err := o.accept()
		if s.note(o, "accept", err, from); err == 0 {
			s.add(accepted)
		}
	case "write":
		if s.theme == "unixgram" && s.has(o, "shutdown") && !hasPeer(o) { // Linux 6.1 gives ENOTCONN, and later versions EPIPE
			return
		}
		n, err := o.Write(data)
		s.note(o, "write", err, len(data), n)
	case "send":
		n, err := o.SendTo(data, s.place(st))
		s.note(o, "send", err, s.place(st), len(data), n)
	case "read":
		n, err := o.Read(space)
		s.note(o, "read", err, size, string(space[:n]))
	case "receive":
		space = append(space, 0)
		n, from, cut, err := o.ReceiveFrom(space, st.a%2*MSG_PEEK)
		s.note(o, "receive", err, len(space), st.a%2*MSG_PEEK, string(space[:n]), from, cut)
	case "shutdown":
		s.note(o, "shutdown", o.Shutdown((st.a+1)%4), (st.a+1)%4)
	case "close":
		o.Close()
		s.open = without(s.open, o)
		s.note(o, "close", 0)
	case "ready":
		s.ready(o)
	case "addresses":
		peer, err := o.Peer()
		s.note(o, "addresses", err, o.Local(), peer)
	case "error":
		s.get(o, levelSocket, soError)
	case "linger":
		s.note(o, "linger 0", o.SetOption(levelSocket, soLinger, integers(1, 0)))
	case "set":
		setting := settings[st.a%len(settings)]
		value := setting.values[st.b%len(setting.values)]
		err := o.SetOption(setting.level, setting.name, integers(value))
		if s.note(o, "set", err, setting.level, setting.name, value); err == 0 {
			s.get(o, setting.level, setting.name)
		}
	case "get":
		names := []int{soPeerCred, soType, soAcceptConn, soProtocol, soDomain, soLinger, sys.SO_REUSEADDR, sys.SO_KEEPALIVE, 9999}
		s.get(o, levelSocket, names[st.a%len(names)])
	}
}

func hasPeer(o object) bool {
	_, err := o.Peer()
	return err == 0
}

// ready compares Ready with poll(2), where that says whether a call would return EAGAIN. It does not after the
// shutdown of a UDP or Unix socket, nor for the direction that a pipe lacks.
func (s *session) ready(o object) {
	read, write := o.Ready()
	switch s.theme {
	case "tcp":
		s.note(o, "ready", 0, read, write)
	case "pipe":
		s.note(o, "ready", 0, read || write)
	default:
		if !s.has(o, "shutdown") {
			s.note(o, "ready", 0, read, write)
		}
	}
}

// has reports whether a call was made on an object.
func (s *session) has(o object, call string) bool {
	return slices.ContainsFunc(s.lines, func(line string) bool { return strings.HasPrefix(line, s.names[o]+" "+call) })
}

func (s *session) get(o object, level, name int) {
	value := make([]byte, 8)
	n, err := o.Option(level, name, value)
	s.note(o, "get", err, level, name, value[:n])
}
