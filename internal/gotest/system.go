// Package gotest runs the unchanged tests of a Go package as a scenario, so that they get seed files, shrinking and
// campaigns. The tests are one native process without faults. Their only disturbances are delays of goroutines:
//
//	delay t2874411907 #4 ~5c1f0e2a = 3ms in kv.(*Store).Put (store.go:31)
//
// That line makes the fifth passage of a place in one test take 3 ms longer.
//
// delays.go chooses the delays, and judge.go reads the output. After an early end, agenda.go starts the program again with the
// remaining tests; only the first start is in the digest. longdelays.go adds starts for Raft's rules.
// classes.go sorts the failures by experiment. Calls about places, races
// and locks take no virtual time and stay out of the digest, so a record can have more passages than a plain run.
package gotest

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/reported"
	"raftsim/internal/engine/build"
	"raftsim/internal/engine/native"
	"raftsim/internal/report/status"
	"raftsim/internal/run/counters"
	"raftsim/internal/run/origin"
	"raftsim/internal/run/seedflags"
	"raftsim/internal/run/stage"
	"raftsim/internal/run/variables"
	"raftsim/scenarios"
	"raftsim/sim"
)

// Package is a package with tests: its import path, its folder, and the folder of its module.
type Package struct{ Name, Path, Root string }

// System is the tests of a package. It implements scenarios.Protocol.
type System struct {
	Package Package
	Flags   Flags
	// Verbose gives each result the output of its run.
	Verbose bool
	// TellsDelays gives a story a line for each delay and yield.
	TellsDelays bool
	// Stop makes a run wait for a debugger. It may be nil.
	Stop *native.Stop
	// Halt stops each run, whichever caller has begun it. It may be nil.
	Halt sim.Stopper
	// Progress is called during a long build. It may be nil.
	Progress func(build.Progress)
	// Status shows the tests of each run. It may be nil.
	Status *status.Board
	// Module is shared by the systems of one command. It may be nil.
	Module *Module
	// Group is shared by the systems of one Go module. It may be nil.
	Group *build.Group
	// Bundled makes Compile read a bundle, and not the source. It may be nil.
	Bundled *Bundled

	hash        atomic.Value // a string, after Compile; runs of other packages may ask for it before
	mask        *variables.Mask
	hasTestMain bool
	testCode    func() testCode
	origin      origin.Origin
	binary      *native.Binary
	module      moduleCopy
	programs    []native.Program
	ended       *sync.Map // has "TestA TestB" if a run has shown that TestA ends before TestB
	hangs       *sync.Map // by identity: the first hangLog
}

// Compile builds the tests, and reads the files of their module. It writes what limits them to notes.
func (s *System) Compile(ctx context.Context, notes io.Writer) (err error) {
	if s.Bundled != nil {
		return s.unpack(notes)
	}
	source := s.sourceIn(s.Package.Path)
	source.Test, source.Debug = true, s.Stop != nil
	source.Group = s.Group
	source.Unoptimized = s.Stop.WantsVariables()
	if s.binary, err = buildAndOpen(ctx, source); err != nil {
		return s.Flags.Mask().Error(err)
	}
	shared := cmp.Or(s.Module, new(Module))
	if ignored := shared.ignoredFlags(ctx); ignored != "" {
		fmt.Fprintf(notes, "note  %s  %s\n", s.Package.Name, ignored)
	}
	s.module, err = copyModule(s.Package, shared)
	s.noteLimits(notes)
	s.compilePrograms(ctx)
	s.finishCompile()
	return err
}

func (s *System) finishCompile() {
	s.mask = s.Flags.Mask()
	s.hasTestMain = s.module.hasTestMain()
	s.testCode = sync.OnceValue(s.findTestCode)
	s.readOrigin()
	s.ended, s.hangs = new(sync.Map), new(sync.Map)
	s.hash.Store(s.buildHash())
}

// noteLimits names the files that tests cannot read.
func (s *System) noteLimits(notes io.Writer) {
	if len(s.module.leftOut) > 0 {
		fmt.Fprintf(notes, "note  %s  tests can read %d MiB of their module; files beyond that: %d, such as %s\n",
			s.Package.Name, ModuleRoom>>20, len(s.module.leftOut), s.module.leftOut[0])
	}
	if len(s.module.lostLinks) > 0 {
		fmt.Fprintf(notes, "note  %s  tests cannot follow links to a folder above the link, or to one with more than %d files; such links: %d, such as %s\n",
			s.Package.Name, mostLinked, len(s.module.lostLinks), s.module.lostLinks[0])
	}
}

// Scenario returns the scenario of the tests. Its name is the import path, with two dashes for a slash.
func (s *System) Scenario() scenarios.Scenario {
	name := strings.NewReplacer("/", "--", "~", "-", "+", "-").Replace(s.Package.Name)
	return scenarios.Scenario{Name: name, Doc: "the tests of " + s.Package.Name, Protocol: s, Make: makeCase}
}

func makeCase(seed uint64) *scenarios.Case {
	o := scenarios.Defaults()
	o.Run.Behaviour, o.Run.Runtime, o.Run.Revision = seedflags.NewestBehaviour, seedflags.LastRuntime, seedflags.LastRevision
	clock := sim.Disturbance{Key: keyOfClock(), Value: sim.Value{For: int64(usualClockSpan)}}
	return &scenarios.Case{Options: o, Base: scenarios.Base{Noisy: true, Seed: seed}, Overrides: []sim.Disturbance{clock}}
}

// Name implements scenarios.Protocol.
func (*System) Name() string { return seedflags.GoTest }

// ImportPath names the package in a summary.
func (s *System) ImportPath() string { return s.Package.Name }

