package command

import (
	"context"
	"fmt"

	"raftsim/internal/engine/build"
	"raftsim/internal/gotest"
)

// testBuilds compiles the packages of the command test, one after the other.
type testBuilds struct {
	*testCommand
	systems  []*gotest.System
	untested []string // the packages without tests
	done     int      // of systems
}

// packageError says that a package does not build.
type packageError struct {
	name string
	err  error
}

func (e *packageError) Error() string { return e.err.Error() }
func (e *packageError) Unwrap() error { return e.err }

// beforeRuns builds the first package. A store needs all of them, because their hashes name its build.
func (b *testBuilds) beforeRuns() error {
	if b.cmd.Flags().Changed("store") {
		if err := b.all(context.Background(), func(int) {}); err != nil {
			return err
		}
		return b.rest(context.Background()) // a night must not begin if it cannot pass
	}
	return b.compile(context.Background(), 0)
}

// all is a campaign.Config.Build.
func (b *testBuilds) all(ctx context.Context, ready func(scenario int)) error {
	for i := range b.systems {
		if err := b.compile(ctx, i); err != nil {
			return err
		}
		ready(i)
	}
	return nil
}

// rest is a campaign.Config.BuildRest.
func (b *testBuilds) rest(ctx context.Context) error {
	untested := b.untested
	b.untested = nil
	return b.compileUntested(ctx, untested)
}

func (b *testBuilds) compile(ctx context.Context, i int) error {
	if i < b.done {
		return nil
	}
	s := b.systems[i]
	text := fmt.Sprintf("building %s (%d of %d)", s.Package.Name, i+1, len(b.systems))
	task := b.status.Begin(s.Package.Name, text)
	defer task.End()
	s.Progress = func(p build.Progress) { task.Set(text + ": " + p.String()) }
	if err := compileSystem(s, ctx, b.cmd.ErrOrStderr()); err != nil {
		return &packageError{name: s.Package.Name, err: err}
	}
	b.done++
	return nil
}
