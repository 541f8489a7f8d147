package mine

import (
	"context"
	"io"
	"net"
	"sync/atomic"
	"testing"
	"time"
)

func check(t *testing.T, ok bool) {
	t.Helper()
	if !ok {
		t.Fatal("wrong")
	}
}

func TestAlways(t *testing.T) { check(t, false) }

func TestTimingSleep(t *testing.T) {
	var up atomic.Bool
	go func() { work(200); up.Store(true) }()
	time.Sleep(10 * time.Millisecond)
	check(t, up.Load())
}

func TestTimingSelect(t *testing.T) {
	done := make(chan int)
	go func() { work(20); close(done) }()
	select {
	case <-done:
	case <-time.After(5 * time.Millisecond):
		check(t, false)
	}
}

func TestTimingContext(t *testing.T) {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Millisecond)
	defer cancel()
	done := make(chan int)
	go func() { work(20); close(done) }()
	select {
	case <-done:
	case <-ctx.Done():
		check(t, false)
	}
}

func TestTimingNetwork(t *testing.T) {
	l, _ := net.Listen("tcp", "localhost:0")
	from, _ := net.Dial("tcp", l.Addr().String())
	to, _ := l.Accept()
	done := make(chan int)
	go func() { work(50); from.Close() }()
	go func() { io.ReadAll(to); close(done) }()
	select {
	case <-done:
	case <-time.After(12 * time.Millisecond):
		check(t, false)
	}
}

func TestOrder(t *testing.T) {
	first := make(chan int, 2)
	go func() { first <- 1 }()
	go func() { first <- 2 }()
	check(t, <-first == 1)
}

// The next bugs need a long delay, during which a sleep or a timeout of the test can end.

func TestLostUpdate(t *testing.T) {
	var sum atomic.Int32
	addTwice(&sum)
	for i := 0; i < 100 && sum.Load() < 2; i++ {
		time.Sleep(time.Millisecond)
	}
	check(t, sum.Load() == 2)
}

func TestLostWakeUp(t *testing.T) {
	wake, done := make(chan int), make(chan int)
	go work(2000)
	go func() { <-wake; close(done) }()
	time.AfterFunc(3*time.Millisecond, func() {
		select {
		case wake <- 1:
		default:
		}
	})
	select {
	case <-done:
	case <-time.After(40 * time.Millisecond):
		check(t, false)
	}
}

func TestHalfDone(t *testing.T) {
	var steps atomic.Int32
	time.AfterFunc(time.Second, func() { steps.Add(1); steps.Add(1) })
	time.Sleep(time.Second + time.Millisecond)
	check(t, steps.Load() != 1)
}

func TestSleepOfTheLibrary(t *testing.T) {
	var done atomic.Bool
	flush(&done)
	check(t, done.Load())
}

func TestBothCauses(t *testing.T) {
	var sum atomic.Int32
	addTwice(&sum)
	time.Sleep(5 * time.Millisecond)
	got := sum.Load()
	time.Sleep(time.Second)
	t.Log("in the end:", sum.Load())
	check(t, got == 2)
}

func TestRareOrder(t *testing.T) {
	var up atomic.Bool
	go func() { work(200); up.Store(true) }()
	time.Sleep(5 * time.Millisecond)
	isUp := up.Load()
	first := make(chan int, 8)
	for i := range cap(first) {
		go func() { first <- i }()
	}
	check(t, isUp && <-first != 0)
}

func TestLatePanic(t *testing.T) {
	var value atomic.Pointer[int]
	go func() { value.Store(new(int)) }()
	time.Sleep(time.Millisecond)
	*value.Load() = 1
}

func TestStream(t *testing.T) {
	events := make(chan int, 1)
	defer time.Sleep(2 * time.Second)
	defer close(events)
	go deliver(events)
	check(t, len(events) == 1)
}

func TestStuckA(*testing.T) { lockTwice() }
func TestStuckB(*testing.T) { lockTwice() }

func TestTimingDeadline(t *testing.T) {
	l, _ := net.Listen("tcp", "localhost:0")
	from, _ := net.Dial("tcp", l.Addr().String())
	to, _ := l.Accept()
	go func() { work(50); from.Close() }()
	to.SetReadDeadline(time.Now().Add(12 * time.Millisecond))
	_, err := io.ReadAll(to)
	check(t, err == nil)
}

func eventually(holds func() bool) bool {
	timeout, tick := time.After(20*time.Millisecond), time.Tick(5*time.Millisecond)
	for !holds() {
		select {
		case <-tick:
		case <-timeout:
			return false
		}
	}
	return true
}

func TestTimingPolls(t *testing.T) {
	up := false
	go func() { work(400); up = true }()
	check(t, eventually(func() bool { return up }))
}

func TestNeverHalfway(t *testing.T) {
	var steps atomic.Int32
	time.AfterFunc(7*time.Millisecond, func() { steps.Add(1); steps.Add(1) })
	check(t, !eventually(func() bool { return steps.Load() == 1 }))
}

func TestEventuallyLost(t *testing.T) {
	var sum atomic.Int32
	addTwice(&sum)
	check(t, eventually(func() bool { return sum.Load() == 2 }))
}

func TestClock(t *testing.T) {
	began := time.Now()
	work(3)
	check(t, time.Since(began) < 2*time.Millisecond)
}

func TestTwoMessages(t *testing.T) {
	defer t.Error("the mock lacks a call")
	t.Log("want 1\n\x1b[31mgot 2\x1b[39m")
	t.FailNow()
}

func TestPacedRace(t *testing.T) {
	applied := make(chan int, 3)
	for i := range 3 {
		go func() { work(20); applied <- i }()
		time.Sleep(2 * time.Millisecond)
	}
	check(t, <-applied == 0 && <-applied == 1)
}

func TestWatchdog(t *testing.T) {
	done, inTime := make(chan int), make(chan bool)
	go watch(done, inTime)
	work(200)
	close(done)
	check(t, <-inTime)
}
