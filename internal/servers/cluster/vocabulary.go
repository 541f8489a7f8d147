package cluster

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/faults"
	"raftsim/internal/sentences"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/linux/files"
	"raftsim/internal/servers/linux/sockets"
	"raftsim/internal/servers/workload"
	"raftsim/scenarios"
	"raftsim/scenarios/stage"
	"raftsim/sim"
	"raftsim/sim/disk"
)

// The draws of a seed depend on these numbers. Package workload has those from 80 to 84.
const (
	purposeSchedule sim.Purpose = 85 + iota
	purposeSetting
	purposeGoroutine
	purposeTermAt
	purposeTerm
	purposeUpgrade
	purposeWallStep
	purposeAimed
	purposeEarly
	purposeReset
	purposeAtSend
	purposeNewID
	purposeKernelFiles
	purposeInspections
	purposeTriggers
	purposeLaterPOSIX
	purposeNoPlaces
	purposeNewBoot
	_ // purposeWaits
	_ // purposeWaited
	purposeFormed
	purposeControl
	purposeWide
	purposeSweep
	purposeDrawnClock
)

// moment is a point in the work of a server at which a fault can strike. The first ones are the calls of
// the disk, as files.Op numbers them.
type moment uint8

const (
	momentSent = moment(files.OpSynced) + 1
	moments    = momentSent + 1
)

// momentRows returns the name of each moment, how likely a fault is there, and its words.
func momentRows() [moments]momentRow {
	return [...]momentRow{
		files.OpCreate: {"create", 200, "before it creates a file"},
		files.OpWrite:  {"write", 3, "before it writes to a file"},
		files.OpResize: {"resize", 100, "before it changes the size of a file"},
		files.OpRename: {"rename", 400, "before it renames a file"},
		files.OpRemove: {"remove", 200, "before it removes a file"},
		files.OpSync:   {"sync", 10, "before it begins a sync"},
		files.OpSynced: {"synced", 10, "just after a sync is done"},
		momentSent:     {"sent", 1, "just after it has sent data"},
	}
}

// Rare calls have large weights, so that faults strike there, too.
type momentRow struct {
	name   string
	weight uint32
	words  string
}

// These are the choices of an upgrade.
const (
	upgradeForward = 0
	upgradeBack    = 1
)

// specs declares all disturbances. A case may name a fault that the system is not meant to survive.
func specs(f *clusterfile.File) []sim.Spec {
	var names []string
	for _, row := range momentRows() {
		names = append(names, row.name)
	}
	all := slices.Concat(sockets.Specs(), f.Plan.Specs(), ownSpecs(names))
	for _, s := range slices.Concat(faults.Specs(names), disk.Specs(), disk.WriteBackSpecs()) {
		if !slices.ContainsFunc(families(), func(f family) bool { return slices.Contains(f.purposes, s.Purpose) }) {
			continue
		}
		switch s.Purpose {
		case faults.PurposeCrash:
			s.Words = momentWords("is killed")
		case faults.PurposeCrashAt:
			s.Words = func(_ *sim.Vocabulary, d sim.Disturbance) string {
				return fmt.Sprintf("%s is killed, and is back after %s", stage.NameOf(d.Key.Subject().A), lengthOf(d))
			}
		case faults.PurposePower:
			s.Words = momentWords("loses power")
		case faults.PurposeDamage:
			s.Words = damageWords
		}
		s.Doc = strings.Replace(s.Doc, "crashes", "is killed", 1)
		all = append(all, s)
	}
	for i := range all {
		all[i].Label = labelOf(all[i])
	}
	if len(f.Settings) > 0 {
		all = append(all, settingSpec(f.Settings))
	}
	return all
}

