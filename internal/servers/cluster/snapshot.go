package cluster

import (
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
func (n *node) noteListener() func(topic, status int, text string) bool {
	if n.role.Requests == nil {
		return nil
	}
	events := n.world.stage.Events
	runsWorkload := n.isClient() && int(n.Proc-stage.ClientBase) <= n.world.config.Plan.Clients
	sendsVersions := n.role.Requests.SendsVersions()
	var server string
	return func(topic, status int, text string) bool {
		switch topic := requests.Topic(topic); {
		case topic == requests.TopicVersion && sendsVersions:
			n.world.workload.Positions.TakeVersion(n.Proc, text)
		case machinecopy.Of(events) == nil || !runsWorkload:
			return false
		case topic == requests.TopicResponder:
			server = text
		case topic == requests.TopicResponse:
			events.Add(n.Proc, machinecopy.KindReceived, "receives from "+server+": "+requests.WholeResponse(status, text))
		}
		return true
	}
}
