package main

import (
	"io"
	"net"
	"os"
	"time"
)

// stopAtSignal takes SIGTERM in the way that the last argument names, such as "stop:deadlock". The server exits when it returns.
func (s *store) stopAtSignal(how string, signals chan os.Signal, listener net.Listener) {
	quit, done := make(chan struct{}), make(chan struct{})
	go s.work(how, quit, done)
	var other net.Conn
	switch how {
	case "deadlock":
		<-signals
		s.Lock()
	case "ignores":
		<-signals
		select {}
	case "reloads":
		for {
			select {
			case <-signals:
			case <-done:
			}
		}
	case "drains":
		<-signals
		listener.Close()
		<-signals
	case "closes":
		<-signals
		listener.Close()
		select {}
	case "waits-for-peer":
		time.Sleep(100 * time.Millisecond)
		other, _ = net.Dial("tcp", "n2:7000")
		<-signals
	case "needs-peer":
		<-signals
		for other == nil {
			time.Sleep(100 * time.Millisecond)
			other, _ = net.DialTimeout("tcp", "n2:7000", time.Second)
		}
		return
	case "lingers":
		<-signals
		time.Sleep(5 * time.Minute)
	case "polls":
		for <-signals; ; {
			time.Sleep(100 * time.Millisecond)
		}
	default:
		<-signals
	}
	if other != nil {
		io.Copy(io.Discard, other)
	}
	close(quit)
	<-done
}

func (s *store) work(how string, quit, done chan struct{}) {
	<-quit
	s.Lock()
	s.Unlock()
	if how == "races" && time.Since(startedAt) < 800*time.Millisecond {
		report(make(chan int))
	}
	if how != "forgets" {
		close(done)
	}
}

var startedAt = time.Now()

func report(results chan int) { results <- 1 }
