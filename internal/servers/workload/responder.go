package workload

// A driver may ask another server than the one that the simulator has chosen. Its client then says which.

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/run/stage"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
)

// responder is the server that a process has named for its current operation.
type responder struct {
	operation uint64
	server    string // "" until it has named one
}

// takeResponder takes a message "responded". It ignores one that a thread sends after its operation.
func (d *device) takeResponder(m *messages.Message) {
	if len(m.Calls) == 0 || slices.Contains(m.Calls, int64(d.responder.operation)) {
		d.responder.server = m.Name
	}
}

// serverNamed returns the host name for a name or an address, with or without a port.
func (d *device) serverNamed(name string) string {
	servers := d.workload.config.Servers
	host, _, _ := strings.Cut(name, ":")
	for _, server := range servers {
		if host == stage.NameOf(server) || host == fmt.Sprintf("10.0.0.%d", server) {
			return stage.NameOf(server)
		}
	}
	d.workload.misuse(d.proc, "says that %.40q has responded: name one of %s, or its address", name, strings.Join(workplan.HostNames(servers), ", "))
	return ""
}
