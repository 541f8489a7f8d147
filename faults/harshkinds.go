package faults

import "raftsim/sim"

// harshKindOf continues kindOf with the kinds that only runs of ProfileHarsh have, or that scenarios set.
func harshKindOf(p sim.Purpose) kind {
	switch p {
	case PurposePartition:
		return kind{
			name: "partition", scope: ofRun, family: cuts,
			doc:   "links between the members are cut so that some servers reach only some others",
			slots: func(k *Knobs) *Slots { return &k.Partition }, needs: needsCuts, swarm: portion{knob: "partition", percent: 40, harsh: true},
			format: func() sim.ValueFormat { return pickFormat{choices: shapeWords()} },
			draw: func(k *Knobs, _ *Population, w *sim.Words) sim.Value {
				return sim.Value{At: k.begin(w), For: k.cutLength(w), N: encodePick(int64(w.Below(uint64(len(shapes)))), w.Below(picksMax), false)}
			},
			plot: (*Engine).partition, first: partitionOrdinal,
		}
	case PurposeHold:
		return kind{
			name: "hold", doc: "the messages that a server sends in the first part of the time arrive together at its end", scope: ofServer, family: cuts,
			slots: func(k *Knobs) *Slots { return &k.Hold }, swarm: portion{knob: "hold", percent: 25, harsh: true},
			format: func() sim.ValueFormat { return measureFormat{word: "first"} },
			draw: func(k *Knobs, _ *Population, w *sim.Words) sim.Value {
				return sim.Value{At: k.begin(w), For: logBetween(w, 2*k.Timeout, 20*k.Timeout), N: logBetween(w, k.Timeout/50, k.Timeout)}
			},
			strike: (*Engine).hold,
		}
	case PurposeSlow:
		return kind{
			name: "slow", doc: "a server needs this much longer for each message, request, completed sync and timeout", scope: ofServer, family: pauses,
			slots: func(k *Knobs) *Slots { return &k.Slow }, needs: needsPauses, swarm: portion{knob: "slow", percent: 25, harsh: true},
			format: func() sim.ValueFormat { return measureFormat{word: "by"} },
			draw: func(k *Knobs, _ *Population, w *sim.Words) sim.Value {
				return sim.Value{At: k.begin(w), For: logBetween(w, k.PauseMin, 4*k.PauseMax), N: logBetween(w, k.Timeout/1000, k.Timeout/20)}
			},
			strike: func(e *Engine, d sim.Disturbance) bool { return e.slow(d, true) },
			end:    func(e *Engine, d sim.Disturbance) { e.slow(d, false) },
		}
	case PurposeCrashLoop:
		return kind{
			name: "crash-loop", doc: "a server crashes again soon after each start", scope: ofRun, family: crashes,
			slots: func(k *Knobs) *Slots { return &k.CrashLoop }, swarm: portion{knob: "series of crashes", percent: 25, harsh: true},
			format: func() sim.ValueFormat { return pickFormat{choices: []string{"leader", "any"}} },
			draw: func(k *Knobs, _ *Population, w *sim.Words) sim.Value {
				return sim.Value{At: k.begin(w), For: logBetween(w, k.Timeout/2, 5*k.Timeout), N: encodePick(int64(w.Below(2)), w.Below(picksMax), false)}
			},
			plot: (*Engine).crashAgain, first: crashLoopOrdinal,
		}
	case PurposePair:
		return kind{
			name: "pair", doc: "two faults around one event", scope: ofRun, family: crashes,
			slots: func(k *Knobs) *Slots { return &k.Pair }, swarm: portion{knob: "pair", percent: 40, harsh: true},
			format: func() sim.ValueFormat { return pickFormat{choices: pairWords()} },
			draw: func(k *Knobs, _ *Population, w *sim.Words) sim.Value {
				return sim.Value{At: k.begin(w), For: logBetween(w, 5*k.Timeout/2, 8*k.Timeout), N: encodePick(int64(w.Below(uint64(len(pairs)))), w.Below(picksMax), false)}
			},
			plot: (*Engine).pair, first: pairOrdinal,
		}
	case PurposeAskLeaders:
		return kind{
			name: "ask-leaders", doc: "an operator asks each new leader for another change of the membership as soon as it is elected", scope: ofRun, family: memberships,
			slots: func(k *Knobs) *Slots { return &k.AskLeaders }, format: func() sim.ValueFormat { return pickFormat{choices: wishes(), joint: true} },
			draw: func(k *Knobs, _ *Population, w *sim.Words) sim.Value {
				at, length := k.begin(w), logBetween(w, 5*k.Timeout, 20*k.Timeout)
				return sim.Value{At: at, For: length, N: encodePick(int64(w.Below(2)), w.Below(picksMax), w.Below(8) == 0)}
			},
			plot: (*Engine).askLeaders, first: askOrdinal,
		}
	case PurposeSplitAtChange:
		return kind{
			name: "split-at-change", doc: "the cluster is split in two just after a leader has appended a change of the membership, and again at the next changes", scope: ofRun, family: memberships,
			slots: func(k *Knobs) *Slots { return &k.SplitAtChange }, needs: needsCuts, format: func() sim.ValueFormat { return pickFormat{choices: times()} },
			draw: func(k *Knobs, _ *Population, w *sim.Words) sim.Value {
				return sim.Value{At: k.begin(w), For: logBetween(w, 3*k.Timeout/2, 4*k.Timeout), N: encodePick(int64(w.Below(3)), w.Below(picksMax), false)}
			},
			plot: (*Engine).splitAtChanges, first: splitOrdinal,
		}
	case PurposeRotation:
		return kind{
			name: "rotation", doc: "one split follows the other, each for at most this time, and each leaves another smallest majority of the voters", scope: ofRun, family: cuts,
			slots: func(k *Knobs) *Slots { return &k.Rotation }, format: func() sim.ValueFormat { return pickFormat{choices: []string{"any"}} },
			draw: func(k *Knobs, _ *Population, w *sim.Words) sim.Value {
				return sim.Value{At: k.begin(w) / 8, For: w.Between(int64(k.Timeout), int64(3*k.Timeout)), N: encodePick(0, w.Below(picksMax), false)}
			},
			plot: (*Engine).rotate, first: rotationOrdinal,
		}
	case PurposeComeback:
		return kind{
			name: "comeback", doc: "a server leaves this role for this time and returns to it, up to 8 times; meanwhile it may crash, lose power, be paused or be cut off", scope: ofRun, family: memberships,
			slots: func(k *Knobs) *Slots { return &k.Comeback }, format: func() sim.ValueFormat { return pickFormat{choices: formerRoles(), joint: true} },
			draw: func(k *Knobs, pop *Population, w *sim.Words) sim.Value {
				at, away := k.begin(w)/3, logBetween(w, k.Timeout/3, 3*k.Timeout)
				return sim.Value{At: at, For: away, N: encodePick(int64(w.Below(4)%3), w.Below(picksMax), drawJoint(w) && !pop.Lacks.Joint)}
			},
			plot: (*Engine).comeback, first: comebackOrdinal,
		}
	case PurposeAtSnapshot:
		return kind{
			name: "at-snapshot", doc: "a member is away for this time, and the next snapshot that a server receives meets this event, up to 8 times", scope: ofRun, family: operations,
			slots: func(k *Knobs) *Slots { return &k.AtSnapshot }, format: func() sim.ValueFormat { return pickFormat{choices: encounters()} },
			draw: func(k *Knobs, _ *Population, w *sim.Words) sim.Value {
				at, away, what := k.begin(w)/4, logBetween(w, 2*k.Timeout/3, 2*k.Timeout), int64(w.Below(2*encountersEnd))
				if what >= encountersEnd {
					what = meetAny
				}
				return sim.Value{At: at, For: away, N: encodePick(what, w.Below(picksMax), false)}
			},
			plot: (*Engine).atSnapshot, first: atSnapshotOrdinal,
		}
	case PurposeDrill:
		return kind{
			name: "drill", doc: "an operator makes a new cluster from copies of the disks of these servers, as after the loss of a majority", scope: ofRun, family: operations,
			slots: func(k *Knobs) *Slots { return &k.Drill }, format: func() sim.ValueFormat { return drillFormat{} },
			names: func(n int64) (named, all Side) { return decodeDrill(n).From, serverBits }, draw: drawDrill,
			strike: (*Engine).drill,
		}
	case PurposeShortTimeouts:
		return kind{
			name: "short-timeouts", doc: "all election timeouts of a server are at most this much above the minimum", scope: ofStart, family: pauses,
			ratio: func(k *Knobs) *sim.Ratio { return &k.ShortTimeouts }, format: func() sim.ValueFormat { return sim.DelayFormat{} },
			draw: func(k *Knobs, _ *Population, w *sim.Words) sim.Value {
				return sim.Value{For: logBetween(w, k.Timeout/100, k.Timeout/5)}
			},
			strike: (*Engine).shortenTimeouts,
		}
	}
	return kind{}
}
