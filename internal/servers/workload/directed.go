package workload

// While a setup is under way, the clients do only what it asks for. These operations have no lines: the line of the setup
// stands for them. The other operations of the case wait.

import (
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/support"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// Request is an operation that a setup asks for. Its options are plain.
type Request struct {
	IsWrite bool
	Key     int // modulo the number of keys
	Server  sim.ProcID

	begun *history.Operation
}

// HasBegun reports whether a client has taken the request.
func (r *Request) HasBegun() bool { return r.begun != nil }

// HasReachedItsServer reports whether that client has asked Server itself.
func (r *Request) HasReachedItsServer() bool { return r.begun != nil && r.begun.Asked == r.Server }

// HasEnded reports whether that client has a response or an error.
func (r *Request) HasEnded() bool { return r.begun != nil && r.begun.Ended != 0 }

// IsAnswered reports whether it has a response.
func (r *Request) IsAnswered() bool { return r.begun != nil && r.begun.Outcome == history.Answered }

// Name returns the operation of a request that has begun.
func (r *Request) Name() string { return r.begun.Name }

// Reason returns the error of a request that has ended without a response.
func (r *Request) Reason() string { return r.begun.Reason }

// Redirect returns the history.Operation.Redirect of such a request.
func (r *Request) Redirect() string { return r.begun.Redirect }

// Took returns the length of a request that has ended.
func (r *Request) Took() time.Duration { return r.begun.Ended.Sub(r.begun.Began) }

// Client returns the client that has begun a request.
func (r *Request) Client() sim.ProcID { return stage.ClientBase + sim.ProcID(r.begun.ClientID) }

// Evidence points to a request that has begun.
func (r *Request) Evidence() checker.Evidence {
	return checker.Evidence{}.With(r.begun.ClientID, r.begun.Number)
}

// Direct gives a request to the next free client, in place of any earlier one. With nil, the clients only wait.
func (w *Workload) Direct(r *Request) { w.isDirected, w.request = true, r }

// IsIdle reports whether all clients have ended their operations.
func (w *Workload) IsIdle() bool {
	return !slices.ContainsFunc(w.clients, func(c client) bool { return c.current != nil })
}

// EndDirection lets the clients go on with the operations of the case.
func (w *Workload) EndDirection() { w.isDirected, w.request = false, nil }

func (c *client) followDirection() messages.Reply {
	w, r := c.workload, c.workload.request
	if r == nil || r.HasBegun() || c.kind.Only != nil {
		return messages.Reply{Wait: w.timeBetweenLooks()}
	}
	server, asksIt := r.Server, func(c client) bool { return c.kind.Only == nil && slices.Contains(c.servers, r.Server) }
	if !slices.ContainsFunc(w.clients, asksIt) { // the clients ask a proxy
		server = c.servers[c.begun%uint64(len(c.servers))]
	} else if !asksIt(*c) {
		return messages.Reply{Wait: w.timeBetweenLooks()}
	}
	verbs := w.Plan.VerbsFor(r.IsWrite)
	next, planned := c.next, c.planned
	c.next = workplan.Choice{Verb: verbs[c.begun%uint64(len(verbs))], Key: r.Key % w.config.Keys, Server: server}
	o := c.begin()
	r.begun, c.next, c.planned = c.current, next, planned
	return messages.Reply{Op: o, Timeout: w.config.Timeout}
}

// FollowValues returns a follower that learns of each further response.
func (w *Workload) FollowValues(c support.Config) *support.Follower {
	w.support = support.New(w.Log, w.config.Servers, c)
	return w.support
}
