package reported

import (
	"fmt"
	"maps"

	"raftsim/checker"
	"raftsim/sim"
)

// server is a member of a group, over all of its restarts.
type server struct {
	group    *group
	id       string
	node     uint64     // its number in checker.Cluster
	proc     sim.ProcID // in the record; 0 before its first start
	instance *instance  // the newest one; nil before its first start
	losses   uint64     // of its machine, at that start
	isWiped  bool

	memory
	told told
}

// memory is what a server has and has promised. A wipe ends it.
type memory struct {
	ballot  ballot
	seen    ballot // in its last report, which may be of a write
	log     raftLog
	leads   uint64 // a term, or 0
	stoodIn uint64
	checked uint64 // checker.Cluster has its log up to here
	stale   shape  // see takeLog

	members      members
	beforeChange members // the last change that it has made as a leader

	storedBallot ballot
	stored       uint64 // the disk has its log up to here
	unstored     string // the rule that its last unlock has broken by that, or ""

	// Others may rely on these.
	bound    ballot
	boundEnd position
}

// instance is a life of a server.
type instance struct {
	server       *server
	process      *Process
	storesLater  bool
	isCrashed    bool
	isIgnored    bool
	firstEnd     position       // of its log, at its start
	hasChanged   bool           // an unlock has shown another term or log than its start
	writes       map[int]*write // that are under way
	newestWrite  int            // of those that have stored the ballot
	waitingVotes []ballot       // see countStored
	term         uint64         // at its start or its last unlock
	termSince    sim.Time
}

// write is a copy of the state on its way to the disk.
type write struct {
	parts  int
	ballot ballot
	last   uint64 // it has the current log up to here
}

func (in *instance) cutWrites(kept uint64) {
	for w := range maps.Values(in.writes) { // in any order
		w.last = min(w.last, kept)
	}
}

// take checks a message with a state, or the end of a write.
func (in *instance) take(r *Report, m *message) (err error) {
	s, g := in.server, in.server.group
	if m.kind != isStart && s.instance != in || in.isIgnored || g.isOver {
		return nil
	}
	g.found = nil
	g.cluster.Findings.Reset()
	g.cluster.Now(g.owner.config.Run.Kernel.Steps(), int64(g.owner.config.Run.Kernel.Now()))
	moment := "at a write"
	switch {
	case m.kind == isStored:
		s.endWrite(m.write)
	case m.kind == isStart:
		moment, err = "at the start", s.start(in, &m.state)
		in.firstEnd = s.log.end()
	case in.isCrashed && s.dropsLog(&m.state):
		in.isIgnored = true
	case m.kind == isStoring:
		err = s.beginWrite(m)
	case in.isCrashed:
		_, err = s.glimpse(&m.state)
	default:
		moment, err = "at the unlock", s.step(&m.state)
	}
	if len(g.servers) >= checker.MaxNodes/2 {
		return fmt.Errorf("the reports of one cluster have named %d IDs: they must name fewer", len(g.servers))
	}
	if err != nil || in.isCrashed {
		return err
	}
	g.owner.counts.Reports++
	if m.kind == isStart || m.kind == isStep {
		in.timeTerm(m.state.term, m.kind == isStart)
	}
	if m.kind != isStoring || g.found != nil {
		s.tell(r, m.kind == isStart)
	}
	g.publish(s, r, moment)
	return nil
}

func (s *server) violate(p checker.Property, rule string, against checker.Evidence, format string, values ...any) {
	s.group.note(checker.Violation{Property: p, Rule: rule, Detail: fmt.Sprintf(format, values...), Against: against})
}

func (s *server) crash() {
	s.instance.isCrashed, s.leads = true, 0
	s.group.cluster.Crashed(s.node)
}

// dropsLog reports whether a state has lost the end of the log, as that of a stopped instance may.
func (s *server) dropsLog(st *state) bool {
	return st.term < s.ballot.term || st.last < s.log.last && len(st.changed) == 0
}

