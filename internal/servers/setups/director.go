// Package setups plays the setups and the rounds whose lines package nemesis chooses.
//
// A setup acts between two steps of the run, and then lets the run go on until what it waits for has happened. One that outlasts the
// window moves its end. It injects only faults that its line names, and tells the clients what to ask.
//
// A Director has what lasts for the whole run. Lines that follow each other at once form a series, which one player plays. It reaches
// the servers only through Cluster.
package setups

import (
	"time"

	"raftsim/faults"
	"raftsim/internal/check/evidence"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/holds"
	"raftsim/internal/servers/journal"
	"raftsim/internal/servers/leaders"
	"raftsim/internal/servers/majority"
	"raftsim/internal/servers/nemesis"
	"raftsim/internal/servers/support"
	"raftsim/internal/servers/workload"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// Config has the parts of a run that its setups use.
type Config struct {
	Run      *stage.Run
	Journal  *journal.Journal
	File     *clusterfile.File
	Case     contract.Config
	Recovery time.Duration // the time that the cluster gets after the faults

	Nemesis  *nemesis.Nemesis
	Workload *workload.Workload
	Leaders  *leaders.Tracker
	Holds    *holds.Holder
	Majority *majority.Watch

	// A run that looks for the hold behind a failure begins a round later, or leaves out some holds.
	DelayOfRound func(number uint32) time.Duration
	DropsHold    func(nemesis.Hold) bool
}

// Director plays the setups of one run.
type Director struct {
	cluster      Cluster
	stage        *stage.Run
	journal      *journal.Journal
	file         *clusterfile.File
	config       contract.Config
	recovery     time.Duration
	nemesis      *nemesis.Nemesis
	workload     *workload.Workload
	leaders      *leaders.Tracker
	holds        *holds.Holder
	majority     *majority.Watch
	delayOfRound func(number uint32) time.Duration
	dropsHold    func(nemesis.Hold) bool

	due         []sim.Disturbance // their time has come
	playing     *player           // nil unless a series is under way
	snapshots   int               // signs of them so far, or of other calls that discard data
	injected    [256]uint32       // by purpose
	keptPackets uint64
	outages     uint64 // of minorities, with a verdict
	skipsOutage bool   // a line for one has had none

	begun, completed evidence.ByName
	outlasting       string              // the name of a line that the end of the window has cut short
	support          *support.Follower   // nil unless the run follows the values
	unsupported      support.Unsupported // the aim of take-holders
	before           evidence.Work       // its beginning
}

// New returns a director that has no line yet.
func New(cluster Cluster, c Config) *Director {
	return &Director{
		cluster: cluster, stage: c.Run, journal: c.Journal, file: c.File, config: c.Case, recovery: c.Recovery, nemesis: c.Nemesis, workload: c.Workload,
		leaders: c.Leaders, holds: c.Holds, majority: c.Majority, delayOfRound: c.DelayOfRound, dropsHold: c.DropsHold,
	}
}

// RunUntil is stage.Run.RunUntil with the setups. It can end later than the given time.
func (d *Director) RunUntil(until sim.Time) error {
	for {
		if err := d.stage.RunUntil(until); err != nil || len(d.due) == 0 {
			return err
		}
		p := &player{Director: d, rates: map[sim.ProcID]int64{}}
		p.playSeries()
		if p.hasEnded() || p.now() >= until {
			return p.err
		}
	}
}

// Begin takes a line whose time has come. RunUntil plays it after the current step.
func (d *Director) Begin(line sim.Disturbance) {
	d.due = append(d.due, line)
	d.stage.Kernel.Stop()
}

// DropDue forgets the lines that have yet to be played.
func (d *Director) DropDue() { d.due = nil }

// IsPlaying reports whether a setup is under way.
func (d *Director) IsPlaying() bool { return d.playing != nil }

// AfterStep follows each step of a machine.
func (d *Director) AfterStep() {
	if p := d.playing; p != nil && (p.isCutShort() || p.awaited != nil && p.awaited()) {
		d.stage.Kernel.Stop()
	}
}

// Keeps takes the event of a packet for a machine, and reports whether the setup keeps it back. The event then comes again later.
func (d *Director) Keeps(to sim.ProcID, ev sim.Event) bool {
	p := d.playing
	return p != nil && to < stage.ClientBase && (p.keepsInHold(to, ev) || p.keepsAtGate(to, ev))
}

// Sent takes a write of one machine to another.
func (d *Director) Sent(from, to sim.ProcID) {
	switch p := d.playing; {
	case p == nil, from != p.leader(), to == workplan.Inspector:
	case to < stage.ClientBase:
		p.heard |= faults.SideOf(to)
	default:
		p.responses++
	}
}

// Synced takes the end of a sync on any machine.
func (d *Director) Synced(id sim.ProcID) {
	if p := d.playing; p != nil && id != p.leader() {
		p.syncs++
	}
}

// SeeSnapshot takes a sign of a snapshot, or of another call that discards data.
func (d *Director) SeeSnapshot() { d.snapshots++ }

// Injected returns the number of faults with a purpose that the setups have injected.
func (d *Director) Injected(p sim.Purpose) uint64 { return uint64(d.injected[p]) }

// KeptPackets returns the number of packets that the setups have delayed as a fault.
func (d *Director) KeptPackets() uint64 { return d.keptPackets }

// AddFaults adds the injected faults to the counts of the fates, which have not been asked for them.
func (d *Director) AddFaults(counts *[256]sim.Count) {
	for p, injected := range d.injected {
		counts[p].Asked += uint64(injected)
		counts[p].Departed += uint64(injected)
	}
}

// AddEvidence says how often each setup was completed.
func (d *Director) AddEvidence(c *evidence.Counts) {
	c.SetupsBegun, c.SetupsCompleted, c.BeforeHolders = d.begun, d.completed, d.before
	c.Rules.Add("LIVE/"+RuleNoFailover, min(d.outages, 1))
	if d.support != nil {
		c.Followed = d.support.Followed
	}
	if c.WithFaults == 0 {
		if d.support != nil && !d.support.ShowsValues {
			c.Unfelt.Add("take-holders (the disks showed no value)", 1)
		}
		for _, setup := range d.completed {
			if setup.Name == d.outlasting {
				c.Unfelt.Add(setup.Name+" (the window ended before it)", 1)
			} else if setup.Count == 0 {
				c.Unfelt.Add(setup.Name+" (it was not completed)", 1)
			}
		}
	}
}

// AddNeeds says which setups a run with faults could not try.
func (d *Director) AddNeeds(c *evidence.Counts) {
	d.addMinorityNeed(c)
	for _, untried := range nemesis.UntriedSetups(d.file) {
		c.AddNeed(evidence.Need{Name: "setup", Text: untried.Text(), Help: untried.Help, Optional: true})
	}
	if d.support != nil {
		c.AddNeed(evidence.Need{
			Name: "values-on-disks", Text: "the setup take-holders", Help: "the disks showed no written value, as plain text or in base64",
			Met: evidence.One(d.support.ShowsValues), Optional: true,
		})
	}
}
