package paxos

import "iter"

// log has the commands of one coordinator, from the oldest one that is not pruned to the highest that is known.
type log struct {
	pruned uint32
	held   []*Instance
}

// Instance is one command at one server.
type Instance struct {
	ID ID
	State
	Payload  []byte  // empty while it is unknown
	Command  Command // in the payload
	Executed bool
	Asked    bool // a client of this server waits for it
	Round    Round
	// Rival is the highest Count with which a recovery of this command has announced that it waits (EPaxos).
	Rival uint32
	Visit Visit

	due int64 // when this server recovers it; when it learned of the commit, once it is committed
}

// Visit is the state of a command in EPaxos' search for commands that can execute.
type Visit struct {
	Depth, Low int // on the stack, from 1, and the lowest one that it reaches; 0 if it is not on the stack
	Blocker    Blocker
}

// Blocker is an uncommitted command that has stopped a search.
type Blocker struct {
	ID    ID
	Known bool
}

// Known reports whether the server has the payload.
func (in *Instance) Known() bool { return len(in.Payload) > 0 }

func (in *Instance) learn(payload []byte) {
	if !in.Known() && len(payload) > 0 {
		in.Payload = append(in.Payload, payload...)
		in.Command = DecodePayload(in.Payload)
	}
}

// Get returns a command, or nil if it is pruned or above High.
func (r *Replica) Get(id ID) *Instance {
	l := &r.logs[id.Server]
	if id.Number <= l.pruned || id.Number > r.High[id.Server] {
		return nil
	}
	return l.held[id.Number-l.pruned-1]
}

// Want is Get for a command that exists. It extends the log towards it, as far as the Span allows. The server
// recovers all commands of its logs that are not committed in time.
func (r *Replica) Want(id ID) *Instance {
	r.reach(ID{id.Server, min(id.Number, r.Executed[id.Server]+uint32(r.Span()))})
	return r.Get(id)
}

// reach is Want without a limit.
func (r *Replica) reach(id ID) *Instance {
	for l := &r.logs[id.Server]; r.High[id.Server] < id.Number; {
		if len(r.free) == 0 {
			r.free = append(r.free, new(Instance))
		}
		in := r.free[len(r.free)-1]
		r.free = r.free[:len(r.free)-1]
		r.High[id.Server]++
		*in = Instance{ID: ID{id.Server, r.High[id.Server]}, Payload: in.Payload[:0], Round: Round{Obstacles: in.Round.Obstacles[:0]}}
		r.Postpone(in)
		l.held = append(l.held, in)
	}
	return r.Get(id)
}

// Unexecuted returns the commands of all logs that are not executed. The logs may grow meanwhile.
func (r *Replica) Unexecuted() iter.Seq[*Instance] {
	return func(yield func(*Instance) bool) {
		for s := 1; s <= r.Servers; s++ {
			for n := r.Executed[s] + 1; n <= r.High[s]; n++ {
				if in := r.Get(ID{s, n}); !in.Executed && !yield(in) {
					return
				}
			}
		}
	}
}

// Held returns the number of commands in memory.
func (r *Replica) Held() (sum int) {
	for s := range r.logs {
		sum += len(r.logs[s].held)
	}
	return sum
}

// Execute executes a committed command, and answers its client.
func (r *Replica) Execute(in *Instance) {
	n := r.Noting(Executed, in)
	if in.Noop {
		r.Store.Noops.Add(in.ID)
	} else if n.Execution = r.Store.execute(in.ID, &in.Command); len(n.Execution.Result) > 0 {
		r.Env.Answer(&in.Command, n.Execution.Version, n.Execution.Result)
	}
	r.Env.Note(n)
	r.passed(in)
}

// passed notes that the store has the effect of a command.
func (r *Replica) passed(in *Instance) {
	in.Executed, in.Asked = true, false
	r.countExecuted(in.ID.Server)
}

func (r *Replica) countExecuted(server int) {
	for {
		next := r.Get(ID{server, r.Executed[server] + 1})
		if next == nil || !next.Executed {
			return
		}
		r.Executed[server]++
	}
}

// prune forgets executed commands. The server takes part in no ballot of them again. A server that lacks them
// gets a snapshot, so a server that stays down does not make the logs grow.
func (r *Replica) prune() {
	for s := 1; s <= r.Servers; s++ {
		if keep := uint32(r.Retain); r.Executed[s]-r.logs[s].pruned > keep {
			r.pruneTo(ID{s, r.Executed[s] - keep})
		}
	}
}

func (r *Replica) pruneTo(last ID) {
	l := &r.logs[last.Server]
	n := min(int(last.Number-l.pruned), len(l.held))
	r.free = append(r.free, l.held[:n]...)
	l.pruned, l.held = last.Number, l.held[:copy(l.held, l.held[n:])]
}
