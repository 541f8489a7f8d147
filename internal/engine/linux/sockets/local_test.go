package sockets

import (
	"slices"
	"testing"

	"raftsim/internal/engine/linux"
)

// fileNames is a file system that has only sockets.
type fileNames struct {
	inodes map[string]uint64
	last   uint64
}

func (f *fileNames) Create(path string, _ uint32) (uint64, linux.Errno) {
	if f.inodes[path] != 0 {
		return 0, linux.EEXIST
	}
	if f.inodes == nil {
		f.inodes = make(map[string]uint64)
	}
	f.last++
	f.inodes[path] = f.last
	return f.last, 0
}

func (f *fileNames) Find(path string) (uint64, linux.Errno) {
	if f.inodes[path] == 0 {
		return 0, linux.ENOENT
	}
	return f.inodes[path], 0
}

// fill writes until the description takes no more, and returns how many bytes it took.
func fill(w *world, d linux.Description) (total int) {
	for p := make([]byte, 10_000); ; w.pass(soon) {
		n, err := d.Write(p)
		if total += n; err != 0 {
			w.want("write", err, linux.EAGAIN)
			return total
		}
	}
}

func TestAReadWakesTheWriterOfAFullBuffer(t *testing.T) {
	w := calm(t)
	r, pipe := w.n1.Pipe()
	a, b, _ := w.n1.Pair(AF_UNIX, SOCK_STREAM, 0)
	sender, receiver, _ := w.n1.Pair(AF_UNIX, SOCK_DGRAM, 0)
	l := w.listen(w.n1, "127.0.0.1:80", 1)
	client := w.dial(w.n1, "127.0.0.1:80")
	server, _ := l.Accept()
	for _, c := range []struct {
		name           string
		writer, reader linux.Pollable
		capacity       int
	}{{"pipe", pipe, r, 64 << 10}, {"pair", a, b, 208 << 10}, {"datagrams", sender, receiver, 200_000}, {"loopback", client, server, 2<<20 + 256<<10}} {
		if n := fill(w, c.writer); n != c.capacity {
			t.Errorf("%s takes %d bytes, want %d", c.name, n, c.capacity)
		}
		woken := false
		c.writer.Watch(func() { woken = true })
		_, before := c.writer.Ready()
		for range 3 { // TCP needs a third of its buffer
			c.reader.Read(make([]byte, 1<<20))
		}
		if _, after := c.writer.Ready(); before || !after || !woken {
			t.Errorf("%s: ready before the read: %v, after it: %v, woken: %v", c.name, before, after, woken)
		}
	}
}

func TestAPipeDoesNotSplitASmallWrite(t *testing.T) {
	w := calm(t)
	_, pipe := w.n1.Pipe()
	pipe.Write(make([]byte, PipeCapacity-2))
	w.write(pipe, "abc", linux.EAGAIN)
	w.write(pipe, "ab", 0)
}

func TestUnixNamesWithoutAFileSystem(t *testing.T) {
	for name, missing := range map[string]linux.Errno{"/run/x": linux.ENOENT, "\x00x": linux.ECONNREFUSED} {
		w := calm(t)
		address := Address{Family: AF_UNIX, Path: name}
		if parsed, _ := ParseAddress(address.Append(nil)); parsed != address {
			t.Errorf("%q comes back as %q", name, parsed.Path)
		}
		l := w.socket(w.n1, AF_UNIX, SOCK_STREAM)
		w.want("bind", l.Bind(address), 0)
		w.want("listen", l.Listen(1), 0)
		w.want("second bind", w.socket(w.n1, AF_UNIX, SOCK_STREAM).Bind(address), linux.EADDRINUSE)
		w.want("connect", w.socket(w.n1, AF_UNIX, SOCK_STREAM).Connect(address), 0)
		w.want("connect from another machine", w.socket(w.n2, AF_UNIX, SOCK_STREAM).Connect(address), missing)
		l.Close()
		w.want("connect after close", w.socket(w.n1, AF_UNIX, SOCK_STREAM).Connect(address), missing)
	}
}

