package explain

import (
	"fmt"
	"slices"

	"raftsim/internal/report/sentences"
	"raftsim/internal/run/kind"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// realServers is the system of a cluster.toml.
const realServers = "native"

// odd has the servers that have probably gone wrong, and the time from which they may have.
type odd struct {
	servers []string
	since   sim.Time
	when    string   // that time in words: "its first fault"
	serves  sim.Time // the end of the first starts: a client has an answer, or a fault strikes
}

// findOdd returns the server that an inspection has found to differ. Without one, it returns the servers of the
// violation that a fault has struck, from that fault on. In a shrunk case each fault counts, else only the last one.
func (h *history) findOdd(operations []Operation, shrunk bool) odd {
	o := odd{when: "the start", serves: h.shows.At}
	var struck []*record.Event
	for i := range h.before {
		e := &h.before[i]
		strikes := len(h.struckBy(e)) > 0
		if strikes || e.Kind == kind.Completed {
			o.serves = min(o.serves, e.At)
		}
		if strikes {
			struck = append(struck, e)
		}
	}
	if e := h.newest(func(e *record.Event) bool { return e.Kind == kind.Differed }); e != nil {
		if o.servers, o.since = []string{e.Proc}, sim.Time(e.Int("since")); e.Int("odd") == 0 {
			o.servers = append(o.servers, e.Strs("others")...)
		}
		if o.since > 0 {
			o.since, o.when = h.firstReached(e), "the agreed position"
		}
		return o
	}
	o.servers = h.suspects(operations, struck, shrunk)
	for _, e := range struck {
		if slices.ContainsFunc(h.struckBy(e), o.names) {
			o.since, o.when = e.At, "a "+strikeName(e)+" of "+sentences.List(h.struckBy(e))
			if shrunk { // it begins at the first one, and otherwise at the last
				break
			}
		}
	}
	return o
}

// strikeName returns the noun for an event that strikes a server. A server also ends by itself, or because an operator removes it.
func strikeName(e *record.Event) string {
	if how := e.Str("how"); e.Kind == kind.Ended && how != "crash" && how != "power" {
		return "stop"
	}
	return "fault"
}

// firstReached returns when a server first showed the position of the last agreement before a difference. In an idle
// cluster, servers agree on that position long after the cause. If the record lacks the agreement, it returns its time.
func (h *history) firstReached(differed *record.Event) sim.Time {
	since := sim.Time(differed.Int("since"))
	shows := func(e *record.Event) bool {
		return e.Kind == kind.Inspected && e.Value("position") != nil && e.Str("part") == differed.Str("part")
	}
	agreed := h.newest(func(e *record.Event) bool { return shows(e) && e.Proc == differed.Proc && e.At == since })
	if agreed == nil {
		return since
	}
	first := slices.IndexFunc(h.before, func(e record.Event) bool { return shows(&e) && e.Int("position") == agreed.Int("position") })
	return h.before[first].At
}

// struckBy returns the servers that an event strikes. A fault at a cue shows its target only by the effect.
func (h *history) struckBy(e *record.Event) []string {
	switch {
	case e.Kind == kind.Fault && e.Int("message") == 0 && e.Str("class") == sim.ClassFault.String():
		return e.Strs("strikes")
	case (e.Kind == kind.Paused || e.Kind == kind.Ended) && h.isServer(e.Proc) && e.At < h.shows.At:
		return []string{e.Proc}
	}
	return nil
}

// suspects returns the server that broke the rule, or those that gave the answers which show it. It prefers those
// that a fault has struck. In a shrunk case, these count even if others show the violation.
func (h *history) suspects(operations []Operation, struck []*record.Event, shrunk bool) []string {
	failed := h.newest(func(e *record.Event) bool {
		return e.Kind == kind.Failed && slices.Contains(h.named, operationOf(e))
	})
	shows := func(name string) bool {
		return name == h.actor() || failed != nil && name == failed.Str("server") ||
			slices.ContainsFunc(operations, func(o Operation) bool { return slices.Contains(o.Servers, name) })
	}
	likely := func(name string) bool {
		isStruck := slices.ContainsFunc(struck, func(e *record.Event) bool { return slices.Contains(h.struckBy(e), name) })
		return name == h.actor() || isStruck && (shrunk || shows(name))
	}
	for _, fits := range []func(string) bool{likely, shows} {
		if all := slices.DeleteFunc(h.servers(), func(name string) bool { return !fits(name) }); len(all) > 0 {
			return all
		}
	}
	return h.servers()
}

func (o *odd) names(server string) bool { return slices.Contains(o.servers, server) }

// has reports whether an event belongs to the part about the odd servers. Of other servers, that has all but the log.
func (o *odd) has(e *Event) bool {
	isRelevant := !e.Log || e.matters || slices.ContainsFunc(e.Procs, o.names)
	return e.Breaks || e.At >= o.since && isRelevant
}

// writeOdd writes the events of the odd servers, and then a few others.
func (e *Explanation) writeOdd(p *page) {
	o := &e.odd
	rows := e.rows
	others := slices.DeleteFunc(slices.Clone(rows), func(r row) bool { return o.has(&r.Event) || r.operation && r.Contradicted })
	own := slices.DeleteFunc(slices.Clone(rows), func(r row) bool { return !o.has(&r.Event) })
	who := sentences.List(o.servers)
	if len(o.servers) > 2 {
		who = "the servers"
	}
	head := fmt.Sprintf("What %s did, logged and lost since %s", who, o.when)
	if o.since > 0 {
		head += ", at " + seconds(o.since)
	}
	p.head(head)
	p.events(rows, own, true)
	if len(others) > 0 {
		p.head("What else came before it")
		p.events(nil, others, true)
	}
}
