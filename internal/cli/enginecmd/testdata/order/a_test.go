package mine

import (
	"flag"
	"os"
	"sync"
	"testing"
	"time"
)

func TestFlags(t *testing.T) {
	set := ""
	flag.Visit(func(f *flag.Flag) { set += " " + f.Name })
	t.Error("set:" + set + ".")
}

func TestEightAtOnce(t *testing.T) {
	var all sync.WaitGroup
	for range 8 {
		all.Add(1)
		t.Run("", func(t *testing.T) { t.Parallel(); all.Done(); all.Wait() })
	}
}

// serve lets another goroutine log a word.
func serve(t *testing.T) {
	go func() { t.Log(os.Getenv("NOISE")) }()
	time.Sleep(time.Second)
}

func TestStops(t *testing.T) {
	defer func() { t.Log(os.Getenv("NOISE")) }()
	t.Log(os.Getenv("REASON"))
	t.FailNow()
}

func TestGoesOn(t *testing.T) {
	serve(t)
	t.Fail()
	serve(t)
	t.Log(os.Getenv("REASON"))
}

var mu sync.Mutex

func publish()  { mu.Lock(); mu.Unlock() }
func lookUp()   { mu.Lock(); mu.Unlock() }
func shutDown() { mu.Lock(); mu.Unlock() }

func TestOrder(t *testing.T) {
	t.Cleanup(shutDown)
	defer func() { shutDown(); go shutDown(); time.Sleep(time.Second) }()
	for range 3 { // so no place is new at the failure
		go publish()
		time.Sleep(time.Second)
		lookUp()
	}
	switch os.Getenv("END") {
	case "panic":
		panic("no leader")
	case "bare":
		t.FailNow()
	}
	t.Fatal("no leader")
}

func TestLate(t *testing.T) {
	defer time.Sleep(time.Second)
	go publish()
	lookUp()
	t.Fatal("no leader")
}
