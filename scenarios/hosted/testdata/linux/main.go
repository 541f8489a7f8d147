// Command linux tries the files and sockets of its machine, and writes what it finds. TRY selects what it tries.
package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"syscall"
	"time"

	"raftsim/scenarios/hosted/guest"
)

func main() {
	if os.Getenv("SIM_ID") != "" {
		go guest.Serve(new(register).handle)
	}
	map[string]func(){
		"files": smallCases, "power": powerLoss, "addresses": addresses, "options": options, "stuck": stuckReader,
		"silent": silentPeer, "ends": ends, "tls": namesAndTLS, "dials": dials, "count": count,
	}[os.Getenv("TRY")]()
	time.Sleep(time.Hour)
}

// register answers the clients on the first server, so that a run can pass.
type register struct{ guest.Map }

func (r *register) handle(command []byte) ([]byte, error) {
	if guest.ID() != 1 {
		return nil, guest.ErrRefused
	}
	return r.Apply(command), nil
}

// say writes a line with the results of something. Of an error it writes only the cause.
func say(what string, results ...any) {
	for i, r := range results {
		var number syscall.Errno
		switch err, _ := r.(error); {
		case errors.Is(err, os.ErrDeadlineExceeded):
			results[i] = "deadline"
		case errors.As(err, &number):
			results[i] = strings.ToLower(number.Error())
		}
	}
	fmt.Print(what, ": ", fmt.Sprintln(results...))
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func errorOf[T any](_ T, err error) error { return err }

func readAll(r io.Reader) (string, error) {
	text, err := io.ReadAll(r)
	return string(text), err
}