// start checks that a server has recovered what it had promised. A wiped or corrupted disk excuses it.
func (s *server) start(in *instance, st *state) error {
	g, machine := s.group, in.process.machine
	hasExcuse := s.isWiped
	if !in.process.runsTests() {
		hasExcuse = hasExcuse || machine.Proc != s.proc || machine.Losses() != s.losses
		s.losses = machine.Losses()
	}
	hasExcuse = hasExcuse && s.instance != nil
	s.instance, s.isWiped = in, false
	s.takeProc()
	if uint64(len(st.changed)) != st.last-st.base.index {
		return errFormat
	}
	if err := s.recover(st); err != nil || g.found == nil || !hasExcuse {
		return err
	}
	g.excuse(checker.ExemptForgottenState)
	g.cluster.Wiped(s.node)
	s.memory = memory{}
	err := s.recover(st)
	g.found = nil
	return err
}

func (s *server) recover(st *state) error {
	g, c := s.group, &s.group.cluster
	field, err := s.seeVote(st)
	if err != nil {
		return err
	}
	if _, err := s.takeLog(st); err != nil {
		return err
	}
	s.commitSnapshot(st)
	c.RestartedAfter(s.node, st.base.index, st.base.term)
	s.checked = 0
	s.checkEntries(st)
	termBefore := s.ballot.term
	s.recoverBallot(st, field)
	if !s.log.holds(s.boundEnd) || s.boundEnd.index > s.checked {
		g.mayLoseTail = g.mayBeReplaced(s.boundEnd, termBefore, st.term)
		s.boundEnd = position{}
	}
	c.Recovered(s.node)
	g.mayLoseTail = false
	// It may have read what only the page cache has, so it is bound to that only after a further step.
	s.storedBallot, s.stored, s.unstored = s.ballot, st.last, ""
	s.countVote(s.ballot)
	return nil
}

// glimpse takes the term and the log of a state that may be in the middle of a step. It returns the field for the vote.
func (s *server) glimpse(st *state) (field uint64, err error) {
	c := &s.group.cluster
	if field, err = s.seeVote(st); err != nil {
		return 0, err
	}
	if s.leads != 0 && (!st.isLeader || st.term != s.leads) {
		c.SteppedDown(s.node, s.leads)
		s.leads = 0
	}
	if field == 0 {
		s.ballot = s.nextBallot(s.ballot, st, 0)
	}
	c.HardState(s.node, st.term, s.binding(s.nextBallot(s.ballot, st, 0)))
	isInstalled, err := s.takeLog(st)
	if err != nil {
		return 0, err
	}
	if isInstalled {
		s.commitSnapshot(st)
		c.Installed(s.node, st.base.index, st.base.term)
	}
	s.checkEntries(st)
	s.noteCandidacy(st.term, field)
	if !s.instance.storesLater {
		s.countVote(s.seen)
	}
	return field, nil
}

// step checks the state at an unlock.
func (s *server) step(st *state) error {
	field, err := s.glimpse(st)
	if err != nil {
		return err
	}
	s.takeBallot(st, field)
	if !s.log.holds(s.boundEnd) {
		if s.boundEnd.term == st.term {
			s.violate(checker.Durability, ruleEntryRemoved, copyOf(s.node, s.boundEnd.index),
				"term %d: has removed the stored entry %s; its log now ends at %s", st.term, s.boundEnd, s.log.end())
		}
		s.boundEnd = position{}
	}
	s.takeMembers(st)
	s.takeRole(st)
	in := s.instance
	if !in.storesLater {
		if !s.mayBeInConstructor(st) {
			s.checkStored()
		}
		s.bind()
	}
	in.hasChanged = in.hasChanged || st.term != in.term || s.log.end() != in.firstEnd
	s.takeCommit(st)
	s.commitSnapshot(st)
	return nil
}

// takeRole checks a new leader. A single voter needs no response, so it may lead before its write. Only that write tells others.
func (s *server) takeRole(st *state) {
	g, isSeen := s.group, s.members.isSeen
	s.told.isCandidate = st.isCandidate
	awaitsWrite := s.instance.storesLater && s.members.hasOneVoter() && s.storedBallot.term < st.term
	if !st.isLeader || s.leads != 0 || awaitsWrite {
		return
	}
	g.cluster.WatchDisks = isSeen
	g.cluster.Elected(s.node, st.term)
	s.leads, s.ballot.granted, s.ballot.isSpare = st.term, s.node, false
	g.hasLedSeen, g.hasLedUnseen = g.hasLedSeen || isSeen, g.hasLedUnseen || !isSeen
	g.owner.counts.Elections++
}

