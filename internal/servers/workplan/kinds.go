package workplan

import (
	"slices"
	"time"

	"raftsim/internal/run/stage"
	"raftsim/sim"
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

// ClientKind is the plan of some clients. The numbers are positions in Plan.Verbs.
type ClientKind struct {
	Only   []int // nil: all verbs that are not reserved
	Final  []int
	Pause  time.Duration
	Formed FormedAnswer

	Positions PositionRequests
	Scanned   []string
}

// KindOf returns the plan of a client.
func (p *Plan) KindOf(id uint64) ClientKind {
	if id <= uint64(len(p.kinds)) {
		return p.kinds[id-1]
	}
	return ClientKind{}
}

// Chooses reports whether a client of a kind may do an operation before the faults end.
func (p *Plan) Chooses(k ClientKind, verb int) bool {
	if p.Verbs[verb].Name == k.Formed.Operation {
		return true
	}
	if k.Only != nil {
		return slices.Contains(k.Only, verb)
	}
	return !p.Verbs[verb].Reserved
}

// addClientVerbs adds the operations that only tables of clients name, and reserves those that they keep for themselves.
func (p *Plan) addClientVerbs(s *Settings) *SettingError {
	for i, c := range s.Clients {
		for _, name := range slices.Concat(c.Operations, c.Final) {
			key, only := "final", slices.Contains(c.Operations, name)
			if only {
				key = "operations"
			}
			at := IndexOf(p.Verbs, name)
			switch {
			case at >= 0:
			case !validName(name):
				return wrong(key, "has %q: a name consists of a-z, 0-9, '-' and '_'", name).ofClient(i)
			case IndexOf(verbsOf(p.Model), name) >= 0:
				return wrong(key, "has %s, which the model checks: give it a weight in workload.operations", name).ofClient(i)
			case len(p.Verbs) == maxVerbs:
				return wrong(key, "has too many operations: a workload has at most %d", maxVerbs).ofClient(i)
			default:
				at, p.Verbs = len(p.Verbs), append(p.Verbs, Verb{Name: name, Weight: 1, Reserved: true, NotJudged: !only})
			}
			p.Verbs[at].Reserved = p.Verbs[at].Reserved || only
		}
	}
	for i, c := range s.Clients {
		switch name := c.Formed.Operation; {
		case name == "" || IndexOf(p.Verbs, name) >= 0:
		case !validName(name) || IndexOf(verbsOf(p.Model), name) >= 0 || len(p.Verbs) == maxVerbs:
			return wrong("formed", "has %q: name one of the operations %s, or a further one of a-z, 0-9, '-' and '_'", name, verbNames(p.Verbs)).ofClient(i)
		default:
			p.Verbs = append(p.Verbs, Verb{Name: name, Reserved: true})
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
		k := ClientKind{Pause: c.Pause, Formed: c.Formed, Positions: c.Positions, Scanned: c.Scanned}
		for _, name := range c.Operations {
			at := IndexOf(p.Verbs, name)
			if slices.Contains(p.Final, at) {
				return wrong("operations", "has %s, which the other clients need as a final operation: remove it here. "+
					"If only a primary takes writes, list the refusal of the other servers under redirect, or let a client in Go find the primary", name).ofClient(i)
			}
			k.Only = append(k.Only, at)
		}
		for _, name := range c.Final {
			k.Final = append(k.Final, IndexOf(p.Verbs, name))
		}
		p.kinds = append(p.kinds, slices.Repeat([]ClientKind{k}, c.Count)...)
	}
	return nil
}

// CanServe reports whether one of the first clients does the first and the final operations.
func (p *Plan) CanServe(clients int) bool {
	for id := range uint64(clients) {
		if p.KindOf(id+1).Only == nil {
			return true
		}
	}
	return false
}

// OperationsOfClient returns the names of the operations that a client may have to do. Clients count from 1.
func (p *Plan) OperationsOfClient(id uint64) (all []string) {
	k := p.KindOf(id)
	for at, v := range p.Verbs {
		if p.Chooses(k, at) || slices.Contains(k.Final, at) {
			all = append(all, v.Name)
		}
	}
	return all
}

// FormedAnswer is the key formed of a table [[client]]. The zero value demands nothing.
type FormedAnswer struct {
	Operation string // one that the workload lacks has no weight, and no built-in model judges it
	Each      bool   // it must be answered for each server that the client asks
}

// Inspector is the process of the inspector. Its id is above those of all clients, so it stays if a case loses some.
const Inspector = stage.ClientBase + 31

// BulkObstacle returns why bulk writes could disturb the checked operations, or "".
func (p *Plan) BulkObstacle() string {
	switch {
	case p.Model == OwnModel:
		return "the model is own"
	case p.Keys == 1:
		return "the workload has only one key"
	}
	return ""
}

// BulkProgram returns the client whose program makes the bulk writes.
func (p *Plan) BulkProgram() sim.ProcID {
	return stage.ClientBase + 1 + sim.ProcID(max(0, slices.IndexFunc(p.kinds, func(k ClientKind) bool { return k.Only == nil })))
}
