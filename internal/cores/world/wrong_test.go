package world_test

import (
	"math"
	"slices"

	"raftsim/faults"
	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/scenarios"
	"raftsim/sim"
)

// buggyCore is a consensus core with a bug on top. The zero bug changes nothing.
type buggyCore struct {
	*raft.Raft
	id    uint64
	bug   bug
	ready raft.Ready

	early   uint64 // last entry that was reported as committed too early
	skipped bool
	kept    []raft.Entry // entries of the last Ready that had any
	message raft.Message
	reads   []raft.ReadState // reads answered without the core
}

func (w *buggyCore) Propose(now int64, data []byte) (index, term uint64, err error) {
	if st := w.Status(); w.bug.propose != nil && st.Role == raft.StateLeader {
		if lost, err := w.bug.propose(w); lost || err != nil {
			return st.LastIndex + 1, st.Term, err
		}
	}
	return w.Raft.Propose(now, data)
}

func (w *buggyCore) ReadIndex(now int64, context uint64, lease bool) error {
	if w.bug.loseRead != nil && w.bug.loseRead(w) {
		return nil
	}
	if w.bug.read == nil || !w.bug.read(w, lease) {
		return w.Raft.ReadIndex(now, context, lease)
	}
	w.reads = append(w.reads, raft.ReadState{Context: context, Index: w.Status().Commit})
	return nil
}

func (w *buggyCore) ConfState(index uint64) raft.ConfState {
	conf := w.Raft.ConfState(index)
	if w.bug.conf != nil {
		conf = w.bug.conf(conf)
	}
	return conf
}

// bug changes the behaviour of a core.
type bug struct {
	ready    func(w *buggyCore, rd *raft.Ready)  // changes a Ready
	step     func(w *buggyCore, m *raft.Message) // changes an incoming message; m is a copy
	status   func(w *buggyCore, st *raft.Status) // changes the reported status
	deadline func(real int64) int64
	endless  bool // always has another Ready
	// read answers a read from the committed state of this server, without the core.
	read func(w *buggyCore, lease bool) bool
	// loseRead says that a read is taken, but never answered.
	loseRead func(w *buggyCore) bool
	// propose says that a proposal is accepted, but not appended to the leader's log, or refuses it.
	propose func(w *buggyCore) (lost bool, err error)
	// conf changes the reported configuration.
	conf func(raft.ConfState) raft.ConfState
	// keepLog ignores that snapshots are durable.
	keepLog bool
}

func (b bug) newCore(cfg raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
	core, err := raft.New(cfg, now, initial)
	return &buggyCore{Raft: core, id: cfg.ID, bug: b, early: initial.HardState.Commit}, err
}

func (w *buggyCore) HasReady() bool { return w.bug.endless || len(w.reads) > 0 || w.Raft.HasReady() }

func (w *buggyCore) Ready() *raft.Ready {
	w.ready = raft.Ready{}
	if w.Raft.HasReady() {
		w.ready = *w.Raft.Ready()
	}
	if len(w.reads) > 0 {
		w.ready.Reads = append(slices.Clone(w.ready.Reads), w.reads...)
		w.reads = w.reads[:0]
	}
	if w.bug.ready != nil {
		w.bug.ready(w, &w.ready)
	}
	return &w.ready
}

func (w *buggyCore) Step(now int64, m *raft.Message) error {
	if w.bug.step == nil {
		return w.Raft.Step(now, m)
	}
	w.message = *m
	w.bug.step(w, &w.message)
	return w.Raft.Step(now, &w.message)
}

func (w *buggyCore) ReadStatus(st *raft.Status) {
	w.Raft.ReadStatus(st)
	if w.bug.status != nil {
		w.bug.status(w, st)
	}
}

func (w *buggyCore) Snapshotted(now int64, meta raft.SnapshotMeta) {
	if !w.bug.keepLog {
		w.Raft.Snapshotted(now, meta)
	}
}

func (w *buggyCore) Deadline() int64 {
	if w.bug.deadline == nil {
		return w.Raft.Deadline()
	}
	return w.bug.deadline(w.Raft.Deadline())
}

