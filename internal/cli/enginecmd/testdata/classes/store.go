package mine

import (
	"sync"
	"sync/atomic"
	"time"
)

func work(steps int) {
	var mu sync.Mutex
	for range steps {
		mu.Lock()
		mu.Unlock()
	}
}

// flush hopes that its goroutine is fast.
func flush(done *atomic.Bool) {
	go func() { done.Store(true) }()
	time.Sleep(2 * time.Millisecond)
}

// addTwice loses an update if the first goroutine stops for 3 ms.
func addTwice(sum *atomic.Int32) {
	for i := range time.Duration(2) {
		time.AfterFunc(i*3*time.Millisecond, func() { sum.Store(sum.Load() + 1) })
	}
}

func deliver(events chan int) {
	time.Sleep(time.Second)
	events <- 1
}

func lockTwice() {
	mu := new(sync.Mutex)
	mu.Lock()
	mu.Lock()
}

// watch reports whether done is closed in time.
func watch(done chan int, inTime chan bool) {
	select {
	case <-done:
		inTime <- true
	case <-time.After(12 * time.Millisecond):
		inTime <- false
	}
}
