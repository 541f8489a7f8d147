package servertest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"raftsim/raft"
	"raftsim/raft/server"
)

const (
	histories       = 120
	stepsOfHistory  = 50
	messagesOfFlood = 30
	messagesOfRound = 100 // the others are lost
)

// history is a cluster whose writes complete at once.
type history struct {
	*cluster
	random       *rand.Rand
	all, waiting []letter
	minority     []uint64 // it is cut off from the others
	loss         int      // per cent of the other messages
	commands     int
	votes        map[serverInTerm][]uint64 // that have reached a candidate
	acknowledged map[serverInTerm]uint64
	leaders      map[uint64]*reign // by term
	commit       uint64            // the highest of all servers
}

type serverInTerm struct{ id, term uint64 }

// reign is the leader of a term, with the log that it had at the end of that term.
type reign struct {
	id  uint64
	log []raft.Entry
}

// letter is a message that was sent.
type letter struct {
	from, to uint64
	packet   []byte
}

func (l letter) message() (m raft.Message) {
	_ = raft.DecodeMessage(l.packet, &m) // finish has decoded it
	return m
}

// CheckLateMessages runs cores from server.Drive through many short histories with elections, partitions and snapshots,
// in which any message can arrive late, and again. It finds mistakes of Raft itself for which a run of a scenario needs
// luck, such as a vote or an acknowledgement of an earlier term that counts. It demands no progress. Let [CheckCore] pass first.
func CheckLateMessages(t testing.TB, newCore server.NewCore, can server.Abilities) {
	t.Helper()
	for number := range histories {
		c := &cluster{newCore: newCore, can: can, tight: true, catchesUp: true, written: map[raft.EntryID]raft.Entry{}}
		c.try(func(c *cluster) bool { return c.playHistory(number) })
		if len(c.mistakes) > 0 {
			t.Error(c.mistakes[0])
			return
		}
	}
}

// playHistory begins with an opening, or with three or five new servers.
func (c *cluster) playHistory(number int) bool {
	h := &history{
		cluster: c, random: rand.New(rand.NewPCG(uint64(number), 0)),
		votes: map[serverInTerm][]uint64{}, acknowledged: map[serverInTerm]uint64{}, leaders: map[uint64]*reign{},
	}
	h.loss = 10 * h.random.IntN(4)
	begin := opening{servers: 3 + number%2*2, play: func(*history) bool { return true }}
	if number < len(openings()) {
		begin = openings()[number]
	}
	if !c.start([]uint64{1, 2, 3, 4, 5}[:begin.servers]...) {
		return false
	}
	if !c.driven {
		return c.wrong("CheckLateMessages needs a core from server.Drive")
	}
	isRight := begin.play(h)
	for i := 0; isRight && i < stepsOfHistory; i++ {
		isRight = h.step()
	}
	return isRight
}

// step makes one random choice. The numbers are in per cent.
func (h *history) step() bool {
	m, leader := h.members[h.random.IntN(len(h.members))], h.leader()
	if m.leads { // it may be deposed
		leader = m
	}
	switch choice := h.random.IntN(100); {
	case choice < 12, leader == nil:
		return h.campaign(m) && (h.random.IntN(4) > 0 || h.flood(m)) && h.exchange()
	case choice < 27:
		h.split()
		return true
	case choice < 39:
		return h.flood(m)
	case choice < 45:
		return h.flood(leader)
	case choice < 51:
		return h.snapshot(m)
	case choice < 60:
		return h.snapshot(leader)
	}
	return h.propose(leader, h.random.IntN(4)) && h.exchange()
}

// campaign lets so much time pass first that no voter waits for its leader.
func (h *history) campaign(m *member) bool {
	h.now += int64(2 * electionTimeout)
	m.core.Campaign(h.now)
	return h.finish(m, nil)
}

func (h *history) snapshot(m *member) bool {
	m.takeSnapshot()
	return h.finish(m, nil)
}

