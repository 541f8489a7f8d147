package world

import (
	"fmt"
	"strings"

	"raftsim/raft/server"
	"raftsim/raft/statemachine"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// A cluster is never upgraded at once. So a server may restart with other options than before, and
// with another version of the state machine, while the others run on. A later restart may take that
// back. Options that all servers must share, such as the election timeout and the lifetime of
// sessions, stay as they are.

const (
	// PurposeOptions is the purpose of the options that a server changes at a restart.
	PurposeOptions sim.Purpose = 97
	// PurposeVersion is the purpose of the version of the state machine at a restart.
	PurposeVersion sim.Purpose = 98
)

// changeable returns the options that a server can change, by bit of a value.
func changeable() []string {
	return []string{"pre-vote", "pipeline", "parallel-append", "segments", "snapshots"}
}

const (
	changePreVote = 1 << iota
	changePipeline
	changeParallelAppend
	changeSegments
	changeSnapshots
	changesEnd
)

// restartSpecs declares the purposes that a run with this application has.
func restartSpecs(app workload.Application) []sim.Spec {
	const fields = sim.FieldA | sim.FieldEpoch
	specs := []sim.Spec{{
		Purpose: PurposeOptions, Name: "options", Fields: fields, Value: changesFormat{}, Fault: true,
		Doc: "a server has other options than before from this start on, until the next one",
	}}
	if versions(app) > 1 {
		specs = append(specs, sim.Spec{
			Purpose: PurposeVersion, Name: "version", Fields: fields, Value: sim.CountFormat{}, Fault: true,
			Doc: "a server runs this version of the state machine from this start on, until the next one; calm is version 1",
		})
	}
	return specs
}

// versions returns the number of versions of the state machine.
func versions(app workload.Application) int {
	if v, ok := app.(workload.Versioned); ok {
		return v.Versions()
	}
	return 1
}

// changeOptions applies the changes of this start of the process.
func (n *node) changeOptions(sc *server.Config) {
	w := n.world
	n.starts++
	if n.starts == 1 || !w.stage.Fates.Active(PurposeOptions) {
		return
	}
	changes := w.stage.Fates.Ask(sim.MakeKey(PurposeOptions, sim.Subject{A: n.Proc, Epoch: n.starts}), w.stage.Kernel.Now(), 0).N
	r := &sc.Raft
	if changes&changePreVote != 0 && !r.DisableCheckQuorum { // at least one of the two must be on
		r.DisablePreVote = !r.DisablePreVote
		n.watch.PreVoteVaries()
	}
	if changes&changePipeline != 0 {
		// Without a pipeline, small messages would take too long.
		r.DisablePipeline, r.MaxEntriesPerMessage, r.MaxBytesPerMessage, r.MaxInflightBytes = !r.DisablePipeline, 64, 1<<20, 16<<20
	}
	if changes&changeParallelAppend != 0 {
		r.DisableParallelAppend = !r.DisableParallelAppend
	}
	if changes&changeSegments != 0 {
		sc.SegmentBytes = 300 + 4096 - min(sc.SegmentBytes, 4096)
	}
	if changes&changeSnapshots != 0 {
		sc.SnapshotEntries, r.RetainEntries, r.MaxChunkBytes = 2*sc.SnapshotEntries+20, 20-min(r.RetainEntries, 20), 300
	}
}

// newMachineOf makes the state machine of this start of the process.
func (n *node) newMachineOf(app workload.Application) statemachine.StateMachine {
	w := n.world
	if n.starts > 1 && w.stage.Fates.Active(PurposeVersion) {
		key := sim.MakeKey(PurposeVersion, sim.Subject{A: n.Proc, Epoch: n.starts})
		if v := w.stage.Fates.Ask(key, w.stage.Kernel.Now(), 0); !v.Calm() {
			return app.(workload.Versioned).NewMachineOf(int(v.N))
		}
	}
	return app.NewMachine()
}

// restartNoise returns how often servers restart with other options or versions.
func (c *Config) restartNoise(p sim.Purpose) sim.Noise {
	if p == PurposeOptions {
		return sim.Noise{Chance: c.ChangeOptions, Draw: func(w *sim.Words) sim.Value { return sim.Value{N: 1 + int64(w.Below(changesEnd-1))} }}
	}
	if most := uint64(versions(c.Application)); most > 1 {
		return sim.Noise{Chance: sim.Ratio{Num: 1, Den: 2}, Draw: func(w *sim.Words) sim.Value { return sim.Value{N: 2 + int64(w.Below(most-1))} }}
	}
	return sim.Noise{}
}

// changesFormat is a list of options: "pre-vote,segments".
type changesFormat struct{}

// Form implements sim.ValueFormat.
func (changesFormat) Form() string {
	return "the options that change, like pre-vote,segments: among " + strings.Join(changeable(), ", ")
}

// Append implements sim.ValueFormat.
func (changesFormat) Append(dst []byte, v sim.Value) []byte {
	if v.Calm() {
		return append(dst, "calm"...)
	}
	var words []string
	for i, word := range changeable() {
		if v.N>>i&1 == 1 {
			words = append(words, word)
		}
	}
	return append(dst, strings.Join(words, ",")...)
}

// Parse implements sim.ValueFormat.
func (f changesFormat) Parse(s string) (v sim.Value, err error) {
	if s == "calm" {
		return v, nil
	}
	for _, word := range strings.Split(s, ",") {
		bit := int64(0)
		for i, name := range changeable() {
			if name == word {
				bit = 1 << i
			}
		}
		if bit == 0 || v.N&bit != 0 {
			return sim.Value{}, fmt.Errorf("value %q: must be %s, or calm", s, f.Form())
		}
		v.N |= bit
	}
	return v, nil
}
