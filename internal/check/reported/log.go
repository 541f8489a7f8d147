package reported

import (
	"encoding/binary"
	"fmt"
	"slices"
	"sort"

	"raftsim/checker"
)

// position names an entry. The zero value is the empty log.
type position struct{ index, term uint64 }

func (p position) String() string { return fmt.Sprintf("%d/t%d", p.index, p.term) }

// isOlder compares the ends of two logs (§5.4.1).
func (p position) isOlder(other position) bool {
	return p.term < other.term || p.term == other.term && p.index < other.index
}

// shape has the terms of a log. A copy stays as it is when the log changes.
type shape struct {
	base position   // the entry before the log
	runs []position // the first entry of each stretch with one term
	last uint64
}

// at returns the entry at an index from base to last.
func (s *shape) at(index uint64) position {
	if index == s.base.index {
		return s.base
	}
	return position{index: index, term: s.runs[s.runsUpTo(index)-1].term}
}

func (s *shape) runsUpTo(index uint64) int {
	return sort.Search(len(s.runs), func(i int) bool { return s.runs[i].index > index })
}

func (s *shape) end() position { return s.at(s.last) }

// holds takes it for granted that a snapshot has the entries before its last one.
func (s *shape) holds(e position) bool {
	return e.index < s.base.index || e.index <= s.last && s.at(e.index) == e
}

// raftLog is the log of a server, as last reported.
type raftLog struct {
	shape
	hashes []uint32 // of the entries after base
}

func (l *raftLog) entry(index uint64) entry {
	return entry{term: l.at(index).term, hash: l.hashes[index-l.base.index-1]}
}

// replace makes the log that of a state. It returns the first index whose entry is new, or the one after the end.
func (l *raftLog) replace(st *state) (from uint64, err error) {
	from = st.last + 1 - uint64(len(st.changed))
	if keepsSome := from > st.base.index+1; keepsSome && (st.base.index < l.base.index || from > l.last+1) {
		return 0, errFormat
	}
	changed := st.changed
	for len(changed) > 0 && from > l.base.index && from <= l.last && l.entry(from) == changed[0] {
		changed = changed[1:]
		from++
	}
	if from == st.base.index+1 {
		l.runs, l.hashes = nil, nil
	} else {
		l.hashes = l.hashes[st.base.index-l.base.index : from-1-l.base.index]
		if kept := l.runsUpTo(from - 1); kept < len(l.runs) {
			l.runs = slices.Clip(l.runs[:kept])
		}
		l.runs = l.runs[l.runsUpTo(st.base.index+1)-1:]
	}
	for i, e := range changed {
		if len(l.runs) == 0 || l.runs[len(l.runs)-1].term != e.term {
			l.runs = append(l.runs, position{index: from + uint64(i), term: e.term})
		}
		l.hashes = append(l.hashes, e.hash)
	}
	l.base, l.last = st.base, st.last
	return from, nil
}

// takeLog makes the log of a state the server's. It returns whether a snapshot has replaced the log.
//
// Many Rafts install a snapshot and keep the entries after it, although their log differs from the snapshot. Such a stale tail
// does no harm: it cannot win an election, and the next leader overwrites it. So it is checked only if the server builds on it.
func (s *server) takeLog(st *state) (isInstalled bool, err error) {
	old := s.log.shape
	from, err := s.log.replace(st)
	if err != nil {
		return false, err
	}
	for from <= min(old.base.index, st.last) && s.group.cluster.Holds(s.node, from, s.log.at(from).term) { // an older snapshot
		from++
	}
	kept := from - 1
	isInstalled = st.base != old.base && !s.group.cluster.Holds(s.node, st.base.index, st.base.term) && st.base.index > 0
	if isInstalled {
		if st.last > st.base.index && old.last > st.base.index && old.holds(s.log.at(st.base.index+1)) {
			s.stale = s.log.shape
		}
		kept = min(kept, s.group.cluster.CommitIndex(s.node), st.base.index-1)
	}
	s.checked, s.stored, s.told.kept = min(s.checked, kept), min(s.stored, kept), min(s.told.kept, kept)
	s.instance.cutWrites(kept)
	return isInstalled, nil
}

// checkEntries passes the new entries to checker.Cluster.
func (s *server) checkEntries(st *state) {
	c, end := &s.group.cluster, s.log.last
	isStale := st.base.index >= s.stale.base.index && s.stale.holds(s.log.end())
	if isStale && !st.isLeader && st.commit <= st.base.index {
		end = st.base.index
	}
	s.checked = max(s.checked, st.base.index)
	if s.checked >= end {
		c.Truncated(s.node, end)
	}
	for ; s.checked < end; s.checked++ {
		e := s.log.entry(s.checked + 1)
		var hash [4]byte
		binary.LittleEndian.PutUint32(hash[:], e.hash)
		c.Appended(s.node, s.checked+1, e.term, hash[:])
		s.group.hasEntries = true
	}
}

// mostInvented bounds the entries of a snapshot with which a cluster begins.
const mostInvented = 1 << 16

// commitSnapshot records that the entries of a snapshot are committed. The server may have committed them in the same step.
func (s *server) commitSnapshot(st *state) {
	g, c, base := s.group, &s.group.cluster, st.base
	if base.index <= c.CommitIndex(s.node) {
		return
	}
	if !g.hasEntries && base.index <= mostInvented {
		for i := range base.index {
			c.Appended(s.node, i+1, base.term, nil)
		}
		g.hasEntries = true
	}
	if c.Holds(s.node, base.index, base.term) {
		c.WatchDisks, c.OldTermCommits = false, true
		c.Committed(s.node, base.index)
	} else if base.index > c.LedgerEnd() && g.mayBeCommitted(st) {
		g.excuse(checker.ExemptUnseenEntries)
	}
}

// mayBeCommitted reports whether the last entry of a snapshot can be committed although no report has said so. Otherwise a
// majority would have reported that entry.
func (g *group) mayBeCommitted(st *state) bool {
	m, isFirst := g.membersOf(st), g.cluster.LedgerEnd() == 0
	isHeld := slices.ContainsFunc(g.servers, func(s *server) bool { return g.cluster.Holds(s.node, st.base.index, st.base.term) })
	return isHeld || isFirst || !m.isSeen || m.hasOneVoter()
}
