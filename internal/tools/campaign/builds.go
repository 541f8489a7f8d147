package campaign

import (
	"context"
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
		b.rest = func() error { return rest(ctx) }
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
		err := t.config.Build(ctx, func(scenario int) { close(b.ready[scenario]) })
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

// hasLessTimeThan reports whether at most so much of Config.Time is left. That time begins after the builds.
func (t *team) hasLessTimeThan(left time.Duration) bool {
	return !t.deadline.IsZero() && isClosed(t.builds.ended) && time.Until(t.deadline.Add(t.builds.took)) <= left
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
