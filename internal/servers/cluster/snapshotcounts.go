package cluster

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/engine/program"
	"raftsim/internal/run/kind"
	"raftsim/internal/servers/clusterfile"
)

// snapshotWords has the sentence of each step, and the use of snapshots that it completes.
var snapshotWords = map[kind.SnapshotStep]struct{ text, use string }{
	kind.SnapshotBegins:    {text: "begins to write a snapshot"},
	kind.SnapshotTaken:     {text: "has written a snapshot", use: evidence.Take},
	kind.SnapshotSends:     {text: "begins to send a snapshot"},
	kind.SnapshotArrives:   {text: "begins to install another server's snapshot"},
	kind.SnapshotRestored:  {text: "has restored from its disk a snapshot", use: evidence.Restore},
	kind.SnapshotInstalled: {text: "has installed another server's snapshot", use: evidence.Install},
}

// countSnapshot counts a step, and adds it to the record. A run can have hundreds, so they are marked as routine.
func (n *node) countSnapshot(step kind.SnapshotStep, index uint64) {
	words, values := snapshotWords[step], []any{"mark", -1}
	if words.use != "" {
		n.world.counts.snapshots.Add(words.use, 1)
	}
	if index > 0 {
		words.text += fmt.Sprint(" up to index ", index)
		values = append(values, "index", index)
	}
	n.world.note(n.Proc, string(step), words.text, values...)
}

// concludeSnapshots adds the evidence about snapshots, and names the exemption of the key unused.
func (w *world) concludeSnapshots(c *evidence.Counts) {
	s, reporting := &c.Snapshots, 0
	s.Frequent = evidence.One(w.switches.HadFrequentSnapshots())
	for _, n := range w.servers() {
		libraries := w.programs.LibrariesOf(n.role)
		if reportsSnapshots(libraries) {
			reporting++
		}
		for _, l := range libraries {
			if name := nameOfLibrary(l) + " (" + l.Misfit + ")"; l.Misfit != "" && s.Misfits.Of(name) == 0 {
				s.Misfits.Add(name, 1)
			}
		}
	}
	if reporting > 0 {
		isPossible := map[string]bool{evidence.Take: true, evidence.Restore: permitsRestarts(w.file), evidence.Install: reporting > 1}
		for _, use := range evidence.Uses() {
			s.Done.Add(use, w.counts.snapshots.Of(use))
			s.Possible.Add(use, evidence.One(c.WithFaults > 0 && isPossible[use]))
		}
	}
	for _, name := range w.file.Snapshots.Unused {
		s.Unused.Add(name, 1)
		w.stage.Exempt(checker.ExemptUnusedSnapshots)
	}
}

func nameOfLibrary(l program.RaftLibrary) string { return strings.TrimSpace(l.Path + " " + l.Version) }

func reportsSnapshots(libraries []program.RaftLibrary) bool {
	return slices.ContainsFunc(libraries, func(l program.RaftLibrary) bool { return l.Reports })
}

func permitsRestarts(f *clusterfile.File) bool {
	return slices.ContainsFunc([]string{"kill", "power", "sigterm", "upgrade"}, func(fault string) bool {
		return slices.Contains(f.Survives, fault) && obstacle(f, fault) == ""
	})
}
