package mine

import (
	"context"
	"io"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"example.org/other"
)

func TestTimingBeside(t *testing.T) {
	r, w := net.Pipe()
	go func() { work(20); w.Write([]byte("a")) }()
	go func() { time.Sleep(3 * time.Millisecond); w.Close() }()
	got, _ := io.ReadAll(r)
	check(t, len(got) == 1)
}

// In package context, two operations share a counter of passages. Any other delay gives another message.
func TestCancels(t *testing.T) {
	began := time.Now()
	for range 10 {
		_, cancel := context.WithCancel(context.Background())
		cancel()
	}
	word := ""
	for n := time.Since(began).Microseconds(); n > 0; n /= 10 {
		word += string(rune('k' + n%10))
	}
	t.Error(word)
}

func TestStaggeredRace(t *testing.T) {
	var sum atomic.Int32
	go increase(&sum)
	go func() { time.Sleep(2 * time.Millisecond); decrease(&sum) }()
	time.Sleep(time.Second)
	check(t, sum.Load() == 0)
}

func TestUnusedSleep(t *testing.T) {
	up, done := false, make(chan int)
	go func() { work(20); up = true }()
	go func() {
		settle()
		if t.Name() == "" {
			time.Sleep(time.Second)
		}
		close(done)
	}()
	<-done
	check(t, up)
}

func TestLease(t *testing.T) {
	hasExpired := lease()
	check(t, !hasExpired.Load())
}

func TestRaceWithTimer(t *testing.T) {
	var sum atomic.Int32
	for range 20 {
		go func() { decreaseLater(&sum); increase(&sum) }()
		time.Sleep(100 * time.Millisecond)
	}
	check(t, sum.Load() == 0)
}

func TestAfterPoll(t *testing.T) {
	now, seen := 0, 0
	go func() { work(1); seen = now }()
	other.Poll(func() bool { return true })
	now++
	time.Sleep(time.Second)
	check(t, seen == 0)
}
