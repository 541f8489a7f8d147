package paxos

import "time"

// Config has the options of a server. All servers of a cluster have the same ones, except Self.
type Config struct {
	Self, Servers int
	// Timeout is the shortest time after which a server recovers a command, or replaces a silent sequencer.
	Timeout time.Duration
	// Resend is the time between two ticks. At a tick, a server repeats questions that have no answer, with
	// twice the pause each time.
	Resend time.Duration
	// Window is the highest number of a server's own commands from its oldest unexecuted one on, at least 1.
	// It also keeps EPaxos from a livelock: only an endless chain of unexecuted commands can delay one for ever.
	Window int
	// Retain is the number of executed commands that each log keeps for servers that are behind.
	Retain int
	// Sequencer is the first sequencer of SDPaxos.
	Sequencer int
}

// Majority returns the size of a slow quorum.
func (c *Config) Majority() int { return c.Servers/2 + 1 }

// All returns all servers.
func (c *Config) All() Set { return Set(1<<c.Servers-1) << 1 }

// Others returns all servers but this one.
func (c *Config) Others() Set { return c.All() &^ Set(0).With(c.Self) }

// Span is the highest number of commands that a log holds after its executed ones. A server that is further
// behind ignores new commands. The Window would do: the next command that can execute is never further away.
func (c *Config) Span() int { return 2*c.Window + 16 }

// Owner returns the server that owns a ballot or view above 0.
func (c *Config) Owner(ballot uint32) int { return int((ballot-1)%uint32(c.Servers)) + 1 }

// NextOwn returns the lowest ballot or view of this server that is above another one.
func (c *Config) NextOwn(above uint32) uint32 {
	return above + 1 + uint32((c.Self-c.Owner(above+1)+c.Servers)%c.Servers)
}

// Patience returns how long this server waits for another one, which follows failed ballots or views. It grows
// with them to four timeouts, and by up to as much again with the distance between the two. So servers take turns.
func (c *Config) Patience(other int, failed uint32) int64 {
	n := int64(c.Servers)
	wait := int64(c.Timeout) * (2 + min(int64(failed)/n, 6)) / 2
	return wait + wait*int64((c.Self-other+c.Servers)%c.Servers)/n
}

// Env carries out the effects of a replica. Arguments are valid only during the call.
type Env interface {
	// Send sends a message, also to the server itself. It must not leave before all records of earlier calls of
	// Save are durable. So a server counts its own vote only when it is durable.
	Send(to int, m *Message)
	// Save stores a record. A record of SaveLater delays no message, but keeps its place among the others.
	Save(record *Message)
	SaveLater(record *Message)
	// Answer gives the result of a command, and the version of its key that a read has seen. It waits like a message.
	Answer(c *Command, version uint32, result []byte)
	// Dropped says that a command of Propose has become a no-op.
	Dropped(c *Command)
	Note(n *Note)
}

// Protocol is the part of EPaxos or SDPaxos that a Replica calls.
type Protocol interface {
	// Base returns the replica that the protocol embeds.
	Base() *Replica
	// Clear forgets all state of the protocol.
	Clear()
	// Begin begins ballot 0 of a new command of this server.
	Begin(in *Instance)
	// Hear is called first with each message. It handles those of its own kinds that name no command.
	Hear(m *Message)
	// Handle handles a message about a command that is not committed here. It gets the kinds of the protocol, and
	// each RecoverOK for the round of this server. A question has at least the promised ballot.
	Handle(in *Instance, m *Message)
	// NoVote continues a recovery in which no server of a majority has accepted a value.
	NoVote(in *Instance)
	// Repeat asks again in a stage of the protocol.
	Repeat(in *Instance)
	// Tick is called at each tick.
	Tick()
	// Advance is called after each input. It executes the commands that it can.
	Advance()
	// Restore is called after each record at a start, and after the replica has installed a snapshot.
	Restore(record *Message)
	// AppendRecords appends the records from which Restore gets the state of the protocol.
	AppendRecords(dst []byte) []byte
}