// repeating returns a bug that sends each message of a type so many times.
func repeating(t raft.MessageType, times int) func(*buggyCore, *raft.Ready) {
	return func(_ *buggyCore, rd *raft.Ready) {
		var all []raft.Message
		for _, m := range rd.Messages {
			all = append(all, m)
			for i := 1; i < times && m.Type == t; i++ {
				all = append(all, m)
			}
		}
		rd.Messages = all
	}
}

// buggyCoreCase is a bug and the violations that the judges must find.
type buggyCoreCase struct {
	name string
	bug  bug
	// want has the beginnings of signatures, and at least one run must find each. All results of a
	// run must be in want or also.
	want, also []string
	change     func(*scenarios.Case)
}

// A bug in one core often makes another core detect an impossible state and panic.
const (
	panicCommit   = "CRASH/panic-raft-is-told-that-entry-is-committed-but-its-log-ends"
	panicTruncate = "CRASH/panic-raft-would-truncate-committed-entry-commit-it-has"
)

// powerCuts makes power losses at moments frequent and short.
func powerCuts(c *scenarios.Case) {
	f, t := &c.Options.Faults, c.Options.Cluster.ElectionTimeout
	f.Power, f.DownMin, f.DownMax = sim.Ratio{Num: 1, Den: 500}, t/5, t
}

// readOften makes most operations reads that bypass the log. It also pauses leaders while they are
// cut off from the others. When they resume, they first answer the requests of clients.
func readOften(c *scenarios.Case) {
	o := &c.Options
	o.Cluster.LeaseReads, o.Cluster.CheckQuorum, o.Cluster.Forward = true, true, true
	w := &o.Workload
	w.ReadLog, w.ReadLeader, w.ReadLease, w.ReadFollower, w.ReadStale = 1, 3, 3, 3, 0
	f, t := &o.Faults, o.Cluster.ElectionTimeout
	f.AimPause, f.PauseMin, f.PauseMax = faults.Slots{Count: 3, Chance: sim.Ratio{Num: 1, Den: 1}}, 2*t, 5*t
	f.AimIsolate = faults.Slots{Count: 2, Chance: sim.Ratio{Num: 1, Den: 1}}
	f.Meet, f.MeetAt = sim.Ratio{Num: 1, Den: 1}, o.Run.Window/2
	f.ClockStep, f.ClockRate = faults.Slots{}, faults.Slots{}
}

// reconfigure makes an operator change the membership often.
func reconfigure(c *scenarios.Case) {
	o := &c.Options
	o.Cluster.Spares = 2
	o.Faults.AimMembers = faults.Slots{Count: 8, Chance: sim.Ratio{Num: 1, Den: 1}}
}

// acknowledgeAtOnce sends acknowledgements of entries before the entries are durable.
func acknowledgeAtOnce() bug {
	return bug{ready: func(_ *buggyCore, rd *raft.Ready) {
		messages, dependent := slices.Clone(rd.Messages), []raft.Message(nil)
		for _, m := range rd.Dependent {
			if m.Type == raft.MsgAppResp {
				messages = append(messages, m)
			} else {
				dependent = append(dependent, m)
			}
		}
		rd.Messages, rd.Dependent = messages, dependent
	}}
}

