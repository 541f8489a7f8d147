// Package evidence counts what runs have tested, and decides whether that is enough for a pass. A run without a
// violation proves nothing by itself: its faults may have missed the cluster, or its tests may not have run.
//
// Runs of real servers and of Go tests return [Counts]. Campaigns and stores add them up.
package evidence

// Counts says what runs have tested. The zero value has no runs.
type Counts struct {
	// These are by package. A package that has a run is in Tests, if only with 0.
	Tests     ByName `json:"tests,omitempty"`      // tests that ran to their end, and were not skipped
	TestsLeft ByName `json:"tests_left,omitempty"` // tests that should have run, and did not run to their end
}

// Add adds other to c. Afterwards c shares no memory with other.
func (c *Counts) Add(other *Counts) {
	c.Tests.merge(other.Tests)
	c.TestsLeft.merge(other.TestsLeft)
}
