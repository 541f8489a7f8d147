package paxos

// maxCatchUp is the highest number of commits of one log that answer one status.
const maxCatchUp = 32

// sendStatus tells the next server in turn up to where each log is committed here.
func (r *Replica) sendStatus() {
	if r.Servers == 1 {
		return
	}
	if r.turn = r.turn%r.Servers + 1; r.turn == r.Self {
		r.turn = r.turn%r.Servers + 1
	}
	m := r.Draft(Status, nil, 0)
	m.Deps = r.Executed
	for in := range r.Unexecuted() {
		if s := in.ID.Server; in.Phase == Committed && in.ID.Number == m.Deps[s]+1 {
			m.Deps[s]++
		}
	}
	r.Env.Send(r.turn, m)
}

// help sends a server the commits that it lacks, or a snapshot if some of them are pruned. It leaves out new
// commits, which may still be on their way.
func (r *Replica) help(to int, has *Vector) {
	for s := 1; s <= r.Servers; s++ {
		if has[s] < r.logs[s].pruned {
			r.SendSnapshot(to)
			return
		}
	}
	for s := 1; s <= r.Servers; s++ {
		for n := has[s] + 1; n <= min(r.High[s], has[s]+maxCatchUp); n++ {
			if in := r.Get(ID{s, n}); in.Phase == Committed && r.Now-in.due >= int64(r.Resend) {
				r.Env.Send(to, r.commitOf(in))
			}
		}
	}
}

// SendSnapshot sends a server all that this one has executed, at most once between two ticks.
func (r *Replica) SendSnapshot(to int) {
	if !r.snapshotSent.Has(to) {
		r.snapshotSent = r.snapshotSent.With(to)
		r.Env.Send(to, r.snapshot())
		n := r.Noting(SentSnapshot, nil)
		n.Peer, n.Value.Deps = to, r.Executed
		r.Env.Note(n)
	}
}

func (r *Replica) snapshot() *Message {
	r.buffer = r.buffer[:0]
	for s := 1; s <= r.Servers; s++ {
		for n := r.Executed[s] + 1; n <= r.High[s]; n++ {
			if in := r.Get(ID{s, n}); in.Executed {
				r.buffer = AppendMessage(r.buffer, r.commitOf(in))
			}
		}
	}
	m := r.Draft(Snapshot, nil, 0)
	m.Deps, m.Count = r.Executed, uint32(len(r.buffer))
	r.buffer = r.Store.appendTo(r.buffer)
	m.Bytes = r.buffer
	return m
}

// CommitsOf returns the encoded Commit of each command that a snapshot has executed besides those of its Deps.
func CommitsOf(snapshot *Message) []byte { return snapshot.Bytes[:snapshot.Count] }

func (r *Replica) receiveSnapshot(m *Message) {
	if r.Executed.Covers(&m.Deps) {
		return
	}
	r.Env.Save(m) // SDPaxos acknowledges its slots
	r.Restore(m)
	n := r.Noting(Installed, nil)
	n.Peer, n.Value.Deps = m.From, m.Deps
	r.Env.Note(n)
}

// install adds the executed commands of a snapshot to those of this server.
func (r *Replica) install(m *Message) {
	r.Store.merge(m.Bytes[m.Count:])
	for s := 1; s <= r.Servers; s++ {
		if last := (ID{s, m.Deps[s]}); !r.Executed.Has(last) {
			r.pruneTo(last)
			r.Executed.Add(last)
			r.High.Add(last)
			r.countExecuted(s)
		}
	}
	for commits := CommitsOf(m); len(commits) > 0; {
		commits = DecodeMessage(commits, &r.inner)
		if in := r.reach(r.inner.ID); in != nil {
			in.learn(r.inner.Bytes)
			in.Phase, in.Value, in.Round.Stage, in.due = Committed, r.inner.Value, Idle, r.Now
			r.passed(in)
		}
	}
}

// Restore reads a record of the disk. Records must come in the order in which they were saved.
func (r *Replica) Restore(record *Message) {
	switch record.Kind {
	case Snapshot:
		r.install(record)
	case SavedCommand:
		if in := r.reach(record.ID); in != nil {
			in.learn(record.Bytes)
			in.State = record.State
		}
	}
	r.protocol.Restore(record)
}

// AppendCheckpoint appends records that replace all earlier ones.
func (r *Replica) AppendCheckpoint(dst []byte) []byte {
	dst = AppendMessage(dst, r.snapshot())
	for in := range r.Unexecuted() {
		if in.State != (State{}) {
			dst = AppendMessage(dst, r.recordOf(in))
		}
	}
	return r.protocol.AppendRecords(dst)
}