// Replica is the state of one server. Call Reset, Restore with each record of the disk, and Start.
type Replica struct {
	Config
	Env   Env
	Now   int64  // on the server's clock, in nanoseconds
	View  uint32 // set by SDPaxos; all messages carry it
	Store Store
	// Executed has the commands up to the first one of each log that is not executed. High has all that the logs
	// hold or have held. Their coordinators have stored them, because no message names a command before that.
	Executed, High Vector

	protocol Protocol
	logs     [MaxServers + 1]log
	free     []*Instance

	tickAt       int64
	turn         int // the server that got the last status
	snapshotSent Set // since the last tick

	question, answer, inner Message // reused
	note                    Note
	buffer                  []byte
}

// Reset makes p a server with an empty disk, and reuses its memory.
func Reset(p Protocol, c Config, env Env, now int64) *Replica {
	r := p.Base()
	r.Config, r.Env, r.protocol, r.Now = c, env, p, now
	r.View, r.Executed, r.High, r.turn, r.snapshotSent = 0, Vector{}, Vector{}, c.Self, 0
	r.Store.reset()
	for s := range r.logs {
		r.free = append(r.free, r.logs[s].held...)
		r.logs[s] = log{held: r.logs[s].held[:0]}
	}
	p.Clear()
	return r
}

// Base implements Protocol.
func (r *Replica) Base() *Replica { return r }

// Start executes what the records allow. Servers tick at different times.
func (r *Replica) Start() {
	r.tickAt = r.Now + int64(r.Resend)*int64(r.Self)/int64(r.Servers)
	r.advance()
}

// HasRoom reports whether the window allows another command.
func (r *Replica) HasRoom() bool { return int(r.High[r.Self]-r.Executed[r.Self]) < r.Window }

// Propose begins a command with a payload, at the time Now. why is Proposed or ProposedAgain.
func (r *Replica) Propose(payload []byte, why Event) {
	in := r.reach(ID{r.Self, r.High[r.Self] + 1})
	in.learn(payload)
	in.Asked = true
	r.Tell(why, in)
	r.protocol.Begin(in)
	r.advance()
}

// Receive handles a message.
func (r *Replica) Receive(now int64, m *Message) {
	r.Now = now
	r.protocol.Hear(m)
	switch {
	case m.Kind == Status:
		r.help(m.From, &m.Deps)
	case m.Kind == Snapshot:
		r.receiveSnapshot(m)
	case m.ID.Server != 0:
		r.handle(m)
	}
	r.advance()
}

// Deadline returns when the replica needs the next Tick.
func (r *Replica) Deadline() int64 { return r.tickAt }

// Tick repeats questions, recovers commands that are overdue, and tells one server what is committed here.
func (r *Replica) Tick(now int64) {
	r.Now, r.tickAt, r.snapshotSent = now, now+int64(r.Resend), 0
	for in := range r.Unexecuted() {
		switch {
		case in.Phase == Committed:
		case now >= in.due:
			r.recover(in)
		case in.Round.Stage != Idle && now-in.Round.Asked >= int64(r.Resend)<<in.Round.repeats:
			in.Round.repeats++ // the next recovery begins long before this overflows
			r.repeat(in)
		}
	}
	r.sendStatus()
	r.protocol.Tick()
	r.advance()
}

func (r *Replica) advance() {
	r.protocol.Advance()
	r.prune()
}

// Draft returns an empty message for Send, which is valid until the next call. in may be nil.
func (r *Replica) Draft(k Kind, in *Instance, ballot uint32) *Message {
	return r.draft(&r.answer, k, in, ballot)
}

func (r *Replica) draft(m *Message, k Kind, in *Instance, ballot uint32) *Message {
	*m = Message{Kind: k, From: r.Self, View: r.View, Ballot: ballot, Obstacles: m.Obstacles[:0]}
	if in != nil {
		m.ID = in.ID
	}
	return m
}

// Send sends a message to some servers.
func (r *Replica) Send(to Set, m *Message) {
	for server := range to.All() {
		r.Env.Send(server, m)
	}
}
