package main

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"math/big"
	"net"
	"os"
	"time"

	"raftsim/scenarios/hosted/guest"
)

// pair returns a function that makes the next connection from the first server to the second one.
func pair() func() *net.TCPConn {
	if guest.ID() == 2 {
		l := must(net.Listen("tcp", ":7000"))
		return func() *net.TCPConn { return must(l.Accept()).(*net.TCPConn) }
	}
	return func() *net.TCPConn { return must(net.Dial("tcp", "n2:7000")).(*net.TCPConn) }
}

func addresses() {
	next := pair()
	if guest.ID() == 2 {
		say("two loopback addresses", must(net.Listen("tcp", "127.0.0.1:7001")).Addr(), must(net.Listen("tcp", "127.0.0.2:7001")).Addr())
		say("port in use", errorOf(net.Listen("tcp", ":7001")))
		say("address of another machine", errorOf(net.Listen("tcp", "10.0.0.1:7002")))
		say("IPv6 loopback", must(net.Dial("tcp", "[::1]:7001")).RemoteAddr())
	}
	c := next()
	say("connection", c.LocalAddr(), c.RemoteAddr())
	if guest.ID() == 1 {
		say("loopback of another machine", errorOf(net.Dial("tcp", "n2:7001")))
		say("no such machine", errorOf(net.Dial("tcp", "10.0.0.3:7000")))
		from := net.Dialer{LocalAddr: &net.TCPAddr{Port: 555}}
		say("chosen port", must(from.Dial("tcp", "n2:7000")).LocalAddr())
	}
}

func options() {
	c := pair()()
	say("options", c.SetKeepAlive(true), c.SetKeepAlivePeriod(time.Second), c.SetNoDelay(false), c.SetLinger(0), c.SetReadBuffer(8192), c.SetWriteBuffer(8192))
	say("too many probes", c.SetKeepAliveConfig(net.KeepAliveConfig{Enable: true, Count: 1000}))
	if guest.ID() == 1 {
		check(c.Close())
	} else {
		say("after a close without lingering", errorOf(readAll(c)))
	}
}

func stuckReader() {
	const size = 8 << 20
	c := pair()()
	if guest.ID() == 2 {
		time.Sleep(1500 * time.Millisecond)
		say("read", must(io.Copy(io.Discard, c)))
		return
	}
	check(c.SetWriteDeadline(time.Now().Add(time.Second)))
	n, err := c.Write(make([]byte, size))
	say("KiB written", n>>10, err)
	check(c.SetWriteDeadline(time.Time{}))
	must(c.Write(make([]byte, size-n)))
	check(c.Close())
}

// silentPeer waits for a server that loses power.
func silentPeer() {
	c := pair()()
	check(c.SetKeepAliveConfig(net.KeepAliveConfig{Enable: true, Idle: time.Second, Interval: time.Second, Count: 2}))
	begun := time.Now()
	_, err := readAll(c)
	say("read", err, time.Since(begun).Round(time.Second))
}

func ends() {
	next := pair()
	unread, closed, half, idle := next(), next(), next(), next()
	if guest.ID() == 2 {
		time.Sleep(100 * time.Millisecond)
		check(unread.Close())
		check(closed.Close())
		say("after CloseWrite", must(readAll(half)), errorOf(half.Write([]byte("answer"))))
		return
	}
	must(unread.Write([]byte("hello")))
	say("close with unread data", errorOf(readAll(unread)), errorOf(unread.Write([]byte("x"))))
	must(readAll(closed))
	first := errorOf(closed.Write([]byte("x")))
	time.Sleep(100 * time.Millisecond)
	say("writes to a closed peer", first, errorOf(closed.Write([]byte("x"))))
	must(half.Write([]byte("question")))
	check(half.CloseWrite())
	say("answer", must(io.ReadFull(half, make([]byte, 6))))
	check(idle.CloseRead())
	say("after CloseRead", errorOf(idle.Read(make([]byte, 1))))
}

func namesAndTLS() {
	say("names", must(os.Hostname()), must(net.LookupHost("n2")), must(net.LookupHost("localhost")), errorOf(net.LookupHost("n3")) != nil)
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	start := time.Now().Truncate(time.Hour)
	template := &x509.Certificate{SerialNumber: big.NewInt(1), DNSNames: []string{"n2"}, NotBefore: start, NotAfter: start.Add(time.Hour)}
	signed := must(x509.CreateCertificate(rand.Reader, template, template, key.Public(), key))
	config := &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{signed}, PrivateKey: key}}, RootCAs: x509.NewCertPool()}
	config.RootCAs.AddCert(must(x509.ParseCertificate(signed)))
	if guest.ID() == 2 {
		say("over TLS", must(readAll(must(must(tls.Listen("tcp", "n2:443", config)).Accept()))))
		return
	}
	c := must(tls.Dial("tcp", "n2:443", config))
	must(io.WriteString(c, "secret"))
	check(c.Close())
}

// count sends numbers on the second connection of the first server. The second server ends if one is late.
func count() {
	if guest.Servers() < 2 || guest.ID() > 2 {
		return
	}
	if guest.ID() == 1 {
		net.Dial("tcp", "n2:6000") // refused
	}
	c := pair()()
	for n := range 10 {
		if guest.ID() == 1 {
			fmt.Fprint(c, n)
			time.Sleep(300 * time.Millisecond)
			continue
		}
		check(c.SetReadDeadline(time.Now().Add(400 * time.Millisecond)))
		if _, err := c.Read(make([]byte, 1)); err != nil {
			fmt.Println("number", n, "is late")
			os.Exit(1)
		}
	}
}
