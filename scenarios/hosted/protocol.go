package hosted

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"time"

	"raftsim/faults"
	"raftsim/internal/run/counters"
	"raftsim/scenarios"
	"raftsim/scenarios/hosted/wasi"
	"raftsim/sim"
)

// Program is the program that every server runs.
type Program struct {
	Name string   // the first argument of its processes
	Env  []string // further variables of their environment, as "KEY=value"
	// Inherited names the variables of the command from which Env has its values. Seed files keep only these names.
	Inherited []string

	code *wasi.Program
	hash []byte // of the WebAssembly code
}

// NewProgram returns the program with this WebAssembly code. cache is the directory for machine code,
// or empty.
func NewProgram(name string, code []byte, cache string) (*Program, error) {
	compiled, err := wasi.NewProgram(code, cache)
	if err != nil {
		return nil, err
	}
	hash := sha256.Sum256(code)
	return &Program{Name: name, code: compiled, hash: hash[:]}, nil
}

// Scenarios returns the scenarios in which every server runs the program.
func Scenarios(p *Program) []scenarios.Scenario {
	return []scenarios.Scenario{
		{Name: "calm", Doc: "no faults: delays, operations and the turns of goroutines vary", Make: p.withDiskModel(makeCalm), Protocol: protocol{p}},
		{Name: "mixed", Doc: "faults of networks, disks and machines; each run has its own selection and rates", Make: p.withDiskModel(makeMixed), Protocol: protocol{p}},
	}
}

// protocol implements scenarios.Protocol.
type protocol struct{ program *Program }

// Name implements scenarios.Protocol.
func (protocol) Name() string { return "hosted" }

// Build implements scenarios.Builder. The environment is a part of the build, because it changes runs, too.
func (p protocol) Build() string {
	if p.program.hash == nil {
		return ""
	}
	all := sha256.New()
	all.Write(p.program.hash)
	for _, variable := range p.program.Env {
		fmt.Fprintln(all, variable)
	}
	return hex.EncodeToString(all.Sum(nil)[:8]) + "/" + buildVersion
}

// buildVersion must change with the packages guest and overlay, because they are a part of each program.
const buildVersion = "3"

// Take implements scenarios.Protocol.
func (protocol) Take(o *scenarios.Options) {
	c, w, f, r := &o.Cluster, &o.Workload, &o.Faults, &o.Run
	c.Nodes, c.ElectionTimeout = 0, 0
	w.Application, w.Clients, w.Keys, w.Pause, w.AttemptTimeout, w.OperationTimeout = "", 0, 0, 0, 0, 0
	// Disks do not fail syncs, and no server stays down after the faults.
	d := &o.Disk
	n := &o.Network
	o.Network = scenarios.Network{QueuePolicy: n.QueuePolicy, LostKinds: n.LostKinds, DoubledKinds: n.DoubledKinds, LateKinds: n.LateKinds}
	*d = scenarios.Disk{Fails: d.Fails}
	f.Timeout, f.Window, f.OnDeadline, f.Meet, f.MeetAt = 0, 0, sim.Ratio{}, sim.Ratio{}, 0
	f.Crash, f.Power = sim.Ratio{}, sim.Ratio{}
	for _, s := range [...]*faults.Slots{
		&f.Isolate, &f.Split, &f.Cut, &f.CrashAt, &f.PowerAt, &f.Blackout, &f.Pause, &f.Stall,
		&f.AimIsolate, &f.AimCrash, &f.AimPower, &f.AimPause, &f.AimStall, &f.Suspend, &f.Partition, &f.Hold, &f.CrashLoop,
		&f.Members, &f.AimMembers, &f.Transfer, &f.AimTransfer, &f.Snapshot, &f.AimSnapshot,
	} {
		*s = faults.Slots{}
	}
	for _, d := range [...]*time.Duration{&f.CutMin, &f.CutMax, &f.DownMin, &f.DownMax, &f.PauseMin, &f.PauseMax, &f.StallMin, &f.StallMax} {
		*d = 0
	}
	r.Window, r.LivenessTimeouts, r.MaxSteps, r.MaxInstantSteps, r.SearchSteps = 0, 0, 0, 0, 0
}

// NewVocabulary implements scenarios.Protocol.
func (protocol) NewVocabulary(extra ...sim.Spec) (*sim.Vocabulary, error) {
	return newVocabulary(extra...)
}

// CheckDisturbance implements scenarios.Protocol.
func (protocol) CheckDisturbance(v *sim.Vocabulary, d sim.Disturbance, o *scenarios.Options) error {
	return checkDisturbance(v, d, o.Cluster.Nodes, o.Workload.Clients, o.Workload.Keys)
}

// Counters implements scenarios.Protocol.
func (protocol) Counters() []counters.OwnCount { return new(counts).own() }

// NewWorld implements scenarios.Protocol.
func (p protocol) NewWorld() scenarios.World { return &World{program: p.program} }
