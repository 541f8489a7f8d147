package knowntext

// The name of a failure of a Go test has no values, so one name can stand for several rows of a table. Only the key detail
// tells these apart.

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/cli/layout"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

// Messages has the messages of failing Go tests, by identity, in the runs of this process.
type Messages struct {
	counting, known map[string]*messages
}

// messages are those of one finding.
type messages struct {
	start string // of their texts: the test and its line, which changes while the bug stays
	runs  uint64
	texts map[string]uint64 // runs by checker.Violation.Detail; at most mostMessages
}

const (
	mostMessages = 100
	// mostDetails bounds the entries that are proposed for one finding, and mostQuoted the messages in a note.
	mostDetails, mostQuoted = 8, 3
)

// Add counts the messages of a run.
func (t *Messages) Add(res *scenarios.Result) {
	t.counting = addMessages(t.counting, res.Violations)
	t.known = addMessages(t.known, res.Known)
}

func addMessages(all map[string]*messages, violations []checker.Violation) map[string]*messages {
	if all == nil {
		all = map[string]*messages{}
	}
	ofRun := map[string][]string{}
	for _, v := range violations {
		if v.Signature() == "TEST/failed" && v.Parts.Line != "" {
			if all[v.Identity()] == nil {
				all[v.Identity()] = &messages{start: v.Test + ": " + v.Parts.Line + ": ", texts: map[string]uint64{}}
			}
			texts := strings.Split(v.Detail+"\x00"+v.Repeats, "\x00")
			ofRun[v.Identity()] = append(ofRun[v.Identity()], texts...)
		}
	}
	for identity, texts := range ofRun {
		m := all[identity]
		m.runs++
		slices.Sort(texts)
		for _, text := range slices.Compact(texts) {
			if text != "" && (m.texts[text] > 0 || len(m.texts) < mostMessages) {
				m.texts[text]++
			}
		}
	}
	return all
}

// knownLines is names.EntryLines. If all runs of a finding have had the same messages, each gets an entry with a detail.
func (t *Messages) knownLines(identity string, limits names.Limits) (lines []string) {
	plain, m := names.EntryLines(identity, limits), t.counting[identity]
	if m == nil || len(m.texts) > mostDetails {
		return plain
	}
	for _, text := range slices.Sorted(maps.Keys(m.texts)) {
		detail := strings.TrimPrefix(text, m.start)
		if m.texts[text] < m.runs || strings.Contains(identity, `"`+detail+`"`) || detail == "" {
			return plain
		}
		if detail[0] >= '0' && detail[0] <= '9' { // 2 must not cover 12
			detail = ": " + detail
		}
		lines = slices.Concat(lines, plain[:2], []string{"detail = " + strconv.Quote(detail)}, plain[2:])
	}
	return lines
}

// HiddenNotes names the entries that have hidden different messages of one finding.
func (t *Messages) HiddenNotes(s *campaign.Summary) (notes []string) {
	for _, h := range s.Hidden {
		entry, m := s.Known[h.Entry], t.known[h.Identity]
		if m == nil {
			continue
		}
		var quoted []string
		for _, text := range slices.Sorted(maps.Keys(m.texts)) {
			if strings.Contains(text, entry.Detail) {
				quoted = layout.AppendNew(quoted, strconv.Quote(sim.Printable(strings.TrimPrefix(text, m.start))))
			}
		}
		if len(quoted) < 2 {
			continue
		}
		shown := strings.Join(quoted[:min(len(quoted), mostQuoted)], ", ")
		if len(quoted) > mostQuoted {
			shown += " and more"
		}
		notes = append(notes, fmt.Sprintf("%s hides different messages: %s. If these are different bugs, give each an entry with the key detail.", entry.Place, shown))
	}
	return notes
}
