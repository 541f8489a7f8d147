//go:build linux && (amd64 || arm64)

package native

import (
	"testing"

	"raftsim/internal/engine/linux/files"
	"raftsim/internal/run/disk"
	"raftsim/internal/run/stage"
	"raftsim/sim"
)

// The guest makes 2,000 writes and 100 syncs. It needs a switch for each sync, and some for its start.
func TestWritesNeedNoSwitch(t *testing.T) {
	w := newWorld(t, 1)
	w.n1.start("journal").finish(Exit{})
	if switches := w.worker.pin.turns; switches > 200 {
		t.Errorf("%d switches, want at most 200", switches)
	}
}

func TestPredictionsAreNotInTheDigest(t *testing.T) {
	digests := map[bool]uint64{}
	for _, knowsCallers := range []bool{false, true} {
		w := newWorld(t, 1)
		w.n1.config.KnowsCallers = knowsCallers
		w.n1.start("download").finish(Exit{})
		digests[knowsCallers] = w.run.Kernel.Digest().Sum()
	}
	if digests[false] != digests[true] {
		t.Errorf("the digests are %v", digests)
	}
}

func TestNoWriteIsPredictedOnAFullDisk(t *testing.T) {
	m := newWorld(t, 1).n1
	d := disk.New(&m.w.run.Kernel, m.id, disk.Options{EventKind: stage.EventSync})
	m.config.Files = files.New(files.Config{Disk: d, Now: func() int64 { return 0 }, Moment: func(op files.Op) bool {
		if op == files.OpSync {
			d.Full(0, sim.Never)
		}
		return true
	}})
	m.config.Dir = "/"
	const full = "0 write file: no space left on device\n"
	if got := m.start("fill").finish(Exit{}); got != "1 <nil>\n"+full+full {
		t.Errorf("got %q", got)
	}
}
