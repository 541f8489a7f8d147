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
// it when they step down, or put the leader there. None of that does harm, unless a second vote follows.
type ballot struct {
	term    uint64
	field   uint64 // as reported
	granted uint64 // the vote that binds the server
}

// candidacy is a server that has stood for election, with its log at that time.
type candidacy struct {
	term uint64
	node uint64
	log  shape
}

// voteIn returns the field for the vote in a state.
func (s *server) voteIn(st *state) (uint64, error) {
	g := s.group
	if st.term == 0 {
		g.noVote = st.vote
		return 0, nil
	}
	if known := g.byID[st.vote]; known != nil {
		return known.node, nil
	}
	if st.vote == "" || st.vote == "0" || st.vote == g.noVote || strings.HasPrefix(st.vote, "-") {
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
		next.granted = old.granted
	}
	standsItself := field == s.node && (st.isCandidate || st.isLeader)
	namesLeader := field != s.node && field == s.group.cluster.Leader(st.term)
	if standsItself || field != 0 && field != old.field && !namesLeader {
		next.granted = field
	}
	return next
}

// recoverBallot checks the ballot of a server that has restarted. A vote that it has stored must still be there.
func (s *server) recoverBallot(st *state, field uint64) {
	old := s.ballot
	if st.term == s.bound.term && (old.term != st.term || field == s.bound.field) {
		old = s.bound
	}
	s.ballot = s.nextBallot(old, st, field)
	s.group.hasLostVote = field == 0 && old.field != 0
	if s.group.hasLostVote {
		s.ballot.granted = 0
	}
	s.group.cluster.HardState(s.node, st.term, s.ballot.granted)
	s.group.hasLostVote = false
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
	granted := s.ballot.granted
	hasGivenUp := old.granted == s.node && !st.isCandidate && !st.isLeader && g.cluster.Leader(st.term) != s.node
	if hasGivenUp { // its own vote has helped no leader
		g.ignored = ruleTwoVotes
	}
	g.cluster.HardState(s.node, st.term, granted)
	g.ignored = ""
	if isNew := granted != old.granted || st.term != old.term; isNew && granted != 0 && granted != s.node {
		s.checkCandidate(g.servers[granted-1], st.term)
	}
}

// checkCandidate compares the logs at a vote (§5.4.1). The log of the candidate may have grown before its request left.
func (s *server) checkCandidate(candidate *server, term uint64) {
	for _, c := range slices.Backward(s.group.candidacies) {
		if c.node != candidate.node || c.term != term {
			continue
		}
		if own, theirs := s.log.end(), c.log.end(); theirs.isOlder(own) && candidate.log.end().isOlder(own) {
			stood := checker.Evidence{Kind: kind.Stood, Node: c.node, Term: term}
			s.violate(checker.LeaderCompleteness, ruleOlderLog, stood,
				"term %d: votes for n%d, whose log ends at %s; its own log ends at %s", term, c.node, theirs, own)
		}
		return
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
