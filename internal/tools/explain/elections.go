package explain

import (
	"fmt"
	"io"
	"slices"

	"raftsim/checker"
	"raftsim/internal/report/sentences"
	"raftsim/internal/run/kind"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

const (
	maxElections       = 6 // with more, only those next to the violation and the events that it contradicts are shown
	maxFaultsOfALeader = 6 // the newest ones are shown
)

// ofElections has the properties whose violations an election can explain.
var ofElections = []checker.Property{
	checker.ElectionSafety, checker.Linearizability, checker.Durability, checker.SessionOrder, checker.StateMachineSafety,
}

// tenure is an election, and what follows it up to the next one: faults, the contradicted events, and the violation.
type tenure []Event

func (t tenure) decides() bool { return slices.ContainsFunc(t, decides) }

func decides(e Event) bool { return e.Contradicted || e.Breaks }

// tenures returns nil unless real servers break a rule that an election can explain. last is the violation.
func (h *history) tenures(last Event) (all []tenure) {
	if h.System != realServers || !slices.Contains(ofElections, h.finding.Property) {
		return nil
	}
	var events []Event
	for i := range h.before {
		if e := &h.before[i]; e != h.shows && h.belongsToElections(e) {
			events = append(events, h.event(e))
		}
	}
	for _, e := range withoutEnds(events) {
		if len(all) == 0 || h.Event(e.Number).Kind == kind.Led {
			all = append(all, nil)
		}
		all[len(all)-1] = append(all[len(all)-1], e)
	}
	if len(all) < 2 {
		return nil
	}
	all[len(all)-1] = append(all[len(all)-1], last)
	return all
}

func (h *history) belongsToElections(e *record.Event) bool {
	switch e.Kind {
	case kind.Led, kind.DiskWiped:
		return true
	case kind.Ended:
		return h.isServer(e.Proc)
	case kind.Fault:
		return e.Int("message") == 0 && e.Str("class") == sim.ClassFault.String() && !h.detailsPowerLoss(e)
	case kind.Completed:
		return slices.Contains(h.named, operationOf(e))
	}
	return false
}

// writeElections writes who led in which term.
func (e *Explanation) writeElections(p *page) {
	if len(e.tenures) == 0 {
		return
	}
	p.head("Who led, between the faults")
	p.block(func(w io.Writer) {
		skipped := 0
		for i, t := range e.tenures {
			neighbours := e.tenures[max(i-1, 0):min(i+2, len(e.tenures))]
			if !p.All && len(e.tenures) > maxElections && !slices.ContainsFunc(neighbours, tenure.decides) {
				skipped++
				continue
			}
			writeSkipped(w, skipped, "election")
			skipped = 0
			if !p.All {
				t = t.briefAfter(e.Story)
			}
			t.write(w, p.All)
		}
	})
}

// briefAfter shortens the long events that the story has already told.
func (t tenure) briefAfter(story []Event) tenure {
	const long, brief = 100, 58 // bytes
	t = slices.Clone(t)
	for i := range t {
		e := &t[i]
		isTold := slices.ContainsFunc(story, func(told Event) bool { return told.Number == e.Number })
		switch {
		case !isTold || len(e.Text) <= long:
		case e.effect != "" && len(e.Procs) == 1:
			e.Text = e.Procs[0] + " " + e.effect
		default:
			e.Text = clipped(plainJSON(e.Text), brief)
		}
	}
	return t
}

func (t tenure) write(w io.Writer, all bool) {
	skipped := 0
	for i, e := range t {
		isEarly := i > 0 && i < len(t)-maxFaultsOfALeader
		mustShow := all || decides(e) || e.wipe
		if isEarly && !mustShow {
			skipped++
			continue
		}
		writeSkipped(w, skipped, "fault")
		skipped = 0
		timeline(w, []row{{Event: e}}, all)
	}
}

func writeSkipped(w io.Writer, count int, noun string) {
	if count > 0 {
		fmt.Fprintf(w, "%10s    %s left out\n", "...", sentences.Counted(count, noun))
	}
}