// propose offers a server some commands, and lets a heartbeat interval pass for it.
func (h *history) propose(leader *member, commands int) bool {
	for range commands {
		h.commands++
		_, _, _ = leader.core.Propose(h.now, fmt.Append(nil, h.commands)) // it may refuse
	}
	h.now += int64(heartbeat)
	leader.core.Tick(h.now)
	return h.finish(leader, nil)
}

// split cuts a minority off, which may be empty.
func (h *history) split() {
	h.minority = h.minority[:0]
	for range h.random.IntN(len(h.members)/2 + 2) {
		h.minority = append(h.minority, 1+uint64(h.random.IntN(len(h.members))))
	}
	h.minority = h.minority[:min(len(h.minority), len(h.members)/2)]
}

// exchange delivers the waiting messages and their responses for a few rounds. It loses some, and leaves others waiting.
func (h *history) exchange() bool {
	for range 1 + h.random.IntN(4) {
		round := h.waiting[:min(len(h.waiting), messagesOfRound)]
		h.waiting = nil
		for _, l := range round {
			isCut := slices.Contains(h.minority, l.from) != slices.Contains(h.minority, l.to)
			if !isCut && h.random.IntN(100) >= h.loss && !h.deliver(l) {
				return false
			}
		}
	}
	return true
}

// flood gives a server earlier messages, whether these have arrived or not. Its responses come only with a later flood.
func (h *history) flood(m *member) bool {
	earlier := slices.DeleteFunc(slices.Clone(h.all), func(l letter) bool { return l.to != m.id })
	h.random.Shuffle(len(earlier), func(i, j int) { earlier[i], earlier[j] = earlier[j], earlier[i] })
	waiting := len(h.waiting)
	for _, l := range earlier[:min(len(earlier), messagesOfFlood)] {
		if !h.deliver(l) {
			return false
		}
	}
	h.waiting = h.waiting[:waiting]
	return true
}

func (h *history) deliver(l letter) bool {
	in, m := l.message(), h.members[l.to-1]
	if key := (serverInTerm{m.id, in.Term}); in.Type == raft.MsgVoteResp && !in.Reject && !slices.Contains(h.votes[key], in.From) {
		h.votes[key] = append(h.votes[key], in.From)
	}
	before := m.core.Status()
	_ = m.core.Step(h.now, &in)
	if st := m.core.Status(); in.Type == raft.MsgVote && in.Term < before.Term && before.Vote == raft.None && st.Vote == in.From {
		return m.wrong("Step: it is in term %d, and grants its vote to a request of term %d; it must refuse a request of an earlier term", before.Term, in.Term)
	}
	first := len(h.all)
	return h.finish(m, &in) && h.checkEarlierLeader(m, &before, &in, h.all[first:])
}

// checkEarlierLeader finds a leader that follows the leader of an earlier term. Either sign alone can be right: a timer may end
// a leadership in Step, and the committed entries of such a request do no harm.
func (h *history) checkEarlierLeader(m *member, before *raft.Status, in *raft.Message, responses []letter) bool {
	hasSteppedDown := before.Role == raft.StateLeader && !m.leads
	if !hasSteppedDown || !isReplication(in) || in.Term >= before.Term {
		return true
	}
	for _, l := range responses {
		if out := l.message(); out.Type == raft.MsgAppResp && !out.Reject && out.Index > 0 {
			return m.wrong("Step: it leads term %d, and steps down to accept an append or a snapshot of term %d; it must refuse a request of an earlier term", before.Term, in.Term)
		}
	}
	return true
}

func isReplication(m *raft.Message) bool { return m.Type == raft.MsgApp || m.Type == raft.MsgSnap }

