package main

import (
	"net"
	"sync/atomic"
	"time"
)

// A snapshot is one call, which can take many election timeouts on a slow link.

const largeBytes, leastRate = 16 << 10, 256 << 10 // the rate is in bytes per second

// largeCalls counts those that are under way to each peer. Meanwhile, a leader does not repeat them.
var largeCalls = map[string]*atomic.Int64{}

// largeWriter gives a large call its time, and counts it.
type largeWriter struct {
	net.Conn
	calls   *atomic.Int64
	isLarge bool
}

func (w *largeWriter) Write(p []byte) (int, error) {
	if len(p) >= largeBytes && !w.isLarge {
		w.isLarge = true
		w.calls.Add(1)
		w.SetDeadline(time.Now().Add(time.Second * time.Duration(1+len(p)/leastRate)))
	}
	return w.Conn.Write(p)
}

func (w *largeWriter) end() {
	if w.isLarge {
		w.calls.Add(-1)
	}
}

// largeReader takes each part of a large call for a heartbeat.
type largeReader struct {
	net.Conn
	rf *raft
}

func (r largeReader) Read(p []byte) (int, error) {
	n, err := r.Conn.Read(p)
	if n >= largeBytes {
		r.rf.mu.Lock()
		defer r.rf.mu.Unlock()
		r.rf.resetTimer()
	}
	return n, err
}
