package cli

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"
)

// untilInterrupted returns a context that ends with Ctrl-C, SIGTERM, or one of more signals. A
// second signal ends the process, unless it comes so soon that it repeats the first one.
func untilInterrupted(more ...os.Signal) (ctx context.Context, release context.CancelFunc) {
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

// exitSoonAfter ends the process some seconds after ctx, unless the caller has called cancel. A store loses nothing, because a
// campaign may be killed at any time.
func (a *app) exitSoonAfter(ctx context.Context) (cancel func()) {
	const grace = 5 * time.Second // CI systems kill a job some seconds later
	canceled := make(chan struct{})
	context.AfterFunc(ctx, func() {
		select {
		case <-canceled:
		case <-time.After(grace):
			fmt.Fprintf(a.err, "%s: interrupted: the current runs have not ended within %v, so there is no summary\n", a.name, grace)
			os.Exit(ExitInterrupted)
		}
	})
	return func() { close(canceled) }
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

// untilDone stops runs when a context is done.
type untilDone struct{ context.Context }

// Stopped implements sim.Stopper.
func (c untilDone) Stopped() bool { return c.Err() != nil }