// takeCommit checks the commit index. One that falls, or that is beyond the log, commits no entry.
func (s *server) takeCommit(st *state) {
	g, c := s.group, &s.group.cluster
	if st.commit <= c.CommitIndex(s.node) || st.commit > st.last {
		return
	}
	before := c.LedgerEnd()
	c.WatchDisks = s.members.isSeen && (st.isLeader || !st.hasVoters) // a follower may lack the newest configuration
	c.OldTermCommits = st.commit > before && g.allHold(&s.members, s.log.at(max(st.commit, st.base.index)))
	c.Committed(s.node, st.commit)
	s.told.isFirstToCommit = c.LedgerEnd() > before
	g.owner.counts.Commits += c.LedgerEnd() - before
}

// mayBeInConstructor reports whether an unlock may show a change that the constructor is about to store. A constructor needs no
// lock, because no request reaches its server yet. But a goroutine that it has started can unlock meanwhile.
//
// So the first change of a follower may wait for the next unlock, unless it is a vote for another server. A term alone promises
// nothing, and entries count for a quorum only after their write.
func (s *server) mayBeInConstructor(st *state) bool {
	now, stored := s.ballot, s.storedBallot
	isVoteStored := now.term == stored.term && now.field == stored.field
	mayHaveVoted := now.field != 0 && now.field != s.node && !isVoteStored
	return !s.instance.hasChanged && !st.isCandidate && !st.isLeader && !mayHaveVoted
}

// checkStored checks that the disk has the state at an unlock, after which any goroutine may respond. A vote or entries that
// only the disk still has do no harm.
func (s *server) checkStored() {
	before, now, vote := s.unstored, s.ballot, s.binding(s.ballot)
	var detail string
	switch {
	case now.term > s.storedBallot.term:
		s.unstored, detail = ruleTermNotStored, fmt.Sprintf("is in term %d, and has stored term %d", now.term, s.storedBallot.term)
	case vote != 0 && vote == now.field && vote != s.storedBallot.field:
		s.unstored, detail = ruleVoteNotStored, fmt.Sprintf("term %d: has voted for %s, and has not stored that vote", now.term, s.group.servers[vote-1].name())
	case s.stored < s.log.last:
		s.unstored, detail = ruleLogNotStored, fmt.Sprintf("its log ends at %s, and it has stored that log only up to index %d", s.log.end(), s.stored)
	default:
		s.unstored = ""
	}
	if s.unstored != "" && s.unstored != before {
		s.violate(checker.Durability, s.unstored, checker.Evidence{}, "%s", detail)
	}
}

// bind makes the server keep what it has stored. It may have sent that to others.
func (s *server) bind() {
	c := &s.group.cluster
	s.bound = s.storedBallot
	switch {
	case s.instance.storesLater:
	case s.bound.term == s.ballot.term && s.bound.field == s.ballot.field:
		s.bound = s.ballot // the write may have come before the change of the role
	default:
		s.bound.granted = 0
	}
	c.Promised(s.node, s.bound.term, s.binding(s.bound))
	if last := min(s.stored, s.checked); last >= s.log.base.index {
		s.boundEnd, c.WatchDisks = s.log.at(last), true
		c.Acked(s.node, last)
	}
}

func (s *server) beginWrite(m *message) error {
	field, err := s.glimpse(&m.state)
	if err != nil {
		return err
	}
	s.commitSnapshot(&m.state)
	s.instance.writes[m.write] = &write{parts: m.parts, ballot: s.nextBallot(s.ballot, &m.state, field), last: m.state.last}
	if m.write == 0 {
		s.endWrite(0)
	}
	return nil
}

func (s *server) endWrite(number int) {
	in := s.instance
	w := in.writes[number]
	if w == nil { // the Raft has called done twice
		return
	}
	delete(in.writes, number)
	if w.parts&partBallot != 0 {
		s.countStored(w.ballot)
		if number == 0 || number > in.newestWrite && w.ballot.term >= s.storedBallot.term {
			s.storedBallot, in.newestWrite = w.ballot, max(number, in.newestWrite)
		}
	}
	if w.parts&partLog != 0 && w.last >= s.stored {
		s.stored = w.last
		s.group.cluster.Durable(s.node, s.stored)
	}
	if in.storesLater && !in.isCrashed {
		s.bind()
	}
}
