package nemesis

import (
	"cmp"
	"slices"
	"time"

	"raftsim/faults"
	"raftsim/internal/servers/clusterfile"
	"raftsim/sim"
)

// A mistake in a snapshot shows only after several steps. So the profiles snapshots and long-history have rounds:
//
//  1. One server is away, while the others take writes, and perhaps a snapshot. A time jump lets their slow timers fire.
//  2. The server comes back, and may need that snapshot.
//  3. Half of the others are down, and then the other half. Only that server has all entries then. So it leads, and clients see its state.
//  4. Sometimes all servers restart from their snapshots.
//
// In long-history, the first step lasts for a burst of bulk writes. The rounds consist of ordinary lines.

var snapshots = Profile{
	Name: "snapshots", doc: "one server after the other falls behind, catches up, and leads",
	shape: shape{length: lengthOfRounds, density: 1, breadth: 10},
	focus: focus{
		isFocused: true, isWide: true, hasRounds: true, chances: map[string]int64{"aimed": 100, "goroutine": 50}, earlyOnceIn: neverEarly,
		jumps: (*Draw).mostlyJumps, snapshotsSoon: yes[*Draw], slowBulk: yes[*Draw], slotsAtSend: noSlots, serving: (*planner).planRounds,
		noSureFaults: func(n *Nemesis) bool { return len(n.servers) >= fewServers },
		atCue:        func(n *Nemesis, _ *sim.Words) (sim.Value, bool) { return sim.Value{}, n.endsAtReturn() },
	},
}

// oneRoundOfSnapshots returns the short form of that profile.
func oneRoundOfSnapshots() Profile {
	p := snapshots.with(shape{length: 1, density: 1})
	p.oneRound, p.chances = true, map[string]int64{"aimed": 100, "goroutine": 0}
	return p
}

const (
	lengthOfRounds = 3  // in windows
	slowWrites     = 40 // in each window of a run without a burst
)

// planner plans the bulk writes, the time jumps and the rounds of a run.
type planner struct {
	*Nemesis
	words        sim.Words
	slot         uint32
	planned      []sim.Disturbance // in the current event
	skipped      time.Duration     // by all time jumps
	writesSlowly bool

	snapshots map[sim.ProcID]int // before the first round
	bursts    bool               // one is planned or under way
	wasCut    bool               // a burst has used up the work of the run, so a further round would have no writes
	hasLarge  bool               // the large writes are planned or under way
	round     int
	away      sim.ProcID
	awayBy    sim.Purpose
	leftAt    int64
	awayTil   int64

	races raceRounds
}

// Serving is the event of a cluster that has formed, after Begin.
func (n *Nemesis) Serving() []sim.Disturbance {
	if !n.plans || !n.Active() {
		return nil
	}
	p := &n.planner
	*p = planner{Nemesis: n, words: sim.KnobWords(n.config.Seed, "snapshots"), snapshots: map[sim.ProcID]int{}}
	now, end := int64(n.cluster.Now())+1, n.faultsEnd()
	if now >= end && !n.focus.growsWindow {
		return nil
	}
	if n.focus.slowBulk != nil && n.focus.slowBulk(n.draw) {
		p.add(PurposeBulk, 0, sim.Value{At: now, N: slowWrites * n.draw.length, For: end - now})
		p.writesSlowly = true
	}
	p.planTakeHolders(now)
	if n.focus.serving != nil {
		n.focus.serving(p, now)
		return append(p.planned, n.firstSetup()...)
	}
	for range p.words.Between(1, 3) {
		p.jump(p.words.Between(now+(end-now)/5, end))
	}
	return p.planned
}

func (p *planner) planRounds(now int64) {
	end := p.faultsEnd()
	for at := now + p.timeouts(1, 3); at+p.timeouts(3, 3) < end; at = p.comeBack(p.awayTil) {
		p.goAway(at, min(p.timeouts(2, 5), end-at-p.timeouts(1, 1)), pickPermitted(p.file, &p.words, waysAway()))
		p.jump(p.words.Between((at+p.awayTil)/2, p.awayTil))
	}
}

