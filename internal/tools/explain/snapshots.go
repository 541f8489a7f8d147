package explain

// This file names the last snapshot that the process of a real server has loaded.

import (
	"fmt"
	"slices"

	"raftsim/checker"
	"raftsim/internal/run/kind"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// snapshots returns a sentence about the last snapshot of each server that shows the violation.
func (h *history) snapshots(operations []Operation) (items []string) {
	servers, at := h.showsState(operations)
	last := h.newest(func(e *record.Event) bool { return e.At <= at })
	if last == nil {
		return nil
	}
	for _, server := range servers {
		if load := h.loadBefore(server, last.Number+1); load != nil {
			h.snapshotSteps = append(h.snapshotSteps, load.Number)
			items = append(items, loadWords(load))
		} else if h.finding.Property == checker.Crash {
			items = append(items, h.notRestored(server)...)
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
	return []string{fmt.Sprintf("%s It has not reported the end of a restore since its start at %s.", loadWords(saved), seconds(start.At))}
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
