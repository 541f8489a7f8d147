package story

import (
	"fmt"
	"slices"

	"raftsim/sim"
)

// shownLog is a server's log as the story has shown it.
type shownLog struct {
	first    uint64 // index of entries[0]
	entries  []shownEntry
	changes  []uint64 // indexes of the entries that change the membership
	snapshot uint64   // index of the newest durable snapshot
}

type shownEntry struct {
	term    uint64
	content string
	members bool      // it changes the membership
	of      operation // zero unless it holds one
}

func (s *Story) log(id sim.ProcID) *shownLog {
	l := &s.logs[id-1]
	l.first = max(l.first, 1)
	return l
}

// reset empties the log. The next entry follows index.
func (l *shownLog) reset(index uint64) {
	l.first, l.entries, l.changes = index+1, l.entries[:0], l.changes[:0]
}

func (l *shownLog) last() uint64 { return l.first + uint64(len(l.entries)) - 1 }

// truncate removes the entries from index on.
func (l *shownLog) truncate(index uint64) {
	if index <= l.last() {
		l.entries = l.entries[:max(index, l.first)-l.first]
		kept, _ := slices.BinarySearch(l.changes, index)
		l.changes = l.changes[:kept]
	}
}

func (l *shownLog) append(index uint64, e shownEntry) {
	l.truncate(index)
	if index != l.last()+1 {
		l.reset(index - 1)
	}
	l.entries = append(l.entries, e)
	if e.members {
		l.changes = append(l.changes, index)
	}
}

func (l *shownLog) at(index uint64) (e shownEntry, ok bool) {
	if index < l.first || index > l.last() {
		return shownEntry{}, false
	}
	return l.entries[index-l.first], true
}

// indexText returns the indexes and terms of entries, and joins entries of one term: "3/t1",
// "3-5/t1, 6/t2".
func (l *shownLog) indexText(first, last uint64) (text string) {
	for first <= last {
		e, ok := l.at(first)
		end := first
		for next, more := l.at(end + 1); end < last && more == ok && next.term == e.term; next, more = l.at(end + 1) {
			end++
		}
		if text != "" {
			text += ", "
		}
		text += fmt.Sprint(first)
		if end > first {
			text += fmt.Sprintf("-%d", end)
		}
		if ok {
			text += fmt.Sprintf("/t%d", e.term)
		}
		first = end + 1
	}
	return text
}

// maxContentEntries is the largest number of entries whose content a clause shows.
const maxContentEntries = 4

// contentText is indexText with the content of the entries.
func (l *shownLog) contentText(first, last uint64) (text string) {
	if last-first >= maxContentEntries {
		return l.indexText(first, last)
	}
	for i := first; i <= last; i++ {
		if i > first {
			text += ", "
		}
		e, _ := l.at(i)
		text += fmt.Sprintf("%d/t%d (%s)", i, e.term, e.content)
	}
	return text
}

// endText describes the end of the log.
func (l *shownLog) endText() string {
	switch {
	case len(l.entries) == 0 && l.first == 1:
		return " with an empty log"
	case len(l.entries) == 0:
		return fmt.Sprintf(" with a log that holds nothing after %d", l.first-1)
	}
	return fmt.Sprintf(" with a log up to %s", l.indexText(l.last(), l.last()))
}
