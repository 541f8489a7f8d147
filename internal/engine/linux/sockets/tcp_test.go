package sockets

import (
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/internal/engine/linux"
	"raftsim/internal/run/stage"
	"raftsim/network"
	"raftsim/sim"
)

// These are the names of options on Linux.
const (
	soReuseAddr    = 2
	soSndBuf       = 7
	soRcvBuf       = 8
	soKeepAlive    = 9
	soReusePort    = 15
	tcpKeepIdle    = 4
	tcpKeepIntvl   = 5
	tcpKeepCnt     = 6
	tcpSynCnt      = 7
	tcpUserTimeout = 18
)

func (w *world) keepAlive(k *Socket, idle, interval, count int32) {
	w.set(k, levelSocket, soKeepAlive, 1)
	w.set(k, levelTCP, tcpKeepIdle, idle)
	w.set(k, levelTCP, tcpKeepIntvl, interval)
	w.set(k, levelTCP, tcpKeepCnt, count)
}

func TestBothEndsKnowTheTrueAddresses(t *testing.T) {
	client, server := calm(t).connect()
	dialled, _ := client.Peer()
	dialler, _ := server.Peer()
	got := []Address{client.Local(), dialler, server.Accepted(), server.Local(), dialled}
	if from, to := at("10.0.0.1:32768"), at("10.0.0.2:80"); !slices.Equal(got, []Address{from, from, from, to, to}) {
		t.Errorf("addresses: %v", got)
	}
}

func TestLoopbackIsPrivate(t *testing.T) {
	w := calm(t)
	w.listen(w.n2, "127.0.0.1:80", 1)
	w.listen(w.n2, "127.0.0.2:80", 1)
	k := w.dial(w.n1, "10.0.0.2:80")
	w.pass(soon)
	w.read(k, "", linux.ECONNREFUSED)
	w.read(w.dial(w.n1, "127.0.0.1:80"), "", linux.ECONNREFUSED)
	w.write(w.dial(w.n2, "127.0.0.2:80"), "x", 0)
	w.write(w.dial(w.n2, "0.0.0.0:80"), "x", 0)
	k = w.socket(w.n1, AF_INET, SOCK_STREAM)
	w.want("bind", k.Bind(at("127.0.0.1:0")), 0)
	w.want("connect from loopback", k.Connect(at("10.0.0.2:80")), linux.EINVAL)
	if !w.n2.Listens(80) || w.n1.Listens(80) {
		t.Error("only n2 listens")
	}
}

func TestRulesOfBind(t *testing.T) {
	w := calm(t)
	bind := func(address string, option int, want linux.Errno) *Socket {
		t.Helper()
		k := w.socket(w.n2, AF_INET, SOCK_STREAM)
		w.set(k, levelSocket, option, 1)
		w.want("bind to "+address, k.Bind(at(address)), want)
		return k
	}
	const plain = soKeepAlive
	bind("10.0.0.1:80", plain, linux.EADDRNOTAVAIL)
	w.want("listen", bind("10.0.0.2:81", soReusePort, 0).Listen(1), 0)
	w.want("listen", bind("10.0.0.2:81", soReusePort, 0).Listen(1), 0)
	bind("0.0.0.0:81", soReuseAddr, linux.EADDRINUSE)

	l := bind("0.0.0.0:80", soReuseAddr, 0)
	w.want("listen", l.Listen(1), 0)
	client := w.dial(w.n1, "10.0.0.2:80")
	w.pass(soon)
	server, _ := l.Accept()
	for _, k := range []*Socket{l, server, client} {
		k.Close()
		w.pass(soon)
	}
	bind("0.0.0.0:80", soReuseAddr, 0).Close()
	w.pass(59 * time.Second)
	bind("0.0.0.0:80", plain, linux.EADDRINUSE) // TIME-WAIT
	w.pass(time.Second)
	bind("0.0.0.0:80", plain, 0)
}

