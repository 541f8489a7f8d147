package paxos

// Stage says what a server waits for in a ballot of its own.
type Stage uint8

const (
	Idle         Stage = iota
	Accepting          // for a majority of AcceptOK
	Recovering         // for a majority of RecoverOK
	Confirming         // EPaxos: for its own disk, before a fast commit
	PreAccepting       // EPaxos: for PreAcceptOK
	Validating         // EPaxos: for the ValidateOK of all of Quorum
	Obstructed         // EPaxos: for the commits of the Obstacles
)

// Round is a ballot that this server leads. A crash ends it.
type Round struct {
	Stage    Stage
	Ballot   uint32
	Answered Set   // in this stage
	Asked    int64 // when it last sent its question
	repeats  int
	// Value is the proposal. Until there is one, it is the newest vote, which has the ballot Voted and the voter Voter.
	Value     Value
	Voted     uint32
	Voter     int
	Quorum    Set // the majority that has answered Recover
	Unchanged Set // EPaxos: the servers that have pre-accepted First unchanged
	First     Vector
	Obstacles []ID
}

// handle handles a message about one command.
func (r *Replica) handle(m *Message) {
	in := r.Want(m.ID)
	if in == nil {
		return // the status of one of the two servers will show that it is behind
	}
	in.learn(m.Bytes)
	round := &in.Round
	switch {
	case in.Phase == Committed:
		if m.Kind.asks() {
			r.Env.Send(m.From, r.commitOf(in))
		}
	case m.Kind == Commit:
		r.learnCommit(in, m)
	case m.Kind.asks() && m.Ballot < in.Promised:
		r.Env.Send(m.From, r.Draft(Refuse, in, in.Promised))
	case m.Kind == Accept:
		r.accept(in, m)
	case m.Kind == Recover:
		r.report(in, m)
	case m.Kind == Refuse:
		if round.Stage != Idle && m.Ballot > round.Ballot {
			r.promise(in, m.Ballot)
			r.Save(in)
		}
	case m.Kind.asks() || m.Kind == Waiting:
		r.protocol.Handle(in, m)
	case round.Stage == Idle || m.Ballot != round.Ballot: // the answer is late
	case m.Kind == AcceptOK:
		round.Answered = round.Answered.With(m.From)
		if round.Stage == Confirming || round.Answered.Len() >= r.Majority() {
			r.decide(in)
		}
	case m.Kind == RecoverOK && round.Stage == Recovering:
		r.collect(in, m)
	default:
		r.protocol.Handle(in, m)
	}
}

// Save stores the state of a command.
func (r *Replica) Save(in *Instance) { r.Env.Save(r.recordOf(in)) }

func (r *Replica) recordOf(in *Instance) *Message {
	m := r.Draft(SavedCommand, in, 0)
	m.State, m.Bytes = in.State, in.Payload
	return m
}

// promise raises the promised ballot. The server gives up a lower ballot of its own, and leaves the owner of the
// new one some time.
func (r *Replica) promise(in *Instance, ballot uint32) {
	if ballot <= in.Promised {
		return
	}
	in.Promised = ballot
	r.Postpone(in)
	if in.Round.Stage != Idle && in.Round.Ballot < ballot {
		r.Tell(GaveWay, in)
		in.Round.Stage = Idle
	}
}

// Postpone gives a command that has made progress more time before this server recovers it.
func (r *Replica) Postpone(in *Instance) { in.due = r.Now + r.Patience(in.ID.Server, in.Promised) }

// Enter begins a stage of the round, in which no server has answered yet.
func (r *Replica) Enter(in *Instance, s Stage) {
	in.Round.Stage, in.Round.Answered, in.Round.repeats = s, 0, 0
}

// Question returns an empty question of the round, for Ask.
func (r *Replica) Question(k Kind, in *Instance) *Message {
	return r.draft(&r.question, k, in, in.Round.Ballot)
}

// Ask sends a question. This server handles it first, so the question leaves only when its own answer is durable.
func (r *Replica) Ask(in *Instance, to Set, m *Message) {
	in.Round.Asked = r.Now
	if to.Has(r.Self) {
		r.handle(m)
	}
	r.Send(to&r.Others(), m)
}

