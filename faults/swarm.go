package faults

import (
	"cmp"
	"time"

	"raftsim/sim"
)

// SwarmConfig has everything on which the draw of a swarm depends.
type SwarmConfig struct {
	Seed    uint64
	Profile Profile
	Servers int           // first members; turns a number of faults into probabilities per slot
	Timeout time.Duration // T
	Window  time.Duration // of the faults
	// Moments is roughly the number of moments, multiplied by their weights, that the servers reach
	// in the window. It turns a number of crashes into a probability per moment. 0 means 200 per
	// server and T.
	Moments uint64
	// ClockDrift bounds the error of clocks in every run with faults, in parts per million. 0 means
	// 500. It must not exceed the error that the servers allow for.
	ClockDrift int64
	// TimeProof says that in this run only progress relies on clocks, because there are no lease
	// reads. One in five mixed runs then has clock faults beyond the bound.
	TimeProof bool
}

// Choice says which faults a run has, and how many.
type Choice struct {
	Profile   Profile
	Faultless bool // one run in twenty
	// Events is the expected number of episode faults: partitions, crashes, power losses, pauses,
	// stalls, damage.
	Events    int
	CrashLoop bool // about ten additional crashes with short downtimes
	Spares    int  // servers that changes of the membership can add, 0 to 3
	Messages  Messages
	Knobs     Knobs
}

// portion says how often runs of a swarm have a kind of fault: a share of the faults of a class, or
// in a percentage of the runs one fault of the run, or two faults of servers on average.
type portion struct {
	class class
	share uint64 // in twelfths

	knob    string // names the draw
	percent uint64
	harsh   bool // only runs of ProfileHarsh have the kind
}

// Shares of a class.
const (
	quarter = 3
	third   = 4
	half    = 6
	whole   = 12
)

// class is a group of kinds. A run either has the whole class or excludes it. The kinds share the
// number of faults that the class gets.
type class uint8

const (
	classIsolate class = iota // the classes of episodes, in the order of the table below
	classSplit
	classCut
	classCrash
	classPower
	classPause
	classStall
	classDamage
	classWipe
	classMembers // the others, which have numbers of their own
	classTransfer
	classSnapshot
	classClockStep
	classClockRate
	classesEnd
)

// budgets are expected numbers of faults, in thousandths.
type budgets [classesEnd]uint64

// episodes are the classes that share the events of a run. Weights say how often the first fault of
// an episode is of a class, in thousandths of partitions and crashes. Partitions are twice as
// frequent as crashes, and most of them isolate one node. Pauses and slow disks are a fifth of both
// together, damage is a seventh where there is any.
var episodes = [...]struct {
	name   string
	family family
	weight uint64
}{
	classIsolate: {"isolate", cuts, 367},
	classSplit:   {"split", cuts, 100},
	classCut:     {"cut", cuts, 200},
	classCrash:   {"crash", crashes, 167},
	classPower:   {"power", crashes, 166},
	classPause:   {"pause", pauses, 130},
	classStall:   {"stall", pauses, 70},
	classDamage:  {"damage", damages, 100},
	classWipe:    {"wipe", damages, 33},
}

// defaultDrift limits the error of clocks if the configuration does not, in parts per million.
const defaultDrift = 500

// Swarm draws which classes of faults a run has, and then the number of faults of each. A run
// without some classes shows the effects of the others alone. Every draw has its own random words,
// under the name of the knob, so a new knob does not change the others.
func Swarm(c SwarmConfig) Choice {
	d := drawer{seed: c.Seed}
	t := c.Timeout
	out := Choice{Profile: c.Profile, Knobs: Knobs{
		Timeout: t, Window: c.Window,
		CutMin: t / 2, CutMax: 20 * t, OnDeadline: sim.Ratio{Num: 1, Den: 4},
		DownMin: t / 5, DownMax: 5 * t,
		PauseMin: t / 5, PauseMax: 5 * t,
		StallMin: t, StallMax: 50 * t,
		StepMin: t / 10, StepMax: min(10*t, longestStep), RateMax: PerMillion,
		Winner: sim.Ratio{Num: 1, Den: 3}, Reader: sim.Ratio{Num: 2, Den: 3},
	}}
	out.Messages.FIFO = d.chance("fifo", 30)
	out.Faultless = c.Profile == ProfileCalm || d.chance("faultless", 5)
	if out.Faultless {
		return out
	}
	out.Messages.draw(d, t)
	out.Events = d.events()
	k := &out.Knobs
	if c.Profile.has(damages) {
		k.Damageable = d.damageable(c.Servers)
	}
	budget := d.shareEvents(c.Profile, out.Events, k.Damageable)
	out.drawOperations(c, d, &budget)
	k.ClockDrift = c.ClockDrift
	k.ClockDrift = cmp.Or(k.ClockDrift, defaultDrift)
	if c.Profile == ProfileClocks || (c.Profile == ProfileMixed || c.Profile == ProfileHarsh) && c.TimeProof && d.chance("clock-faults", 20) {
		disturbClocks(d, &budget)
	}
	k.setOptions(c, d, &budget)
	if c.Profile == ProfileHarsh && d.chance("short timeouts", 20) {
		k.ShortTimeouts = ratio(1, uint64(max(c.Servers, 1)))
	}
	if c.Profile.has(crashes) && d.chance("crash-loop", 10) {
		out.CrashLoop = true
		k.Crash = perMoment(c, budget[classCrash]*half/whole+10*thousandths)
		k.DownMin, k.DownMax = t/50, t/2
	}
	return out
}

