// Package interrupt ends the work of a command at a signal.
package interrupt

import (
	"context"
	"os"
	"os/signal"
	"runtime"
	"syscall"
	"time"

	"raftsim/internal/run/abandon"
	"raftsim/sim"
)

// Context returns a context that ends with Ctrl-C, SIGTERM, or one of more signals. A
// second signal ends the process, unless it comes so soon that it repeats the first one.
func Context(more ...os.Signal) (ctx context.Context, release context.CancelFunc) {
	ctx, release = context.WithCancel(context.Background())
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, append(more, os.Interrupt, syscall.SIGTERM)...)
	go func() {
		defer signal.Stop(signals)
		select {
		case first := <-signals:
			release()
			time.Sleep(repeatsWithin(first))
		case <-ctx.Done():
		}
	}()
	return ctx, release
}

// ClosedTerminal returns the signal at the end of a terminal session, unless nohup has turned it off. WebAssembly has no
// signals, and signal.Ignored panics there.
func ClosedTerminal() []os.Signal {
	if runtime.GOARCH == "wasm" || signal.Ignored(hangup) {
		return nil
	}
	return []os.Signal{hangup}
}

// SoonAfter stops runs a moment after a context is done. Short runs and their reports end before that.
func SoonAfter(ctx context.Context) sim.Stopper {
	later, cancel := context.WithCancel(context.Background())
	context.AfterFunc(ctx, func() { time.AfterFunc(abandon.Grace, cancel) })
	return untilDone{later}
}

// repeatsWithin returns for how long further signals count as the first one. timeout(1) signals the
// command and then its process group, so the command gets each signal twice. The time is short for
// Ctrl-C, which a person may press again on purpose.
func repeatsWithin(first os.Signal) time.Duration {
	if first == os.Interrupt {
		return 200 * time.Millisecond
	}
	return 2 * time.Second
}

// Stopper stops runs when ctx is done.
func Stopper(ctx context.Context) sim.Stopper { return untilDone{ctx} }

type untilDone struct{ context.Context }

// Stopped implements sim.Stopper.
func (c untilDone) Stopped() bool { return c.Err() != nil }
