package faults

import (
	"time"

	"raftsim/sim"
)

// These are the purposes of this package. Recorded runs contain the numbers, so add new purposes at
// the end.
const (
	PurposeIsolate sim.Purpose = 16 + iota
	PurposeSplit
	PurposeCut
	PurposeCrashAt
	PurposePowerAt
	PurposeBlackout
	PurposeCrash
	PurposePower
	PurposeAimIsolate
	PurposeAimCrash
	PurposeAimPower
	PurposePause
	PurposeAimPause
	PurposeClock
	PurposeClockStep
	PurposeClockRate
	PurposeMembers
	PurposeAimMembers
	PurposeTransfer
	PurposeAimTransfer
	PurposeSnapshot
	PurposeAimSnapshot
	PurposeStall
	PurposeAimStall
	PurposeDamage
	PurposeWipe
	PurposeOutage
	PurposeReadErrors
	PurposeSnapshotNoSpace
	PurposeSuspend
	firstPurposesEnd
)

// The numbers after these belong to other packages, so the later purposes have a range of their
// own.
const (
	PurposePartition sim.Purpose = 112 + iota
	PurposeHold
	PurposeSlow
	PurposeCrashLoop
	PurposeShortTimeouts
	PurposePair
	PurposeAskLeaders
	PurposeSplitAtChange
	PurposeRotation
	PurposeComeback
	PurposeAtSnapshot
	PurposeDrill
	purposesEnd
)

const (
	purposesBegin      = PurposeIsolate
	laterPurposesBegin = PurposePartition
)

// purposes yields the purposes of this package in the order of their numbers.
func purposes(yield func(sim.Purpose) bool) {
	for p := purposesBegin; p < firstPurposesEnd; p++ {
		if !yield(p) {
			return
		}
	}
	for p := laterPurposesBegin; p < purposesEnd; p++ {
		if !yield(p) {
			return
		}
	}
}

