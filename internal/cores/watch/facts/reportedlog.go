package facts

// ReportedLog is the part of a server's log that the judges have been told about.
type ReportedLog struct {
	Last, Commit, Conf uint64
	NewestTerm         uint64 // of the entries that the log has had since the start
	// While the server led, entries up to unwritten were reported before they were handed out to be
	// written. unwrittenTerms holds their terms in order.
	Unwritten      uint64
	UnwrittenTerms []termRange
	// AppendTerm is the term of the first append that the server may have accepted since its last Ready, or 0.
	AppendTerm uint64
}

// IsKeptBack reports whether the server may have had an entry before the term of the Ready that hands it out. held is the end
// of its log in the last status. That status may lack entries that the core keeps for a later Ready, but their append has arrived.
func (t *ReportedLog) IsKeptBack(index, held, term uint64) bool {
	wasShown := t.Last < index && index <= held
	return wasShown || t.AppendTerm != 0 && t.AppendTerm < term
}

// termRange stands for entries of one term, from first up to the next range.
type termRange struct{ first, term uint64 }

// AddUnwritten adds an entry that the leader has not handed out to be written yet.
func (t *ReportedLog) AddUnwritten(index, term uint64) {
	if index != t.Unwritten+1 {
		t.UnwrittenTerms = t.UnwrittenTerms[:0]
	}
	if n := len(t.UnwrittenTerms); n == 0 || t.UnwrittenTerms[n-1].term != term {
		t.UnwrittenTerms = append(t.UnwrittenTerms, termRange{index, term})
	}
	t.Unwritten = index
}

// UnwrittenTerm returns the term of an entry that AddUnwritten has added, 0 if there is no such
// entry.
func (t *ReportedLog) UnwrittenTerm(index uint64) uint64 {
	for i := len(t.UnwrittenTerms) - 1; i >= 0; i-- {
		if r := &t.UnwrittenTerms[i]; r.first <= index {
			return r.term
		}
	}
	return 0
}

// Truncated is called when the entries from index on are replaced or removed. If the reported
// configuration is among them, the next one must be reported again.
func (t *ReportedLog) Truncated(index uint64) {
	if index <= t.Conf {
		t.Conf = NoConfiguration
	}
}

// NoConfiguration is an index that no configuration has, so the next configuration is reported.
const NoConfiguration = ^uint64(0)