// Take implements scenarios.Protocol.
func (*System) Take(o *scenarios.Options) {
	o.Run.EarlyEnd = false
	o.Workload.Application, o.Run.MaxSteps, o.Run.Runtime, o.Run.Revision, o.Run.Behaviour = "", 0, 0, 0, 0
}

// NewVocabulary implements scenarios.Protocol.
func (*System) NewVocabulary(extra ...sim.Spec) (*sim.Vocabulary, error) {
	machine := native.AloneSpecs()
	for i := range machine { // they never strike, so reports shall not miss them among the faults
		machine[i].Fault, machine[i].Class = false, sim.ClassTiming
	}
	return sim.NewVocabulary(append(stage.ProcNames(), reported.ProcName()), slices.Concat(machine, specs(), extra)...)
}

// CheckDisturbance implements scenarios.Protocol.
func (*System) CheckDisturbance(v *sim.Vocabulary, d sim.Disturbance, o *scenarios.Options) error {
	switch p := d.Key.Purpose(); {
	case !slices.ContainsFunc(specs(), func(own sim.Spec) bool { return own.Purpose == p }):
		return fmt.Errorf("tests have no line %s: they have delay, only-test, without-tests, schedule, processors and clock-within", v.Spec(p).Name)
	case p == purposeProcessors && (d.Value.N < 0 || d.Value.N > mostCPU):
		return fmt.Errorf("tests can have at most %d processors", mostCPU)
	case p == purposeClock && time.Duration(d.Value.For) > longestClockSpan:
		return fmt.Errorf("clock-within must be at most %v", longestClockSpan)
	case p == purposeDelay && time.Duration(d.Value.For) > LongestDelay:
		return fmt.Errorf("a delay must be at most %v", LongestDelay)
	}
	return nil
}

// Counters implements scenarios.Protocol.
func (*System) Counters() []counters.OwnCount { return Counts{}.own() }

// NewWorld implements scenarios.Protocol.
func (s *System) NewWorld() scenarios.World { return &world{system: s} }

// Describe implements scenarios.Describer.
func (s *System) Describe() scenarios.Description {
	const findingsOfARule = 32 // each message is one
	d := scenarios.Description{Flags: s.Flags.remembered(s.Package.Name), FindingsOfARule: findingsOfARule, Rules: []checker.Rule{
		{Property: checker.Test, Name: ruleFailed, Doc: "Each test passes; one has failed."},
		{Property: checker.Test, Name: rulePanicked, Doc: "No test panics; one did."},
		{Property: checker.Test, Name: ruleExited, Doc: "The program of the tests ends only after the last one, with the exit code 0; it did not."},
		{Property: checker.Test, Name: ruleStuck, Doc: "The tests end within their limits of virtual time, of CPU time without a pause, and of memory; they did not."},
		{Property: checker.Test, Name: ruleDeadlock, Doc: "Goroutines do not wait for each other's locks for ever; some did."},
		{Property: checker.Test, Name: ruleLeak, Doc: "With --leaks, each goroutine that the tests leave can go on; one cannot."},
		{Property: checker.Test, Name: ruleRace, Doc: "With -race, no two goroutines use a variable without an order, unless both only read; two did."},
	}}
	if s.ReportsStates() {
		d.Rules, d.EndsEarly = reported.WithRules(d.Rules), true
	}
	d.Build, d.Lacks = s.build(), s.lacks
	d.Traits = scenarios.Traits{RunsTests: true, ExplainsHangs: true}
	d.Traits.ReadsEnvironment = len(s.Flags.Variables()) > 0
	d.Delays = &scenarios.Delays{Seed: keyOfSeed(), Longest: s.Flags.MaxDelay, Narrow: s.onlyTestOf, IsLater: isLong}
	return d
}

// build is "" before Compile.
func (s *System) build() string {
	if s.hash.Load() == nil {
		return ""
	}
	return fmt.Sprintf("%s+%08x", s.Programs(), hashOf(s.Flags.withValues().remembered(s.Package.Name)))
}

// Programs returns a hash of the tests and their programs, for a store.
func (s *System) Programs() string { return s.hash.Load().(string)[:16] }

// Configuration returns a hash of the flags and of the files that the tests can read, for a store.
func (s *System) Configuration() string {
	flags := append(s.Flags.withValues().remembered(s.Package.Name), s.Flags.MaySkip...)
	return fmt.Sprintf("%08x%016x", hashOf(flags), s.module.hash)
}

// Permits reports for a store whether seeds draw a fault.
func (s *System) Permits(sim.Purpose) bool { return s.Flags.MaxDelay > 0 }

// Counts has the numbers of a run. Tests include their subtests.
type Counts struct{ Passed, Failed, Skipped, Delays uint64 }

func (c Counts) own() []counters.OwnCount {
	return []counters.OwnCount{
		{Group: "tests", Name: "tests_passed", Count: c.Passed, Doc: "tests and subtests that have passed"},
		{Group: "tests", Name: "tests_failed", Count: c.Failed, Doc: "tests and subtests that have failed"},
		{Group: "tests", Name: "tests_skipped", Count: c.Skipped, Doc: "tests and subtests that were skipped"},
		{Group: "tests", Name: "delays", Count: c.Delays, Doc: "times that a goroutine was delayed"},
	}
}

// CountsOf reads the own counters of a result, or of several.
func CountsOf(own []counters.OwnCount) Counts {
	if len(own) == 0 { // no run has ended
		return Counts{}
	}
	return Counts{Passed: own[0].Count, Failed: own[1].Count, Skipped: own[2].Count, Delays: own[3].Count}
}
