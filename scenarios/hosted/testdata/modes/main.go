// Command modes keeps a map on its last server. The others only send clients away. MODE selects how the
// program writes, replies and ends.
package main

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"sync"
	"syscall"
	"time"

	"raftsim/scenarios/hosted/guest"
)

var mode = os.Getenv("MODE")

type server struct {
	mutex sync.Mutex
	state guest.Map
	log   *os.File
	size  int64
	index uint64
}

func main() {
	s := new(server)
	startBugs(s)
	if mode == "ticks" {
		go applyTicks()
	}
	if guest.ID() != guest.Servers() {
		guest.Serve(sendAway)
	}
	s.load()
	if mode != "no-reports" {
		guest.Elected(1)
	}
	if mode == "late" {
		time.Sleep(3 * time.Second)
	}
	guest.Serve(s.handle)
}

func sendAway([]byte) ([]byte, error) {
	switch mode {
	case "plain-error", "only-errors":
		return nil, errors.New("HTTP 500")
	case "silent":
		time.Sleep(time.Hour)
	}
	return nil, guest.ErrRefused
}

func (s *server) load() {
	text, _ := os.ReadFile("/log")
	for line := range bytes.Lines(text[:bytes.LastIndexByte(text, '\n')+1]) {
		s.state.Apply(bytes.TrimSpace(line))
		s.size += int64(len(line))
		s.index++
	}
	flags := map[string]int{"O_SYNC": os.O_SYNC, "O_DSYNC": syscall.O_DSYNC, "write-at": os.O_SYNC, "raw": os.O_SYNC}[mode]
	root, err := os.Open("/")
	check(err)
	s.log, err = os.OpenFile("/log", os.O_RDWR|os.O_CREATE|flags, 0o644)
	check(err)
	_, err = s.log.Seek(s.size, 0)
	check(errors.Join(err, s.log.Truncate(s.size), root.Sync()))
}

func (s *server) handle(command []byte) ([]byte, error) {
	if mode == "only-errors" {
		return sendAway(command)
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if bytes.HasPrefix(command, []byte("set ")) {
		if err := s.write(fmt.Appendf(nil, "%s\n", command)); err != nil {
			giveUp(err)
		}
		if s.index++; mode == "lags" { // the other servers never apply an entry
			guest.Applied(1, s.index, command)
		}
		if bug == "skips-set" && s.index%2 == 1 {
			return nil, nil
		}
	}
	return s.state.Apply(command), nil
}

func (s *server) write(line []byte) (err error) {
	if mode == "write-at" {
		_, err = s.log.WriteAt(line, s.size)
	} else if mode == "raw" {
		_, err = syscall.Write(int(s.log.Fd()), line)
	} else {
		_, err = s.log.Write(line)
	}
	s.size += int64(len(line))
	switch mode {
	case "O_SYNC", "O_DSYNC", "write-at", "raw", "no-sync", "lags", "ticks":
		return err
	}
	return errors.Join(err, s.log.Sync())
}

// giveUp ends the program after its disk has refused a write.
func giveUp(err error) {
	failOnFullDisk(err)
	switch mode {
	case "panic":
		panic(fmt.Errorf("the log:\n%w", err))
	case "other-panic":
		fmt.Println(err)
		panic("index out of range")
	case "soon":
		time.Sleep(500 * time.Millisecond)
	case "much-later":
		time.Sleep(2 * time.Second)
	}
	check(err)
}

func check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
