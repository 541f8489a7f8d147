package sockets

import (
	"encoding/binary"
	"net/netip"
	"testing"
	"time"

	"raftsim/internal/engine/linux"
	"raftsim/internal/run/stage"
	"raftsim/network"
	"raftsim/sim"
)

// failer is what testing.T, testing.B and rapid.T share.
type failer interface {
	Helper()
	Fatalf(format string, args ...any)
}

// world has the machines n1 and n2, at 10.0.0.1 and 10.0.0.2. A packet takes 1 ms.
type world struct {
	t      failer
	run    stage.Run
	n1, n2 *Stack
	sent   []sim.Key // if record is set
	record bool
}

func newWorld(t failer, setup stage.Setup) *world {
	w := &world{t: t}
	v, err := sim.NewVocabulary(stage.ProcNames(), Specs()...)
	if err != nil {
		t.Fatalf("%v", err)
	}
	setup.Network.Delay, setup.Network.Observer, setup.Bounds.Steps = time.Millisecond, w, 1<<40
	if err := w.run.Reset(v, w, setup); err != nil {
		t.Fatalf("%v", err)
	}
	w.n1, w.n2 = w.add(1), w.add(2)
	return w
}

func calm(t failer) *world { return newWorld(t, stage.Setup{}) }

func (w *world) add(id sim.ProcID) *Stack {
	s := New(Config{Run: &w.run, Proc: id, Address: netip.AddrFrom4([4]byte{10, 0, 0, byte(id)}), Timer: stage.EventTimer, Locate: func(ip netip.Addr) sim.ProcID {
		if b := ip.As4(); b[0] == 10 && b[3] <= 2 {
			return sim.ProcID(b[3])
		}
		return 0
	}})
	w.run.Host(id, machine{s})
	return s
}

func (w *world) Disturb(sim.Disturbance) {}
func (w *world) Look(uint32)             {}

func (w *world) PacketSent(p network.Passage) {
	if w.record {
		w.sent = append(w.sent, p.Subject)
	}
}

type machine struct{ *Stack }

func (m machine) Deliver(ev sim.Event) {
	if ev.Kind == stage.EventMessage {
		m.Arrive(ev.Payload)
	} else {
		m.Wake()
	}
}

func (m machine) Fold(sim.Event, *sim.Digest)             {}
func (m machine) Describe(_ sim.Event, dst []byte) []byte { return dst }

func (w *world) pass(d time.Duration) {
	if err := w.run.Kernel.Run(w.run.Kernel.Now().Add(d)); err != nil {
		w.t.Fatalf("%v", err)
	}
}

// soon is longer than a few round trips, and shorter than every timer.
const soon = 10 * time.Millisecond

func inet(ip netip.AddrPort) Address { return Address{Family: AF_INET, IP: ip} }

func at(address string) Address { return inet(netip.MustParseAddrPort(address)) }

func (w *world) want(what string, got, want linux.Errno) {
	w.t.Helper()
	if got != want {
		w.t.Fatalf("%s at %v: error %d, want %d", what, time.Duration(w.run.Kernel.Now()), got, want)
	}
}

func (w *world) socket(s *Stack, family, kind int) *Socket {
	k, err := s.Socket(family, kind, 0)
	w.want("socket", err, 0)
	return k
}

func (w *world) listen(s *Stack, address string, backlog int) *Socket {
	w.t.Helper()
	k := w.socket(s, AF_INET, SOCK_STREAM)
	w.want("bind", k.Bind(at(address)), 0)
	w.want("listen", k.Listen(backlog), 0)
	return k
}

func (w *world) dial(s *Stack, address string) *Socket {
	w.t.Helper()
	k := w.socket(s, AF_INET, SOCK_STREAM)
	w.want("connect", k.Connect(at(address)), linux.EINPROGRESS)
	return k
}

// connect returns a connection that n1 has dialled to port 80 of n2.
func (w *world) connect() (client, server *Socket) {
	w.t.Helper()
	l := w.listen(w.n2, "0.0.0.0:80", 1)
	client = w.dial(w.n1, "10.0.0.2:80")
	w.pass(soon)
	server, err := l.Accept()
	w.want("accept", err, 0)
	l.Close()
	return client, server
}

func (w *world) set(k *Socket, level, name int, values ...int32) {
	w.t.Helper()
	w.want("setsockopt", k.SetOption(level, name, integers(values...)), 0)
}

func integers(values ...int32) (raw []byte) {
	for _, n := range values {
		raw = binary.LittleEndian.AppendUint32(raw, uint32(n))
	}
	return raw
}

func (w *world) write(k linux.Description, text string, want linux.Errno) {
	w.t.Helper()
	n, err := k.Write([]byte(text))
	if w.want("write", err, want); err == 0 && n != len(text) {
		w.t.Fatalf("wrote %d bytes of %q", n, text)
	}
}

func (w *world) read(k linux.Description, text string, want linux.Errno) {
	w.t.Helper()
	p := make([]byte, 100)
	n, err := k.Read(p)
	if w.want("read", err, want); string(p[:n]) != text {
		w.t.Fatalf("read %q, want %q", p[:n], text)
	}
}

// failsAfter checks that a socket which waits gets an error after a time, and not before.
func (w *world) failsAfter(k *Socket, d time.Duration, want linux.Errno) {
	w.t.Helper()
	woken := false
	w.pass(d - 2*soon)
	w.read(k, "", linux.EAGAIN)
	k.Watch(func() { woken = true })
	w.pass(4 * soon)
	if w.read(k, "", want); !woken {
		w.t.Fatalf("the error has not woken the program")
	}
}

// pingPong returns a function that sends a request and its answer.
func pingPong(w *world, size int) func() {
	client, server := w.connect()
	message := make([]byte, size)
	pass := func(from, to *Socket) {
		from.Write(message)
		w.pass(time.Millisecond)
		if n, _ := to.Read(message); n != size {
			w.t.Fatalf("%d of %d bytes have arrived", n, size)
		}
	}
	return func() {
		pass(client, server)
		pass(server, client)
	}
}

func TestAMessageCostsOneEventAndNoAllocation(t *testing.T) {
	w := calm(t)
	exchange := pingPong(w, 100)
	if n := testing.AllocsPerRun(1000, exchange); n != 0 {
		t.Errorf("%v allocations for a request and its answer", n)
	}
	if steps := w.run.Kernel.Steps(); steps > 2150 {
		t.Errorf("%d events for 2,002 messages", steps)
	}
}

func BenchmarkRequestAndAnswer(b *testing.B) {
	w := calm(b)
	exchange := pingPong(w, 200)
	b.ReportAllocs()
	for b.Loop() {
		exchange()
	}
	b.ReportMetric(float64(w.run.Kernel.Steps())/float64(2*b.N), "events/message")
}

func BenchmarkBulk(b *testing.B) {
	exchange := pingPong(calm(b), 64<<10)
	b.ReportAllocs()
	b.SetBytes(2 * 64 << 10)
	for b.Loop() {
		exchange()
	}
}