// Knobs are the options of faults: how often a noisy base has each kind, and the limits of their
// values. The zero value has no faults. The text of Slots is COUNT x CHANCE.
type Knobs struct {
	Timeout time.Duration `toml:"timeout" doc:"an election timeout, from which faults derive some of their lengths; the servers use cluster.election_timeout; above 0 if there are timed faults"`
	Window  time.Duration `toml:"window" doc:"time before which all timed faults begin; above 0 if there are timed faults"`

	// One option per kind.
	Isolate     Slots `toml:"isolate" doc:"isolations of each server, as COUNT x CHANCE; requires cut_max"`
	Split       Slots `toml:"split" doc:"splits of the cluster into two sides, as COUNT x CHANCE; requires cut_max"`
	Cut         Slots `toml:"cut" doc:"cuts of each link in each direction, as COUNT x CHANCE; requires cut_max"`
	CrashAt     Slots `toml:"crash_at" doc:"crashes of each server, as COUNT x CHANCE"`
	PowerAt     Slots `toml:"power_at" doc:"power losses of each server, as COUNT x CHANCE"`
	Blackout    Slots `toml:"blackout" doc:"power losses of several servers at once, as COUNT x CHANCE"`
	AimIsolate  Slots `toml:"aim_isolate" doc:"isolations of the leader (see winner), as COUNT x CHANCE; requires cut_max"`
	AimCrash    Slots `toml:"aim_crash" doc:"crashes of the leader (see winner), as COUNT x CHANCE"`
	AimPower    Slots `toml:"aim_power" doc:"power losses of the leader (see winner), as COUNT x CHANCE"`
	Pause       Slots `toml:"pause" doc:"pauses of each server, as COUNT x CHANCE; requires pause_max"`
	AimPause    Slots `toml:"aim_pause" doc:"pauses of the leader (see winner and reader), as COUNT x CHANCE; requires pause_max"`
	ClockStep   Slots `toml:"clock_step" doc:"forward jumps of each server's clock, beyond what lease reads allow for, as COUNT x CHANCE; requires step_max"`
	ClockRate   Slots `toml:"clock_rate" doc:"times in which each server's clock runs faster or slower than lease reads allow for, as COUNT x CHANCE; requires rate_max"`
	Members     Slots `toml:"members" doc:"requests for a random membership, as COUNT x CHANCE"`
	AimMembers  Slots `toml:"aim_members" doc:"requests for a change of the current membership, such as removing the leader, as COUNT x CHANCE"`
	Transfer    Slots `toml:"transfer" doc:"requests to transfer the leadership to a random server, as COUNT x CHANCE"`
	AimTransfer Slots `toml:"aim_transfer" doc:"requests to transfer the leadership from the current leader to another server, as COUNT x CHANCE"`
	Snapshot    Slots `toml:"snapshot" doc:"snapshots of each server, besides the automatic ones, as COUNT x CHANCE"`
	AimSnapshot Slots `toml:"aim_snapshot" doc:"snapshots of the leader (see winner), as COUNT x CHANCE"`
	Stall       Slots `toml:"stall" doc:"times in which each server's disk completes nothing, as COUNT x CHANCE; requires stall_max"`
	AimStall    Slots `toml:"aim_stall" doc:"times in which the leader's disk (see winner) completes nothing, as COUNT x CHANCE; requires stall_max"`
	Damage      Slots `toml:"damage" doc:"losses of bytes on each disk in damageable, as COUNT x CHANCE"`
	Wipe        Slots `toml:"wipe" doc:"losses of all data on each disk in damageable, as COUNT x CHANCE"`
	Outage      Slots `toml:"outage" doc:"outages of each front, which then forgets the leader and all requests, as COUNT x CHANCE"`

	ReadErrors      Slots `toml:"read_errors" doc:"times in which each server's disk, or one sector of it, cannot be read, as COUNT x CHANCE"`
	SnapshotNoSpace Slots `toml:"snapshot_no_space" doc:"times in which each server's disk has no space for a snapshot, as COUNT x CHANCE; requires stall_max"`
	Suspend         Slots `toml:"suspend" doc:"times in which each server's machine is paused together with its clock, as COUNT x CHANCE; requires pause_max"`
	Partition       Slots `toml:"partition" doc:"partitions in which some servers reach only some others, as COUNT x CHANCE; requires cut_max"`
	Hold            Slots `toml:"hold" doc:"times in which the messages of each server are held back, to arrive together much later, as COUNT x CHANCE"`
	Slow            Slots `toml:"slow" doc:"times in which each server needs longer for everything, as COUNT x CHANCE; requires pause_max"`
	Pair            Slots `toml:"pair" doc:"pairs of faults around one event, such as a power loss while a candidate syncs its vote, as COUNT x CHANCE"`
	CrashLoop       Slots `toml:"crash_loop" doc:"times in which a server crashes again soon after each start, as COUNT x CHANCE"`
	AskLeaders      Slots `toml:"ask_leaders" doc:"times in which an operator asks each new leader for another membership as soon as it is elected, as COUNT x CHANCE"`
	SplitAtChange   Slots `toml:"split_at_change" doc:"splits of the cluster just after a leader has appended a change of the membership, as COUNT x CHANCE; requires cut_max"`
	Rotation        Slots `toml:"rotation" doc:"series of 16 splits, each of which leaves another smallest majority, as COUNT x CHANCE"`
	Comeback        Slots `toml:"comeback" doc:"series in which a server leaves its role as leader, voter or member, and returns to it, as COUNT x CHANCE"`
	AtSnapshot      Slots `toml:"at_snapshot" doc:"series in which servers fall behind, and the snapshots that they receive meet other events, as COUNT x CHANCE"`
	Drill           Slots `toml:"drill" doc:"recoveries of a new cluster from copies of some disks, as after the loss of a majority, as COUNT x CHANCE"`

	Damageable Side `toml:"damageable" doc:"servers whose disks may lose data, less than half of the first membership, like n1,n3"`

	Crash sim.Ratio `toml:"crash" doc:"probability that a server crashes between two of its actions"`
	Power sim.Ratio `toml:"power" doc:"probability that a server loses power between two of its actions"`

	ShortTimeouts sim.Ratio `toml:"short_timeouts" doc:"probability that the election timeouts of a server are short in the whole run"`

	// Options that several kinds share. Lengths are drawn log-uniformly.
	CutMin     time.Duration `toml:"cut_min" doc:"shortest time of a cut or of another clock rate"`
	CutMax     time.Duration `toml:"cut_max" doc:"longest time of a cut or of another clock rate"`
	OnDeadline sim.Ratio     `toml:"on_deadline" doc:"fraction of cuts that end within 1 ms of a multiple of the election timeout"`
	DownMin    time.Duration `toml:"down_min" doc:"shortest time that a server is down"`
	DownMax    time.Duration `toml:"down_max" doc:"longest time that a server is down"`
	PauseMin   time.Duration `toml:"pause_min" doc:"shortest pause of a server"`
	PauseMax   time.Duration `toml:"pause_max" doc:"longest pause of a server"`
	StallMin   time.Duration `toml:"stall_min" doc:"shortest time in which a disk completes nothing"`
	StallMax   time.Duration `toml:"stall_max" doc:"longest time in which a disk completes nothing"`
	ClockDrift int64         `toml:"clock_drift" doc:"parts per million by which clocks may be wrong all the time, 0 to 900000"`
	RateMax    int64         `toml:"rate_max" doc:"parts per million by which clock_rate may make a clock faster, or slower by the same factor, 0 to 9000000"`
	StepMin    time.Duration `toml:"step_min" doc:"shortest forward jump of a clock"`
	StepMax    time.Duration `toml:"step_max" doc:"longest forward jump of a clock, at most 1h"`
	Winner     sim.Ratio     `toml:"winner" doc:"fraction of aimed faults that hit the server about to win an election instead of the leader"`
	Reader     sim.Ratio     `toml:"reader" doc:"fraction of aimed pauses that hit a leader that has not yet answered a read"`
	Meet       sim.Ratio     `toml:"meet" doc:"fraction of timed faults that begin within two election timeouts after meet_at"`
	MeetAt     time.Duration `toml:"meet_at" doc:"virtual time after which the faults chosen by meet begin"`
}

