package raftstate

// logCopy is the log as the last report had it.
type logCopy struct {
	base    int // the index before the first entry
	entries []entry
	commit  int
	visited int // see firstChange
	hasher  hasher
}

type entry struct {
	term int
	hash int32
}

// tailWindow is the number of equal terms after which the search for a change ends.
const tailWindow = 8

func (l *logCopy) last() int { return l.base + len(l.entries) }

func (l *logCopy) at(index int) entry { return l.entries[index-l.base-1] }

// follow makes the copy equal to the log. It returns the entries from the first new one to the end.
func (l *logCopy) follow(s *State) []entry {
	if s.SnapshotIndex < 0 || s.LastIndex < s.SnapshotIndex { // the simulator says what is wrong
		return nil
	}
	if s.SnapshotIndex < l.base || s.SnapshotIndex > l.last() {
		l.entries = nil
	} else {
		l.entries = l.entries[s.SnapshotIndex-l.base:]
	}
	l.base = s.SnapshotIndex
	if s.LastIndex < l.last() {
		l.entries = l.entries[:s.LastIndex-l.base]
	}
	kept := l.firstChange(s) - l.base - 1
	l.entries, l.commit = l.entries[:kept], s.Commit
	for l.last() < s.LastIndex {
		term, command := s.Entry(l.last() + 1)
		l.entries = append(l.entries, entry{term, l.hasher.sum(command)})
	}
	return l.entries[kept:]
}

// firstChange returns the index of the first entry of the copy that the log no longer has, or the index after the copy.
//
// A correct Raft changes only the tail of its log. A wrong one may change any entry, so each entry is also compared when the
// commit index passes it, and each call visits one further entry. The cost does not depend on the length of the log.
func (l *logCopy) firstChange(s *State) int {
	first := l.last() + 1
	if len(l.entries) == 0 {
		return first
	}
	hasOtherTerm := func(index int) bool {
		term, _ := s.Entry(index)
		return term != l.at(index).term
	}
	for i := l.last(); i > l.base && i > l.commit; i-- {
		mayBeApplied := i <= s.Commit // a state machine may change such a command
		if term, command := s.Entry(i); term == l.at(i).term && (mayBeApplied || l.hasher.sum(command) == l.at(i).hash) {
			break
		}
		first = i
	}
	for i := first - 1; i > l.base && i >= first-tailWindow && (i > l.commit || i == first-1); i-- {
		if hasOtherTerm(i) {
			first = i
		}
	}
	for i := larger(l.commit, l.base) + 1; i <= s.Commit && i < first; i++ {
		if hasOtherTerm(i) {
			first = i
		}
	}
	l.visited = l.visited%len(l.entries) + 1
	for i := l.base + l.visited; i > l.base && i < first && hasOtherTerm(i); i-- {
		first = i
	}
	return first
}

func larger(a, b int) int {
	if a > b {
		return a
	}
	return b
}
