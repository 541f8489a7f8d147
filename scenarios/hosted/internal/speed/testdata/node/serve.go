package main

import (
	"bufio"
	"errors"
	"net"

	"raftsim/scenarios/hosted/guest"
)

// serve takes the place of guest.Serve. A command is a line. Its reply is a line that begins with = before the
// result, with - for a refusal, or with ? for another error.
func serve(handle func(command []byte) ([]byte, error)) {
	listener, err := net.Listen("tcp", ":8000")
	check(err)
	for {
		c, err := listener.Accept()
		check(err)
		go func() {
			defer c.Close()
			for in := bufio.NewReader(c); ; {
				line, err := in.ReadBytes('\n')
				if err != nil {
					return
				}
				result, err := handle(line[:len(line)-1])
				status := "="
				if errors.Is(err, guest.ErrRefused) {
					status = "-"
				} else if err != nil {
					status = "?"
				}
				if _, err := c.Write([]byte(status + string(result) + "\n")); err != nil {
					return
				}
			}
		}()
	}
}
