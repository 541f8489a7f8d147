package main

import (
	"net"
	"time"
)

// A snapshot is one message, which can take many election timeouts on a slow link.

const largeBytes, leastRate = 16 << 10, 256 << 10 // the rate is in bytes per second

// largeWriter gives a large message its time. It then drops the messages that have waited meanwhile, because they repeat it.
type largeWriter struct {
	net.Conn
	queue <-chan message
}

func (w largeWriter) Write(p []byte) (int, error) {
	if len(p) >= largeBytes {
		w.SetWriteDeadline(time.Now().Add(maxSilence * time.Duration(1+len(p)/leastRate)))
		defer drain(w.queue)
	}
	return w.Conn.Write(p)
}

// largeReader reports the parts of a large message.
type largeReader struct {
	net.Conn
	hearsPart func()
}

func (r largeReader) Read(p []byte) (int, error) {
	n, err := r.Conn.Read(p)
	if n >= largeBytes {
		r.hearsPart()
	}
	return n, err
}

// awaitRest takes a part of a message for a heartbeat.
func (s *server) awaitRest() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.resetElectionTimer()
}
