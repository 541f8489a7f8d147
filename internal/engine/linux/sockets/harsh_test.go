package sockets

import (
	"testing"
	"time"

	"raftsim/internal/engine/linux"
)

func TestThePartsOfAWriteArriveOneAfterTheOther(t *testing.T) {
	for _, isReset := range []bool{false, true} {
		w := calm(t)
		w.n1.config.Split = func(_ Write, isBusy bool) Split {
			if isBusy {
				return Split{}
			}
			return Split{Bytes: 2, Pause: 2 * soon}
		}
		client, server := w.connect()
		client.Write([]byte("hello"))
		client.Write([]byte(" world"))
		read := func() string {
			space := make([]byte, 100)
			n, _ := server.Read(space)
			return string(space[:max(n, 0)])
		}
		w.pass(soon)
		first, want := read(), "llo world"
		if isReset {
			client.protocol.(*tcp).abort(linux.ECONNRESET)
			want = ""
		}
		w.pass(2 * soon)
		if second := read(); first != "he" || second != want {
			t.Errorf("reset is %t: got %q and %q", isReset, first, second)
		}
	}
}

func TestASmallSendBufferGrowsOnlyWhileThePeerConfirms(t *testing.T) {
	w := calm(t)
	w.n1.config.SendBuffer, w.n2.config.QuickAcks = SmallestSendBuffer, true
	client, server := w.connect()
	data := make([]byte, 1<<20)
	w.run.Network.Block(1, 2)
	first, _ := client.Write(data)
	w.pass(time.Second)
	if _, err := client.Write(data); first != SmallestSendBuffer || err != linux.EAGAIN {
		t.Fatalf("a peer that is cut off has taken %d bytes, and then the error is %d", first, err)
	}
	w.run.Network.Unblock(1, 2)
	w.pass(5 * time.Second)
	read := 0
	for range 50 { // milliseconds, of which a round trip takes two
		client.Write(data)
		w.pass(time.Millisecond)
		n, _ := server.Read(data)
		read += max(n, 0)
	}
	if read < len(data) {
		t.Errorf("only %d bytes have arrived", read)
	}
}

func TestASendBufferOfTheProgramKeepsItsSize(t *testing.T) {
	w := calm(t)
	w.n1.config.SendBuffer = SmallestSendBuffer
	client, _ := w.connect()
	w.set(client, levelSocket, soSndBuf, 5000)
	for range 3 {
		if n, _ := client.Write(make([]byte, 50_000)); n != 10_000 {
			t.Fatalf("it takes %d bytes", n)
		}
		w.pass(time.Second)
	}
}
