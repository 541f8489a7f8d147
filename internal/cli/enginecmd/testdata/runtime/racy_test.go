package mine

// Each of these tests has a race.

import (
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func vote(t *testing.T, hasVoted func() bool, set func()) {
	var wg sync.WaitGroup
	var won [2]bool
	for i := range won {
		wg.Go(func() { won[i] = !hasVoted(); set() })
	}
	wg.Wait()
	if won[0] && won[1] {
		t.Error("two votes")
	}
}

func TestRacyType(t *testing.T) {
	var voted atomic.Bool
	vote(t, func() bool { return voted.Load() }, func() { voted.Store(true) })
}

func TestRacyFunction(t *testing.T) {
	var votes int32
	vote(t, func() bool { return atomic.LoadInt32(&votes) > 0 }, func() { atomic.AddInt32(&votes, 1) })
}

func TestRacyPointer(t *testing.T) {
	var voted atomic.Pointer[int]
	vote(t, func() bool { return voted.Load() != nil }, func() { voted.Store(new(int)) })
}

func TestRacyBubble(t *testing.T) { synctest.Test(t, TestRacyType) }

func TestRacyCond(t *testing.T) {
	c, done, killed := sync.NewCond(new(sync.Mutex)), make(chan bool), new(bool)
	go func() {
		c.L.Lock()
		for !*killed {
			c.Wait()
		}
		close(done)
	}()
	go func() { *killed = true; c.Signal() }()
	select {
	case <-done:
	case <-time.After(time.Minute):
		t.Error("the signal is lost")
	}
}
