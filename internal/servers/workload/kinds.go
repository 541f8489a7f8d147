package workload

import (
	"slices"
	"strings"
	"time"
)

// ClientSettings is what a table [[client]] of cluster.toml says about the workload.
type ClientSettings struct {
	Count int
	// Operations are the only ones that these clients do, and clients without the key do not do them. One that
	// the table [workload] lacks has the weight 1, and no built-in model judges it.
	Operations []string
	// Final are the operations that each of these clients must get answered after the faults, before any client
	// begins the final operations of the table [workload]. The table [workload] need not have them.
	Final  []string
	Pause  time.Duration // 0: that of the run
	Formed FormedAnswer

	Positions PositionRequests
	Scanned   []string // the keys of Scan in the order of its values, if the request shows that
}

// clientKind is the plan of some clients. The numbers are positions in Plan.verbs.
type clientKind struct {
	only   []int // nil: all verbs that are not reserved
	final  []int
	pause  time.Duration
	formed FormedAnswer

	positions PositionRequests
	scanned   []string
}

// kindOf returns the plan of a client.
func (p *Plan) kindOf(id uint64) clientKind {
	if id <= uint64(len(p.kinds)) {
		return p.kinds[id-1]
	}
	return clientKind{}
}

// chooses reports whether a client of a kind may do an operation before the faults end.
func (p *Plan) chooses(k clientKind, verb int) bool {
	if p.verbs[verb].name == k.formed.Operation {
		return true
	}
	if k.only != nil {
		return slices.Contains(k.only, verb)
	}
	return !p.verbs[verb].reserved
}

// addClientVerbs adds the operations that only tables of clients name, and reserves those that they keep for themselves.
func (p *Plan) addClientVerbs(s *Settings) *SettingError {
	for i, c := range s.Clients {
		for _, name := range slices.Concat(c.Operations, c.Final) {
			key, only := "final", slices.Contains(c.Operations, name)
			if only {
				key = "operations"
			}
			at := position(p.verbs, name)
			switch {
			case at >= 0:
			case !validName(name):
				return wrong(key, "has %q: a name consists of a-z, 0-9, '-' and '_'", name).ofClient(i)
			case position(verbsOf(p.model), name) >= 0:
				return wrong(key, "has %s, which the model checks: give it a weight in workload.operations", name).ofClient(i)
			case len(p.verbs) == maxVerbs:
				return wrong(key, "has too many operations: a workload has at most %d", maxVerbs).ofClient(i)
			default:
				at, p.verbs = len(p.verbs), append(p.verbs, verb{name: name, weight: 1, reserved: true, notJudged: !only})
			}
			p.verbs[at].reserved = p.verbs[at].reserved || only
		}
	}
	for i, c := range s.Clients {
		switch name := c.Formed.Operation; {
		case name == "" || position(p.verbs, name) >= 0:
		case !validName(name) || position(verbsOf(p.model), name) >= 0 || len(p.verbs) == maxVerbs:
			return wrong("formed", "has %q: name one of the operations %s, or a further one of a-z, 0-9, '-' and '_'", name, verbNames(p.verbs)).ofClient(i)
		default:
			p.verbs = append(p.verbs, verb{name: name, reserved: true})
		}
	}
	return nil
}

// addKinds needs the verbs in their last order, and the final operations.
func (p *Plan) addKinds(s *Settings) *SettingError {
	if len(s.Clients) > 0 && !slices.ContainsFunc(s.Clients, func(c ClientSettings) bool { return len(c.Operations) == 0 }) {
		return wrong("operations", "is in every table of clients: one table must lack it, so that its clients do the first and the final operations").ofClient(0)
	}
	for i, c := range s.Clients {
		k := clientKind{pause: c.Pause, formed: c.Formed, positions: c.Positions, scanned: c.Scanned}
		for _, name := range c.Operations {
			at := position(p.verbs, name)
			if slices.Contains(p.final, at) {
				return wrong("operations", "has %s, which the other clients need as a final operation: remove it here. "+
					"If only a primary takes writes, list the refusal of the other servers under redirect, or let a client in Go find the primary", name).ofClient(i)
			}
			k.only = append(k.only, at)
		}
		for _, name := range c.Final {
			k.final = append(k.final, position(p.verbs, name))
		}
		p.kinds = append(p.kinds, slices.Repeat([]clientKind{k}, c.Count)...)
	}
	return nil
}

// CanServe reports whether one of the first clients does the first and the final operations.
func (p *Plan) CanServe(clients int) bool {
	for id := range uint64(clients) {
		if p.kindOf(id+1).only == nil {
			return true
		}
	}
	return false
}

// OperationsOfClient returns the names of the operations that a client may have to do. Clients count from 1.
func (p *Plan) OperationsOfClient(id uint64) (all []string) {
	k := p.kindOf(id)
	for at, v := range p.verbs {
		if p.chooses(k, at) || slices.Contains(k.final, at) {
			all = append(all, v.name)
		}
	}
	return all
}

// Needs reports whether each workload with a built-in model has an operation.
func Needs(model, operation string) bool {
	at := position(verbsOf(strings.ToLower(strings.TrimSpace(model))), operation)
	return at == 0 || at == 1
}
