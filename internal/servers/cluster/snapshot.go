package cluster

import (
	"slices"

	"raftsim/internal/engine/native"
	"raftsim/internal/run/machinecopy"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/requests"
)

// copyServers returns the state of each server. It does not change the run.
func (w *world) copyServers() (all []machinecopy.Machine) {
	for _, n := range w.servers() {
		m := machinecopy.Machine{Name: stage.NameOf(n.Proc), Status: "is down", Files: n.copyFiles()}
		if n.up() {
			m.Status, m.Goroutines, m.OpenLine = "runs", n.life.copyStacks(), n.life.output.OpenLine()
			if n.held > 0 || n.Paused() {
				m.Status = "is paused"
			}
		}
		all = append(all, m)
	}
	return all
}

func (n *node) copyFiles() []machinecopy.File {
	if n.up() {
		return native.CopyFiles(n.files, n.life.process)
	}
	return native.CopyFiles(n.files)
}

// noteListener returns a native.Config.Note, or nil. Only an exported history wants the responses.
func (n *node) noteListener() func(topic, status int, text string) int {
	if n.role.Requests == nil && !n.runsSteps() {
		return nil
	}
	events := n.world.stage.Events
	runsWorkload := n.isClient() && int(n.Proc-stage.ClientBase) <= n.world.config.Plan.Clients
	sendsVersions := !n.runsSteps() && n.role.Requests.SendsVersions()
	var server string
	return func(topic, status int, text string) int {
		switch topic := requests.Topic(topic); {
		case topic == requests.TopicStops:
			return n.world.countStops()
		case topic == requests.TopicVersion && sendsVersions:
			n.world.workload.Positions.TakeVersion(n.Proc, text)
		case machinecopy.Of(events) == nil || !runsWorkload:
			return 0
		case topic == requests.TopicResponder:
			server = text
		case topic == requests.TopicResponse:
			events.Add(n.Proc, machinecopy.KindReceived, "receives from "+server+": "+requests.WholeResponse(status, text))
		}
		return requests.Wanted
	}
}

// countStops returns a number that changes whenever a process of a server is killed or ends. A server that has got SIGTERM may
// close its connections at any time before its end, so meanwhile each call changes it.
func (w *world) countStops() int {
	if slices.ContainsFunc(w.servers(), func(n *node) bool { return n.up() && n.life.stopping }) {
		w.stops++
	}
	return w.stops
}

// countChildStops adds the children of a server that do not end in the usual way.
func (w *world) countChildStops(c *native.Config) {
	judge := c.ChildEnds
	c.ChildEnds = func(child *native.Process) {
		if child.Exit() != (native.Exit{}) {
			w.stops++
		}
		judge(child)
	}
}
