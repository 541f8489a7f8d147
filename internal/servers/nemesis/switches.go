package nemesis

// Lines such as "wide = yes" record choices of a seed about its whole run.

import (
	"slices"
	"time"

	"raftsim/internal/past/versions"
	"raftsim/internal/run/seedflags"
	"raftsim/sim"
)

// Way decides what a seed chooses.
type Way struct {
	Formed bool // faults begin when the cluster has formed, and the run ends a timeout after its last response
	Wide   bool // most operations, with like weights, and at most fewServers
	Sweep  bool // the profile is sweep, and each kind of file at a call of the disk is a place of its own
	// LargeData is the bytes of the large values among the bulk writes. Above 0, the profile is large-data.
	LargeData int
}

// Switches has all such lines of a run.
type Switches struct {
	Way
	Waits         bool          // with a noisy base, run.window counts from the time at which the cluster has formed
	Waited        time.Duration // how long the window of a recorded run has waited for that
	Early         bool          // the faults begin at the start
	Places        bool          // the servers report their places
	Inspections   bool          // a further client compares the states of the servers
	ReadsAtOnce   bool          // the final reads do not wait for these states
	UnlimitedBulk bool          // the work of bulk writes has no limit
	LaterPOSIX    bool          // each disk gets the model posix once its server has started
	OlderFirst    bool          // see purposeOlderFirst
	Control       bool          // all disks go back at the end of the window, for the self-check
	SendBuffer    int           // see sockets.Config

	fates    *sim.Fates
	frequent *bool // nil until a process needs it
}

// HadFrequentSnapshots reports whether a library has asked for that line, and found it.
func (s *Switches) HadFrequentSnapshots() bool { return s.frequent != nil && *s.frequent }

// WayIn returns the way of a case. The noise needs it before the fates can be asked.
func WayIn(lines []sim.Disturbance) Way {
	has := func(p sim.Purpose) bool { return slices.Contains(lines, switchLine(p)) }
	return Way{Formed: has(purposeFormed), Wide: has(purposeWide), Sweep: has(seedflags.PurposeSweep), LargeData: int(valueIn(lines, purposeLargeData).N)}
}

// lines returns the lines that each new case with this way has.
func (w Way) lines() (all []sim.Disturbance) {
	if w.Wide {
		all = append(all, switchLine(purposeWide))
	}
	if w.Sweep {
		all = append(all, switchLine(seedflags.PurposeSweep))
	}
	if w.LargeData > 0 {
		all = append(all, sim.Disturbance{Key: keyOf(purposeLargeData), Value: sim.Value{N: int64(w.LargeData)}})
	}
	return append(all, switchLine(purposeFormed), switchLine(seedflags.PurposeWindowWaits))
}

// ReadSwitches asks the fates about the switches, which puts them into a recorded case. Call it once, before the first event.
func (n *Nemesis) ReadSwitches() Switches {
	s := Switches{Way: n.draw.Way, Waited: n.waited, fates: n.fates}
	for _, p := range [...]sim.Purpose{
		purposeFormed, purposeWide, seedflags.PurposeSweep, seedflags.PurposeWindowWaited, purposeKeyWrites, purposeKeyBytes, purposeKeyJump,
		purposeLargeData,
	} {
		if n.isListed(keyOf(p)) {
			s.ask(p)
		}
	}
	s.Waits = s.ask(seedflags.PurposeWindowWaits)
	s.Early = s.ask(purposeEarly)
	s.Inspections = n.file.Inspector() != nil && s.ask(seedflags.PurposeInspections)
	s.LaterPOSIX = n.file.LaterPOSIX && s.ask(purposeLaterPOSIX)
	isSet := func(p sim.Purpose) bool { return n.isListed(keyOf(p)) && s.ask(p) }
	s.OlderFirst = isSet(purposeOlderFirst)
	s.ReadsAtOnce = isSet(seedflags.PurposeReadAtOnce)
	s.UnlimitedBulk = isSet(seedflags.PurposeUnlimitedBulk)
	s.Control = s.ask(purposeControl)
	s.SendBuffer = int(n.ask(keyOf(PurposeSendBuffer)).N)

	// Reports of places are a third of the switches between processes, so a seed without stalls turns them off. They take
	// virtual time, so its recorded case does that too.
	isStall := func(d sim.Disturbance) bool { return d.Key.Purpose() == PurposeGoroutine }
	s.Places = !s.ask(purposeNoPlaces) || slices.ContainsFunc(n.config.Overrides, isStall)
	return s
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

func switchSpecs() []sim.Spec {
	flag := func(p sim.Purpose, name string, class sim.Class, words string) sim.Spec {
		return sim.Spec{
			Purpose: p, Name: name, Class: class, Value: sim.FlagFormat{}, Doc: words,
			Words: func(*sim.Vocabulary, sim.Disturbance) string { return words },
		}
	}
	all := []sim.Spec{
		flag(seedflags.PurposeInspections, "inspections", sim.ClassSetting, "the client c31 compares the states of the servers"),
		flag(seedflags.PurposeReadAtOnce, "read-at-once", sim.ClassSetting, "the final reads do not wait until the replicas have caught up"),
		flag(seedflags.PurposeUnlimitedBulk, "unlimited-bulk", sim.ClassSetting, "the work of the bulk writes has no limit"),
		flag(purposeWide, "wide", sim.ClassTiming, "the seed chooses most operations"),
		flag(seedflags.PurposeSweep, "sweep", sim.ClassTiming, "the seed aims at disk calls"),
		flag(purposeLaterPOSIX, "later-posix", sim.ClassSetting, "the disks have the model posix after the start"),
		flag(purposeFrequent, "frequent-snapshots", sim.ClassSetting, "raftsim changes the Raft library, so that snapshots are frequent"),
		flag(purposeOlderFirst, "older-first", sim.ClassSetting, "the servers begin with the older release"),
		flag(purposeNoPlaces, "no-places", sim.ClassTiming, "the servers do not report their places"),
		flag(purposeFormed, "formed", sim.ClassTiming, "the faults wait until the cluster has formed"),
		flag(seedflags.PurposeWindowWaits, "window-waits", sim.ClassTiming, "the window begins when the cluster has formed"),
		flag(purposeControl, "control", sim.ClassSetting, "all disks go back to an earlier moment"),
		flag(purposeEarly, "early", sim.ClassSetting, "faults can be injected before the cluster serves"),
		{
			Purpose: seedflags.PurposeWindowWaited, Name: "window-waited", Class: sim.ClassTiming, Value: sim.SpanFormat{NoTime: true},
			Doc:   "the window has waited so long for the cluster, and ends that much after run.window",
			Words: func(_ *sim.Vocabulary, d sim.Disturbance) string { return "the window begins after " + lengthOf(d) },
		},
	}
	all = append(append(all, largeDataSpec()), snapshotKeySpecs()...)
	for i := range all {
		all[i].Unlisted = true
	}
	return append(all, versions.Specs()...)
}
