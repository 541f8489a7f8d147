package explain

// A real server's state is the last snapshot that its process has loaded, and the entries after it. The writer of that snapshot
// may have loaded one too. Events identify a snapshot only by its index, and several servers can write one with the same index.

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/run/kind"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// maxLoads bounds the snapshots that are named for one server.
const maxLoads = 3

// snapshots returns sentences about the snapshots from which the servers of the violation have their state.
func (h *history) snapshots(operations []Operation) (items []string) {
	servers, at := h.showsState(operations)
	last := h.newest(func(e *record.Event) bool { return e.At <= at })
	if last == nil || len(servers) == 0 {
		return nil
	}
	var leader string // a server or a client can pass a request on, and the record does not show that
	led := h.newest(func(e *record.Event) bool { return e.Kind == kind.Led && e.At <= at })
	if led != nil && h.finding.Property == checker.Linearizability && led.Proc != servers[0] {
		leader = led.Proc
		servers = append(slices.Clone(servers), leader)
	}
	for _, server := range servers {
		load := h.loadBefore(server, last.Number+1)
		if load != nil && server == leader {
			items = append(items, leader+" was the newest leader, so the response may have come from there.")
		}
		if load == nil && h.finding.Property == checker.Crash {
			items = append(items, h.notRestored(server)...)
		}
		for depth := 0; load != nil && depth < maxLoads; depth++ {
			h.snapshotSteps = append(h.snapshotSteps, load.Number)
			origin, written := h.originOf(load)
			text := loadWords(load) + origin
			if depth > 0 {
				text = "Before that, " + text
			}
			if items, load = append(items, text), nil; written != nil {
				load = h.loadBefore(written.Proc, written.Number)
			}
		}
	}
	return items
}

// showsState returns the servers that crash, differ or give the wrong response, and when they do so.
func (h *history) showsState(operations []Operation) (servers []string, at sim.Time) {
	if e := h.newest(func(e *record.Event) bool { return e.Kind == kind.Differed && slices.Contains(h.against, e.Number) }); e != nil {
		if servers = []string{e.Proc}; e.Int("odd") == 0 {
			servers = append(servers, e.Strs("others")...)
		}
		return servers, sim.Time(e.Int("seen"))
	}
	if h.finding.Property == checker.Crash {
		return []string{h.actor()}, h.shows.At
	}
	for _, o := range operations {
		if (o.Wrong || h.tie && o.Ended == h.shows.At) && len(o.Servers) > 0 {
			return o.Servers[len(o.Servers)-1:], min(o.Ended, h.shows.At)
		}
	}
	return nil, 0
}

// loadBefore returns the event in which a server's process has last loaded a snapshot, or nil. For a crash, an attempt counts.
func (h *history) loadBefore(server string, number uint64) *record.Event {
	attempts := h.finding.Property == checker.Crash && number > h.shows.Number
	e := h.lastOf(server, number, func(e *record.Event) bool {
		return e.Kind == kind.Started || isStep(e, kind.SnapshotRestored, kind.SnapshotInstalled) || attempts && isStep(e, kind.SnapshotArrives)
	})
	if e == nil || e.Kind == kind.Started {
		return nil
	}
	return e
}

// notRestored names the last snapshot of a server that has restarted and loaded none. Its restore may be what fails.
func (h *history) notRestored(server string) []string {
	start := h.lastOf(server, h.shows.Number, func(e *record.Event) bool { return e.Kind == kind.Started })
	saved := h.lastOf(server, h.shows.Number, func(e *record.Event) bool { return isStep(e, kind.SnapshotTaken, kind.SnapshotInstalled) })
	if start == nil || saved == nil || saved.Number > start.Number {
		return nil
	}
	h.snapshotSteps = append(h.snapshotSteps, saved.Number)
	return []string{fmt.Sprintf("%s It has reported no restore since its start at %s.", loadWords(saved), seconds(start.At))}
}

// originOf says where a loaded snapshot came from. written is nil unless the record shows its one writer.
func (h *history) originOf(load *record.Event) (text string, written *record.Event) {
	const unknown = " The record does not show which server wrote it."
	index := load.Int("index")
	last := func(server string, before *record.Event, steps ...kind.SnapshotStep) *record.Event {
		return h.lastOf(server, before.Number, func(e *record.Event) bool { return isStep(e, steps...) && e.Int("index") == index })
	}
	for e := load; e != nil && index > 0; {
		if !isStep(e, kind.SnapshotSends) {
			h.snapshotSteps = append(h.snapshotSteps, e.Number)
		}
		switch kind.SnapshotStep(e.Kind) {
		case kind.SnapshotTaken:
			text += fmt.Sprintf(" %s wrote it at %s.", e.Proc, seconds(e.At))
			if begun := last(e.Proc, e, kind.SnapshotBegins); begun != nil { // it has the state of that moment
				e = begun
			}
			return text, e
		case kind.SnapshotBegins:
			return text + fmt.Sprintf(" %s began to write it at %s, and had not reported the end.", e.Proc, seconds(e.At)), e
		case kind.SnapshotRestored, kind.SnapshotSends:
			e = last(e.Proc, e, kind.SnapshotBegins, kind.SnapshotTaken, kind.SnapshotArrives, kind.SnapshotInstalled)
		default:
			senders := slices.DeleteFunc(h.servers(), func(s string) bool { return s == e.Proc || last(s, e, kind.SnapshotSends) == nil })
			if len(senders) == 0 {
				return text + unknown, nil
			}
			if text += fmt.Sprintf(" %s got it from %s.", e.Proc, strings.Join(senders, " or ")); len(senders) > 1 {
				return text, nil
			}
			e = last(senders[0], e, kind.SnapshotSends)
		}
	}
	return text + unknown, nil
}

// lastOf returns the newest event of a server before a number that fits, or nil. It does not look past a wiped disk.
func (h *history) lastOf(server string, before uint64, fits func(*record.Event) bool) *record.Event {
	e := h.newest(func(e *record.Event) bool {
		return e.Number < before && e.Proc == server && (e.Kind == kind.DiskWiped || fits(e))
	})
	if e == nil || e.Kind == kind.DiskWiped {
		return nil
	}
	return e
}

func loadWords(e *record.Event) string {
	verb := map[kind.SnapshotStep]string{
		kind.SnapshotTaken: "wrote", kind.SnapshotRestored: "restored", kind.SnapshotArrives: "began to install", kind.SnapshotInstalled: "installed",
	}[kind.SnapshotStep(e.Kind)]
	if index := e.Int("index"); index > 0 {
		return fmt.Sprintf("%s %s the snapshot of index %d at %s.", e.Proc, verb, index, seconds(e.At))
	}
	return fmt.Sprintf("%s %s a snapshot at %s.", e.Proc, verb, seconds(e.At))
}

func isStep(e *record.Event, steps ...kind.SnapshotStep) bool {
	return slices.Contains(steps, kind.SnapshotStep(e.Kind))
}
