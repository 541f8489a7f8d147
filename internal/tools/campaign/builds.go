package campaign

import (
	"context"
	"errors"
	"time"
)

// builds runs Config.Build beside the workers.
type builds struct {
	ready []chan struct{} // by scenario; closed when it can run
	ended chan struct{}
	rest  func() error // may be nil
	// These are set before ended is closed.
	took time.Duration
	err  error
}

func (t *team) startBuilds(ctx context.Context) {
	b := &t.builds
	b.ended = make(chan struct{})
	if rest := t.config.BuildRest; rest != nil {
		b.rest = func() error { return t.config.Meter.build(func() error { return rest(ctx) }) }
	}
	if t.config.Build == nil {
		close(b.ended)
		return
	}
	for range t.config.Scenarios {
		b.ready = append(b.ready, make(chan struct{}))
	}
	go func() {
		defer close(b.ended)
		ready := func(scenario int) { close(b.ready[scenario]) }
		err := t.config.Meter.build(func() error { return t.config.Build(ctx, ready) })
		b.took = time.Since(t.begun)
		if err != nil {
			b.err = err
			t.stop.Store(true)
		}
	}()
}

// await waits for the build of a scenario, and reports whether it has succeeded.
func (b *builds) await(scenario int) bool {
	if b.ready == nil {
		return true
	}
	select {
	case <-b.ready[scenario]:
	case <-b.ended:
	}
	return isClosed(b.ready[scenario])
}

func isClosed(c chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// timeLeft returns the rest of Config.Time, which begins after the builds. It is negative in the overtime.
func (t *team) timeLeft() time.Duration {
	switch {
	case t.deadline.IsZero():
		return unlimited / 2
	case !isClosed(t.builds.ended):
		return t.config.Time
	}
	return time.Until(t.deadline.Add(t.builds.took))
}

func (t *team) hasLessTimeThan(left time.Duration) bool { return t.timeLeft() <= left }

// untilEnd returns the time until all work on findings ends.
func (t *team) untilEnd() time.Duration { return t.timeLeft() + t.config.Time/overtimeParts }

// errLate ends that work.
var errLate = errors.New("the time of the campaign is over")

func (t *team) endInTime(work context.Context, end context.CancelCauseFunc) {
	<-t.builds.ended
	select {
	case <-time.After(t.untilEnd()):
		end(errLate)
	case <-work.Done():
	}
}

// endBuilds returns the error of the builds. A campaign can pass only after all of them.
func (c *collector) endBuilds() error {
	t := c.team
	if c.summary.Stopped {
		t.cancel()
	}
	<-t.builds.ended
	if t.builds.err == nil && t.builds.rest != nil {
		t.builds.err = t.builds.rest()
	}
	switch {
	case t.builds.err == nil, c.summary.Stopped:
		return nil
	case t.interrupted() != nil:
		c.summary.Interrupted = true
		return nil
	}
	return t.builds.err
}
