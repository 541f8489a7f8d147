package hosted

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"time"

	"raftsim/internal/run/disk"
	"raftsim/internal/run/stage"
	"raftsim/scenarios/hosted/wasi"
	"raftsim/sim"
)

// Alone is a run of one process without clients and faults, such as the tests of a package.
type Alone struct {
	Seed      uint64   // decides the turns of goroutines, and all random numbers
	Arguments []string // after the name of the program
	// Directory is the working directory. The process can read the files below Root, which contains
	// it, and no others. What it writes there stays in the simulator.
	Root, Directory string
	Limit           time.Duration // of virtual time; 0 for one hour
	Output          io.Writer
	stalls          bool  // goroutines stand still for some milliseconds at random places
	rounds          int64 // in the place of aloneRounds, if not 0
}

// aloneRounds is how many rounds of loops a process alone may make without waiting: minutes of CPU time,
// because tests may calculate.
const aloneRounds = 1 << 36

// ErrStuck is the error of a run that reaches its limit, or in which nothing can happen any more.
var ErrStuck = errors.New("the program waits for something that never happens")

// RunAlone runs the program, and returns its exit code and how much virtual time has passed.
func (p *Program) RunAlone(a Alone) (code uint32, took time.Duration, err error) {
	w := &World{program: p, alone: &a}
	if w.runtime, err = p.code.NewRuntime(); err != nil {
		return 0, 0, err
	}
	w.runtime.Rounds, w.runtime.Stalls = cmp.Or(a.rounds, aloneRounds), a.stalls
	v, err := newVocabulary()
	if err != nil {
		return 0, 0, err
	}
	w.config.Servers = 1
	w.setup = stage.Setup{Noisy: true, Seed: a.Seed, Noise: schedules, Bounds: sim.Bounds{Steps: 1 << 62, InstantSteps: 1 << 40}}
	w.setup.Network.Delay = time.Millisecond
	if err := w.stage.Reset(v, w, w.setup); err != nil {
		return 0, 0, err
	}
	w.Links = stage.LinksOf(&w.stage)
	w.judge.reset(w)
	w.config.Disk = disk.Options{SyncLatency: time.Millisecond}
	w.addProcesses()
	w.stage.Hazards.Reset(&w.stage.Fates)
	defer w.stop()
	n := w.nodes[0]
	n.start()
	n.run()
	a.Limit = cmp.Or(a.Limit, time.Hour)
	if w.exit == nil {
		if err := w.stage.RunUntil(sim.Time(a.Limit)); err != nil {
			return 0, 0, err
		}
	}
	took = time.Duration(w.stage.Kernel.Now())
	exit, ended := w.exit.(wasi.Exited)
	switch {
	case ended:
		return uint32(exit), took, nil
	case w.exit != nil:
		return 0, took, fmt.Errorf("hosted: %w", w.exit)
	}
	return 0, took, ErrStuck
}

// schedules draws the turns of goroutines, and nothing else.
func schedules(p sim.Purpose) sim.Noise {
	if p != PurposeSchedule {
		return sim.Noise{}
	}
	return sim.Noise{Chance: sim.Ratio{Num: 1, Den: 1}, Draw: func(w *sim.Words) sim.Value { return sim.Value{N: w.Between(1, 1<<40)} }}
}
