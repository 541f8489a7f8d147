package cluster

import (
	"slices"
	"strings"

	"raftsim/internal/check/evidence"
	"raftsim/internal/engine/native"
	"raftsim/internal/servers/clusterfile"
)

// addUnreached sets evidence.Counts.Unreached.
func (w *world) addUnreached(c *evidence.Counts) {
	writers, isCounted := w.writers()
	callers, left := map[string][]string{}, map[string]native.Writer{}
	hasWritten := func(name string) bool { return w.written[name] != nil }
	for _, f := range writers {
		if !hasWritten(f.Name) {
			left[f.Name] = f
		}
		for _, callee := range f.Callees {
			callers[callee] = append(callers[callee], f.Name)
		}
	}
	for _, f := range writers {
		isSnapshotCode := !isCounted[f.Name] && clusterfile.IsSnapshotCode(f.Name)
		hasRun := f.HasMostlyRun(w.written[f.Name])
		if isSnapshotCode && hasRun {
			c.Snapshots.WithCode = 1
		}
		isIdleSnapshotCode := isSnapshotCode && !hasRun && c.WithFaults > 0
		if hasWritten(f.Name) && !isIdleSnapshotCode {
			continue
		}
		u := evidence.Unreached{Function: f.Name, Calls: callsBelow(f, left, map[string]bool{})}
		u.Indirect = f.Direct == 0 && !slices.ContainsFunc(f.Callees, hasWritten)
		u.Snapshot = isIdleSnapshotCode
		if len(callers[f.Name]) == 1 {
			u.Caller = callers[f.Name][0]
		}
		c.Unreached = append(c.Unreached, u)
	}
}

// writers covers all kinds and builds of servers, also those that this run has not started, because a sum keeps only the
// functions that each run has listed. isCounted has those for which the counts of a Raft library stand.
func (w *world) writers() (writers []native.Writer, isCounted map[string]bool) {
	isCounted = map[string]bool{}
	for _, r := range w.file.Roles {
		if !slices.Contains(w.file.Servers, r) {
			continue
		}
		for _, b := range w.programs.Of(r) {
			for _, f := range b.Writers() {
				writers = append(writers, f)
				isCounted[f.Name] = isCounted[f.Name] || reportsSnapshots(b.Raft)
			}
		}
	}
	slices.SortStableFunc(writers, func(a, b native.Writer) int { return strings.Compare(a.Name, b.Name) })
	return slices.CompactFunc(writers, func(a, b native.Writer) bool { return a.Name == b.Name }), isCounted
}

// allWritten is a native.Config.AllWritten: addUnreached asks only which callees of the writers have written. Amortised O(1).
func (w *world) allWritten() bool {
	for len(w.awaited) > 0 && w.awaited[0].HasWhollyRun(w.written[w.awaited[0].Name]) {
		w.awaited = w.awaited[1:]
	}
	return len(w.awaited) == 0
}

// callsBelow returns evidence.Unreached.Calls.
func callsBelow(f native.Writer, unreached map[string]native.Writer, counted map[string]bool) int {
	counted[f.Name] = true
	sum := f.Direct + len(f.Callees)
	for _, name := range f.Callees {
		if callee, ok := unreached[name]; ok && !counted[name] {
			sum += callsBelow(callee, unreached, counted)
		}
	}
	return sum
}
