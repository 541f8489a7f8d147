// Package unreached finds the functions of real servers that can write to a disk, and that a run has not reached.
package unreached

import (
	"slices"
	"strings"

	"raftsim/internal/check/evidence"
	"raftsim/internal/engine/native"
	"raftsim/internal/engine/program"
	"raftsim/internal/servers/clusterfile"
)

// Writers follows those functions during one run.
type Writers struct {
	// Written is the native.Config.Written of all processes.
	Written map[string][]string

	all       []native.Writer // by name
	awaited   []native.Writer // see AllWritten
	isCounted map[string]bool // the counts of a Raft library stand for it
}

// New covers all kinds and builds of servers, also those that the run does not start, because a sum keeps only the functions that
// each run has listed.
func New(f *clusterfile.File, buildsOf func(*clusterfile.Role) []*native.Binary) *Writers {
	w := &Writers{Written: map[string][]string{}, isCounted: map[string]bool{}}
	for _, r := range f.Roles {
		if !slices.Contains(f.Servers, r) {
			continue
		}
		for _, b := range buildsOf(r) {
			reportsSnapshots := slices.ContainsFunc(b.Raft, func(l program.RaftLibrary) bool { return l.Reports })
			for _, writer := range b.Writers() {
				w.all = append(w.all, writer)
				w.isCounted[writer.Name] = w.isCounted[writer.Name] || reportsSnapshots
			}
		}
	}
	slices.SortStableFunc(w.all, func(a, b native.Writer) int { return strings.Compare(a.Name, b.Name) })
	w.all = slices.CompactFunc(w.all, func(a, b native.Writer) bool { return a.Name == b.Name })
	w.awaited = w.all
	return w
}

// AddEvidence sets evidence.Counts.Unreached.
func (w *Writers) AddEvidence(c *evidence.Counts) {
	callers, left := map[string][]string{}, map[string]native.Writer{}
	hasWritten := func(name string) bool { return w.Written[name] != nil }
	for _, f := range w.all {
		if !hasWritten(f.Name) {
			left[f.Name] = f
		}
		for _, callee := range f.Callees {
			callers[callee] = append(callers[callee], f.Name)
		}
	}
	for _, f := range w.all {
		isSnapshotCode := !w.isCounted[f.Name] && clusterfile.IsSnapshotCode(f.Name)
		hasRun := f.HasMostlyRun(w.Written[f.Name])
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

// AllWritten is a native.Config.AllWritten: AddEvidence asks only which callees of the writers have written. Amortised O(1).
func (w *Writers) AllWritten() bool {
	for len(w.awaited) > 0 && w.awaited[0].HasWhollyRun(w.Written[w.awaited[0].Name]) {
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
