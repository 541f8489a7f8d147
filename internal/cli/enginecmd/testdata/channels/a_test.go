package mine

import (
	"net"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

func TestSum(t *testing.T) {
	var n atomic.Int64
	var all sync.WaitGroup
	for range 2 {
		all.Go(func() { n.Store(n.Load() + 1) })
	}
	all.Wait()
	sum := n.Load()
	if sum != 2 { // a debugger stops here
		t.Fatal("an update is lost")
	}
}

func TestStop(t *testing.T) {
	requests, stop, served := make(chan int, 1), make(chan int), make(chan bool)
	requests <- 1
	close(stop)
	go func() {
		select {
		case <-stop:
			served <- false
		case make(chan int) <- 1:
		case <-requests:
			served <- true
		}
	}()
	if !<-served {
		t.Fatal("a request is lost")
	}
}

func notify(c chan int) {
	select {
	case c <- 1:
	default:
	}
}

var setting atomic.Int64

func loadSetting() { setting.Load() }

func TestSignal(t *testing.T) {
	c := make(chan int)
	go notify(c)
	go loadSetting()
	time.Sleep(time.Second)
	loadSetting()
	<-c
}

func TestAftermath(t *testing.T) {
	info, err := os.Stat("missing")
	if err != nil {
		t.Error(err)
	}
	t.Log(info.Size())
}

func TestEvenPort(t *testing.T) {
	for range 64 {
		c, _ := net.ListenPacket("udp4", "127.0.0.1:0")
		if c.LocalAddr().(*net.UDPAddr).Port%2 == 0 {
			return
		}
	}
	t.Fatal("all ports are odd")
}
