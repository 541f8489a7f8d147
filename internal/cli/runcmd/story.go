package runcmd

// The story of a run marks the steps that break rules, but some checkers know these only at the end. So the command keeps the
// lines of the run, and tells them afterwards.

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"raftsim/checker"
	"raftsim/internal/cli/exit"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/explain"
	"raftsim/scenarios"
	"raftsim/sim"
)

// story has the lines of one run. A run that does not end may still add some, so there is a lock.
type story struct {
	lock  sync.Mutex
	times []sim.Time // by step, from the first one
	lines []storyLine
}

type storyLine struct {
	steps int // before it
	text  string
}

// options returns those of the run.
func (s *story) options() scenarios.RunOptions {
	return scenarios.RunOptions{CheckOnce: true, Tracer: s, Narrator: s}
}

// Step implements sim.Tracer.
func (s *story) Step(_ uint64, ev sim.Event, _ []byte, _ uint64) {
	s.lock.Lock()
	defer s.lock.Unlock()
	s.times = append(s.times, ev.At)
}

// Disturbed implements sim.DisturbanceTracer.
func (*story) Disturbed(sim.Time, []byte) {}

// State implements sim.StateTracer.
func (*story) State(sim.State, []byte) {}

// Tell implements contract.Narrator.
func (s *story) Tell(line []byte) {
	s.lock.Lock()
	defer s.lock.Unlock()
	s.lines = append(s.lines, storyLine{steps: len(s.times), text: string(line)})
}

// tell writes a story, and returns the first of runErr and the error of writing. res is nil if the run has failed.
func (a *app) tell(s *story, res *scenarios.Result, runErr error) error {
	t := a.tracer()
	t.tells, t.whole = true, a.Verbose()
	if res != nil {
		t.broken = byStep(res.Violations)
	}
	s.lock.Lock()
	defer s.lock.Unlock()
	marked := 0
	markUpTo := func(steps int) {
		for ; marked < steps; marked++ {
			t.mark(uint64(marked+1), s.times[marked])
		}
	}
	for _, line := range s.lines {
		markUpTo(line.steps)
		t.Tell([]byte(line.text))
	}
	markUpTo(len(s.times))
	return cmp.Or(runErr, exit.Unwritten(t.end()))
}

func byStep(all []checker.Violation) []checker.Violation {
	return slices.SortedStableFunc(slices.Values(all), func(a, b checker.Violation) int { return cmp.Compare(a.Step, b.Step) })
}

// replayStory tells the run of a seed file up to its violation. It returns nil if only the usual replay can give the outcome:
// the run has lost the finding, and either passes, or may have a violation that its experiments show to be known.
func (a *app) replayStory(file *scenarios.SeedFile, known *campaign.Known, hang time.Duration) (*campaign.Replayed, explain.Shown, error) {
	type told struct {
		*story
		replayed *campaign.Replayed
	}
	run, shown, err := explain.OneRun(a.Catalogue(), file, func(cat *scenarios.Catalogue, f *scenarios.SeedFile) (run told, err error) {
		run.story = new(story)
		run.replayed, err = campaign.Replay(cat, f, run.options(), hang)
		return run, err
	})
	if err != nil {
		return nil, shown, a.tell(run.story, nil, err)
	}
	r := run.replayed
	if err := a.tell(run.story, r.Result, nil); err != nil {
		return nil, shown, err
	}
	fails := r.Result.Verdict == scenarios.Violation
	isOfHang := file.Expect.Verdict == scenarios.Unstated && len(file.Recorded) > 0
	needsSearch := !fails && (file.Expect.Verdict == scenarios.Violation || isOfHang)
	mayBeKnown := fails && len(known.Entries()) > 0
	if r.Outcome != campaign.Reproduced && (needsSearch || mayBeKnown) {
		return nil, explain.Shown{}, nil
	}
	return r, shown, nil
}
