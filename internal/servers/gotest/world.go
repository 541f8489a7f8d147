package gotest

import (
	"bytes"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/kind"
	"raftsim/internal/servers/native"
	"raftsim/scenarios"
	"raftsim/scenarios/stage"
	runs "raftsim/scenarios/world"
	"raftsim/sim"
)

// machine is the process of the stage that runs the tests.
const machine sim.ProcID = 1

const (
	// patience is how long a test may calculate without a system call.
	patience = time.Minute
	// parallel is the number of tests with t.Parallel that run at once. The default would be the one processor.
	parallel = "-test.parallel=8"
)

// world runs cases, one at a time. It implements scenarios.World.
type world struct {
	system *System
	kept   *Kept // nil unless the run is that of System.Keep
	stage  stage.Run
	config runs.Config
	output *judge
	seed   uint64 // of the random numbers of the tests
}

// Run implements scenarios.World.
func (w *world) Run(v *sim.Vocabulary, c runs.Config) (*runs.Outcome, error) {
	w.config = c
	w.output = &judge{world: w, failed: map[string]bool{}}
	w.output.Take = w.output.take
	delays := newScheduler(w)
	setup := c.Setup(delays.noise)
	setup.Window = w.system.Flags.Limit()
	if setup.Bounds.Steps == scenarios.Defaults().Run.MaxSteps { // only a search for a smaller case limits them
		setup.Bounds.Steps = 0
	}
	if err := native.ResetAlone(&w.stage, v, setup); err != nil {
		return nil, err
	}
	if w.stage.Events != nil {
		w.stage.Events.Words = delays.wordsOf
	}
	w.seed = uint64(w.stage.Fates.Ask(keyOfSeed(), 0, 0).N)
	alone, binary := w.program()
	alone.Scheduler = delays
	var whole bytes.Buffer
	if w.system.Verbose {
		alone.Output = io.MultiWriter(alone.Output, &whole)
	}
	exit, err := alone.RunOn(&w.stage, binary)
	if err == nil && w.stage.Unfinished == nil && !w.hasFound(c.Until) {
		err = w.output.end(exit)
	}
	if err != nil {
		return nil, err
	}
	k, counts := &w.stage.Kernel, w.output.counts
	o := &runs.Outcome{Digest: k.Digest().Sum(), Steps: k.Steps(), End: k.Now(), Unfinished: w.stage.Unfinished, InOrder: true, Output: whole.Bytes()}
	if exit != (native.Exit{}) { // go test asks only for that
		o.Violations = slices.Clone(w.stage.Findings.All())
	}
	if counts.Delays = delays.count; w.output.none || counts.Passed+counts.Failed == 0 && o.Violations == nil {
		counts.Passed, o.CutOff = 0, "no test ran"
	}
	o.Own = counts.own()
	o.Fates, o.Recorded, o.Hits = w.stage.Disturbances(&setup)
	return o, nil
}

// hasFound reports whether the run has a violation with this signature or identity.
func (w *world) hasFound(name string) bool {
	return slices.ContainsFunc(w.stage.Findings.All(), func(v checker.Violation) bool { return v.Signature() == name || v.HasIdentity(name) })
}

// program returns the process of a run.
func (w *world) program() (native.Alone, *native.Binary) {
	s, flags := w.system, w.system.Flags
	if only := w.stage.Fates.Ask(sim.MakeKey(purposeOnly, sim.Subject{}), 0, 0); !only.Calm() {
		flags.Run = "^" + regexp.QuoteMeta(only.Text) + "$"
	}
	alone := native.Alone{
		Seed: w.seed, Args: slices.Concat(flags.Arguments(), []string{"-test.v=test2json", "-test.paniconexit0", parallel}, flags.Args),
		Env: flags.Env, Dir: s.module.tested, Files: s.module.files, Limit: flags.Limit(), Patience: patience, Output: w.output,
		Programs: s.programs,
	}
	if w.kept != nil {
		alone.Ended = w.kept.copyFiles
	}
	if s.Stop == nil || s.Stop.taken.Swap(true) {
		return alone, s.binary
	}
	alone.Debug = func(pid int) bool {
		now := time.Duration(w.stage.Kernel.Now())
		if now >= s.Stop.At {
			s.Stop.reached.Store(true)
			s.Stop.Wait(now, pid, s.Stop.binary)
		}
		return now >= s.Stop.At
	}
	return alone, s.Stop.binary
}

func (w *world) tell(who, text string) {
	if micros := w.stage.Kernel.Now() / 1000; w.config.Narrator != nil {
		w.config.Narrator.Tell(fmt.Appendf(nil, "%3d.%06d  %-11s %s", micros/1_000_000, micros%1_000_000, who, text))
	}
}

// logged takes a line of the output.
func (w *world) logged(text string) {
	if w.kept != nil {
		fmt.Fprintln(w.kept.log, text)
	}
	text = strings.ReplaceAll(text, "\t", "    ")
	w.tell(stage.NameOf(machine), text)
	if w.stage.Events != nil {
		w.stage.Events.Add(machine, kind.Log, text)
	}
}

// find adds a violation. excerpt is the end of the log, with the stacks.
func (w *world) find(v checker.Violation, excerpt, stacks string) {
	if w.stage.Events != nil && stacks != "" {
		w.stage.Events.Add(machine, kind.Panicked, "ends: "+v.Detail, "reason", v.Detail, "stack", stacks)
	}
	v.Step, v.At = w.stage.Kernel.Steps(), int64(w.stage.Kernel.Now())
	w.stage.Findings.Add(v)
	if w.kept != nil && w.kept.Excerpt == "" && v.Identity() == w.kept.identity {
		w.kept.Excerpt = excerpt
	}
}
