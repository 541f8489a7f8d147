package mine

import (
	"fmt"
	"log"
	"math/rand"
	"os/exec"
	"sync"
	"testing"
	"time"
)

// chatter writes from another goroutine until the test ends.
func chatter(t *testing.T, write func(...any)) {
	stop, done := make(chan bool), make(chan bool)
	go func() {
		defer close(done)
		for {
			select {
			case <-stop:
				return
			case <-time.After(time.Millisecond):
				write("heartbeat")
			}
		}
	}()
	t.Cleanup(func() { close(stop); <-done })
}

type slow struct{ t *testing.T }

func (s slow) String() string {
	time.Sleep(50 * time.Millisecond)
	s.t.Log("formats")
	return "leader"
}

func TestCallFatal(t *testing.T) {
	chatter(t, t.Log)
	t.Fatal("no", slow{t})
}

func TestCallBare(t *testing.T) {
	chatter(t, log.Print)
	fmt.Println("no quorum")
	time.Sleep(50 * time.Millisecond)
	t.FailNow()
}

func TestCallTwice(t *testing.T) {
	var wg sync.WaitGroup
	wg.Go(func() { t.Error("first", slow{t}) })
	wg.Go(func() { t.Error("second", slow{t}) })
	wg.Wait()
}

func shell() error {
	_, err := exec.LookPath("sh")
	return err
}

func mustHaveShell() { panic(shell()) }

func TestRefusedFails(t *testing.T)  { t.Fatal(shell()) }
func TestRefusedPanics(t *testing.T) { mustHaveShell() }
func TestRefusedAlike(t *testing.T)  { mustHaveShell() }
func TestRefusedPasses(t *testing.T) { shell() }

func TestRefusedAndFlaky(t *testing.T) {
	shell()
	if rand.Intn(3) == 0 {
		panic("flaky")
	}
}

func TestLookupInParallel(t *testing.T) {
	t.Parallel()
	time.Sleep(time.Second)
	t.Fatal(shell())
}

func TestLookupOfAnother(t *testing.T) {
	t.Parallel()
	time.Sleep(time.Minute)
	t.Fatal("an entry is lost")
}

func TestLookupInSubtest(t *testing.T) {
	t.Run("skips", func(t *testing.T) { t.Skip(shell()) })
	t.Error("the sum is wrong")
}

func TestLookupAndDeadlock(t *testing.T) {
	var own sync.Mutex
	shell()
	own.Lock()
	own.Lock()
}

func TestLookupAndPanic(t *testing.T) {
	t.Error(shell())
	if rand.Intn(4) > 0 {
		panic("not in each seed")
	}
}

func TestDots(t *testing.T) {
	chatter(t, func(...any) { fmt.Print(".") })
	time.Sleep(3 * time.Millisecond)
	t.Error("wrong state:\nno leader\nan old term\na short log")
}

var isSetUp, isClosed bool

func TestRestartSetsUp(t *testing.T) { isSetUp = true }
func TestRestartPanics(t *testing.T) { panic("first") }

func TestRestartCloses(t *testing.T) {
	if isClosed = true; !isSetUp {
		t.Fatal("not set up")
	}
}

func TestRestartAfterClose(t *testing.T) {
	if isClosed {
		panic("second")
	}
}

var mu sync.Mutex

func work() { mu.Lock(); mu.Unlock() }

func report(t *testing.T) { t.Log(t.TempDir()); fmt.Println("done") }

func TestNoise(t *testing.T) {
	var wg sync.WaitGroup
	for range 2 {
		wg.Go(func() { work(); report(t) })
	}
	wg.Wait()
	t.Error("wrong")
}

func TestFloodFirst(t *testing.T) {
	for i := range 40 {
		t.Errorf("bad word%c%c", 'g'+i/10, 'g'+i%10)
	}
}

func TestFloodSecond(t *testing.T) { t.Fatal("another bug") }
