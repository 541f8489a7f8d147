package command

import (
	"os"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
)

// Each seed must pass soundTests. racyTests have one race each.
const soundTests = `package mine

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
			if time.Sleep(length); time.Since(start) < length {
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
		func() { select { case <-never: default: } }, runtime.Gosched,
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
`

const racyTests = `package mine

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
	if wg.Wait(); won[0] && won[1] {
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
`

func TestRuntimeOfGoTests(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{"sound_test.go": soundTests, "racy_test.go": racyTests})
	simrun(t, cli.ExitPass, "test --workers 1 -count 30 -run Sound", "8 passed")
	for _, race := range []string{"Type", "Function", "Pointer", "Bubble", "Cond"} {
		simrun(t, cli.ExitViolation, "test --workers 1 -count 200 -failfast --shrink 0 -run Racy"+race, "TestRacy"+race)
	}
}

// The server waits for a lock in a loop, and has a ticker of 100 µs. Neither is endless work.
func TestServerThatSpinsAndTicks(t *testing.T) {
	buildsServers(t)
	t.Chdir(t.TempDir())
	simrun(t, cli.ExitPass, "init cluster .")
	edit("sim/server/main.go", `"sync"`, `"sync"; "time"`)
	edit("sim/server/main.go", "flag.Parse()", `flag.Parse()
	loaded := false
	time.AfterFunc(time.Millisecond, func() { mutex.Lock(); loaded = true; mutex.Unlock() })
	for done := false; !done; {
		mutex.Lock()
		done = loaded
		mutex.Unlock()
	}
	go func() {
		for range time.Tick(100 * time.Microsecond) {
			mutex.Lock()
			_ = time.Now()
			mutex.Unlock()
		}
	}()`)
	text := string(must(os.ReadFile("cluster.toml")))
	must(0, os.WriteFile("cluster.toml", []byte(strings.Replace(text, "[faults]", "[faults]\nwork = \"5ms\"", 1)), 0o644))
	simrun(t, cli.ExitPass, "--cluster . run calm --set workload.pause=3s --set run.max_steps=5000")
}