func waysAway() []sim.Purpose {
	return []sim.Purpose{PurposeRepartition, PurposeRepartition, faults.PurposeCrashAt, faults.PurposePowerAt, faults.PurposePause}
}

// goAway plans the first step of a round. how may be 0.
func (p *planner) goAway(at, length int64, how sim.Purpose) {
	if len(p.servers) < fewServers {
		how = 0
	}
	p.away, p.awayBy, p.leftAt, p.awayTil = p.anyServer(), how, at, at+length
	switch how {
	case 0:
		p.awayTil = at + p.timeouts(1, 2)
	case PurposeRepartition:
		p.add(how, 0, sim.Value{At: at, For: length, N: int64(faults.SideOf(p.away))})
	default:
		p.add(how, p.away, sim.Value{At: at, For: length})
	}
}

// comeBack plans the other steps, and returns their end.
func (p *planner) comeBack(at int64) int64 {
	own := faults.SideOf(p.away)
	p.reconnect(at)
	at += p.timeouts(2, 4)
	if p.endsAtReturn() {
		return p.faultsEnd()
	}
	others := slices.DeleteFunc(slices.Clone(p.servers), own.Has)
	first, second := faults.SideOf(others[:len(others)/2]...), faults.SideOf(others[len(others)/2:]...)
	for _, half := range []faults.Side{first, second} {
		if down := p.timeouts(3, 4); half != 0 {
			p.restart(at, down, half)
			at += down
		}
	}
	at += p.timeouts(1, 2)
	if len(p.servers) == 1 || p.focus.growsWindow || p.words.Below(2) == 0 {
		p.restart(at, p.timeouts(1, 1)/4, faults.SideOf(p.servers...))
		at += p.timeouts(2, 3)
	}
	return at
}

// reconnect keeps TCP from bringing all that the server has missed, and only after a long wait.
func (p *planner) reconnect(at int64) {
	if p.awayBy != 0 {
		p.add(PurposeReset, p.away, sim.Value{At: at + 1, N: ResetServers})
	}
}

// endsAtReturn reports whether a run has only the first two steps. A later election would help a server whose snapshot is stuck.
func (n *Nemesis) endsAtReturn() bool {
	return n.focus.oneRound && len(n.servers) >= fewServers
}

// restart ends some servers. If the file forbids that, it cuts them off or pauses them.
func (p *planner) restart(at, down int64, side faults.Side) {
	how := cmp.Or(pickPermitted(p.file, &p.words, restarts()), pickPermitted(p.file, &p.words, waysAway()))
	if how == PurposeRepartition {
		p.add(how, 0, sim.Value{At: at, For: down, N: int64(side)})
		return
	}
	for _, id := range p.servers {
		if side.Has(id) {
			p.add(how, id, sim.Value{At: at, For: down})
		}
	}
}

// add plans a line, if the file permits it.
func (p *planner) add(purpose sim.Purpose, server sim.ProcID, v sim.Value) {
	if p.focus.growsWindow {
		p.prolong(v.At + max(v.For, 1))
	}
	if mayPlan(p.file, purpose) && v.At < p.faultsEnd() {
		key := sim.MakeKey(purpose, sim.Subject{A: server, Ordinal: firstRoundSlot + p.slot})
		p.slot++
		p.planned = p.plan(p.planned, key, v)
	}
}

// mayPlan is Permits, but also for the lines without a family.
func mayPlan(f *clusterfile.File, p sim.Purpose) bool {
	return Permits(f, p) || p == PurposeBulk && f.MakesBulkWrites()
}

// isPlanned reports whether the planner proposes values for a purpose.
func (n *Nemesis) isPlanned(p sim.Purpose) bool {
	isOfRounds := p == PurposeReset || slices.Contains(waysAway(), p) || slices.Contains(restarts(), p)
	return p == PurposeBulk || p == PurposeTimeJump || p == PurposeSlowLink || IsSetup(p) || p == PurposeHold || isOfRounds && n.focus.hasRounds
}

func (p *planner) anyServer() sim.ProcID { return p.servers[p.words.Below(uint64(len(p.servers)))] }

func (p *planner) timeouts(least, most int64) int64 {
	return p.words.Between(least*int64(p.file.Timeout), most*int64(p.file.Timeout))
}
