package workload

import (
	"slices"
	"strings"

	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// Action is what a client does to a server as its operator. It has the name of its function in package simclient.
type Action string

const (
	Retire    Action = "retire"
	Reinstate Action = "reinstate"
	Replace   Action = "replace"
	Restart   Action = "restart"

	// Only the operator of package requests has these. Stop kills a retired server. Rejoin is Replace, but the server may exit
	// and try again until Rejoined. Presumed is Rejoined without a confirmation, so it is not evidence.
	Stop     Action = "stop"
	Rejoin   Action = "rejoin"
	Rejoined Action = "rejoined"
	Presumed Action = "presumed"
)

// Order is an action that a client has asked for.
type Order struct {
	Action         Action
	Client, Server sim.ProcID
	Args           []string // of Replace
}

// order takes an action of an operator.
func (w *Workload) order(who sim.ProcID, m *messages.Message) {
	names, action := workplan.HostNames(w.config.Servers), Action(m.Is)
	function, at := strings.ToUpper(m.Is[:1])+m.Is[1:], slices.Index(names, m.Name)
	switch c := w.clientOf(who); {
	case c == nil || c.current == nil:
		w.misuse(who, "calls simclient.%s outside an operation: only the function of an operation may, so that shrink can remove the call", function)
	case at < 0:
		w.misuse(who, "calls simclient.%s for %.40q: the servers are %s", function, m.Name, strings.Join(names, ", "))
	case strings.Contains(strings.Join(m.Args, ""), "\x00"):
		w.misuse(who, "calls simclient.%s with a zero byte in an argument", function)
	default:
		server := w.config.Servers[at]
		if action != Restart && action != Stop {
			w.retired[at] = action == Retire
		}
		w.Replicas.InspectSoon()
		w.orders = append(w.orders, Order{Action: action, Client: who, Server: server, Args: m.Args})
	}
}

// Orders returns the actions that clients have asked for since the last call. The world carries them out
// after the turn of the client, because no process can end within the system call of another one.
func (w *Workload) Orders() []Order {
	orders := w.orders
	w.orders = nil
	return orders
}

func (w *Workload) retiredServers() (all []sim.ProcID) {
	for at, id := range w.config.Servers {
		if w.retired[at] {
			all = append(all, id)
		}
	}
	return all
}
