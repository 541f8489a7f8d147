package reported

import (
	"slices"

	"raftsim/checker"
)

// quorums is the result of checker.Cluster.WithoutMessages.
type quorums interface {
	MayHaveVoted(node, term, candidate uint64)
	HasVotes(candidate, term uint64) bool
	Uses(node uint64, conf checker.Configuration) (isNew bool)
	ChangedEarly(node uint64, earlier checker.Configuration)
}

// members is the configuration of a server at an unlock.
type members struct {
	checker.Configuration
	isReported bool   // with State.Voters
	isSeen     bool   // all of its voters report, so a quorum can be checked
	term, last uint64 // of the server at that unlock
}

func (m *members) hasOneVoter() bool { return len(m.Voters) == 1 && len(m.Outgoing) == 0 }

// membersOf returns the configuration that a state has.
func (g *group) membersOf(st *state) members {
	c := g.owner
	m := members{isReported: st.hasVoters, isSeen: !g.hasUnseen && !c.hasUnseen, term: st.term, last: st.last}
	add := func(list []uint64, s *server) []uint64 {
		m.isSeen = m.isSeen && s.instance != nil
		return append(list, s.node)
	}
	if !st.hasVoters {
		for _, s := range g.servers {
			m.Voters = add(m.Voters, s)
		}
		changes := c.config.ChangesMembers != nil && c.config.ChangesMembers()
		m.isSeen = m.isSeen && len(g.servers) == g.size && !changes
		return m
	}
	for _, id := range st.voters {
		m.Voters = add(m.Voters, g.server(id))
	}
	for _, id := range st.oldVoters {
		m.Outgoing = add(m.Outgoing, g.server(id))
	}
	m.isSeen = m.isSeen && len(m.Voters) > 0
	return m
}

// takeMembers takes the configuration at an unlock, and checks that a leader makes one change at a time (thesis §4.1).
//
// A state does not say which entry has changed the voters. But if they change in a step that appends, that entry comes after
// the log of the step before. So it is not committed while the commit index is within that log.
func (s *server) takeMembers(st *state) {
	g, old := s.group, s.members
	s.members = g.membersOf(st)
	isNew := g.quorums.Uses(s.node, s.members.Configuration)
	appendsChange := isNew && s.leads != 0 && st.last > old.last
	if !appendsChange || !st.hasVoters || len(st.voters) == 0 || len(old.Voters) == 0 {
		return
	}
	if s.beforeChange.term == st.term && st.commit <= s.beforeChange.last {
		g.quorums.ChangedEarly(s.node, s.beforeChange.Configuration)
	} else {
		s.beforeChange = old
	}
}

// allHold reports whether each voter has an entry. Then no leader can lack it, whatever its term (§5.4.2).
func (g *group) allHold(m *members, e position) bool {
	lacks := func(node uint64) bool { return !g.cluster.Holds(node, e.index, e.term) }
	return !slices.ContainsFunc(m.Voters, lacks) && !slices.ContainsFunc(m.Outgoing, lacks)
}
