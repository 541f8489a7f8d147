package disks

import "testing"

// A comparison of recoveries costs as much as the log is long. Even without snapshots, the cost per
// commitment is bounded, and comparisons do not stop.
func TestRecoveriesOfLongLogsAreComparedInProportion(t *testing.T) {
	var j Judge
	last := uint64(1000)
	for index := uint64(1); index <= 100_000; index++ {
		if chosen(index) && j.affordable(index, index) { // this log never drops an entry
			last = index
		}
		if j.entriesCompared > maxComparedEntries*index {
			t.Fatalf("%d entries looked at for %d commitments", j.entriesCompared, index)
		}
		if index > 2*last {
			t.Fatalf("nothing was compared from entry %d to %d", last, index)
		}
	}
	if j.entriesCompared < 100_000 {
		t.Errorf("only %d entries looked at", j.entriesCompared)
	}
}
