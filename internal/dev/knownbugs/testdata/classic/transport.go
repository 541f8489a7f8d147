package main

import (
	"encoding/json"
	"net"
	"os"
	"os/signal"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

const (
	connections = 2 // to each peer, so a message can overtake another one
	queueLength = 64
	maxAge      = 3 * time.Second // of a connection
	maxSilence  = time.Second     // of a peer, before its connections count as broken
	cleanUp     = 100 * time.Millisecond
)

// transport may lose, delay and reorder messages.
type transport struct {
	queues map[string]chan message // by peer
	heard  sync.Map                // by peer: the time of its last message

	hearsPart func() // of a large message

	stops    bool // at SIGTERM
	stopping atomic.Bool
}

func (t *transport) start(name string, peers []string, deliver func(message)) {
	t.queues = map[string]chan message{}
	for _, peer := range peers {
		t.queues[peer] = make(chan message, queueLength)
		for range connections {
			go t.transmit(peer, t.queues[peer])
		}
	}
	listener, err := net.Listen("tcp", name+peerPort)
	must(err)
	go func() {
		for {
			c, err := listener.Accept()
			must(err)
			go t.receive(c, deliver)
		}
	}()
}

func (t *transport) stopAtSIGTERM(closesQueues bool) {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM)
	<-signals
	t.stopping.Store(true)
	if closesQueues {
		for _, queue := range t.queues {
			close(queue)
		}
	}
	time.Sleep(cleanUp)
	os.Exit(0)
}

func (t *transport) send(peer string, m message) {
	if t.stops && t.stopping.Load() {
		return
	}
	select {
	case t.queues[peer] <- m:
	default:
	}
}

// transmit keeps one connection, and tries each message twice.
func (t *transport) transmit(peer string, queue <-chan message) {
	var c net.Conn
	var dialled time.Time
	for m := range queue {
		if c != nil && t.hasExpired(peer, time.Since(dialled)) {
			c.Close()
			c = nil
		}
		for range 2 {
			if c == nil {
				c = dial(peer)
				dialled = time.Now()
			}
			if c == nil {
				drain(queue)
				break
			}
			c.SetWriteDeadline(time.Now().Add(maxSilence))
			err := json.NewEncoder(largeWriter{c, queue}).Encode(m)
			if err == nil {
				break
			}
			c.Close()
			c = nil
		}
	}
}

func (t *transport) hasExpired(peer string, age time.Duration) bool {
	last, ok := t.heard.Load(peer)
	isSilent := !ok || time.Since(last.(time.Time)) > maxSilence
	return age > maxAge || age > maxSilence && isSilent
}

// dial returns nil if it fails.
func dial(peer string) net.Conn {
	c, err := net.DialTimeout("tcp", peer+peerPort, electionTimeout)
	if err != nil {
		return nil
	}
	go func() {
		c.Read(make([]byte, 1)) // it returns when the peer has gone
		c.Close()
	}()
	return c
}

func drain(queue <-chan message) {
	for {
		select {
		case <-queue:
		default:
			return
		}
	}
}

func (t *transport) receive(c net.Conn, deliver func(message)) {
	defer c.Close()
	decoder := json.NewDecoder(largeReader{c, t.hearsPart})
	for {
		var m message
		err := decoder.Decode(&m)
		if err != nil {
			return
		}
		t.heard.Store(nameOf(m.From), time.Now())
		deliver(m)
	}
}
