//go:build !linux || !amd64

package native

import (
	"runtime"
	"time"

	"raftsim/internal/servers/coverage"
	"raftsim/internal/servers/native/abi"
)

// Supported returns an *UnsupportedError if this machine cannot run guests.
func Supported() error { return &UnsupportedError{Platform, runtime.GOOS + "/" + runtime.GOARCH} }

// guest never exists on this platform.
type guest struct {
	header   *abi.SimHeader
	mapped   []byte
	player   *player
	pid      int
	coverage *coverage.Program // gets the counters of the process at its end; may be nil
}

func newGuest() (*guest, error)            { return nil, Supported() }
func (*guest) start(string) error          { return Supported() }
func (*guest) pass()                       {}
func (*guest) await(time.Duration) Limit   { return Lost }
func (*guest) interrupt()                  {}
func (*guest) end() string                 { return "" }
func (*guest) writeAt([]byte, int64) error { return Supported() }
func (*guest) readAt([]byte, int64) error  { return Supported() }
func (*guest) erase(int64, int64) error    { return Supported() }
func (*guest) kill() string                { return "" }

func (*guest) fork(int32, time.Duration) (int, error) { return 0, Supported() }
func (*guest) resume(int, int32, time.Duration) error { return Supported() }
func (*guest) discard(int, int32)                     {}
func ownMemory(int) int64                             { return 0 }

type pin struct{}

func (*pin) follow(*guest) {}
func (*pin) release()      {}
