package explain

// This file shows why the log of a Raft core lacks entries: the messages that removed them, and the requests that it refused.

import (
	"cmp"
	"fmt"
	"slices"

	"raftsim/checker"
	"raftsim/internal/report/sentences"
	"raftsim/internal/run/kind"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// maxAboutEntries bounds the removals, and the kinds of refusals, so that both fit on the first screen.
const maxAboutEntries = 3

// removals returns a sentence for the last removals of the entries and operations that the violation names, and for the last one
// on its server. For a rule about logs without those, it takes the last ones of the past.
func (h *history) removals() (texts []string) {
	var all, chosen []*record.Event // the newest first
	for i := range slices.Backward(h.before) {
		if e := &h.before[i]; e.Kind == kind.Removed && h.past[i] && h.System != realServers {
			all = append(all, e)
		}
	}
	isAboutLogs := slices.Contains([]checker.Property{
		checker.LeaderAppendOnly, checker.LogMatching, checker.LeaderCompleteness, checker.StateMachineSafety, checker.Durability, checker.ConfigurationSafety,
	}, h.finding.Property)
	isBehind := h.finding.Rule == "no-convergence" || h.finding.Rule == "member-left-behind"
	own := slices.IndexFunc(all, func(e *record.Event) bool { return e.Proc == h.accused() })
	for i, e := range all {
		if h.isSubject(e) || slices.Contains(h.against, e.Number) || i == own && (isAboutLogs || isBehind) {
			chosen = append(chosen, e)
		}
	}
	if chosen == nil && isAboutLogs {
		chosen = all
	}
	for _, e := range slices.Backward(chosen[:min(len(chosen), maxAboutEntries)]) {
		text := fmt.Sprintf("At %s, %s removed %s", seconds(e.At), e.Proc, cmp.Or(e.Str("entries"), "entries"))
		if on := e.Str("on"); on != "" {
			text += ", after it had got " + on
		}
		texts = append(texts, sim.Printable(text)+".")
	}
	return texts
}

// accused returns the server that the violation names.
func (h *history) accused() string { return fmt.Sprintf("n%d", h.finding.Node) }

// refusals returns a sentence for each server that has refused a leader's requests since its log last grew, if
// the cluster does not make progress. A single refusal is a usual step, unless the violation names that server.
func (h *history) refusals() (texts []string) {
	if h.finding.Property != checker.Liveness && h.finding.Property != checker.Bound {
		return nil
	}
	refused := make(map[string][]*record.Event)
	for i := range h.before {
		switch e := &h.before[i]; e.Kind {
		case kind.RefusedAppend:
			refused[e.Proc] = append(refused[e.Proc], e)
		case kind.Stored, kind.Installed, kind.Led:
			delete(refused, e.Proc)
		}
	}
	others := slices.DeleteFunc(h.servers(), func(server string) bool { return server == h.accused() || len(refused[server]) < 2 })
	for _, server := range slices.Concat([]string{h.accused()}, others) {
		all := refused[server]
		if len(all) == 0 || len(texts) == maxAboutEntries {
			continue
		}
		last := all[len(all)-1]
		text := fmt.Sprintf("%s has refused %s since %s, and stored no entry.", server, sentences.Counted(len(all), "request"), seconds(all[0].At))
		if on := last.Str("on"); on != "" { // older records lack it
			text += fmt.Sprintf(" Before its last refusal, at %s, it had got %s. Its own log ended at %s.", seconds(last.At), on, last.Str("end"))
		}
		texts = append(texts, sim.Printable(text))
	}
	return texts
}

// leaveOutSkippedFaults takes those faults out of the past that the run has skipped, because the core lacks their ability.
func (h *history) leaveOutSkippedFaults() {
	for i := range h.before {
		e := &h.before[i]
		if at := h.Index(e.Cause); e.Kind == kind.Told && e.Int("skipped") == 1 && at >= 0 && h.before[at].Kind == kind.Fault {
			h.past[at], h.past[i] = false, false
		}
	}
}
