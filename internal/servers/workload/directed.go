package workload

// While a setup is under way, the clients do only what it asks for. These operations have no lines: the line of the setup
// stands for them. The other operations of the case wait.

import (
	"slices"

	"raftsim/checker"
	"raftsim/sim"
)

// Request is an operation that a setup asks for. Its options are plain.
type Request struct {
	IsWrite bool
	Key     int // modulo the number of keys
	Server  sim.ProcID

	begun *operation
}

// HasBegun reports whether a client has taken the request.
func (r *Request) HasBegun() bool { return r.begun != nil }

// HasReachedItsServer reports whether that client has asked Server itself.
func (r *Request) HasReachedItsServer() bool { return r.begun != nil && r.begun.asked == r.Server }

// HasEnded reports whether that client has a response or an error.
func (r *Request) HasEnded() bool { return r.begun != nil && r.begun.ended != 0 }

// IsAnswered reports whether it has a response.
func (r *Request) IsAnswered() bool { return r.begun != nil && r.begun.outcome == answered }

// Name returns the operation of a request that has begun.
func (r *Request) Name() string { return r.begun.Name }

// Reason returns the error of a request that has ended without a response.
func (r *Request) Reason() string { return r.begun.reason }

// Evidence points to a request that has begun.
func (r *Request) Evidence() checker.Evidence {
	return checker.Evidence{}.With(r.begun.client, r.begun.Number)
}

// Direct gives a request to the next free client, in place of any earlier one. With nil, the clients only wait.
func (w *Workload) Direct(r *Request) { w.isDirected, w.request = true, r }

// IsIdle reports whether all clients have ended their operations.
func (w *Workload) IsIdle() bool {
	return !slices.ContainsFunc(w.clients, func(c client) bool { return c.current != nil })
}

// EndDirection lets the clients go on with the operations of the case.
func (w *Workload) EndDirection() { w.isDirected, w.request = false, nil }

func (c *client) followDirection() reply {
	w, r := c.workload, c.workload.request
	if r == nil || r.HasBegun() || c.kind.only != nil {
		return reply{Wait: w.timeBetweenLooks()}
	}
	server, asksIt := r.Server, func(c client) bool { return c.kind.only == nil && slices.Contains(c.servers, r.Server) }
	if !slices.ContainsFunc(w.clients, asksIt) { // the clients ask a proxy
		server = c.servers[c.begun%uint64(len(c.servers))]
	} else if !asksIt(*c) {
		return reply{Wait: w.timeBetweenLooks()}
	}
	verbs := w.plan.verbsFor(r)
	next, planned := c.next, c.planned
	c.next = choice{verb: verbs[c.begun%uint64(len(verbs))], key: r.Key % w.config.Keys, server: server}
	o := c.begin()
	r.begun, c.next, c.planned = c.current, next, planned
	return reply{Op: o, Timeout: w.config.Timeout}
}

// verbsFor falls back on the final operations, which begin with a read and a write.
func (p *Plan) verbsFor(r *Request) []int {
	declared, usual := p.currentReads, p.final[0]
	if r.IsWrite {
		declared, usual = p.writes, p.firstWrite()
	}
	if declared == nil {
		return []int{usual}
	}
	return declared
}

// HasCurrentReads reports whether an operation is known to return the newest value.
func (p *Plan) HasCurrentReads() bool { return p.currentReads != nil || p.WritesValues() && !p.weak() }

// HasWrites reports whether an operation is known to change its key.
func (p *Plan) HasWrites() bool { return p.writes != nil || p.WritesValues() }

// HasOwnModel reports whether only the client program judges the history.
func (p *Plan) HasOwnModel() bool { return p.model == ownModel }

// chooseDirected reads Settings.CurrentReads and Settings.Writes.
func (p *Plan) chooseDirected(s *Settings) (err *SettingError) {
	if p.currentReads, err = p.declaredVerbs("current_reads", s.CurrentReads); err != nil {
		return err
	}
	if p.writes, err = p.declaredVerbs("writes", s.Writes); err != nil {
		return err
	}
	if at := slices.IndexFunc(s.Writes, func(name string) bool { return slices.Contains(s.CurrentReads, name) }); at >= 0 {
		return wrong("writes", "has %s, which is also in current_reads: remove it from one of them", s.Writes[at])
	}
	return nil
}

func (p *Plan) declaredVerbs(key string, names []string) (all []int, _ *SettingError) {
	for _, name := range names {
		switch at := position(p.verbs, name); {
		case !p.HasOwnModel():
			return nil, wrong(key, "is only for the model own: remove it for the model %s", p.model)
		case at < 0:
			return nil, wrong(key, "has %s, but there are only the operations %s", name, verbNames(p.verbs))
		case p.verbs[at].reserved:
			return nil, wrong(key, "has %s, which a table of clients reserves: name an operation of the other clients", name)
		default:
			all = append(all, at)
		}
	}
	return all, nil
}
