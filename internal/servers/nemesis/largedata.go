package nemesis

import (
	"fmt"
	"slices"

	"raftsim/internal/run/stage"
	"raftsim/internal/servers/bulk"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workload"
	"raftsim/scenarios"
	"raftsim/sim"
)

// The profile large-data has one round of snapshots.go, after some large values. Each operation can make a server write its whole
// state, so the round has few writes, and the usual clients rest.
//
// The server mostly goes away after the large writes, because a snapshot may come at the first write that it misses. If it goes before
// them, it also needs them from a server that takes no snapshot. It mostly comes back over a slow link, and the round ends there.

var largeData = Profile{
	Name: "large-data", doc: "a server must catch up with a state of some megabytes, often over a slow link",
	shape: shape{length: 1, density: 1},
	focus: focus{
		isFocused: true, isWide: true, hasRounds: true, growsWindow: true, chances: map[string]int64{"torn": usualChance}, onlyChances: true,
		earlyOnceIn: neverEarly, countServers: (*Draw).fewestWithSpare, jumps: (*Draw).mostlyJumps, snapshotsSoon: yes[*Draw],
		noSureFaults: yes[*Nemesis], noHousekeeping: true, noSplits: true, noLoneFault: true, slotsAtSend: noSlots, serving: (*planner).planLarge,
		shapeLoad: func(_ *Nemesis, load *workload.Config) { load.Plain, load.Rests = true, true },
		setOptions: func(d *Draw, o *scenarios.Options) {
			d.setLongHistory(o)
			o.Workload.Keys = 1
		},
	},
}

// largeSeedsOf keeps these runs at about a tenth of a campaign's time.
func largeSeedsOf(f *clusterfile.File) histories {
	if slices.Max(f.ServerCounts()) < fewServers {
		return histories{first: 65, period: 211}
	}
	return histories{first: 65, period: 71}
}

// FirstLargeData returns the first seed that has large data, or 0 if no seed of the file has.
func FirstLargeData(f *clusterfile.File) uint64 {
	if !f.MakesBulkWrites() || !f.Plan.WritesValues() {
		return 0
	}
	return uint64(largeSeedsOf(f).first)
}

// largeData returns Way.LargeData. The state is above 4 MiB, and in about half of the seeds one value is, too.
func (k knobs) largeData(f *clusterfile.File) int {
	const least, most, copiesInMemory = 4_800_000, 6_600_000, 64
	seeds := largeSeedsOf(f)
	if k%seeds.period != seeds.first || FirstLargeData(f) == 0 || k.hasLongHistory(f) || k.hasMinorities(f) {
		return 0
	}
	bytes := k.between("large data", least, most)
	for _, r := range f.Roles {
		if r.Memory > 0 {
			bytes = min(bytes, r.Memory/copiesInMemory)
		}
	}
	return int(bytes)
}

// turnOfLarge counts the seeds with large data, so that few of them have all kinds of rounds.
func (d *Draw) turnOfLarge() knobs { return d.knobs / largeSeedsOf(d.file).period }

func (p *planner) planLarge(now int64) {
	if leavesFirst := p.draw.turnOfLarge()%5%2 == 1; leavesFirst && Permits(p.file, PurposeRepartition) {
		p.goAway(now, p.timeouts(8, 8), PurposeRepartition)
		now += p.timeouts(3, 3) // the others may need a new leader
	}
	p.hasLarge = true
	p.add(PurposeBulk, 0, sim.Value{At: now, N: 1, For: p.timeouts(5, 5)})
}

// followLarge keeps the window open during the large writes, and then plans the round.
func (p *planner) followLarge(stage bulk.Stage, now int64) {
	const missedWrites = 24
	if stage != bulk.LargeEnds {
		p.prolong(now + p.burstMargin() + int64(messages.LongestSleep))
		return
	}
	p.hasLarge = false
	at, length := now+p.timeouts(1, 1)/2, p.timeouts(4, 4)+2*int64(p.file.Plan.Timeout)
	if p.awayBy != 0 {
		p.cutOffUntil(now, at+length)
	} else {
		p.goAway(at, length, pickPermitted(p.file, &p.words, waysAway()))
	}
	p.add(PurposeBulk, 0, sim.Value{At: at + 1, N: missedWrites, For: p.timeouts(2, 2)})
	p.jump(p.awayTil - p.timeouts(1, 1)/2)
	if isSlow := p.draw.turnOfLarge()%3 != 2; isSlow && p.awayBy != 0 && Permits(p.file, PurposeSlowLink) {
		p.comeBackSlowly(p.awayTil)
	} else {
		p.comeBack(p.awayTil)
	}
}

// comeBackSlowly plans the return over a slow link. Without inspections, only the outage of another server shows whether this one
// has caught up.
func (p *planner) comeBackSlowly(at int64) {
	p.add(PurposeSlowLink, p.away, sim.Value{At: at - 1, N: 1})
	p.reconnect(at)
	at += p.timeouts(2, 2)
	p.prolong(at)
	way := pickPermitted(p.file, &p.words, []sim.Purpose{PurposeMinorityKill, PurposeMinorityPower, PurposeMinorityCut})
	if p.file.Inspector() == nil && way != 0 {
		at += int64(bulk.TimeFor(p.draw.LargeData, 0) / 2)
		p.prolong(at + 1)
		other := p.servers[int(p.away)%len(p.servers)]
		p.planLine(way, sim.Value{At: at, N: int64(other) + 1})
		p.planned = append(p.planned, p.firstSetup()...)
	}
}

func largeDataSpec() sim.Spec {
	return sim.Spec{
		Purpose: purposeLargeData, Name: "large-data", Class: sim.ClassSetting, Value: keyFormat{most: bulk.MostLargeBytes},
		Doc: "the first bulk writes have large values, until these have so many bytes",
		Words: func(_ *sim.Vocabulary, d sim.Disturbance) string {
			return "the first bulk writes have large values, with " + countedBytes(d.Value.N) + " in all"
		},
	}
}

// slowLinkFault limits each connection alone. The simulated TCP has no congestion control, so in a shared queue a heartbeat would wait
// longer behind another connection than it does in a real network.
func slowLinkFault() ownFault {
	const rate = "at most 1 MB per second, also after the faults"
	return ownFault{timing: onlyListed, spec: sim.Spec{
		Purpose: PurposeSlowLink, Name: "slow-link", Fault: true, Timed: true, Fields: sim.FieldA | sim.FieldOrdinal, Value: fromFormat{},
		Doc: "each connection brings a server the data of another one at " + rate,
		Words: func(_ *sim.Vocabulary, d sim.Disturbance) string {
			return fmt.Sprintf("each connection from a server to %s carries %s", stage.NameOf(d.Key.Subject().A), rate)
		},
	}}
}