func TestLimitsOfRetries(t *testing.T) {
	for name, test := range map[string]func(w *world, k *Socket) (*Socket, time.Duration){
		"tcp_syn_retries": func(w *world, _ *Socket) (*Socket, time.Duration) {
			return w.dial(w.n1, "10.0.0.2:80"), 127 * time.Second
		},
		"TCP_SYNCNT": func(w *world, _ *Socket) (*Socket, time.Duration) {
			k := w.dial(w.n1, "10.0.0.2:80")
			w.set(k, levelTCP, tcpSynCnt, 2)
			return k, 7 * time.Second
		},
		"tcp_retries2": func(w *world, k *Socket) (*Socket, time.Duration) {
			w.write(k, "x", 0)
			return k, 924600 * time.Millisecond
		},
		"TCP_USER_TIMEOUT": func(w *world, k *Socket) (*Socket, time.Duration) {
			w.set(k, levelTCP, tcpUserTimeout, 20_000)
			w.write(k, "x", 0)
			return k, 20 * time.Second
		},
		"keep-alive": func(w *world, k *Socket) (*Socket, time.Duration) {
			w.keepAlive(k, 15, 15, 9)
			return k, 150 * time.Second
		},
		"keep-alive with TCP_USER_TIMEOUT": func(w *world, k *Socket) (*Socket, time.Duration) {
			w.keepAlive(k, 15, 15, 9)
			w.set(k, levelTCP, tcpUserTimeout, 20_000)
			return k, 30 * time.Second
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := calm(t)
			client, server := w.connect()
			w.n2.PowerLost()
			server.Close()
			k, limit := test(w, client)
			w.failsAfter(k, limit, linux.ETIMEDOUT)
			w.write(k, "x", linux.EPIPE)
		})
	}
}

func TestKeepAliveFindsAPeerThatHasRestarted(t *testing.T) {
	w := calm(t)
	client, _ := w.connect()
	w.keepAlive(client, 15, 15, 1)
	w.pass(time.Hour + 5*time.Second) // a peer that answers keeps the connection
	w.read(client, "", linux.EAGAIN)
	w.n2.PowerLost()
	w.n2.PowerOn()
	w.listen(w.n2, "0.0.0.0:80", 1)
	w.pass(15 * time.Second)
	w.read(client, "", linux.ECONNRESET)
}

func TestADialReplacesAConnectionThatItsMachineHasForgotten(t *testing.T) {
	w := calm(t)
	l := w.listen(w.n2, "0.0.0.0:80", 1)
	var accepted [2]*Socket
	for i := range accepted {
		w.n1.PowerLost()
		w.n1.PowerOn()
		k := w.socket(w.n1, AF_INET, SOCK_STREAM)
		w.want("bind", k.Bind(at("0.0.0.0:5000")), 0)
		w.want("connect", k.Connect(at("10.0.0.2:80")), linux.EINPROGRESS)
		w.pass(soon)
		accepted[i], _ = l.Accept()
	}
	w.read(accepted[0], "", linux.ECONNRESET)
	w.read(accepted[1], "", linux.EAGAIN)
}

func TestWaysToClose(t *testing.T) {
	for name, test := range map[string]func(w *world, client, server *Socket){
		"plain": func(w *world, client, server *Socket) {
			w.write(server, "last", 0)
			server.Close()
			w.pass(soon)
			w.read(client, "last", 0)
			w.read(client, "", 0)
			w.write(client, "x", 0)
			w.pass(soon)
			w.write(client, "x", linux.EPIPE)
		},
		"with unread data": func(w *world, client, server *Socket) {
			w.write(client, "x", 0)
			w.pass(soon)
			server.Close()
			w.pass(soon)
			w.write(client, "x", linux.ECONNRESET)
			w.write(client, "x", linux.EPIPE)
		},
		"linger 0": func(w *world, client, server *Socket) {
			w.set(server, levelSocket, soLinger, 1, 0)
			server.Close()
			w.pass(soon)
			w.read(client, "", linux.ECONNRESET)
		},
		"half": func(w *world, client, server *Socket) {
			w.want("shutdown", client.Shutdown(SHUT_WR), 0)
			w.pass(time.Hour)
			w.read(server, "", 0)
			w.write(server, "answer", 0)
			w.pass(soon)
			w.read(client, "answer", 0)
		},
		"to a silent peer":           func(w *world, _, _ *Socket) { w.n2.PowerLost() },
		"to a peer that never reads": func(w *world, client, _ *Socket) { fill(w, client) },
	} {
		t.Run(name, func(t *testing.T) {
			w := calm(t)
			client, server := w.connect()
			test(w, client, server)
			client.Close()
			w.pass(6 * time.Minute)
			w.n1.expire()
			if n := len(w.n1.connections) + len(w.n1.active) + len(w.n1.tcpPorts.holders); n != 0 {
				t.Errorf("%d entries of a closed socket are left", n)
			}
		})
	}
}

func TestAFullBacklogDelaysADial(t *testing.T) {
	w := calm(t)
	l := w.listen(w.n2, "0.0.0.0:80", 0)
	first := w.dial(w.n1, "10.0.0.2:80")
	w.pass(soon)
	second := w.dial(w.n1, "10.0.0.2:80")
	w.pass(soon)
	w.write(first, "x", 0)
	l.Accept()
	w.write(second, "x", linux.EAGAIN)
	w.pass(time.Second)
	w.write(second, "x", 0)
}