// drawOperations draws the work of operators. A run has each of three sorts of it in two of five
// runs. Half of that work should coincide with another fault. A draw cannot look at the run, so
// half of all timed faults begin near one instant instead.
func (o *Choice) drawOperations(c SwarmConfig, d drawer, budget *budgets) {
	k := &o.Knobs
	events := func(class class, name string, most uint64) {
		w := d.words(name)
		budget[class] = (1 + w.Below(most)) * thousandths
	}
	busy := false
	if c.Profile.has(memberships) && (d.chance("membership", 40) || c.Profile == ProfileMembership) {
		busy = true
		events(classMembers, "membership events", 4)
		w := d.words("spares")
		o.Spares = int(w.Below(4))
	}
	if c.Profile.has(operations) && d.chance("transfer", 40) {
		busy = true
		events(classTransfer, "transfer events", 4)
	}
	if c.Profile.has(operations) && d.chance("snapshot", 40) {
		busy = true
		events(classSnapshot, "snapshot events", 6)
	}
	if busy {
		w := d.words("meet")
		k.Meet = sim.Ratio{Num: 1, Den: 2}
		k.MeetAt = time.Duration(w.Between(int64(c.Window/6), int64(c.Window*2/3)))
	}
}

// disturbClocks draws faults of clocks: steps, other rates, or both.
func disturbClocks(d drawer, budget *budgets) {
	w := d.words("clock events")
	sort, events := w.Below(3), (1+w.Below(3))*thousandths
	if sort != 0 {
		budget[classClockStep] = events
	}
	if sort != 1 {
		budget[classClockRate] = events
	}
}

// damageable draws which servers may be damaged: at least one and less than half of the members.
// With fewer than three members it returns the empty side.
func (d drawer) damageable(servers int) Side {
	w := d.words("damageable")
	pick, most := w.Below(picksMax), uint64(max(servers-1, 0)/2)
	if most == 0 {
		return 0
	}
	var all Side
	for i := range min(servers, serversMax) {
		all |= SideOf(sim.ProcID(i + 1))
	}
	return chooseMany(all, pick, 1+int(w.Below(most)))
}

// thousandths is the unit of budgets: 1000 of them are one fault.
const thousandths = 1000

// At most three crashes and power losses together, and at most three faults of disks, because bugs
// need at most three crashes (CREB, FSE 2018).
const (
	crashesMax = 3 * thousandths
	damageMax  = 3 * thousandths
)

// shareEvents divides events among the classes of episodes that are on, by weight. If all are off,
// it turns one of them on, so that the number of events stays the same. If servers may be damaged,
// there is at least one damage.
func (d drawer) shareEvents(p Profile, events int, damageable Side) (budget budgets) {
	var on, allowed [len(episodes)]bool
	var weights, all uint64
	for i, c := range episodes {
		if allowed[i] = p.has(c.family) && (c.family != damages || damageable != 0); !allowed[i] {
			continue
		}
		all += c.weight
		if on[i] = d.chance(c.name, 50) || i == int(classDamage); on[i] {
			weights += c.weight
		}
	}
	if weights == 0 {
		w := d.words("only class")
		x := w.Below(all)
		for i, c := range episodes {
			if !allowed[i] {
				continue
			}
			if x < c.weight {
				on[i], weights = true, c.weight
				break
			}
			x -= c.weight
		}
	}
	for i, c := range episodes {
		if on[i] {
			budget[i] = uint64(events) * thousandths * c.weight / weights
		}
	}
	if on[classDamage] {
		budget[classDamage] = max(budget[classDamage], thousandths)
	}
	atMost(crashesMax, &budget[classCrash], &budget[classPower])
	atMost(damageMax, &budget[classDamage], &budget[classWipe])
	return budget
}

// atMost scales a and b down so that their sum is at most most.
func atMost(most uint64, a, b *uint64) {
	if sum := *a + *b; sum > most {
		*a, *b = *a*most/sum, *b*most/sum
	}
}

// setOptions turns budgets into slots and probabilities. Every kind gets its portion.
func (k *Knobs) setOptions(c SwarmConfig, d drawer, budget *budgets) {
	for p := range purposes {
		row := kindOf(p)
		if row.swarm.percent > 0 && c.Profile.has(row.family) && (c.Profile == ProfileHarsh || !row.swarm.harsh) && d.chance(row.swarm.knob, row.swarm.percent) {
			*row.slots(k) = Slots{Count: 1, Chance: sim.Ratio{Num: 1, Den: 1}}
			if row.scope != ofRun {
				*row.slots(k) = slotsFor(2*thousandths, k.subjects(row.scope, uint64(max(c.Servers, 1))))
			}
		}
		share := row.swarm.share
		if c.Profile == ProfileLeaderless {
			share = unaimedShare(p)
		}
		if share == 0 {
			continue
		}
		events := budget[row.swarm.class] * share / whole
		if row.scope == ofMoment {
			*row.ratio(k) = perMoment(c, events)
		} else {
			*row.slots(k) = slotsFor(events, k.subjects(row.scope, uint64(max(c.Servers, 1))))
		}
	}
}

// unaimedShare returns the share of p in a protocol without leaders. Aims get nothing there, and
// the kinds that they become get their shares.
func unaimedShare(p sim.Purpose) uint64 {
	if isAim(p) {
		return 0
	}
	share := kindOf(p).swarm.share
	for other := range purposes {
		if row := kindOf(other); row.becomes == p {
			share += row.swarm.share
		}
	}
	return share
}

// subjects returns how many subjects have their own slots in a run of n servers.
func (k *Knobs) subjects(s scope, n uint64) uint64 {
	switch s {
	case ofServer, ofProcess:
		return n
	case ofPair:
		return n * (n - 1)
	case ofDamaged:
		return uint64(k.Damageable.Len())
	}
	return 1
}