// finish completes the writes of a server, and checks what it has done. in is the message that it has got, or nil.
func (h *history) finish(m *member, in *raft.Message) bool {
	isRight := m.turn()
	for isRight && len(m.writes) > 0 {
		isRight = m.complete()
	}
	if !isRight {
		return false
	}
	st := m.core.Status()
	if !h.checkLeader(m, &st) || !h.checkCommitted(m, &st) {
		return false
	}
	if promised := h.acknowledged[serverInTerm{m.id, st.Term}]; st.LastIndex < promised {
		return m.wrong("Step: it has acknowledged entry %d in term %d, and then cuts its log back to entry %d; a late append or snapshot must not remove entries that match",
			promised, st.Term, st.LastIndex)
	}
	for _, packet := range h.packets {
		var out raft.Message
		if err := raft.DecodeMessage(packet, &out); err != nil {
			return m.wrong("Driver.Send: a message cannot be decoded: %v", err)
		}
		if out.Type == raft.MsgAppResp && !out.Reject && !h.checkAcknowledgement(m, &st, in, &out) {
			return false
		}
		l := letter{from: out.From, to: out.To, packet: packet}
		h.all, h.waiting = append(h.all, l), append(h.waiting, l)
	}
	h.packets = nil
	return true
}

func (h *history) isMajority(servers int) bool { return 2*servers > len(h.members) }

func (h *history) checkLeader(m *member, st *raft.Status) bool {
	if st.Role == raft.StateLeader && h.leaders[st.Term] == nil {
		h.leaders[st.Term] = &reign{id: m.id}
	}
	r := h.leaders[st.Term]
	if r != nil && r.id == m.id {
		r.log = append(r.log[:0], m.log...)
	}
	switch {
	case st.Role != raft.StateLeader:
	case r.id != m.id:
		return m.wrong("Step: it leads term %d, and so has n%d; check that a server votes once in a term, also for itself", st.Term, r.id)
	case !h.isMajority(1 + len(h.votes[serverInTerm{m.id, st.Term}])):
		return m.wrong("Step: it leads term %d, but the votes of that term that have reached it are no majority; check which votes count, also repeated ones and those of earlier terms", st.Term)
	}
	return true
}

func (h *history) checkCommitted(m *member, st *raft.Status) bool {
	if st.Commit <= h.commit {
		return true
	}
	h.commit = st.Commit
	term, copies := m.log[st.Commit-1].Term, 0
	for _, other := range h.members {
		if hasEntry(other.log, st.Commit, term) {
			copies++
		}
	}
	switch {
	case !h.isMajority(copies):
		return m.wrong("Step: it commits entry %d/t%d in term %d, but no majority has that entry; check which acknowledgements count, also of earlier terms", st.Commit, term, st.Term)
	case st.Role == raft.StateLeader && term != st.Term:
		return m.wrong("Step: it leads term %d, and commits entry %d/t%d by counting its copies; a leader commits only with an entry of its own term", st.Term, st.Commit, term)
	}
	return true
}

func (h *history) checkAcknowledgement(m *member, st *raft.Status, in, out *raft.Message) bool {
	isResponse := in != nil && in.From == out.To && in.Term == out.Term && isReplication(in)
	leader := h.leaders[out.Term]
	switch {
	case !isResponse || out.Term != st.Term || leader == nil:
		return true
	case st.Role == raft.StateCandidate:
		return m.wrong("Step: it accepts entries from the leader of term %d, but stays a candidate; it must become a follower", st.Term)
	case out.Index > 0 && !hasEntry(leader.log, out.Index, m.log[out.Index-1].Term):
		return m.wrong("Driver.Send: it acknowledges entry %d/t%d to the leader of term %d, which does not have that entry; Index is the last entry that the request has verified",
			out.Index, m.log[out.Index-1].Term, out.Term)
	}
	key := serverInTerm{m.id, out.Term}
	h.acknowledged[key] = max(h.acknowledged[key], out.Index)
	return true
}

func hasEntry(log []raft.Entry, index, term uint64) bool {
	return index <= uint64(len(log)) && log[index-1].Term == term
}