func buggyCoreCases() []buggyCoreCase {
	return []buggyCoreCase{
		{
			// Paper, figure 2: the commit index increases monotonically.
			name: "the commit index goes back",
			bug: bug{status: func(w *buggyCore, st *raft.Status) {
				if st.Commit%8 == 7 && st.Commit == w.early {
					st.Commit--
				} else {
					w.early = st.Commit
				}
			}},
			want: []string{"SMS/commit-went-back"},
		},
		{
			// Paper, figure 2: so does the match index, which bounds the commit index of heartbeats.
			name: "a leader forgets acknowledgements",
			bug: bug{ready: func(_ *buggyCore, rd *raft.Ready) {
				messages := slices.Clone(rd.Messages)
				for i := range messages {
					if m := &messages[i]; m.Type == raft.MsgHeartbeat && m.Commit%8 == 7 {
						m.Commit -= 7
					}
				}
				rd.Messages = messages
			}},
			want: []string{"LIVE/acknowledgement-forgotten"},
		},
		{
			// Paper, section 5.1 and figure 2: term, vote and entries must be on stable storage
			// before a server responds.
			name: "messages do not wait for the sync", change: powerCuts,
			bug: bug{ready: func(_ *buggyCore, rd *raft.Ready) {
				rd.Messages = append(slices.Clone(rd.Messages), rd.Dependent...)
				rd.Dependent = nil
			}},
			want: []string{
				"DUR/vote-not-on-disk", "DUR/term-not-on-disk", "DUR/acknowledged-before-durable", "DUR/acknowledged-entry-lost", "LC/commit-without-quorum", panicCommit,
			},
		},
		{
			name: "acknowledgements of entries do not wait for the sync", change: powerCuts,
			bug: acknowledgeAtOnce(),
			want: []string{
				"DUR/acknowledged-before-durable", "DUR/term-not-on-disk", "DUR/acknowledged-entry-lost", "LC/commit-without-quorum", panicCommit,
			},
		},
		{
			// The same, judged by the tickets of the server: the judge notices the promise if the
			// sync has not completed, and the other errors when the promise is broken.
			name: "acknowledgements of entries do not wait for the sync, by the tickets",
			change: func(c *scenarios.Case) {
				powerCuts(c)
				c.Options.Run.DecodeDisks = false
			},
			bug:  acknowledgeAtOnce(),
			want: []string{"DUR/acknowledged-before-durable", "LC/missing-commitment", panicCommit},
			also: []string{"ES/term-went-back", "LC/", panicTruncate},
		},
		{
			name: "the vote is not written",
			bug:  bug{ready: func(_ *buggyCore, rd *raft.Ready) { rd.HardState.Vote = raft.None }},
			want: []string{"DUR/vote-not-on-disk", "ES/vote-forgotten"},
		},
		{
			name: "n2 writes no entries",
			bug: bug{ready: func(w *buggyCore, rd *raft.Ready) {
				if w.id == 2 {
					rd.Entries = nil
				}
			}},
			want: []string{"SMS/commit-beyond-log", "DUR/acknowledged-before-durable", "LC/commit-without-quorum"},
		},
		{
			name: "entries are applied before they are committed",
			bug: bug{ready: func(w *buggyCore, rd *raft.Ready) {
				all := append(slices.Clone(rd.Committed), rd.Entries...)
				rd.Committed = nil
				for _, e := range all {
					if e.Index == w.early+1 {
						w.early++
						rd.Committed = append(rd.Committed, e)
					}
				}
			}},
			want: []string{"SMS/applied-uncommitted"},
		},
		{
			name: "two committed entries change places",
			bug: bug{ready: func(_ *buggyCore, rd *raft.Ready) {
				if n := len(rd.Committed); n >= 2 {
					rd.Committed = slices.Clone(rd.Committed)
					rd.Committed[n-1].Data, rd.Committed[n-2].Data = rd.Committed[n-2].Data, rd.Committed[n-1].Data
				}
			}},
			want: []string{"LM/entry-differs"},
		},
		{
			name: "a core keeps the bytes of messages",
			bug: bug{
				step: func(w *buggyCore, m *raft.Message) {
					w.kept = append(w.kept, m.Entries...) // their data belongs to the network
				},
				ready: func(w *buggyCore, rd *raft.Ready) {
					rd.Committed = slices.Clone(rd.Committed)
					for i := range rd.Committed {
						e := &rd.Committed[i]
						for _, kept := range w.kept {
							if kept.Index == e.Index && kept.Term == e.Term {
								e.Data = kept.Data
							}
						}
					}
				},
			},
			want: []string{"LM/entry-differs"},
		},
		{
			name: "entries are sent with a type that does not exist",
			bug: bug{ready: func(_ *buggyCore, rd *raft.Ready) {
				rd.Messages = slices.Clone(rd.Messages)
				for i := range rd.Messages {
					m := &rd.Messages[i]
					m.Entries = slices.Clone(m.Entries)
					for k := range m.Entries {
						m.Entries[k].Type = math.MaxUint8
					}
				}
			}},
			want: []string{"CRASH/malformed-message"},
		},
		{
			name: "n3 skips a committed entry",
			bug: bug{ready: func(w *buggyCore, rd *raft.Ready) {
				if len(rd.Committed) >= 2 && w.id == 3 && !w.skipped {
					w.skipped = true
					rd.Committed = rd.Committed[1:]
				}
			}},
			want: []string{"SMS/"},
		},
		{
			name: "n2 stores other bytes than it was sent",
			bug: bug{ready: func(w *buggyCore, rd *raft.Ready) {
				if w.id != 2 {
					return
				}
				rd.Entries = slices.Clone(rd.Entries)
				for i := range rd.Entries {
					if d := slices.Clone(rd.Entries[i].Data); len(d) > 0 {
						d[len(d)-1]++
						rd.Entries[i].Data = d
					}
				}
			}},
			want: []string{"LM/entry-differs"},
		},
		{
			name: "a leader writes entries again",
			bug: bug{ready: func(w *buggyCore, rd *raft.Ready) {
				if len(rd.Entries) == 0 {
					return
				}
				last := slices.Clone(rd.Entries)
				if w.Status().Role == raft.StateLeader {
					rd.Entries = append(w.kept, rd.Entries...)
				}
				w.kept = last
			}},
			want: []string{"LAO/leader-overwrites"},
		},
		{
			name: "refused votes count",
			bug: bug{step: func(_ *buggyCore, m *raft.Message) {
				if m.Type == raft.MsgVoteResp || m.Type == raft.MsgPreVoteResp {
					m.Reject = false
				}
			}},
			want: []string{"ES/elected-without-quorum", "ES/two-leaders-in-term"},
		},
		{
			// Paper, section 5.4.1: the voter denies its vote if its own log is more up-to-date.
			name: "any log is good enough for a vote",
			bug: bug{step: func(_ *buggyCore, m *raft.Message) {
				if m.Type == raft.MsgVote || m.Type == raft.MsgPreVote {
					m.LogTerm, m.Index, m.Commit, m.CommitTerm = m.Term, math.MaxInt32, 0, 0
				}
			}},
			want: []string{"LC/vote-for-older-log", "LC/missing-commitment"},
		},
		{
			name: "refused appends count",
			bug: bug{step: func(w *buggyCore, m *raft.Message) {
				if m.Type == raft.MsgAppResp && m.Reject {
					m.Reject, m.Index, m.RejectHint = false, w.Status().LastIndex, 0
				}
			}},
			want: []string{"LC/commit-without-quorum", panicCommit},
			also: []string{"LIVE/no-leader", "LIVE/no-progress"},
		},
		{
			// Paper, section 8: a leader must check whether it has been deposed before it answers a
			// read. This one asks no other server.
			name: "reads are answered from what is committed here", change: readOften,
			bug:  bug{read: func(*buggyCore, bool) bool { return true }},
			want: []string{"LIN/read-without-quorum", "LIN/read-behind-commit", "LIN/not-linearizable", "LIN/read-confirmed-by-deposed-leader"},
		},
		{
			// Thesis, section 6.4.1: a lease ends one election timeout after the round that began
			// it. This one lasts as long as the leadership.
			name: "a leader's lease does not end", change: readOften,
			bug:  bug{read: func(w *buggyCore, lease bool) bool { return lease && w.Status().Role == raft.StateLeader }},
			want: []string{"LIN/"},
		},
		{
			// Thesis, section 6.4: a leader that has not committed an entry of its term yet answers
			// a read later. This one forgets the read. Clients ask again, and notice nothing.
			name: "a leader loses the reads that come too early", change: readOften,
			bug: bug{loseRead: func(w *buggyCore) bool {
				st := w.Status()
				return st.Role == raft.StateLeader && w.LogTerm(st.Commit) != st.Term
			}},
			want: []string{"LIVE/read-without-answer"},
		},
		{
			// The answers to appends keep the leader in office, so clients notice nothing.
			name: "a follower does not answer heartbeats",
			bug: bug{ready: func(w *buggyCore, rd *raft.Ready) {
				if w.id == 2 {
					answers := func(m raft.Message) bool { return m.Type == raft.MsgHeartbeatResp }
					rd.Messages, rd.Dependent = slices.DeleteFunc(rd.Messages, answers), slices.DeleteFunc(rd.Dependent, answers)
				}
			}},
			want: []string{"LIVE/message-without-answer"}, also: []string{"LIVE/"},
		},
		{
			name: "a leader loses proposals",
			bug:  bug{propose: func(*buggyCore) (lost bool, err error) { return true, nil }},
			want: []string{"LIVE/proposal-without-commit"}, also: []string{"LIVE/leader-without-effect"},
		},
		{
			name: "a leader refuses proposals although no entry waits",
			bug: bug{propose: func(w *buggyCore) (lost bool, err error) {
				if w.Status().LastIndex > 20 {
					err = raft.ErrProposalDropped
				}
				return false, err
			}},
			want: []string{"LIVE/refused-without-need"},
		},
		{
			name: "a server keeps the entries that its snapshots replace", bug: bug{keepLog: true},
			change: func(c *scenarios.Case) { c.Options.Cluster.SnapshotEntries = 30 },
			want:   []string{"BOUND/log-not-compacted"},
		},
		{
			name: "a leader sends each append three times", bug: bug{ready: repeating(raft.MsgApp, 3)},
			want: []string{"BOUND/repeated-too-often"}, also: []string{"BOUND/entries-sent-again", "BOUND/messages-without-need"},
		},
		{
			name: "a leader sends each heartbeat ten times", bug: bug{ready: repeating(raft.MsgHeartbeat, 10)},
			want: []string{"BOUND/messages-without-need"},
		},
		{
			// Thesis, section 4.3: until the joint configuration C-old,new is committed and left,
			// both majorities count.
			name: "of a joint configuration the incoming half counts alone", change: reconfigure,
			bug: bug{conf: func(c raft.ConfState) raft.ConfState {
				c.Outgoing = nil
				return c
			}},
			// Two leaders that decide independently create contradictory entries, and snapshots
			// with them.
			want: []string{"CFG/no-common-quorum"}, also: []string{"DUR/server-halted", "CRASH/panic-raft-took-over-an-entry-that-no-leader-makes"},
		},
		{
			name: "learners count as voters", change: reconfigure,
			bug: bug{conf: func(c raft.ConfState) raft.ConfState {
				c.Voters, c.Learners = append(slices.Clone(c.Voters), c.Learners...), nil
				return c
			}},
			want: []string{"ES/elected-without-quorum", "LC/commit-without-quorum"}, also: []string{"CFG/left-otherwise"},
		},
		{
			name: "a leader panics when it is first elected",
			bug: bug{ready: func(w *buggyCore, rd *raft.Ready) {
				if st := w.Status(); st.Role == raft.StateLeader && st.Term <= 1 {
					panic("core: term 1 must not have a leader")
				}
			}},
			want: []string{"CRASH/panic-core-term-must-not-have-a-leader"},
		},
		{
			name: "n3 panics at entry 21, again and again",
			bug: bug{step: func(w *buggyCore, m *raft.Message) {
				if w.id == 3 && m.Type == raft.MsgApp && m.Index > 20 {
					panic("core: too much")
				}
			}},
			want: []string{"CRASH/panic-core-too-much"},
		},
		{
			name: "no deadline ever comes",
			bug:  bug{deadline: func(int64) int64 { return math.MaxInt64 }},
			want: []string{"LIVE/no-leader"},
		},
		{
			name: "a deadline is always due",
			bug:  bug{deadline: func(int64) int64 { return 0 }},
			want: []string{"BOUND/zero-time-loop"},
		},
		{
			name: "there is always more to hand out",
			bug:  bug{endless: true},
			want: []string{"BOUND/turns-without-end"},
		},
	}
}
