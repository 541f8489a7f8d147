package mine

import (
	"context"
	"fmt"
	"os"
	"runtime"
	"sync"
	"testing"
	"time"
	"weak"
)

var global sync.Mutex

func tick() {
	go func() {
		for range time.Tick(500 * time.Millisecond) {
		}
	}()
}

func takeBoth(first, second *sync.Mutex) {
	first.Lock()
	defer first.Unlock()
	time.Sleep(100 * time.Millisecond)
	second.Lock()
	defer second.Unlock()
}

func rejectStale(term int) {
	global.Lock()
	if term < 2 {
		return
	}
	global.Unlock()
}

func TestStuckAtOwnLock(t *testing.T) {
	tick()
	rejectStale(1)
	rejectStale(2)
}

var a, b sync.Mutex

func TestStuckBehindCycle(t *testing.T) {
	tick()
	var wg sync.WaitGroup
	wg.Go(func() { takeBoth(&a, &b) })
	wg.Go(func() { takeBoth(&b, &a) })
	wg.Wait()
}

func TestStuckAtChannel(t *testing.T) {
	tick()
	votes := make(chan int)
	go func() { votes <- 1 }()
	<-votes
	<-votes
}

var table sync.RWMutex

func TestStuckReader(t *testing.T) {
	table.RLock()
	go table.Lock()
	time.Sleep(time.Second)
	table.RLock()
}

func TestCycleAfterwards(t *testing.T) {
	var log, peers sync.Mutex
	go takeBoth(&log, &peers)
	go takeBoth(&peers, &log)
}

func answer(to chan string) { to <- "late" }

func TestLeak(t *testing.T) { go answer(make(chan string)) }

var work = make(chan int)

func TestSoundIdleWorker(t *testing.T) {
	go func() {
		for range work {
		}
	}()
	ctx, cancel := context.WithTimeout(context.Background(), time.Hour)
	go func() { <-ctx.Done(); cancel() }()
}

func TestSoundLatch(t *testing.T) {
	var latch sync.Mutex
	latch.Lock()
	time.AfterFunc(30*time.Second, latch.Unlock)
	latch.Lock()
	done := make(chan bool)
	time.AfterFunc(5*time.Minute, func() { close(done) })
	<-done
}

func TestSoundLateGoroutines(t *testing.T) {
	for i, late := range []func(){func() { panic("late") }, func() { os.Exit(3) }, func() { t.Error("late") }, func() { fmt.Println("FAIL") }} {
		done := make(chan bool)
		go func() { time.Sleep(time.Duration(i+1) * 100 * time.Millisecond); late(); close(done) }()
		go func() { <-done }()
	}
}

func TestLateAnswer(t *testing.T) {
	answers := make(chan bool, 1)
	go func() { answers <- true }()
	select {
	case <-answers:
	case <-time.After(2 * time.Millisecond):
		t.Fatal("no answer")
	}
}

func TestEarlyLook(t *testing.T) {
	answers := make(chan bool, 1)
	go func() { answers <- true }()
	time.Sleep(2 * time.Millisecond)
	if len(answers) == 0 {
		t.Fatal("no answer")
	}
}

func TestCycleOfGlobalsAfterwards(t *testing.T) {
	go takeBoth(&a, &b)
	go takeBoth(&b, &a)
}

func TestLeakOfATimer(t *testing.T) {
	t.Parallel()
	time.AfterFunc(700*time.Millisecond, func() { answer(make(chan string)) })
}

func TestSoundBesideIt(t *testing.T) {}

func TestStuckInOneOfTwo(t *testing.T) {
	t.Run("a", func(t *testing.T) { t.Parallel(); time.Sleep(time.Minute) })
	t.Run("b", func(t *testing.T) { t.Parallel(); <-make(chan int) })
}

func TestSoundLocksHandedOn(t *testing.T) {
	var wg sync.WaitGroup
	for range 100 {
		wg.Go(func() { a.Lock(); go func() { time.Sleep(time.Second); a.Unlock() }() })
	}
	a.Lock()
	time.AfterFunc(5*time.Minute, a.Unlock)
	wg.Wait()
	a.Lock()
	a.Unlock()
}

func TestSoundWeakChannel(t *testing.T) {
	answers := make(chan int)
	pointer := weak.Make(&answers)
	time.AfterFunc(time.Minute, func() { *pointer.Value() <- 1 })
	<-answers
	runtime.KeepAlive(&answers)
}

func TestHangsBesideAFastTicker(t *testing.T) {
	go func() {
		for range time.Tick(time.Nanosecond) {
		}
	}()
	<-make(chan int)
}

var updates = make(chan int)

func TestLockedOut(t *testing.T) {
	go func() { global.Lock(); updates <- 1 }()
	go func() { time.Sleep(100 * time.Millisecond); global.Lock(); <-updates }()
}

func TestSoundWaitForATick(t *testing.T) {
	go func() { global.Lock(); <-time.Tick(time.Hour); global.Unlock() }()
	go func() { time.Sleep(100 * time.Millisecond); global.Lock(); global.Unlock() }()
}

func TestSoundPoolOfProcessors(t *testing.T) {
	runtime.GOMAXPROCS(1)
	runtime.SetDefaultGOMAXPROCS()
	for _, size := range []int{runtime.NumCPU(), runtime.GOMAXPROCS(0)} {
		workers := make(chan bool, size)
		workers <- true
		workers <- true
	}
}

func TestTimeoutAmongMany(t *testing.T) {
	for range 3000 {
		go func() { <-updates }()
	}
	time.Sleep(time.Hour)
}

func TestLateStart(t *testing.T) {
	ready := make(chan bool, 1)
	go func() { ready <- true }()
	select {
	case <-ready:
	default:
		<-ready
		t.Fatal("too late")
	}
}

func TestSendsItsVariable(t *testing.T) {
	answers := make(chan int)
	for i := range 2 {
		i := i + len(t.Name())
		i++
		go func() { answers <- i }()
	}
	type job struct {
		out   chan []int
		value []int
	}
	j := &job{out: make(chan []int), value: []int{1}}
	go func() { j.out <- j.value }()
}

func TestSoundSendOfAField(t *testing.T) {
	answers := make(chan []int)
	go func() {
		value := &struct{ list []int }{make([]int, 1000)}
		value.list[999] = 7
		escapes(value)
		answers <- value.list
	}()
	select {
	case <-updates:
	case <-make(chan int):
	case <-after(time.Minute):
	}
	runtime.GC()
	if list := <-answers; list[999] != 7 {
		t.Fatal("the value is damaged")
	}
}

var escapes = func(any) {}

func after(d time.Duration) chan bool {
	c := make(chan bool)
	time.AfterFunc(d, func() { close(c) })
	return c
}

func TestBlocksLateBesideTickers(t *testing.T) {
	for range 20 {
		go func() {
			for range time.Tick(time.Millisecond) {
			}
		}()
	}
	go func() { time.Sleep(900 * time.Millisecond); answer(make(chan string)) }()
}

func TestBlocksAfterSeconds(t *testing.T) {
	go func() { time.Sleep(20 * time.Second); answer(make(chan string)) }()
}

func TestOutrunsItsTurns(t *testing.T) {
	go func() {
		for range time.Tick(time.Microsecond) {
		}
	}()
}

func TestSoundLongLatch(t *testing.T) {
	global.Lock()
	time.AfterFunc(15*time.Minute, global.Unlock)
	global.Lock()
	global.Unlock()
}

func TestLeavesASpinner(t *testing.T) {
	go func() {
		for {
			runtime.Gosched()
		}
	}()
}
