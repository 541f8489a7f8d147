package reported

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/run/kind"
)

// ballot is the term and the vote of a server. Servers are numbers of checker.Cluster, and 0 means that it has not voted.
//
// The field for the vote does not always show a vote that the server has granted. Many Rafts carry it into the next term, clear
// it when they step down, put the leader there, or put themselves there for a pre-vote. None of that does harm, unless a second
// vote follows.
//
// A new leader can reach the others before it unlocks. So the field may already name the leader if that server has the votes
// of a majority. A real vote is needless then, and neither of the two binds the server.
type ballot struct {
	term    uint64
	field   uint64 // as reported
	granted uint64 // its last vote in that term
	isSpare bool   // the candidate had a majority without that vote
}

// binding returns the vote of a ballot that the server must keep, or 0. Its vote for itself matters only if it wins.
func (s *server) binding(b ballot) uint64 {
	hasNotWon := b.granted == s.node && s.group.cluster.Leader(b.term) != s.node
	if b.isSpare || hasNotWon {
		return 0
	}
	return b.granted
}

// candidacy is a server that has stood for election, with its log at that time.
type candidacy struct {
	term uint64
	node uint64
	log  shape
}

// seeVote takes each report. It returns the field for the vote.
func (s *server) seeVote(st *state) (uint64, error) {
	field, err := s.fieldOf(st)
	if err != nil || s.seen.term == st.term && s.seen.field == field {
		return field, err
	}
	s.seen = ballot{term: st.term, field: field}
	if field != 0 && field != s.node {
		s.seen.isSpare = s.group.quorums.HasVotes(field, st.term)
		s.instance.waitingVotes = append(s.instance.waitingVotes, s.seen)
	}
	return field, nil
}

func (s *server) fieldOf(st *state) (uint64, error) {
	g := s.group
	if st.term == 0 {
		g.noVote = st.vote
		return 0, nil
	}
	if known := g.byID[st.vote]; known != nil {
		return known.node, nil
	}
	if slices.Contains([]string{"", "0", g.noVote}, st.vote) || strings.HasPrefix(st.vote, "-") {
		return 0, nil
	}
	if st.isCandidate && !s.instance.isCrashed {
		return 0, fmt.Errorf("the candidate %q has the Vote %q, and no server has that ID: both must have the same form", s.id, st.vote)
	}
	return g.server(st.vote).node, nil
}

// nextBallot returns the ballot that follows another one in a running server.
func (s *server) nextBallot(old ballot, st *state, field uint64) ballot {
	next := ballot{term: st.term, field: field}
	if old.term == st.term {
		next.granted, next.isSpare = old.granted, old.isSpare
	}
	switch {
	case field == s.node && (st.isCandidate || st.isLeader):
		next.granted, next.isSpare = field, false
	case field == 0, field == old.field: // it has cleared its vote, or kept it
	case field == s.node && old.term == st.term: // a pre-candidate does not stand in this term
	case field != s.node && field == s.group.cluster.Leader(st.term):
	default:
		next.granted, next.isSpare = field, s.seen.isSpare
	}
	return next
}

// recoverBallot checks the ballot of a server that has restarted. A vote that it has stored must still be there.
func (s *server) recoverBallot(st *state, field uint64) {
	g, old := s.group, s.ballot
	hasLostLaterSteps := old.term != st.term || field == s.bound.field
	if st.term == s.bound.term && hasLostLaterSteps {
		old = s.bound
	}
	s.ballot = s.nextBallot(old, st, field)
	g.hasLostVote = field == 0 && old.field != 0
	if g.hasLostVote {
		s.ballot.granted = 0
	}
	g.cluster.HardState(s.node, st.term, s.binding(s.ballot))
	g.hasLostVote = false
}

// countVote lets a vote count for the quorum of its candidate.
func (s *server) countVote(b ballot) {
	if b.field != 0 {
		s.group.quorums.MayHaveVoted(s.node, b.term, b.field)
	}
}

// countStored takes a ballot that is on the disk. Its term prevents a second vote in each earlier term, so a response with such
// a vote may leave too.
func (s *server) countStored(b ballot) {
	s.countVote(b)
	in := s.instance
	for len(in.waitingVotes) > 0 && in.waitingVotes[0].term < b.term {
		s.countVote(in.waitingVotes[0])
		in.waitingVotes = in.waitingVotes[1:]
	}
}

// noteCandidacy takes each report, because the requests for votes may leave before the unlock.
func (s *server) noteCandidacy(term, field uint64) {
	if field == s.node && term != s.stoodIn {
		s.stoodIn = term
		s.group.candidacies = append(s.group.candidacies, candidacy{term: term, node: s.node, log: s.log.shape})
	}
}

// takeBallot checks the ballot at an unlock.
func (s *server) takeBallot(st *state, field uint64) {
	g, old := s.group, s.ballot
	s.ballot = s.nextBallot(old, st, field)
	vote, isSameTerm := s.binding(s.ballot), st.term == old.term
	isNew := !isSameTerm || vote != old.granted
	votesForOther := isNew && vote != 0 && vote != s.node
	mayStillWin := isSameTerm && old.granted == s.node && st.isCandidate
	if votesForOther && mayStillWin {
		g.cluster.HardState(s.node, st.term, s.node)
	}
	g.cluster.HardState(s.node, st.term, vote)
	if votesForOther {
		s.checkCandidate(g.servers[vote-1], st.term)
	}
}

// checkCandidate compares the logs at a vote (§5.4.1). The log of the candidate may have grown before its request left. After
// a wipe, it may stand again in the same term while the request with its first log is still on its way.
func (s *server) checkCandidate(candidate *server, term uint64) {
	isMeant := func(c candidacy) bool { return c.node == candidate.node && c.term == term }
	own, all := s.log.end(), s.group.candidacies
	if !candidate.log.end().isOlder(own) {
		return
	}
	first := slices.IndexFunc(all, isMeant)
	wasNewEnough := slices.ContainsFunc(all, func(c candidacy) bool { return isMeant(c) && !c.log.end().isOlder(own) })
	if first >= 0 && !wasNewEnough {
		stood := checker.Evidence{Kind: kind.Stood, Node: candidate.node, Term: term}
		s.violate(checker.LeaderCompleteness, ruleOlderLog, stood,
			"term %d: votes for %s, whose log ends at %s; its own log ends at %s", term, candidate.name(), all[first].log.end(), own)
	}
}

// mayBeReplaced reports whether a leader may have made a server remove an entry, in a step that a crash has cut short.
// before and after are the terms of that server around the crash.
func (g *group) mayBeReplaced(e position, before, after uint64) bool {
	return slices.ContainsFunc(g.candidacies, func(c candidacy) bool {
		leader := g.cluster.Leader(c.term)
		mayLead := leader == c.node || leader == 0 && c.term <= after
		return mayLead && c.term >= before && c.term > e.term && !c.log.holds(e)
	})
}

// timeTerm takes the term at a start or an unlock, for Config.Stood.
func (in *instance) timeTerm(term uint64, isStart bool) {
	if term == in.term && !isStart {
		return
	}
	g := in.server.group
	config := &g.owner.config
	now := config.Run.Kernel.Now()
	if hasStood := !isStart && term == in.term+1 && in.server.stoodIn == term; hasStood && config.Stood != nil {
		config.Stood(g.test, time.Duration(now-in.termSince), g.cluster.Leader(in.term) != 0)
	}
	in.term, in.termSince = term, now
}
