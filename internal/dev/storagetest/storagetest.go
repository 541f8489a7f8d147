// Package storagetest checks that the log works on a vfs.FS of your own. It runs appends,
// truncations, compactions, snapshots, installations and restarts, and compares what the log
// remembers with a model.
package storagetest

import (
	"testing"

	"raftsim/internal/dev/powerloss/logtest"
	"raftsim/raft/vfs"
)

// Subject is one empty file system under test.
type Subject struct {
	// Start returns the file system for a new process. The previous process has died, and the
	// completions of its syncs are never reported.
	Start func() (vfs.FS, error)
	// Next completes the oldest sync of the current process, if there is one.
	Next func() (vfs.Completion, bool)
}

// Options are the size of the test.
type Options struct {
	Workloads  int // number of workloads; 0: 5
	Operations int // operations of each workload; 0: 200
}

// Run runs workloads on the file systems that fresh returns. It needs a new and empty one for each
// workload.
func Run(t *testing.T, o Options, fresh func(t *testing.T) Subject) {
	if o.Workloads == 0 {
		o.Workloads = 5
	}
	var total logtest.Report
	for seed := range uint64(o.Workloads) {
		// Segments for one record, for a few records, and for all records.
		size := []int64{1, 700, 1 << 20}[seed%3]
		r, err := logtest.Run(machine{fresh(t)}, logtest.Options{Seed: seed, Operations: o.Operations, SegmentBytes: size})
		if err != nil {
			t.Errorf("seed %d, segments of %d bytes: %v", seed, size, err)
		}
		for i, n := range r.Kinds {
			total.Kinds[i] += n
		}
	}
	for i, name := range logtest.OpNames() {
		if total.Kinds[i] == 0 && !t.Failed() {
			t.Errorf("in %d workloads no operation of the kind %q", o.Workloads, name)
		}
	}
}

type machine struct{ s Subject }

func (m machine) Start() (vfs.FS, error) { return m.s.Start() }

func (m machine) Complete() (c vfs.Completion, own, ok bool) {
	c, ok = m.s.Next()
	return c, true, ok
}
