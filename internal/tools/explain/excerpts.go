package explain

// This file selects the events of the first screen. Each title says only how they were selected.

import (
	"fmt"
	"io"
	"regexp"
	"slices"

	"raftsim/checker"
	"raftsim/internal/crash/logs"
	"raftsim/internal/run/kind"
	"raftsim/scenarios/record"
)

// Excerpt is a few events, in their order.
type Excerpt struct {
	Title  string
	Events []Event
}

// These are the numbers of distinct log lines of one process in an excerpt.
const maxWarnings, maxMatches = 5, 2

var (
	aboutRefusals = regexp.MustCompile(`(?i)\b(reject|refus)\w*\b.*(append|msgapp|entr|snapshot)|(append|msgapp|entr|snapshot).*\b(reject|refus)`)
	aboutRemovals = regexp.MustCompile(`(?i)log suffix|conflict\w* (at index|entr)|truncat.*\b(log|entr|wal\b)|\b(log|entr|wal\b).*truncat`)
	// failedDial matches the refusals that come from a kernel.
	failedDial = regexp.MustCompile(`(?i)connection refused`)
)

func (e *Explanation) addExcerpts(h *history) {
	add := func(title string, events []Event) {
		if len(events) > 0 {
			e.Excerpts = append(e.Excerpts, Excerpt{Title: title, Events: events})
		}
	}
	proc := h.actor()
	switch property := h.finding.Property; {
	case e.reports != nil:
		add(fmt.Sprintf("The last removal of entry %d, and the changes at that time", h.finding.Against.Index), e.reports.removal)
	case property == checker.Crash:
		add("The last warnings and errors of "+proc, h.warnings(proc))
	case property == checker.Test && e.Stack != nil:
		add("The last warnings and errors in the log", h.warnings(proc))
	case !e.real, e.Violation.MissingSync.Identity != "":
	case property == checker.Liveness && h.isServer(proc):
		add("The last warnings and errors of "+proc, h.warnings(proc))
		add("The last log lines about refused entries or snapshots", h.lastLines(h.servers(), maxMatches, func(line *record.Event) bool {
			return line.At >= e.odd.since && aboutRefusals.MatchString(line.Text) && !failedDial.MatchString(line.Text)
		}))
	case slices.Contains(ofElections, property):
		add("The last log lines about removed entries", h.lastLines(h.servers(), 1, func(line *record.Event) bool {
			return line.At >= max(e.odd.since, e.odd.serves) && aboutRemovals.MatchString(line.Text)
		}))
	}
}

// warnings returns the last distinct warnings and errors of a process since its last start.
func (h *history) warnings(proc string) []Event {
	start := h.newest(func(e *record.Event) bool { return e.Kind == kind.Started && e.Proc == proc })
	return h.lastLines([]string{proc}, maxWarnings, func(e *record.Event) bool {
		isOfProcess := start == nil || e.Number > start.Number
		return isOfProcess && e.Int("info") == 0 && logs.IsWarning(e.Text)
	})
}

// removal returns the events of the last report in which a server of a cluster has removed the entry of the violation.
func (h *history) removal(cluster int64) (all []Event) {
	index := int64(h.finding.Against.Index)
	removed := h.newest(func(e *record.Event) bool {
		return e.Kind == kind.Removed && e.Int(kind.OfReport) == cluster && e.Int("first") <= index && index <= e.Int("last")
	})
	if removed == nil {
		return nil
	}
	ofReport := []string{kind.Installed, kind.Removed, kind.Stored, kind.Appended}
	for i := range h.before {
		if e := &h.before[i]; e.Proc == removed.Proc && e.At == removed.At && slices.Contains(ofReport, e.Kind) {
			all = append(all, h.event(e))
		}
	}
	return all
}

func (e *Explanation) writeExcerpts(p *page) {
	for _, excerpt := range e.Excerpts {
		p.head(excerpt.Title)
		p.block(func(w io.Writer) { lastLines(w, excerpt.Events, p.All) })
	}
}
