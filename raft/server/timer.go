package server

import "raftsim/raft"

// Timer is the clock of a core that counts ticks, or that must be told to campaign. It knows when a
// leader must send heartbeats and when another server must campaign, by the rules of the paper
// (§5.2). A server waits for a whole election timeout after it has heard the leader of its term,
// granted a vote, campaigned, or stopped leading. A new term of another server alone does not
// restart this wait. Otherwise a candidate that cannot win would keep the others from campaigning.
type Timer struct {
	cfg     raft.Config
	now, at int64
	heard   int64 // when the leader of the term was last heard
	timeout int64 // the last election timeout that was drawn
	term    uint64
	vote    uint64
	role    raft.Role
}

// NewTimer returns the timer of a server that starts at time now as a follower.
func NewTimer(cfg raft.Config, now int64, hs raft.HardState) Timer {
	t := Timer{cfg: cfg, now: now, heard: now, term: hs.Term, vote: hs.Vote}
	t.draw()
	t.restart()
	return t
}

// Deadline returns the time of the next heartbeat or election. It implements Core.Deadline.
func (t *Timer) Deadline() int64 { return t.at }

// Due reports whether a core must act in Core.Tick: a leader sends heartbeats, and any other server
// campaigns. If Due returns true, it also starts the next wait.
func (t *Timer) Due(now int64) bool {
	if t.now = max(t.now, now); t.now < t.at {
		return false
	}
	if t.role != raft.StateLeader {
		t.draw()
	}
	t.restart()
	return true
}

// Silent reports whether this server has heard no leader for ElectionTimeout, without jitter. Then
// it may vote for another server (thesis §4.2.3).
func (t *Timer) Silent(now int64) bool {
	return max(t.now, now)-t.heard >= int64(t.cfg.ElectionTimeout)
}

// Observe updates the timer after an event that may have changed the term, vote or role. st is the
// status after the event. m is the message that caused it, or nil.
func (t *Timer) Observe(now int64, m *raft.Message, st *raft.Status) {
	t.now = max(t.now, now)
	became := st.Role != t.role && (st.Role != raft.StateFollower || t.role == raft.StateLeader)
	votes := st.Vote != raft.None && (st.Vote != t.vote || st.Term != t.term)
	redraw := became || st.Term != t.term
	t.term, t.vote, t.role = st.Term, st.Vote, st.Role
	if redraw {
		t.draw()
	}
	hears := m != nil && m.From == st.Lead && (m.Term == st.Term || isBareHeartbeat(m)) && isFromLeader(m)
	if hears {
		t.heard = t.now
	}
	if hears || votes || became {
		t.restart()
	}
}

func isFromLeader(m *raft.Message) bool {
	return m.Type == raft.MsgApp || m.Type == raft.MsgHeartbeat || m.Type == raft.MsgSnap
}

// isBareHeartbeat reports whether a heartbeat has no term. It shows that a known leader lives, but not who leads.
func isBareHeartbeat(m *raft.Message) bool { return m.Type == raft.MsgHeartbeat && m.Term == 0 }

func (t *Timer) draw() { t.timeout = int64(t.cfg.DrawTimeout(t.term)) }

// restart starts the wait that belongs to the role.
func (t *Timer) restart() {
	wait := t.timeout
	if t.role == raft.StateLeader {
		wait = int64(t.cfg.HeartbeatInterval)
	}
	t.at = t.now + wait
}
