package nemesis

// A stored case must keep its run when the search or the simulated machine changes. Lines such as "triggers = yes" say which
// of the early changes a case has. Their list is closed: a later change of the search raises NewestVersion.

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/engine/native"
	"raftsim/internal/run/seedflags"
	"raftsim/sim"
)

// NewestVersion is the version of the search that new cases have. A case without the line "search" has version 1.
const NewestVersion = 3

// Way has the lines that decide what a seed chooses.
type Way struct {
	Version  int64 // of the search
	Triggers bool  // rare events trigger operations, operations trigger faults, and a run ends when its verdict is clear
	Wide     bool  // most operations, with like weights, and at most fewServers
	Sweep    bool  // the profile is sweep
	Formed   bool  // faults begin when the cluster has formed, and the run ends a timeout after its last response
}

// Switches has all such lines of a run.
type Switches struct {
	Way
	Waits       bool          // with a noisy base, run.window counts from the time at which the cluster has formed
	Waited      time.Duration // how long the window of a recorded run has waited for that
	Early       bool          // the faults begin at the start
	Places      bool          // the servers report their places
	ByFile      bool          // each kind of file at a call of the disk is a place of its own
	Inspections bool          // a further client compares the states of the servers
	LaterPOSIX  bool          // each disk gets the model posix once its server has started
	DrawnClock  bool          // the wall clocks begin at a random nanosecond
	Control     bool          // all disks go back at the end of the window, for the self-check

	fates                *sim.Fates
	kernelFiles, newBoot *bool // nil until a process needs it
}

// WayIn returns the way that the lines of a case select. The noise needs it before the fates can be asked.
func WayIn(lines []sim.Disturbance) Way {
	has := func(p sim.Purpose) bool { return slices.Contains(lines, switchLine(p)) }
	return Way{
		Version:  max(valueIn(lines, purposeSearch).N, 1),
		Triggers: has(purposeTriggers), Wide: has(purposeWide), Sweep: has(purposeSweep), Formed: has(purposeFormed),
	}
}

// lines is the inverse of WayIn.
func (w Way) lines() (all []sim.Disturbance) {
	add := func(p sim.Purpose, wanted bool) {
		if wanted {
			all = append(all, switchLine(p))
		}
	}
	add(purposeTriggers, w.Triggers)
	add(purposeFormed, w.Formed)
	add(purposeWide, w.Wide)
	add(purposeSweep, w.Sweep)
	if w.Version > 1 {
		all = append(all, sim.Disturbance{Key: keyOf(purposeSearch), Value: sim.Value{N: w.Version}})
	}
	return all
}

// ReadSwitches asks the fates about the switches, which puts them into a recorded case. Call it once, before the first event.
func (n *Nemesis) ReadSwitches() Switches {
	s := Switches{Way: n.draw.Way, Waited: n.waited, fates: n.fates}
	for _, line := range s.lines() {
		s.ask(line.Key.Purpose())
	}
	if s.Waited > 0 {
		s.ask(seedflags.PurposeWindowWaited)
	}
	s.Waits = s.ask(seedflags.PurposeWindowWaits)
	s.Early = s.ask(purposeEarly)
	s.Inspections = n.file.Inspector() != nil && s.ask(purposeInspections)
	s.LaterPOSIX = n.file.LaterPOSIX && s.ask(purposeLaterPOSIX)
	s.DrawnClock = s.ask(purposeDrawnClock)
	s.ByFile = s.Sweep && s.Version >= 2 && !native.IsRuntime1(n.config.Runtime)
	n.crashPoints.byFile = s.ByFile
	s.Control = s.ask(purposeControl)

	// Reports of places are a third of the switches between processes, so a seed without stalls turns them off. They take
	// virtual time, so its recorded case does that too.
	isStall := func(d sim.Disturbance) bool { return d.Key.Purpose() == PurposeGoroutine }
	s.Places = !s.ask(purposeNoPlaces) || slices.ContainsFunc(n.config.Overrides, isStall)
	return s
}

// The noise turns the next three on. A run asks at the first need, so that a recorded case has only those that matter.

// KernelFiles reports whether the machines have routes, and all files of /proc and /sys.
func (s *Switches) KernelFiles() bool { return s.askOnce(&s.kernelFiles, purposeKernelFiles) }

// NewBoot reports whether a power loss changes boot_id and the uptime.
func (s *Switches) NewBoot() bool { return s.askOnce(&s.newBoot, purposeNewBoot) }