// kindOf returns the row of a purpose, or the zero value for a purpose of another package. It is
// called when the faults of a run are scheduled and when a fault strikes, but never for a hazard
// that stays calm.
func kindOf(p sim.Purpose) kind {
	switch p {
	case PurposeIsolate:
		return kind{
			name: "isolate", doc: "a process is cut off from all others, in one direction or both", scope: ofProcess, family: cuts,
			slots: func(k *Knobs) *Slots { return &k.Isolate }, needs: needsCuts, swarm: portion{class: classIsolate, share: quarter},
			format: directionFormat,
			draw: func(k *Knobs, _ *Population, w *sim.Words) sim.Value {
				return sim.Value{At: k.begin(w), For: k.cutLength(w), N: direction(w)}
			},
			strike: func(e *Engine, d sim.Disturbance) bool { return e.block(d, (*Engine).linksOfOne) },
			end:    func(e *Engine, d sim.Disturbance) { e.linksOfOne(d, e.world.Unblock) },
		}
	case PurposeSplit:
		return kind{
			name: "split", doc: "a set of processes is cut off from all others", scope: ofRun, family: cuts,
			slots: func(k *Knobs) *Slots { return &k.Split }, needs: needsCuts, swarm: portion{class: classSplit, share: whole},
			format: func() sim.ValueFormat { return sideFormat{} }, names: namesSide,
			draw: func(k *Knobs, pop *Population, w *sim.Words) sim.Value {
				return sim.Value{At: k.begin(w), For: k.cutLength(w), N: int64(splitSide(w) & pop.present())}
			},
			strike: func(e *Engine, d sim.Disturbance) bool { return e.block(d, (*Engine).linksBetweenSides) },
			end:    func(e *Engine, d sim.Disturbance) { e.linksBetweenSides(d, e.world.Unblock) },
		}
	case PurposeCut:
		return kind{
			name: "cut", doc: "one link is cut", scope: ofPair, family: cuts,
			slots: func(k *Knobs) *Slots { return &k.Cut }, needs: needsCuts, swarm: portion{class: classCut, share: whole},
			format: func() sim.ValueFormat { return sim.SpanFormat{Choices: []string{"one-way", "both-ways"}} },
			draw: func(k *Knobs, _ *Population, w *sim.Words) sim.Value {
				return sim.Value{At: k.begin(w), For: k.cutLength(w), N: bothWays(w)}
			},
			strike: func(e *Engine, d sim.Disturbance) bool { return e.block(d, (*Engine).linksOfPair) },
			end:    func(e *Engine, d sim.Disturbance) { e.linksOfPair(d, e.world.Unblock) },
		}
	case PurposeAimIsolate:
		return kind{
			name: "aim-isolate", doc: "the server in a role is isolated", scope: ofRun, family: cuts,
			slots: func(k *Knobs) *Slots { return &k.AimIsolate }, needs: needsCuts, swarm: portion{class: classIsolate, share: 3 * quarter},
			format: roleAndDirectionFormat,
			draw: func(k *Knobs, _ *Population, w *sim.Words) sim.Value {
				return sim.Value{At: k.begin(w), For: k.cutLength(w), N: direction(w) + k.drawRole(w)*int64(len(directions))}
			},
			becomes: PurposeIsolate, role: func(n int64) int64 { return n / int64(len(directions)) },
			resolve: func(e *Engine, d sim.Disturbance, _ sim.ProcID) (now, later sim.Value) {
				return sim.Value{At: e.nextInstant(), For: d.Value.For, N: d.Value.N % int64(len(directions))}, later
			},
		}

	case PurposeCrashAt:
		return kind{
			name: "crash-at", doc: "a server crashes and starts again after the given time", scope: ofServer, family: crashes,
			slots: func(k *Knobs) *Slots { return &k.CrashAt }, swarm: portion{class: classCrash, share: quarter},
			format: spanFormat, draw: drawDown,
			strike: func(e *Engine, d sim.Disturbance) bool { return e.stop(d, false) },
		}
	case PurposePowerAt:
		return kind{
			name: "power-at", doc: "a server loses power and starts again after the given time", scope: ofServer, family: crashes,
			slots: func(k *Knobs) *Slots { return &k.PowerAt }, swarm: portion{class: classPower, share: quarter},
			format: spanFormat, draw: drawDown,
			strike: func(e *Engine, d sim.Disturbance) bool { return e.stop(d, true) },
		}
	case PurposeBlackout:
		return kind{
			name: "blackout", doc: "a set of servers loses power at once", scope: ofRun, family: crashes,
			slots: func(k *Knobs) *Slots { return &k.Blackout }, swarm: portion{knob: "majority", percent: 20},
			format: func() sim.ValueFormat { return sideFormat{} }, names: namesSide, check: checkBlackout,
			draw: func(k *Knobs, pop *Population, w *sim.Words) sim.Value {
				at, down := k.begin(w), k.downtime(w)
				if side := blackoutSide(w) & pop.present(); side != 0 {
					return sim.Value{At: at, For: down, N: int64(side)}
				}
				return sim.Value{}
			},
			strike: (*Engine).blackout,
		}
	case PurposeCrash:
		return kind{
			name: "crash", doc: "a server crashes between two of its actions and starts again after the given time", scope: ofMoment, family: crashes,
			ratio: func(k *Knobs) *sim.Ratio { return &k.Crash }, swarm: portion{class: classCrash, share: half},
			format: lengthFormat, draw: drawDownNow,
		}
	case PurposePower:
		return kind{
			name: "power", doc: "a server loses power between two of its actions and starts again after the given time", scope: ofMoment, family: crashes,
			ratio: func(k *Knobs) *sim.Ratio { return &k.Power }, swarm: portion{class: classPower, share: half},
			format: lengthFormat, draw: drawDownNow,
		}
	case PurposeAimCrash:
		return kind{
			name: "aim-crash", doc: "the server in a role crashes", scope: ofRun, family: crashes,
			slots: func(k *Knobs) *Slots { return &k.AimCrash }, swarm: portion{class: classCrash, share: quarter},
			format: roleFormat, draw: drawDownInRole,
			becomes: PurposeCrashAt, role: plainRole, resolve: resolveLength,
		}
	case PurposeAimPower:
		return kind{
			name: "aim-power", doc: "the server in a role loses power", scope: ofRun, family: crashes,
			slots: func(k *Knobs) *Slots { return &k.AimPower }, swarm: portion{class: classPower, share: quarter},
			format: roleFormat, draw: drawDownInRole,
			becomes: PurposePowerAt, role: plainRole, resolve: resolveLength,
		}

	case PurposePause:
		return kind{
			name: "pause", doc: "a server is paused: its clock continues, and its input waits", scope: ofServer, family: pauses,
			slots: func(k *Knobs) *Slots { return &k.Pause }, needs: needsPauses, swarm: portion{class: classPause, share: quarter},
			format: spanFormat,
			draw: func(k *Knobs, _ *Population, w *sim.Words) sim.Value {
				return sim.Value{At: k.begin(w), For: logBetween(w, k.PauseMin, k.PauseMax)}
			},
			strike: (*Engine).pause,
			end:    func(e *Engine, d sim.Disturbance) { e.world.Resume(subject(d)) },
		}
	case PurposeAimPause:
		return kind{
			name: "aim-pause", doc: "the server in a role is paused", scope: ofRun, family: pauses,
			slots: func(k *Knobs) *Slots { return &k.AimPause }, needs: needsPauses, swarm: portion{class: classPause, share: 3 * quarter},
			format: roleFormat,
			draw: func(k *Knobs, _ *Population, w *sim.Words) sim.Value {
				return sim.Value{At: k.begin(w), For: logBetween(w, k.PauseMin, k.PauseMax), N: k.drawPauseRole(w)}
			},
			becomes: PurposePause, role: plainRole, resolve: resolveLength,
		}
	case PurposeStall:
		return kind{
			name: "stall", doc: "the disk of a server completes no sync for a while", scope: ofServer, family: pauses,
			slots: func(k *Knobs) *Slots { return &k.Stall }, needs: needsStalls, swarm: portion{class: classStall, share: half},
			format: spanFormat,
			draw: func(k *Knobs, _ *Population, w *sim.Words) sim.Value {
				return sim.Value{At: k.begin(w), For: logBetween(w, k.StallMin, k.StallMax)}
			},
			strike: (*Engine).stall,
		}
	case PurposeAimStall:
		return kind{
			name: "aim-stall", doc: "the disk of the server in a role completes no sync for a while", scope: ofRun, family: pauses,
			slots: func(k *Knobs) *Slots { return &k.AimStall }, needs: needsStalls, swarm: portion{class: classStall, share: half},
			format: roleFormat,
			draw: func(k *Knobs, _ *Population, w *sim.Words) sim.Value {
				return sim.Value{At: k.begin(w), For: logBetween(w, k.StallMin, k.StallMax), N: k.drawRole(w)}
			},
			becomes: PurposeStall, role: plainRole, resolve: resolveLength,
		}

	case PurposeClock:
		return kind{
			name: "clock", doc: "a clock runs too fast or too slow during the whole run", scope: ofStart, family: clocks,
			ratio: driftRatio, format: func() sim.ValueFormat { return errorFormat{} }, draw: drawDrift,
			strike: (*Engine).setDrift,
		}
	case PurposeClockStep:
		return kind{
			name: "clock-step", doc: "a clock jumps forward", scope: ofServer, family: clocks,
			slots: func(k *Knobs) *Slots { return &k.ClockStep }, needs: needsSteps, swarm: portion{class: classClockStep, share: whole},
			format: func() sim.ValueFormat { return stepFormat{} },
			draw: func(k *Knobs, _ *Population, w *sim.Words) sim.Value {
				return sim.Value{At: k.begin(w), N: logBetween(w, k.StepMin, k.StepMax)}
			},
			strike: (*Engine).stepClock,
		}
	case PurposeClockRate:
		return kind{
			name: "clock-rate", doc: "a clock runs at another rate for a while", scope: ofServer, family: clocks,
			slots: func(k *Knobs) *Slots { return &k.ClockRate }, needs: needsRates, swarm: portion{class: classClockRate, share: whole},
			format: func() sim.ValueFormat { return rateFormat{} },
			draw: func(k *Knobs, _ *Population, w *sim.Words) sim.Value {
				return sim.Value{At: k.begin(w), For: k.cutLength(w), N: k.rate(w)}
			},
			strike: func(e *Engine, d sim.Disturbance) bool { e.changeRate(subject(d), d.Value.N); return true },
			end:    func(e *Engine, d sim.Disturbance) { e.changeRate(subject(d), -d.Value.N) },
		}

	case PurposeMembers:
		return kind{
			name: "members", doc: "an operator requests a membership", scope: ofRun, family: memberships,
			slots: func(k *Knobs) *Slots { return &k.Members }, swarm: portion{class: classMembers, share: quarter},
			format: func() sim.ValueFormat { return membersFormat{} }, names: namesMembers, draw: drawMembers,
			strike: (*Engine).reconfigure,
		}
	case PurposeAimMembers:
		return kind{
			name: "aim-members", doc: "an operator requests a change of the current membership", scope: ofRun, family: memberships,
			slots: func(k *Knobs) *Slots { return &k.AimMembers }, swarm: portion{class: classMembers, share: 3 * quarter},
			format: changeFormat, draw: drawAimMembers,
			becomes: PurposeMembers, resolve: resolveMembers,
		}
	case PurposeTransfer:
		return kind{
			name: "transfer", doc: "an operator asks the leader to hand over to this server", scope: ofRun, family: operations,
			slots: func(k *Knobs) *Slots { return &k.Transfer }, swarm: portion{class: classTransfer, share: quarter},
			format: func() sim.ValueFormat { return transferFormat{} }, names: namesSuccessor,
			draw: func(k *Knobs, pop *Population, w *sim.Words) sim.Value {
				return transferValue(sim.Time(k.begin(w)), choose(pop.members().servers, w.Below(picksMax)).First())
			},
			strike: (*Engine).transfer,
		}
	case PurposeAimTransfer:
		return kind{
			name: "aim-transfer", doc: "an operator asks the leader to hand over to another server", scope: ofRun, family: operations,
			slots: func(k *Knobs) *Slots { return &k.AimTransfer }, swarm: portion{class: classTransfer, share: 3 * quarter},
			format: func() sim.ValueFormat { return pickFormat{choices: successors()} },
			draw: func(k *Knobs, _ *Population, w *sim.Words) sim.Value {
				return sim.Value{At: k.begin(w), N: encodePick(drawSuccessor(w), w.Below(picksMax), false), For: k.waitTime(w)}
			},
			becomes: PurposeTransfer, resolve: resolveTransfer,
		}
	case PurposeSnapshot:
		return kind{
			name: "snapshot", doc: "a server takes a snapshot", scope: ofServer, family: operations,
			slots: func(k *Knobs) *Slots { return &k.Snapshot }, swarm: portion{class: classSnapshot, share: 2 * third},
			format: func() sim.ValueFormat { return instantFormat{} },
			draw:   func(k *Knobs, _ *Population, w *sim.Words) sim.Value { return sim.Value{At: k.begin(w), N: 1} },
			strike: func(e *Engine, d sim.Disturbance) bool { return e.world.Up(subject(d)) && e.world.Snapshot(subject(d)) },
		}
	case PurposeAimSnapshot:
		return kind{
			name: "aim-snapshot", doc: "the server in a role takes a snapshot", scope: ofRun, family: operations,
			slots: func(k *Knobs) *Slots { return &k.AimSnapshot }, swarm: portion{class: classSnapshot, share: third},
			format: roleFormat,
			draw: func(k *Knobs, _ *Population, w *sim.Words) sim.Value {
				return sim.Value{At: k.begin(w), N: k.drawRole(w), For: k.waitTime(w)}
			},
			becomes: PurposeSnapshot, role: plainRole,
			resolve: func(e *Engine, _ sim.Disturbance, _ sim.ProcID) (now, later sim.Value) {
				return sim.Value{At: e.nextInstant(), N: 1}, later
			},
		}

	case PurposeDamage:
		return kind{
			name: "damage", doc: "a disk loses or changes data; with a duration, the server is without power for that time", scope: ofDamaged, family: damages,
			slots: func(k *Knobs) *Slots { return &k.Damage }, needs: needsDamageable, swarm: portion{class: classDamage, share: whole},
			format: func() sim.ValueFormat { return damageFormat{kinds: damageKinds()} },
			draw: func(k *Knobs, _ *Population, w *sim.Words) sim.Value {
				at, what := k.begin(w), drawDamage(w)
				return sim.Value{At: at, N: what.encode(), For: k.downtimeOrNone(w, what)}
			},
			strike: (*Engine).damage,
		}
	case PurposeWipe:
		return kind{
			name: "wipe", doc: "a server loses power and all data on its disk", scope: ofDamaged, family: damages,
			slots: func(k *Knobs) *Slots { return &k.Wipe }, needs: needsDamageable, swarm: portion{class: classWipe, share: whole},
			format: spanFormat, draw: drawDown,
			strike: (*Engine).wipe,
		}
	case PurposeOutage:
		return kind{
			name: "outage", doc: "a front (frontend, load balancer or registry) is down for a while, and forgets the leader and all requests", scope: ofFront, family: outages,
			slots: func(k *Knobs) *Slots { return &k.Outage }, format: spanFormat,
			draw: func(k *Knobs, _ *Population, w *sim.Words) sim.Value {
				return sim.Value{At: k.begin(w), For: k.waitTime(w)}
			},
			strike: func(e *Engine, d sim.Disturbance) bool { e.world.Outage(subject(d)); return true },
			end:    func(e *Engine, d sim.Disturbance) { e.world.Restore(subject(d)) },
		}

	case PurposeReadErrors:
		return kind{
			name: "read-errors", doc: "a disk, or one sector of it, cannot be read for a while", scope: ofServer, family: crashes,
			slots: func(k *Knobs) *Slots { return &k.ReadErrors }, swarm: portion{knob: "read-errors", percent: 10},
			format: func() sim.ValueFormat { return readErrorsFormat{} }, draw: drawReadErrors,
			strike: (*Engine).failReads,
		}
	case PurposeSnapshotNoSpace:
		return kind{
			name: "snapshot-no-space", doc: "a disk has no space for a snapshot for a while: its write or its sync fails", scope: ofServer, family: operations,
			slots: func(k *Knobs) *Slots { return &k.SnapshotNoSpace }, needs: needsStalls, swarm: portion{knob: "snapshot-no-space", percent: 10},
			format: func() sim.ValueFormat { return sim.SpanFormat{Choices: []string{"write", "sync"}} },
			draw: func(k *Knobs, _ *Population, w *sim.Words) sim.Value {
				return sim.Value{At: k.begin(w), For: logBetween(w, k.StallMin, k.StallMax), N: int64(w.Below(2))}
			},
			strike: (*Engine).fillDuringSnapshot,
		}
	case PurposeSuspend:
		return kind{
			name: "suspend", doc: "a server and its clock are paused", scope: ofServer, family: clocks,
			slots: func(k *Knobs) *Slots { return &k.Suspend }, needs: needsPauses, swarm: portion{knob: "suspend", percent: 5},
			format: spanFormat,
			draw: func(k *Knobs, _ *Population, w *sim.Words) sim.Value {
				return sim.Value{At: k.begin(w), For: logBetween(w, k.PauseMin, k.PauseMax)}
			},
			strike: (*Engine).suspend,
			end:    (*Engine).wake,
		}
	}
	return harshKindOf(p)
}

// subject returns the process that a disturbance is about.
func subject(d sim.Disturbance) sim.ProcID { return d.Key.Subject().A }

// length returns how long a disturbance lasts.
func length(d sim.Disturbance) time.Duration { return time.Duration(d.Value.For) }
