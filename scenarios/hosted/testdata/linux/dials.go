package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"time"
)

// dials gives up dials at all moments, and prints what a program would not expect.
func dials() {
	l := must(net.Listen("tcp", "127.0.0.1:7000"))
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go io.Copy(c, c)
		}
	}()
	cancelled, cancel := context.WithCancel(context.Background())
	cancel()
	if _, err := new(net.Dialer).DialContext(cancelled, "tcp", "127.0.0.1:7000"); !errors.Is(err, context.Canceled) {
		fmt.Println("after the cancellation:", err)
	}
	connected, given := 0, 0
	for wait := time.Duration(0); wait < 4*time.Millisecond; wait += 10 * time.Microsecond {
		for _, deadline := range []bool{false, true} {
			if try(wait, deadline) {
				connected++
			} else {
				given++
			}
		}
	}
	fmt.Println("some connected:", connected > 20, "and some given up:", given > 20)
	for range 4000 { // a goroutine may stand still while it gives up the dial
		try(1980*time.Microsecond, false)
	}
	os.Exit(0)
}

// try dials for at most this long, and reports whether it has a connection.
func try(wait time.Duration, deadline bool) bool {
	ctx, cancel := context.WithCancel(context.Background())
	if deadline {
		ctx, cancel = context.WithTimeout(context.Background(), wait)
	} else {
		time.AfterFunc(wait, cancel)
	}
	defer cancel()
	c, err := new(net.Dialer).DialContext(ctx, "tcp", "127.0.0.1:7000")
	if err != nil {
		var timeout net.Error
		if deadline && !(errors.As(err, &timeout) && timeout.Timeout()) || !deadline && !errors.Is(err, context.Canceled) {
			fmt.Printf("deadline %v: %v\n", deadline, err)
		}
		return false
	}
	time.Sleep(time.Millisecond) // what ends the dial must not end the connection
	if _, err := c.Write([]byte("hello")); err != nil {
		fmt.Printf("a connection after %v, deadline %v: %v\n", wait, deadline, err)
	} else if _, err := io.ReadFull(c, make([]byte, 5)); err != nil {
		fmt.Printf("no echo after %v: %v\n", wait, err)
	}
	c.Close()
	return true
}