func ownSpecs(momentNames []string) []sim.Spec {
	const life = sim.FieldA | sim.FieldEpoch
	return []sim.Spec{
		wallStepSpec(), drawnClockSpec(), stallSpec(), aimedSpec(), atSendSpec(), resetSpec(),
		{
			Purpose: purposeSchedule, Name: "schedule", Class: sim.ClassTiming, Fields: life, Value: sim.CountFormat{},
			Doc:   "the goroutines of a process take turns in another order, and it gets other random numbers",
			Words: lifeWords("lets its goroutines take turns in a random order"),
		}, {
			Purpose: purposeNewID, Name: "new-id", Class: sim.ClassTiming, Fields: life, Value: sim.FlagFormat{},
			Doc:   "a process that starts again has a new id, and not that of the first one, as in a container",
			Words: lifeWords("has a new process id"),
		}, {
			Purpose: purposeKernelFiles, Name: "kernel-files", Class: sim.ClassTiming, Value: sim.FlagFormat{},
			Doc:   "the machines have routes, and all files of /proc and /sys",
			Words: func(*sim.Vocabulary, sim.Disturbance) string { return "the machines have routes, /proc and /sys" },
		}, {
			Purpose: purposeNewBoot, Name: "new-boot", Class: sim.ClassTiming, Value: sim.FlagFormat{},
			Doc:   "after a power loss, a machine has a new boot_id, and its uptime begins again",
			Words: func(*sim.Vocabulary, sim.Disturbance) string { return "a power loss changes boot_id and the uptime" },
		}, {
			Purpose: purposeInspections, Name: "inspections", Class: sim.ClassSetting, Value: sim.FlagFormat{},
			Doc: "a further client, c31, asks the servers for their states, as the key inspect of cluster.toml says",
			Words: func(*sim.Vocabulary, sim.Disturbance) string {
				return "the client c31 compares the states of the servers"
			},
		}, {
			Purpose: purposeTriggers, Name: "triggers", Class: sim.ClassTiming, Value: sim.FlagFormat{},
			Doc:   "the seed of a noisy base also draws operations at triggers, and faults at requests; a run ends as soon as its verdict is clear",
			Words: func(*sim.Vocabulary, sim.Disturbance) string { return "the seed draws operations at rare events" },
		}, {
			Purpose: purposeWide, Name: "wide", Class: sim.ClassTiming, Value: sim.FlagFormat{},
			Doc:   "the seed of a noisy base draws most operations, with like weights",
			Words: func(*sim.Vocabulary, sim.Disturbance) string { return "the seed draws most operations" },
		}, {
			Purpose: purposeSweep, Name: "sweep", Class: sim.ClassTiming, Value: sim.FlagFormat{},
			Doc:   "the seed of a noisy base aims power losses at calls of the disk",
			Words: func(*sim.Vocabulary, sim.Disturbance) string { return "the seed aims at calls of the disk" },
		}, {
			Purpose: purposeLaterPOSIX, Name: "later-posix", Class: sim.ClassSetting, Value: sim.FlagFormat{},
			Doc:   "with the disk model ext4-then-posix, each server gets the model posix once it has started",
			Words: func(*sim.Vocabulary, sim.Disturbance) string { return "the disks have the model posix after the start" },
		}, {
			Purpose: purposeNoPlaces, Name: "no-places", Class: sim.ClassTiming, Value: sim.FlagFormat{},
			Doc:   "unless the case lists stalls of goroutines, the servers do not report their places, which saves CPU time",
			Words: func(*sim.Vocabulary, sim.Disturbance) string { return "the servers do not report their places" },
		}, {
			Purpose: purposeFormed, Name: "formed", Class: sim.ClassTiming, Value: sim.FlagFormat{},
			Doc:   "random and aimed faults begin when the cluster has formed, and the run ends a timeout after its last answer",
			Words: func(*sim.Vocabulary, sim.Disturbance) string { return "the faults wait until the cluster has formed" },
		}, {
			Purpose: purposeWaits, Name: "window-waits", Class: sim.ClassTiming, Value: sim.FlagFormat{},
			Doc:   "with a noisy base and the line formed, run.window counts from the time at which the cluster has formed",
			Words: func(*sim.Vocabulary, sim.Disturbance) string { return "the window begins when the cluster has formed" },
		}, {
			Purpose: purposeWaited, Name: "window-waited", Class: sim.ClassTiming, Value: sim.SpanFormat{NoTime: true},
			Doc:   "the window has waited so long for the cluster, and ends that much after run.window; a run records it",
			Words: func(_ *sim.Vocabulary, d sim.Disturbance) string { return "the window begins after " + lengthOf(d) },
		}, {
			Purpose: purposeControl, Name: "control", Class: sim.ClassSetting, Value: sim.FlagFormat{},
			Doc:   "with the line formed: at the end of the window, all disks go back to a moment just after the cluster has formed",
			Words: func(*sim.Vocabulary, sim.Disturbance) string { return "all disks go back to an earlier moment" },
		}, {
			Purpose: purposeEarly, Name: "early", Class: sim.ClassSetting, Value: sim.FlagFormat{},
			Doc:   "random faults, stalls and aimed faults begin at the start, and not when the cluster has formed",
			Words: func(*sim.Vocabulary, sim.Disturbance) string { return "faults can strike before the cluster serves" },
		}, {
			Purpose: purposeTermAt, Name: "term-at", Fault: true, Timed: true, Fields: sim.FieldA | sim.FieldOrdinal, Value: sim.SpanFormat{},
			Doc: "a server gets SIGTERM, and starts again the given time after its exit",
			Words: func(_ *sim.Vocabulary, d sim.Disturbance) string {
				return fmt.Sprintf("%s gets SIGTERM, and is back %s after its exit", stage.NameOf(d.Key.Subject().A), lengthOf(d))
			},
		}, {
			Purpose: purposeTerm, Name: "term", Fault: true, Fields: life | sim.FieldKind | sim.FieldOrdinal, Kinds: momentNames, Value: sim.SpanFormat{NoTime: true},
			Doc: "a server gets SIGTERM between two of its actions, and starts again the given time after its exit", Words: momentWords("gets SIGTERM"),
		}, {
			Purpose: purposeUpgrade, Name: "upgrade", Fault: true, Timed: true, Fields: sim.FieldOrdinal,
			Value: sim.SpanFormat{Choices: []string{upgradeForward: "forward", upgradeBack: "back"}},
			Doc:   "one server after the other gets SIGTERM, stays down for the given time, and starts with its other build",
			Words: func(_ *sim.Vocabulary, d sim.Disturbance) string {
				what := [...]string{upgradeForward: "upgrade", upgradeBack: "rollback"}[d.Value.N&1]
				return fmt.Sprintf("a rolling %s begins, in which each server is down for %s", what, lengthOf(d))
			},
		},
	}
}