func TestNoNameExistsAndNothingLeavesTheNetwork(t *testing.T) {
	w := calm(t)
	k := w.socket(w.n1, AF_INET, SOCK_DGRAM)
	w.want("connect", k.Connect(at("127.0.0.1:53")), 0)
	w.write(k, "question", 0)
	w.read(k, "", linux.ECONNREFUSED)
	w.write(k, "id\x01\x00 and the question", 0)
	w.read(k, "id\x81\x83 and the question", 0)
	outside := w.socket(w.n1, AF_INET, SOCK_DGRAM)
	w.want("connect to the world outside", outside.Connect(at("192.0.2.1:53")), 0)
	w.write(outside, "question", linux.ENETUNREACH)
	w.want("dial to the world outside", w.socket(w.n1, AF_INET, SOCK_STREAM).Connect(at("192.0.2.1:53")), linux.ENETUNREACH)
}

func TestDatagramsBetweenMachines(t *testing.T) {
	w := calm(t)
	a, b := w.socket(w.n1, AF_INET, SOCK_DGRAM), w.socket(w.n2, AF_INET, SOCK_DGRAM)
	w.want("bind", b.Bind(at("0.0.0.0:7946")), 0)
	w.want("connect", a.Connect(at("10.0.0.2:7946")), 0)
	for range 1000 {
		w.write(a, "gossip", 0)
	}
	w.pass(soon)
	kept := 0
	for p := make([]byte, 10); ; kept++ {
		n, from, _, err := b.ReceiveFrom(p, 0)
		if err != 0 {
			break
		}
		if string(p[:n]) != "gossip" || from != a.Local() || from.IP.Addr() != at("10.0.0.1:0").IP.Addr() {
			t.Fatalf("%q from %v", p[:n], from)
		}
	}
	if kept < 200 || kept > 300 {
		t.Errorf("the socket has kept %d of 1,000 datagrams; Linux keeps about 256", kept)
	}
	b.Close()
	w.write(a, "gossip", 0)
	w.pass(soon)
	w.read(a, "", linux.ECONNREFUSED)
}

func TestDrawnPortsDifferAndFollowTheSeed(t *testing.T) {
	draw := func(seed uint64) (ports []uint16) {
		w := calm(t)
		w.n1.SeedPorts(seed)
		for i := range 500 {
			k := w.socket(w.n1, AF_INET, []int{SOCK_STREAM, SOCK_DGRAM}[i%2])
			w.want("bind", k.Bind(at("127.0.0.1:0")), 0)
			ports = append(ports, k.Local().IP.Port())
			k.Close()
		}
		for range 500 {
			ports = append(ports, w.dial(w.n1, "10.0.0.2:80").Local().IP.Port())
		}
		return ports
	}
	ports := draw(1)
	if !slices.Equal(ports, draw(1)) || slices.Equal(ports, draw(2)) {
		t.Error("the ports do not follow the seed")
	}
	slices.Sort(ports)
	if ports[0] < firstEphemeral || slices.Max(ports) > lastEphemeral || len(slices.Compact(ports)) != len(ports) {
		t.Errorf("ports repeat, or are not ephemeral: %v", ports)
	}
}

func TestAWritableSocketTakesASmallWrite(t *testing.T) {
	w := calm(t)
	pair, _, _ := w.n1.Pair(AF_UNIX, SOCK_STREAM, 0)
	w.listen(w.n1, "127.0.0.1:80", 1)
	for _, k := range []*Socket{pair, w.dial(w.n1, "127.0.0.1:80")} {
		for k.Events()&linux.POLLOUT != 0 {
			k.Write(make([]byte, 1000))
		}
		if n, err := k.Write(make([]byte, 1000)); n != 1000 {
			t.Errorf("POLLOUT ends only when a write takes %d bytes: %v", n, err)
		}
	}
}

func TestShortWritesFillAUnixSocketAsOnLinux(t *testing.T) {
	a, b, _ := calm(t).n1.Pair(AF_UNIX, SOCK_STREAM, 0)
	for range 2 {
		writes := 0
		for n, _ := a.Write(make([]byte, 100)); n == 100; n, _ = a.Write(make([]byte, 100)) {
			writes++
		}
		if writes != 278 {
			t.Errorf("it takes %d writes", writes)
		}
		b.Read(make([]byte, 1<<20))
	}
}
