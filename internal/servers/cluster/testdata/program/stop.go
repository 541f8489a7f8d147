package main

import (
	"context"
	"io"
	"net"
	"os"
	"os/signal"
	"syscall"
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
	case "counts-down", "counts-down-with-lock":
		<-signals
		listener.Close()
		if how == "counts-down-with-lock" {
			s.Lock()
			defer s.Unlock()
			close(quit)
		}
		countDown()
		return
	case "starts-countdown":
		<-signals
		listener.Close()
		go func() { countDown(); close(quit) }()
		<-done
		return
	case "keeps-countdown":
		go func() { countDown(); close(quit) }()
		<-signals
		listener.Close()
		<-done
		return
	case "polls":
		for <-signals; ; {
			time.Sleep(100 * time.Millisecond)
		}
	case "starts-poller":
		ctx, _ := signal.NotifyContext(context.Background(), syscall.SIGTERM)
		context.AfterFunc(ctx, poll)
		<-done
	case "ticks-then-polls":
		for len(signals) == 0 {
			time.Sleep(100 * time.Millisecond)
		}
		poll()
	case "polls-if-early":
		<-signals
		if time.Since(startedAt) > 800*time.Millisecond {
			return
		}
		go poll()
		select {}
	case "rotates":
		for range signals {
			go poll()
		}
	case "rotates-once":
		<-signals
		go poll()
		for range signals {
		}
	case "second", "second-beside-send", "second-beside-poller", "second-if-early":
		<-signals
		switch {
		case how == "second-beside-send":
			go report(make(chan int))
		case how == "second-beside-poller":
			go poll()
		case how == "second-if-early" && time.Since(startedAt) > 800*time.Millisecond:
			return
		}
		select {
		case <-signals:
		case <-done:
		}
		return
	case "second-by-context":
		<-signals
		ctx, _ := signal.NotifyContext(context.Background(), syscall.SIGTERM)
		<-ctx.Done()
		os.Exit(0)
	case "forced", "killed":
		<-signals
		if how == "killed" {
			signal.Stop(signals)
		} else {
			go func() { <-signals; os.Exit(1) }()
		}
		select {
		case <-quit:
		case <-done:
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

func poll() {
	for {
		time.Sleep(50 * time.Millisecond)
	}
}

// countDown takes ten minutes. A jump of the clock does not shorten it.
func countDown() {
	for range 600 {
		time.Sleep(time.Second)
	}
}

var startedAt = time.Now()

func report(results chan int) { results <- 1 }