// flagLine returns the line of a purpose without a subject, with the value yes.
func flagLine(p sim.Purpose) sim.Disturbance {
	return sim.Disturbance{Key: sim.MakeKey(p, sim.Subject{}), Value: sim.Value{N: 1}}
}

// askFlag asks the fates whether the run has such a line.
func (w *world) askFlag(p sim.Purpose) bool { return !w.stage.Fates.Ask(flagLine(p).Key, 0, 0).Calm() }

func lengthOf(d sim.Disturbance) string { return sentences.Roughly(time.Duration(d.Value.For)) }

func lifeWords(does string) func(*sim.Vocabulary, sim.Disturbance) string {
	return func(_ *sim.Vocabulary, d sim.Disturbance) string {
		s := d.Key.Subject()
		return fmt.Sprintf("%s %s (in its life %d)", stage.NameOf(s.A), does, s.Epoch)
	}
}

func momentWords(what string) func(*sim.Vocabulary, sim.Disturbance) string {
	return func(_ *sim.Vocabulary, d sim.Disturbance) string {
		s := d.Key.Subject()
		return fmt.Sprintf("%s %s %s, and is back after %s", stage.NameOf(s.A), what, momentRows()[moment(s.Kind)%moments].words, lengthOf(d))
	}
}

// checkDisturbance returns an error if a disturbance cannot strike in a run with these options.
func checkDisturbance(f *clusterfile.File, v *sim.Vocabulary, d sim.Disturbance, o *scenarios.Options) error {
	servers, clients := o.Cluster.Nodes, o.Workload.Clients
	p, s := d.Key.Purpose(), d.Key.Subject()
	spec, present := v.Spec(p), stage.Present(servers, clients)
	for i, id := range [...]sim.ProcID{s.A, s.B} {
		if spec.Fields&[...]sim.Fields{sim.FieldA, sim.FieldB}[i] != 0 && !present.Has(id) && id != workload.Inspector && (id != clusterfile.StepMachine || len(f.Steps) == 0) {
			return fmt.Errorf("%s does not exist: there are servers n1..n%d and clients c1..c%d", v.AppendProc(nil, id), servers, clients)
		}
	}
	switch client := s.A > stage.ClientBase; {
	case client && (p == purposeGoroutine || p == purposeAimed || p == purposeTermAt || p == purposeTerm || p == purposeWallStep || p == purposeReset || disk.Owns(p)):
		return fmt.Errorf("%s is a client: %s is about servers", stage.NameOf(s.A), spec.Name)
	case !client && spec.Class == sim.ClassOperation:
		return fmt.Errorf("%s is a server: %s is about clients", stage.NameOf(s.A), spec.Name)
	case p == purposeSetting && (d.Value.N < 0 || d.Value.N > f.Settings[s.Kind].Steps()):
		return fmt.Errorf("%d: the setting %s has the steps 0 to %d", d.Value.N, f.Settings[s.Kind].Name, f.Settings[s.Kind].Steps())
	case p == purposeUpgrade && !f.Upgrades():
		return fmt.Errorf("no server has the key upgrade in %s", f.Path)
	}
	if err := f.Plan.CheckDisturbance(d, serverIDs(servers), o.Workload.Keys); err != nil {
		return err
	}
	return faults.Check(d, present)
}

// futile is a scenarios.Description.Futile. checkDisturbance accepts these lines, because stored files may have them.
func (s *System) futile(d sim.Disturbance) string {
	atLeader := false
	switch d.Key.Purpose() {
	case faults.PurposeAimIsolate, faults.PurposeAimCrash, faults.PurposeAimPower, faults.PurposeAimPause, faults.PurposeAimStall:
		atLeader = true
	case purposeAimed, purposeAtSend:
		atLeader = aimOf(d.Value).target == targetLeader
	}
	if !atLeader || d.Value.Calm() || s.file.LogsLeader() {
		return ""
	}
	return "the leader is unknown, because no server has the key leads in " + s.file.Path
}

func serverIDs(count int) (ids []sim.ProcID) {
	for i := range count {
		ids = append(ids, sim.ProcID(i+1))
	}
	return ids
}
