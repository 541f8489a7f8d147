package nemesis

import (
	"fmt"

	"raftsim/internal/engine/linux/files"
	"raftsim/internal/run/stage"
	"raftsim/sim"
)

// Moment is a point in the work of a server at which a fault can strike. The first ones are the calls of
// the disk, as files.Op numbers them.
type Moment uint8

const (
	MomentSent = Moment(files.OpSynced) + 1
	Moments    = MomentSent + 1
)

// MomentRows returns the name of each moment, how likely a fault is there, and its words.
func MomentRows() [Moments]MomentRow {
	return [...]MomentRow{
		files.OpCreate: {"create", 200, "before it creates a file"},
		files.OpWrite:  {"write", 3, "before it writes to a file"},
		files.OpResize: {"resize", 100, "before it changes the size of a file"},
		files.OpRename: {"rename", 400, "before it renames a file"},
		files.OpRemove: {"remove", 200, "before it removes a file"},
		files.OpSync:   {"sync", 10, "before it begins a sync"},
		files.OpSynced: {"synced", 10, "just after a sync is done"},
		MomentSent:     {"sent", 1, "just after it has sent data"},
	}
}

// MomentRow describes a moment. Rare calls have large weights, so that faults strike there, too.
type MomentRow struct {
	Name   string
	weight uint32
	Words  string
}

func momentWords(what string) func(*sim.Vocabulary, sim.Disturbance) string {
	return func(_ *sim.Vocabulary, d sim.Disturbance) string {
		s := d.Key.Subject()
		return fmt.Sprintf("%s %s %s, and is back after %s", stage.NameOf(s.A), what, MomentRows()[Moment(s.Kind)%Moments].Words, lengthOf(d))
	}
}

func momentNames() (names []string) {
	for _, row := range MomentRows() {
		names = append(names, row.Name)
	}
	return names
}

func momentWeights() (weights []uint32) {
	for _, row := range MomentRows() {
		weights = append(weights, row.weight)
	}
	return weights
}
