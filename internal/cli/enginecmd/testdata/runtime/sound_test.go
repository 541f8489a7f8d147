package mine

// Each seed must pass these tests.

import (
	"crypto/rand"
	"crypto/subtle"
	"iter"
	mathrand "math/rand/v2"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestSoundClock(t *testing.T) {
	for _, looks := range []int{0, 400, 700, 3000} {
		for range looks {
			if first := time.Now(); time.Since(first) <= 0 || time.Now().UnixNano() <= first.UnixNano() {
				t.Fatal("no time has passed")
			}
		}
		for _, length := range []time.Duration{1, 499, 1501, time.Second} {
			for range looks {
				time.Now()
			}
			start := time.Now()
			time.Sleep(length)
			if time.Since(start) < length {
				t.Fatal("the sleep has ended early")
			}
		}
	}
}

func TestSoundNumbers(t *testing.T) {
	var seen sync.Map
	draw := func() {
		for _, number := range []any{mathrand.Uint64(), mathrand.Uint64(), rand.Text()} {
			if _, twice := seen.LoadOrStore(number, true); twice {
				t.Error("a number has come twice")
			}
		}
	}
	var wg sync.WaitGroup
	for range 400 { // more than a queue of the runtime holds
		wg.Go(func() { draw(); wg.Go(draw) })
		wg.Add(1)
		time.AfterFunc(time.Millisecond, func() { draw(); wg.Done() })
		next, stop := iter.Pull(func(func(int) bool) { draw() })
		next()
		stop()
	}
	wg.Wait()
}

var taken sync.Map

func setUp(t *testing.T) {
	t.Parallel()
	if _, twice := taken.LoadOrStore(newName(), true); twice {
		t.Error("two tests have one name")
	}
}

func newName() string { return rand.Text() }

func TestSoundFirst(t *testing.T)  { setUp(t) }
func TestSoundSecond(t *testing.T) { setUp(t) }

// The print moves the second map to the heap.
func TestSoundMaps(t *testing.T) {
	onStack, onHeap := map[int]bool{}, map[int]bool{}
	for i := range 20 {
		onStack[i], onHeap[i] = true, true
	}
	t.Log(onHeap)
	orders := map[[20]int]bool{}
	for range 400 {
		var a, b []int
		for key := range onStack {
			a = append(a, key)
		}
		for key := range onHeap {
			b = append(b, key)
		}
		orders[[20]int(a)], orders[[20]int(b)] = true, true
	}
	if len(orders) != 20 {
		t.Error(len(orders), "orders")
	}
}

func TestSoundChoices(t *testing.T) {
	closed, firsts, cases := make(chan bool), map[int]bool{}, map[int]bool{}
	close(closed)
	for range 100 {
		for key := range map[int]int{1: 1, 2: 2, 3: 3} {
			firsts[key] = true
			break
		}
		select {
		case <-closed:
			cases[0] = true
		case <-closed:
			cases[1] = true
		}
	}
	if len(firsts) != 3 || len(cases) != 2 || subtle.ConstantTimeByteEq(byte(len(cases)), 2) != 1 {
		t.Error(firsts, cases)
	}
}

func TestSoundSpins(t *testing.T) {
	var mu sync.Mutex
	var word int32
	var pointer atomic.Pointer[[]byte]
	var value atomic.Value
	never := make(chan bool)
	for _, step := range []func(){
		func() { mu.Lock(); mu.Unlock() }, func() { atomic.LoadInt32(&word) }, func() { pointer.Store(new([]byte)) }, func() { value.Load() },
		func() {
			select {
			case <-never:
			default:
			}
		}, runtime.Gosched,
	} {
		done := new(bool)
		time.AfterFunc(time.Millisecond, func() { *done = true })
		for !*done {
			step()
		}
	}
}

func TestSoundBubble(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var mu sync.Mutex
		start, done := time.Now(), 0
		go time.Sleep(time.Second)
		for range 5 {
			go func() { mu.Lock(); done++; mu.Unlock() }()
		}
		if synctest.Wait(); done != 5 || time.Since(start) != 0 {
			t.Error(done, time.Since(start))
		}
		time.Sleep(time.Second)
	})
}
