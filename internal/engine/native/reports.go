package native

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"time"

	"raftsim/internal/engine/abi"
)

// Watcher hears about the goroutines of Go tests, but not of their children. Each text is for dump.ReadGoroutines. It is
// empty if no goroutine is leaked or waits for a lock. Nothing of this changes the run, or takes virtual time.
type Watcher interface {
	// Looks is called during a test that lasts 10 seconds or more, and then ever more seldom. With true, the process ends with ErrDeadlock.
	Looks(text string) (ends bool)
	// UntilHang is called before that. With looks, a call of Looks comes after the time left. If that is 0, its text has all
	// goroutines, with their timers.
	UntilHang() (left time.Duration, looks bool)
	// TimesOut is called before the panic at the timeout of the tests.
	TimesOut(text string)
	// Exits is called at an exit that leaves goroutines behind. It returns for how long they go on, or 0. In that time, a panic or
	// an exit stops only its goroutine. Much work cuts the time short.
	Exits(Exit) time.Duration
	// LooksAfter is called after that time. It returns a further time, or 0, which ends the process.
	LooksAfter(text string) time.Duration
}

// LongestReport is the number of bytes at which a text is cut off.
const LongestReport = abi.SimMaxReport

// ErrDeadlock is the error of a process that Watcher.Looks has ended.
var ErrDeadlock = errors.New("deadlock")

// patienceAfterExit takes the place of Config.Patience after Watcher.Exits.
const patienceAfterExit = 5 * time.Second

// kindOfNote plus a topic is the kind of report for Config.Note. The runtime does not send it, so package abi lacks it.
const kindOfNote = 64

// report serves abi.SimReport.
func (p *Process) report(c *call) int64 {
	text, kind, watcher := c.in[0], c.Args[2], p.config.Watcher
	switch {
	case kind >= kindOfNote:
		if p.config.Note != nil {
			return int64(p.config.Note(int(kind-kindOfNote), c.int(3), string(text)))
		}
	case kind >= abi.SimSnapshotBegins && kind <= abi.SimCountsVote:
		return p.reportOfRaft(kind, string(text), uint64(c.Args[3]), uint64(c.Args[4]))
	case kind == abi.SimStateCallers, kind == abi.SimState:
		p.takeState(c)
	case isAboutC(c):
		return p.tellAboutC(c)
	case kind == abi.SimRacePiece:
		p.takeRacePiece(text)
	case kind == abi.SimDetectorEnds:
		p.end(Exit{Err: fmt.Errorf("the race detector has failed: %.300s", strings.Join(strings.Fields(string(p.race)), " "))})
	case watcher == nil || p.config.member.child != nil:
	case kind == abi.SimAsksToLook:
		if left, looks := watcher.UntilHang(); looks {
			return abi.SimLooksAtAll + int64(left)
		}
		return 1
	case kind == abi.SimLooks && watcher.Looks(string(text)):
		p.end(Exit{Err: ErrDeadlock})
	case kind == abi.SimTimesOut:
		watcher.TimesOut(string(text))
	case kind == abi.SimExits:
		length := watcher.Exits(Exit{Code: c.int(3) & 0xff})
		if length > 0 {
			p.config.Patience = min(p.config.Patience, patienceAfterExit)
		}
		return int64(length)
	case kind == abi.SimLooksAfter:
		length := watcher.LooksAfter(string(text))
		if length == 0 {
			p.end(Exit{})
		}
		return int64(length)
	}
	return 0
}

// takeRacePiece passes on each whole report. A line of equal signs begins and ends it.
func (p *Process) takeRacePiece(piece []byte) {
	const border = "==================\n"
	p.race = append(p.race, piece...)
	if bytes.Count(p.race, []byte(border)) < 2 {
		return
	}
	if p.config.Race != nil {
		p.config.Race(string(p.race))
	}
	p.race = nil
}