func TestAProbeFindsAWindowWhoseNewsWasLost(t *testing.T) {
	w := calm(t)
	client, server := w.connect()
	total := fill(w, client)
	w.pass(time.Hour) // a peer that answers the probes keeps the connection
	received, wait := server.Peek()
	if total != 2<<20+256<<10 || len(received) != 256<<10 || !wait || client.Room() != 0 {
		t.Fatalf("%d bytes written, %d received, wait: %v, room for %d", total, len(received), wait, client.Room())
	}
	w.run.Network.Block(2, 1)
	server.Read(make([]byte, total))
	w.run.Network.Unblock(2, 1)
	w.pass(2 * time.Minute)
	if client.Room() != 256<<10 {
		t.Errorf("room for %d bytes", client.Room())
	}
}

func TestOneTimeoutMendsTheLossOfManySegments(t *testing.T) {
	w := calm(t)
	client, server := w.connect()
	w.run.Network.Block(1, 2)
	client.Write(make([]byte, 3*largestSegment))
	w.run.Network.Unblock(1, 2)
	w.pass(shortestTimeout + 2*ackDelay + 2*soon)
	if received, _ := server.Peek(); len(received) != 3*largestSegment {
		t.Errorf("%d bytes have arrived", len(received))
	}
}

func TestSentMayCutThePower(t *testing.T) {
	w := calm(t)
	client, server := w.connect()
	w.n1.config.Sent = func(sim.ProcID) {
		w.n1.PowerLost()
		client.Close()
	}
	w.write(client, "last", 0)
	w.pass(time.Hour)
	w.read(server, "last", 0)
	w.read(server, "", linux.EAGAIN)
}

func TestDataSegmentsKeepTheirNamesAfterALoss(t *testing.T) {
	play := func(lost ...sim.Disturbance) (w *world, data []sim.Key) {
		w = newWorld(t, stage.Setup{Overrides: lost, Network: network.Config{Number: true}})
		client, server := w.connect()
		w.record = true
		for _, text := range []string{"a", "b", "c"} {
			w.write(client, text, 0)
			w.pass(soon)
		}
		w.read(server, "abc", 0) // without a timer: the next segment shows the loss
		return w, slices.DeleteFunc(w.sent, func(k sim.Key) bool { return k.Subject().Kind != packetData })
	}
	w, before := play()
	loss := sim.Disturbance{Key: before[1], Value: sim.Value{N: 1}}
	if got, want := words(w.run.Vocabulary, loss), "TCP data segment 2 from n1 to n2 (connection 1 to n2:80) is lost"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if w, after := play(loss); !slices.Equal(before, after) || w.run.Network.Stats().Lost != 1 {
		t.Errorf("names without the loss: %v, with it: %v", before, after)
	}
}

func TestConnectionsSayWhyTheyHang(t *testing.T) {
	for want, hang := range map[string]func(w *world, client *Socket){
		"":                              func(*world, *Socket) {},
		"has not read":                  func(w *world, client *Socket) { w.write(client, "x", 0) },
		"is half open":                  func(w *world, _ *Socket) { w.n2.PowerLost() },
		"has sent data again":           func(w *world, client *Socket) { w.run.Network.Block(1, 2); w.write(client, "x", 0) },
		"dial to port 81 has no answer": func(w *world, _ *Socket) { w.run.Network.Block(1, 2); w.dial(w.n1, "10.0.0.2:81") },
		"does not accept at port 81":    func(w *world, _ *Socket) { w.listen(w.n2, "0.0.0.0:81", 1); w.dial(w.n1, "10.0.0.2:81") },
	} {
		w := calm(t)
		client, _ := w.connect()
		hang(w, client)
		w.pass(5 * time.Second)
		waits := w.n1.waits(func(sim.ProcID) *Stack { return w.n2 })
		if len(waits) != min(1, len(want)) || want != "" && (waits[0].peer != 2 || !strings.Contains(waits[0].text, want)) {
			t.Errorf("got %v, want %q", waits, want)
		}
	}
}

func TestASocketThatIsShutDownIsReadyWhileItDials(t *testing.T) {
	w := calm(t)
	k := w.socket(w.n1, AF_INET, SOCK_STREAM)
	w.want("shutdown", k.Shutdown(SHUT_RDWR), linux.ENOTCONN)
	w.want("connect", k.Connect(at("10.0.0.2:80")), linux.EINPROGRESS)
	if read, write := k.Ready(); !read || !write {
		t.Errorf("ready for a read: %v, for a write: %v", read, write)
	}
}
