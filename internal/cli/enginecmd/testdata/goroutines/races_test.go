package mine

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

type counter struct{ n int }

func (c *counter) add() { c.n++ }

func TestRace(t *testing.T) {
	c := new(counter)
	go c.add()
	time.Sleep(time.Second)
	c.add()
}

func TestRaceWithAtomic(t *testing.T) {
	var n int64
	go func() { atomic.AddInt64(&n, 1) }()
	time.Sleep(time.Second)
	_ = fmt.Sprint(n)
}

func TestOrdered(t *testing.T) {
	var mu sync.RWMutex
	var ready atomic.Bool
	var shared atomic.Pointer[counter]
	var boxed atomic.Value
	var wg sync.WaitGroup
	locked, published, sent, ch := new(counter), new(counter), new(counter), make(chan bool)
	for range 3 {
		wg.Go(func() { mu.Lock(); defer mu.Unlock(); locked.add() })
	}
	go func() { published.add(); ready.Store(true) }()
	go func() { shared.Store(&counter{1}) }()
	go func() { boxed.Store(&counter{1}) }()
	time.AfterFunc(time.Second, func() { sent.add(); ch <- true })
	for !ready.Load() || shared.Load() == nil || boxed.Load() == nil {
		time.Sleep(time.Millisecond)
	}
	published.add()
	shared.Load().add()
	boxed.Load().(*counter).add()
	<-ch
	sent.add()
	wg.Wait()
	locked.add()
}

func TestRaceWithAtomicType(t *testing.T) {
	p := new(struct{ n atomic.Int64 })
	go func() { p.n.Add(1) }()
	time.Sleep(time.Second)
	*p = struct{ n atomic.Int64 }{}
}

func TestRaceInMap(t *testing.T) {
	m := map[int]int{}
	go func() { m[1] = 1 }()
	time.Sleep(time.Second)
	_ = len(m)
}

func TestRaceAfterwards(t *testing.T) {
	c := new(counter)
	for range 2 {
		time.AfterFunc(time.Millisecond, func() { go func() { time.Sleep(time.Millisecond); c.n = 1 }() })
	}
}

func TestOrderedTimers(t *testing.T) {
	var wg sync.WaitGroup
	for range 3 {
		wg.Go(func() {
			ticker := time.NewTicker(time.Millisecond)
			defer ticker.Stop()
			for range 300 {
				<-ticker.C
				<-time.After(time.Millisecond)
			}
		})
	}
	wg.Wait()
}

func TestOrderedMemory(t *testing.T) {
	if testing.Short() {
		t.Skip()
	}
	_ = fmt.Sprint(len(make([]byte, 3<<30)))
}

// A timer of the writer fires before that of the reader. That orders nothing.
func TestRaceBehindTimers(t *testing.T) {
	c, tick := new(counter), time.After(time.Second)
	go func() {
		c.n = 1
		<-time.After(time.Millisecond)
	}()
	<-tick
	c.n = 2
}
