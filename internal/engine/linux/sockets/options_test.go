package sockets

import (
	"strings"
	"testing"
	"time"

	"raftsim/internal/engine/linux"
)

func TestCorkHoldsBackAPartOfASegment(t *testing.T) {
	const noDelay, cork = 1, 3
	for name, release := range map[string]func(*world, *Socket){
		"time":     func(w *world, _ *Socket) { w.pass(longestCork) },
		"uncork":   func(w *world, k *Socket) { w.set(k, levelTCP, cork, 0) },
		"no delay": func(w *world, k *Socket) { w.set(k, levelTCP, noDelay, 1) },
		"close":    func(_ *world, k *Socket) { k.Close() },
	} {
		w := calm(t)
		client, server := w.connect()
		w.set(client, levelTCP, cork, 1)
		w.write(client, strings.Repeat("x", fullSegment)+"rest", 0)
		w.pass(10 * soon)
		if n, _ := server.Read(make([]byte, 2*fullSegment)); n != fullSegment {
			t.Errorf("%s: %d bytes pass the cork", name, n)
		}
		release(w, client)
		w.pass(soon)
		w.read(server, "rest", 0)
	}
}

func TestUnsentBytesHaveTheirLimit(t *testing.T) {
	const unsentLimit, most = 25, 1000
	w := calm(t)
	client, server := w.connect()
	w.set(client, levelTCP, unsentLimit, most)
	data, isWoken := make([]byte, tcpSendBuffer), false
	if n, _ := client.Write(data); n != tcpReceiveBuffer+most {
		t.Errorf("the socket takes %d bytes", n)
	}
	w.pass(soon)
	w.write(client, "x", linux.EAGAIN)
	if _, isWritable := client.Ready(); isWritable {
		t.Error("the socket is writable")
	}
	client.Watch(func() { isWoken = true })
	server.Read(data)
	w.pass(soon)
	if _, isWritable := client.Ready(); !isWritable || !isWoken {
		t.Errorf("after a read: writable %v, woken %v", isWritable, isWoken)
	}
}

func TestAClosedSocketLingersAsLongAsItSays(t *testing.T) {
	const lingerAfterClose = 8
	w := calm(t)
	client, _ := w.connect()
	w.set(client, levelTCP, lingerAfterClose, 2)
	client.Close()
	for _, want := range []int{1, 0} {
		w.pass(1500 * time.Millisecond)
		if got := len(w.n1.active); got != want {
			t.Errorf("%d connections, want %d", got, want)
		}
	}
}

func TestADatagramWithoutFragmentsMustFit(t *testing.T) {
	const discoverMTU, always = 10, 2
	w := calm(t)
	k := w.socket(w.n1, AF_INET, SOCK_DGRAM)
	send := func(size int, to string, want linux.Errno) {
		_, err := k.SendTo(make([]byte, size), at(to))
		w.want("send", err, want)
	}
	send(largestOnEthernet+1, "10.0.0.2:80", 0)
	w.set(k, levelIP, discoverMTU, always)
	send(largestOnEthernet, "10.0.0.2:80", 0)
	send(largestOnEthernet+1, "10.0.0.2:80", linux.EMSGSIZE)
	send(largestOnEthernet+1, "127.0.0.1:80", 0)
}

func TestAFreeBindTakesAnAddressThatCannotSend(t *testing.T) {
	const freeBind = 15
	w := calm(t)
	k := w.socket(w.n1, AF_INET, SOCK_STREAM)
	w.want("bind", k.Bind(at("10.0.0.9:0")), linux.EADDRNOTAVAIL)
	w.set(k, levelIP, freeBind, 1)
	w.want("bind", k.Bind(at("10.0.0.9:0")), 0)
	w.want("connect", k.Connect(at("10.0.0.2:80")), linux.ENETUNREACH)
}
