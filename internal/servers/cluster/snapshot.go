package cluster

import (
	"raftsim/internal/servers/native"
	"raftsim/internal/servers/requests"
	"raftsim/internal/snapshot"
	"raftsim/scenarios/stage"
)

// copyServers returns the state of each server. It does not change the run.
func (w *world) copyServers() (all []snapshot.Machine) {
	for _, n := range w.servers() {
		m := snapshot.Machine{Name: stage.NameOf(n.Proc), Status: "is down", Files: n.copyFiles()}
		if n.up() {
			o := &n.life.output
			m.Status, m.Goroutines, m.OpenLine = "runs", n.life.process.CopyStacks(), string(o.tail[len(o.tail)-o.open:])
			if n.held > 0 || n.Paused() {
				m.Status = "is paused"
			}
		}
		all = append(all, m)
	}
	return all
}

func (n *node) copyFiles() []snapshot.File {
	if n.up() {
		return native.CopyFiles(n.files, n.life.process)
	}
	return native.CopyFiles(n.files)
}

// responseListener returns a native.Config.Response for an exported history, or nil.
func (n *node) responseListener() func(server string, status int, body string) {
	events := n.world.stage.Events
	runsWorkload := n.isClient() && int(n.Proc-stage.ClientBase) <= n.world.config.Plan.Clients
	if snapshot.Of(events) == nil || n.role.Requests == nil || !runsWorkload {
		return nil
	}
	return func(server string, status int, body string) {
		events.Add(n.Proc, snapshot.KindReceived, "receives from "+server+": "+requests.WholeResponse(status, body))
	}
}