// repeat asks the servers that have not answered in this stage.
func (r *Replica) repeat(in *Instance) {
	silent := r.All() &^ in.Round.Answered
	switch in.Round.Stage {
	case Accepting:
		m := r.Question(Accept, in)
		if m.Value = in.Round.Value; !m.Noop {
			m.Bytes = in.Payload
		}
		r.Ask(in, silent, m)
	case Recovering:
		r.Ask(in, silent, r.Question(Recover, in))
	case Confirming:
	default:
		r.protocol.Repeat(in)
	}
}

// Offer proposes a value in the ballot of the round. why says how the server has chosen it.
func (r *Replica) Offer(in *Instance, v Value, why Event) {
	in.Round.Value = v
	r.Tell(why, in)
	r.Enter(in, Accepting)
	r.repeat(in)
}

// Confirm commits a value that needs no round of Accept. This server votes for it first, and waits for its disk:
// a recovery that hears the coordinator without a vote concludes that it has committed nothing.
func (r *Replica) Confirm(in *Instance, v Value, why Event) {
	in.Round.Value = v
	r.Tell(why, in)
	r.Enter(in, Confirming)
	in.Phase, in.Voted, in.Value = Accepted, in.Round.Ballot, v
	r.Save(in)
	r.Env.Send(r.Self, r.Draft(AcceptOK, in, in.Round.Ballot))
}

func (r *Replica) accept(in *Instance, m *Message) {
	if in.Phase != Accepted || in.Voted != m.Ballot {
		r.promise(in, m.Ballot)
		in.Phase, in.Voted, in.Value = Accepted, m.Ballot, m.Value
		r.Postpone(in)
		r.Save(in)
		r.Tell(Voted, in)
	}
	r.Env.Send(m.From, r.Draft(AcceptOK, in, m.Ballot))
}

// decide commits the proposal of the round, and tells the others.
func (r *Replica) decide(in *Instance) {
	r.commit(in, in.Round.Value, Decided)
	r.Send(r.Others(), r.commitOf(in))
}

func (r *Replica) learnCommit(in *Instance, m *Message) {
	why := Learned
	switch in.Round.Stage {
	case Recovering:
		why = FoundCommit
	case Validating, Obstructed:
		why = LateCommit
	}
	r.commit(in, m.Value, why)
}

// commit needs no sync: a server that forgets a commit still has its votes, and can learn it again.
func (r *Replica) commit(in *Instance, v Value, why Event) {
	in.Phase, in.Value, in.due = Committed, v, r.Now
	r.Env.SaveLater(r.recordOf(in))
	r.Tell(why, in)
	in.Round.Stage = Idle
	if v.Noop && in.Asked {
		in.Asked = false
		r.Env.Dropped(&in.Command)
	}
}

func (r *Replica) commitOf(in *Instance) *Message {
	m := r.Draft(Commit, in, 0)
	if m.Value = in.Value; !m.Noop {
		m.Bytes = in.Payload
	}
	return m
}

// recover begins a new ballot of this server.
func (r *Replica) recover(in *Instance) {
	in.Round = Round{Stage: Recovering, Ballot: r.NextOwn(in.Promised), Obstacles: in.Round.Obstacles[:0]}
	r.Tell(Recovers, in)
	r.repeat(in)
}

// report answers Recover with the state of the command.
func (r *Replica) report(in *Instance, m *Message) {
	higher := m.Ballot > in.Promised
	if higher {
		r.promise(in, m.Ballot)
		r.Save(in)
	}
	answer := r.Draft(RecoverOK, in, m.Ballot)
	answer.State, answer.Bytes = in.State, in.Payload
	r.Env.Send(m.From, answer)
	if n := r.Noting(Promised, in); higher {
		n.Report = &answer.State
		r.Env.Note(n)
	}
}

// collect notes an answer to Recover. A value that was committed in a lower ballot is the newest vote in each majority.
func (r *Replica) collect(in *Instance, m *Message) {
	round := &in.Round
	round.Answered = round.Answered.With(m.From)
	if m.Phase == Accepted && (round.Voter == 0 || m.Voted > round.Voted) {
		round.Value, round.Voted, round.Voter = m.Value, m.Voted, m.From
	}
	r.protocol.Handle(in, m)
	if round.Answered.Len() < r.Majority() {
		return
	}
	if round.Quorum = round.Answered; round.Voter != 0 {
		r.Offer(in, round.Value, FoundVote)
	} else {
		r.protocol.NoVote(in)
	}
}
