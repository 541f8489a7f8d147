package nemesis

// Servers ship snapshot thresholds of thousands of entries, and most runs have about a hundred. With the line
// "frequent-snapshots = yes", the hooks of package overlay lead two Raft libraries to snapshots anyway.

import "raftsim/sim"

const purposeFrequent sim.Purpose = 163

// wantsFrequent reports whether a mixed case gets the line. It cannot know the libraries, because a case needs no build.
func (d *Draw) wantsFrequent() bool {
	if d.file.Snapshots.NotFrequent {
		return false
	}
	if d.snapshotsSoon != nil {
		return d.snapshotsSoon(d)
	}
	return d.onceIn("frequent snapshots", 3)
}

// FrequentSnapshots reports whether the case has the line. Only a library with these hooks asks, so other runs do not record it.
func (s *Switches) FrequentSnapshots() bool {
	if s.frequent == nil {
		s.frequent = new(s.ask(purposeFrequent))
	}
	return *s.frequent
}

// IsFrequentLine reports whether a line is that one.
func IsFrequentLine(d sim.Disturbance) bool { return d.Key.Purpose() == purposeFrequent }
