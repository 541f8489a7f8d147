package explain

// A violation in a reported state gets the picture and the diagram that a core has.

import (
	"slices"
	"strings"

	"raftsim/internal/run/kind"
	"raftsim/scenarios/record"
)

// reports has what the servers of one cluster have reported up to the violation.
type reports struct {
	events  []Event // with the faults; the last one breaks the rule
	removal []Event // see history.removal
	logs    bool    // Explanation.Servers is a picture
}

// addReports does nothing for another violation.
func (e *Explanation) addReports(h *history) {
	at := slices.IndexFunc(h.Events, func(ev record.Event) bool {
		return ev.Kind == kind.Breach && int64(ev.At) >= h.finding.At && strings.Contains(h.finding.Detail, ev.Str("detail"))
	})
	if at < 0 {
		return
	}
	breach := &h.Events[at]
	until := *h // later reports of the same step may have other states
	until.before = h.Events[:at]
	e.reports = &reports{removal: until.removal(breach.Int(kind.OfReport))}
	e.Servers, e.reports.logs = until.statesOf(breach.Strs("servers"))
	var before *record.Event
	for i := range until.before {
		ev := &until.before[i]
		one, isReported := h.event(ev), ev.Int(kind.OfReport) == breach.Int(kind.OfReport)
		switch all := e.reports.events; {
		case ev.Text == "":
		case isReported && before != nil && before.Proc == ev.Proc && before.At == ev.At && !one.Contradicted && !one.life:
			all[len(all)-1].add(&one)
		case isReported, e.real && h.belongsToElections(ev):
			e.reports.events, before = append(all, one), nil
			if isReported && !one.life && !one.Contradicted {
				before = ev
			}
		}
	}
	last := h.event(breach)
	last.Breaks, last.Text = true, e.Events[len(e.Events)-1].Text
	last.Text = strings.TrimSuffix(last.Text, e.Violation.Parts.Advice)
	e.reports.events = append(withoutEnds(e.reports.events), last)
	if !e.real { // the past of the violation has only the machine of the tests
		all := e.reports.events
		earlier := max(len(all)-1-keyMilestones, 0)
		e.Key = append(slices.DeleteFunc(slices.Clone(all[:earlier]), func(ev Event) bool { return !ev.Contradicted }), all[earlier:]...)
		e.Broken[0] = "The violation shows on " + breach.Proc + " at " + seconds(breach.At) + "."
	}
}

// writeReports writes all but the first parts of the explanation.
func (e *Explanation) writeReports(p *page) {
	e.writeNeeds(p)
	e.writeVotes(p)
	core := &Explanation{Violation: e.Violation, Events: e.reports.events, Servers: e.Servers, drawsLogs: e.reports.logs, reports: e.reports}
	core.writeServers(p)
	p.head("What the servers reported before it")
	rows := core.choose(p.All)
	p.events(rows, rows, false)
	if e.real && p.All {
		p.head("What came before it, with the logs")
		rows = e.choose(true)
		p.events(rows, rows, true)
	}
	e.writeFollowed(p)
	p.head("What was promised")
	p.paragraph("  ", e.Promise)
	p.head("Which step broke it")
	for _, sentence := range e.Broken {
		p.paragraph("  ", sentence)
	}
	e.writeCommands(p, e.real, false)
}
