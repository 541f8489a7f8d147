package cluster

import (
	"raftsim/internal/engine/native"
	"raftsim/internal/run/machinecopy"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/requests"
	"raftsim/sim"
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
		case topic == requests.TopicCuts:
			return n.cuts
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

// closes counts the connections that a server may have cut in the middle of a response, at the machine of their other end. After
// SIGTERM, a server may close them long before it ends.
func (n *node) closes(to sim.ProcID, byEnd bool) {
	if to != 0 && (byEnd || n.up() && n.life.stopping) {
		n.world.node(to).cuts++
	}
}