// NewID reports whether a process that starts again has a new id. Call it once for each life.
func (s *Switches) NewID(machine sim.ProcID, life uint64, now sim.Time) bool {
	return !s.fates.Ask(sim.MakeKey(purposeNewID, sim.Subject{A: machine, Epoch: life}), now, 0).Calm()
}

func (s *Switches) askOnce(answer **bool, p sim.Purpose) bool {
	if *answer == nil {
		*answer = new(s.ask(p))
	}
	return **answer
}

func (s *Switches) ask(p sim.Purpose) bool { return !s.fates.Ask(keyOf(p), 0, 0).Calm() }

func keyOf(p sim.Purpose) sim.Key { return sim.MakeKey(p, sim.Subject{}) }

func switchLine(p sim.Purpose) sim.Disturbance {
	return sim.Disturbance{Key: keyOf(p), Value: sim.Value{N: 1}}
}

// valueIn returns the value of a line without a subject, or calm.
func valueIn(lines []sim.Disturbance, p sim.Purpose) sim.Value {
	at := slices.IndexFunc(lines, func(d sim.Disturbance) bool { return d.Key == keyOf(p) })
	if at < 0 {
		return sim.Value{}
	}
	return lines[at].Value
}

// checkVersion returns an error if a line names a version of the search that this program lacks.
func checkVersion(d sim.Disturbance) error {
	if d.Key.Purpose() == purposeSearch && (d.Value.N < 0 || d.Value.N > NewestVersion) {
		return fmt.Errorf("the version of the search must be 1 to %d; a higher one needs a newer simrun", NewestVersion)
	}
	return nil
}

func switchSpecs() []sim.Spec {
	flag := func(p sim.Purpose, name string, class sim.Class, words string) sim.Spec {
		return sim.Spec{
			Purpose: p, Name: name, Class: class, Value: sim.FlagFormat{}, Doc: words,
			Words: func(*sim.Vocabulary, sim.Disturbance) string { return words },
		}
	}
	all := []sim.Spec{
		flag(purposeKernelFiles, "kernel-files", sim.ClassTiming, "the machines have routes, /proc and /sys"),
		flag(purposeNewBoot, "new-boot", sim.ClassTiming, "a power loss changes boot_id and the uptime"),
		flag(purposeInspections, "inspections", sim.ClassSetting, "the client c31 compares the states of the servers"),
		flag(purposeTriggers, "triggers", sim.ClassTiming, "the seed chooses operations at rare events"),
		flag(purposeWide, "wide", sim.ClassTiming, "the seed chooses most operations"),
		flag(purposeSweep, "sweep", sim.ClassTiming, "the seed aims at disk calls"),
		flag(purposeLaterPOSIX, "later-posix", sim.ClassSetting, "the disks have the model posix after the start"),
		flag(purposeNoPlaces, "no-places", sim.ClassTiming, "the servers do not report their places"),
		flag(purposeFormed, "formed", sim.ClassTiming, "the faults wait until the cluster has formed"),
		flag(seedflags.PurposeWindowWaits, "window-waits", sim.ClassTiming, "the window begins when the cluster has formed"),
		flag(purposeControl, "control", sim.ClassSetting, "all disks go back to an earlier moment"),
		flag(purposeEarly, "early", sim.ClassSetting, "faults can be injected before the cluster serves"),
		flag(purposeDrawnClock, "drawn-clock", sim.ClassTiming, "the wall clocks begin at a random nanosecond"),
		{
			Purpose: purposeNewID, Name: "new-id", Class: sim.ClassTiming, Fields: ofLife, Value: sim.FlagFormat{},
			Doc: "a process that starts again has a new id", Words: lifeWords("has a new process id"),
		}, {
			Purpose: seedflags.PurposeWindowWaited, Name: "window-waited", Class: sim.ClassTiming, Value: sim.SpanFormat{NoTime: true},
			Doc:   "the window has waited so long for the cluster, and ends that much after run.window",
			Words: func(_ *sim.Vocabulary, d sim.Disturbance) string { return "the window begins after " + lengthOf(d) },
		}, {
			Purpose: purposeSearch, Name: "search", Class: sim.ClassTiming, Value: sim.CountFormat{},
			Doc: "the version of the search with which the seed chooses",
			Words: func(_ *sim.Vocabulary, d sim.Disturbance) string {
				return fmt.Sprint("the search has version ", d.Value.N)
			},
		},
	}
	for i := range all {
		all[i].Unlisted = true
	}
	return all
}
