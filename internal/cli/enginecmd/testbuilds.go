package enginecmd

import (
	"context"
	"fmt"
	"io"
	"runtime"
	"strings"
	"sync"

	"raftsim/internal/engine/build"
	"raftsim/internal/gotest"
)

// testBuilds compiles the packages of the command test.
type testBuilds struct {
	*testCommand
	systems  []*gotest.System
	untested []string // the packages without tests
	done     int      // of systems, before the runs
}

// packageError says that a package does not build.
type packageError struct {
	name string
	err  error
}

func (e *packageError) Error() string { return e.err.Error() }
func (e *packageError) Unwrap() error { return e.err }

// beforeRuns builds the first package alone, so that only one job compiles the standard library.
// A store needs all packages, because their hashes name its build.
func (b *testBuilds) beforeRuns() error {
	ctx := context.Background()
	if err := b.compile(ctx, 0, b.cmd.ErrOrStderr()); err != nil {
		return err
	}
	b.done = max(b.done, 1)
	if !b.cmd.Flags().Changed("store") {
		return nil
	}
	if err := b.all(ctx, func(int) {}); err != nil {
		return err
	}
	b.done = len(b.systems)
	return b.rest(ctx) // a night must not begin if it cannot pass
}

// all is a campaign.Config.Build with one job for each worker. It reports in the order of the packages, up to the first error.
func (b *testBuilds) all(ctx context.Context, ready func(scenario int)) error {
	notes := make([]strings.Builder, len(b.systems))
	results := make([]chan error, len(b.systems))
	queue := make(chan int, len(b.systems))
	for i := range b.systems {
		results[i] = make(chan error, 1)
		queue <- i
	}
	close(queue)
	var jobs sync.WaitGroup
	defer jobs.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	for range min(b.workers(), len(b.systems)) {
		jobs.Go(func() {
			for i := range queue {
				err := b.compile(ctx, i, &notes[i])
				results[i] <- err
				if err != nil {
					return
				}
			}
		})
	}
	for i, result := range results {
		err := <-result
		if notes[i].Len() > 0 {
			fmt.Fprint(b.cmd.ErrOrStderr(), &notes[i])
		}
		if err != nil {
			return err
		}
		ready(i)
	}
	return nil
}

func (b *testBuilds) workers() int {
	if n, _ := b.cmd.Flags().GetInt("workers"); n > 0 {
		return n
	}
	return runtime.GOMAXPROCS(0)
}

// rest is a campaign.Config.BuildRest.
func (b *testBuilds) rest(ctx context.Context) error {
	untested := b.untested
	b.untested = nil
	return b.compileUntested(ctx, untested)
}

func (b *testBuilds) compile(ctx context.Context, i int, notes io.Writer) error {
	if i < b.done {
		return nil
	}
	s := b.systems[i]
	text := fmt.Sprintf("building %s (%d of %d)", s.Package.Name, i+1, len(b.systems))
	task := b.status.Begin(s.Package.Name, text)
	defer task.End()
	s.Progress = func(p build.Progress) { task.Set(text + ": " + p.String()) }
	if err := compileSystem(s, ctx, notes); err != nil {
		return &packageError{name: s.Package.Name, err: err}
	}
	return nil
}
