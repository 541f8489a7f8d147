// TestOnlyAFixIsFixed plants bugs in these tests.
package mine

import (
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

const (
	startTime = 1000 * time.Millisecond
	tick      = 2 * time.Millisecond
)

type state struct {
	mu     sync.Mutex
	closed atomic.Bool
	events chan string
}

func start() *state {
	time.Sleep(startTime)
	return &state{events: make(chan string, 1)}
}

func apply(s *state, v string) {
	// helper
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.closed.Load() {
		s.events <- v
	}
}

func (s *state) close() {
	s.mu.Lock() // close
	defer s.mu.Unlock()
	s.closed.Store(true)
	close(s.events)
}

func TestClose(t *testing.T) {
	s := start()
	time.AfterFunc(tick, s.close)
	apply(s, "value")
}

func TestCount(t *testing.T) {
	s, done := start(), make(chan bool)
	go func() {
		apply(s, "value")
		close(done)
	}()
	<-done
	if len(s.events) != 1 {
		t.Error("the count is wrong")
	}
}
