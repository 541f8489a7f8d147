package campaign

// slots keeps the runs with real processes within Config.Workers, whatever their purpose. Goroutines get them in the order
// of their calls. Only the shrinker takes several, so there is no deadlock. With nil, there is no limit.
type slots chan struct{}

func (s slots) take(n int) {
	for i := 0; s != nil && i < n; i++ {
		s <- struct{}{}
	}
}

func (s slots) give(n int) {
	for i := 0; s != nil && i < n; i++ {
		<-s
	}
}

// awaitBuild is builds.await for a worker that has a slot. Others can use that slot meanwhile.
func (t *team) awaitBuild(scenario int) bool {
	if ready := t.builds.ready; ready != nil && !isClosed(ready[scenario]) {
		t.slots.give(1)
		defer t.slots.take(1)
	}
	return t.builds.await(scenario)
}
