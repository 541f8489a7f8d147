package main

// This file has the goroutines that a step-down or a shutdown wakes. Only a server with the flag -stops starts them.

import (
	"os"
	"os/signal"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// drainTime lets the open requests end. It is longer than a hold that knows nothing of it.
const drainTime = 500 * time.Millisecond

type chores struct {
	deposed chan struct{} // the server's lock guards it
	office  sync.Mutex    // the goroutine of a leadership has it until its end
	serves  atomic.Bool   // only with the bug revoke

	mu      sync.Mutex
	ended   chan struct{}     // with the chores of a leadership
	journal map[string]string // a store, which is nil after the shutdown has closed it
}

func (s *server) beginChores() {
	if !s.stops {
		return
	}
	c := &s.chores
	c.deposed = make(chan struct{})
	if s.bug == bugRevoke {
		go c.serveUntil(c.deposed)
	} else {
		go c.lead(c.deposed, s.bug != bugOverlap)
	}
}

func (s *server) endChores() {
	if s.stops {
		close(s.chores.deposed)
	}
}

func (c *chores) lead(deposed <-chan struct{}, waitsForPredecessor bool) {
	if waitsForPredecessor {
		c.office.Lock()
		defer c.office.Unlock()
	}
	c.mu.Lock()
	c.ended = make(chan struct{})
	c.mu.Unlock()
	<-deposed
	c.mu.Lock()
	close(c.ended)
	c.mu.Unlock()
}

func (c *chores) serveUntil(deposed <-chan struct{}) {
	c.serves.Store(true)
	<-deposed
	c.serves.Store(false)
}

func (s *server) isRevoked() bool { return s.bug == bugRevoke && !s.chores.serves.Load() }

func (s *server) stopAtSIGTERM() {
	c := &s.chores
	c.journal = map[string]string{}
	signals, stopping := make(chan os.Signal, 1), make(chan struct{})
	var flush sync.WaitGroup
	flush.Go(func() {
		<-stopping
		c.mu.Lock()
		c.journal["end"] = "clean"
		c.mu.Unlock()
	})
	signal.Notify(signals, syscall.SIGTERM)
	<-signals
	s.transport.stop(s.bug == bugClose)
	close(stopping)
	if s.bug != bugFlush {
		flush.Wait()
	}
	time.Sleep(drainTime)
	c.mu.Lock()
	c.journal = nil
	c.mu.Unlock()
	os.Exit(0)
}
