package sockets

import (
	"bytes"
	"testing"
	"time"

	"pgregory.net/rapid"

	"raftsim/internal/dev/fixedseed"
	"raftsim/internal/dev/testlevel"
	"raftsim/internal/engine/linux"
	"raftsim/internal/run/stage"
	"raftsim/network"
	"raftsim/sim"
)

// talker is a program that writes a stream and reads another one. As with an edge-triggered epoll, it tries again
// after EAGAIN only if Watch has called.
type talker struct {
	w                 *world
	socket            *Socket
	other             *talker
	stream            []byte
	written, read     int
	readable, writing bool // the last call did not return EAGAIN, or Watch has called since
	shut, ended       bool
}

func (p *talker) use(k *Socket) {
	p.socket, p.readable, p.writing = k, true, true
	k.Watch(func() { p.readable, p.writing = true, true })
}

func (p *talker) write(n int) {
	if p.socket == nil || !p.writing || p.shut {
		return
	}
	room, data := p.socket.Room(), p.stream[p.written:min(p.written+n, len(p.stream))]
	n, err := p.socket.Write(data)
	if p.written += n; n != min(room, len(data)) {
		p.w.t.Fatalf("room for %d bytes, but %d of %d were taken", room, n, len(data))
	}
	if p.writing = err != linux.EAGAIN; p.writing {
		p.w.want("write", err, 0)
	}
	if p.shut = p.written == len(p.stream); p.shut {
		p.w.want("shutdown", p.socket.Shutdown(SHUT_WR), 0)
	}
}

func (p *talker) readInto(space []byte) {
	if p.socket == nil || !p.readable {
		return
	}
	peeked, wait := p.socket.Peek()
	n, err := p.socket.Read(space)
	if n != min(len(peeked), len(space)) || wait && n == 0 && err != linux.EAGAIN {
		p.w.t.Fatalf("Peek had %d bytes and wait %v, but the read returned %d and %d", len(peeked), wait, n, err)
	}
	if p.readable = err != linux.EAGAIN; !p.readable {
		return
	}
	p.w.want("read", err, 0)
	if !bytes.HasPrefix(p.other.stream[p.read:p.other.written], space[:n]) {
		p.w.t.Fatalf("the %d bytes at %d were never written", n, p.read)
	}
	if p.read, p.ended = p.read+n, n == 0; p.ended && p.read < len(p.other.stream) {
		p.w.t.Fatalf("the stream ends after %d of %d bytes", p.read, len(p.other.stream))
	}
}

func splitInThirds(w Write, isBusy bool) Split {
	if isBusy {
		return Split{}
	}
	return Split{Bytes: 1 + w.Bytes/3, Pause: 3 * time.Millisecond}
}

func TestAStreamDeliversWhatWasWrittenUnderAllFaultsOfLinks(t *testing.T) {
	const window = 10 * time.Second
	text, space := make([]byte, 600_000), make([]byte, 100_000)
	random := sim.KeyedWords(1, sim.Key{})
	for i := range text {
		text[i] = byte(random.Next())
	}
	var all network.Stats
	fixedseed.Check(t, testlevel.Size(500, 20_000), func(t *rapid.T) {
		chance := func(name string) sim.Ratio {
			return sim.Ratio{Num: rapid.SampledFrom([]uint64{1, 3, 0, 6}).Draw(t, name), Den: 10}
		}
		delays := network.Delays{Shape: network.Uniform, Mean: rapid.SampledFrom([]time.Duration{2, 50, 2000}).Draw(t, "delay") * time.Millisecond}
		noise := network.Noise{Lost: chance("lost"), Doubled: chance("doubled"), Late: chance("late"), Corrupt: sim.Ratio{Num: 1, Den: 50}, Delay: delays, DoubledDelay: delays}
		w := newWorld(t, stage.Setup{
			Noisy: true, Seed: rapid.Uint64().Draw(t, "seed"), Noise: noise.For, Window: window, Grace: window,
			Network: network.Config{Hold: rapid.IntRange(0, 3).Draw(t, "hold")},
		})
		isHarsh := rapid.Bool().Draw(t, "harsh")
		for _, s := range []*Stack{w.n1, w.n2} {
			if isHarsh {
				s.config.SendBuffer, s.config.QuickAcks, s.config.Split = SmallestSendBuffer, true, splitInThirds
			}
		}
		l, k := w.listen(w.n2, "0.0.0.0:80", 8), w.dial(w.n1, "10.0.0.2:80")
		sizes := rapid.SampledFrom([]int{100, 1, 3000, 100_000})
		for _, k := range []*Socket{l, k} {
			if !isHarsh {
				w.set(k, levelSocket, soSndBuf, int32(sizes.Draw(t, "send buffer")))
			}
			w.set(k, levelSocket, soRcvBuf, int32(sizes.Draw(t, "receive buffer")))
		}
		lengths := rapid.SampledFrom([]int{20_000, 1, 500, 500_000})
		client := &talker{w: w, stream: text[:lengths.Draw(t, "request")]}
		server := &talker{w: w, stream: text[7:][:lengths.Draw(t, "answer")], other: client}
		client.other = server
		client.use(k)
		pass := func(d time.Duration) {
			w.pass(d)
			if accepted, err := l.Accept(); err == 0 && server.socket != nil {
				t.Fatalf("one dial has made two connections")
			} else if err == 0 {
				server.use(accepted)
			}
		}

		for range 200 {
			who, action := []*talker{client, server}[rapid.IntRange(0, 1).Draw(t, "who")], rapid.IntRange(0, 30).Draw(t, "action")
			switch from := sim.ProcID(1 + action%2); {
			case action >= 29 && w.run.Kernel.Now() < sim.Time(window):
				w.run.Network.Block(from, 3-from)
				pass(300 * time.Millisecond)
				w.run.Network.Unblock(from, 3-from)
			case action%3 == 0:
				who.write(sizes.Draw(t, "write"))
			case action%3 == 1:
				who.readInto(space[:sizes.Draw(t, "read")])
			default:
				pass(time.Duration(action*action) * time.Millisecond / 2)
			}
		}
		for !client.ended || !server.ended {
			if pass(100 * time.Millisecond); w.run.Kernel.Now() > sim.Time(5*time.Minute) {
				t.Fatalf("the links work, but only %d and %d bytes have arrived", client.read, server.read)
			}
			for _, p := range []*talker{client, server} {
				p.write(len(text))
				p.readInto(space)
			}
		}
		pass(5 * time.Minute)
		if n := len(w.n1.active) + len(w.n2.active); n != 0 {
			t.Fatalf("%d connections are left", n)
		}
		stats := w.run.Network.Stats()
		all.Add(&stats)
	})
	if !t.Failed() && min(all.Lost, all.Doubled, all.Reordered, all.Refused, all.Held, all.CutAtSend) == 0 {
		t.Errorf("a fault never struck: %+v", all)
	}
}
