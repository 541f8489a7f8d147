package cluster

import (
	"math"
	"math/bits"
	"slices"

	"raftsim/faults"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/draw"
	"raftsim/internal/servers/workload"
	"raftsim/scenarios/stage"
	"raftsim/sim"
	"raftsim/sim/disk"
)

// noise returns how often purposes depart from calm. Random faults wait for beginFaults. Their draws
// depend on its time, but a recorded case has the values that they got, and repeats the run.
func (w *world) noise(v *sim.Vocabulary) func(sim.Purpose) sim.Noise {
	return func(p sim.Purpose) sim.Noise {
		if n, used := w.roundNoise(p); used {
			return n
		}
		n, spec := w.plainNoise(p), v.Spec(p)
		usual := n.Draw
		switch {
		case usual == nil, !spec.Fault, p == faults.PurposeClock: // a clock drifts from the start
		case p == purposeGoroutine, p == purposeAimed: // they are asked about only while faults strike
		case p == faults.PurposeDamage && !permits(w.file, faults.PurposePowerAt):
			n.Draw = func(words *sim.Words) sim.Value {
				v := usual(words)
				v.For = 0 // the time without power
				return w.postponed(v)
			}
		case p == faults.PurposeReadErrors:
			n.Draw = func(words *sim.Words) sim.Value {
				return w.postponed(faults.LimitStop(usual(words), permittedStops(w.file)))
			}
		case spec.Timed:
			n.Draw = func(words *sim.Words) sim.Value { return w.postponed(usual(words)) }
		default:
			n.Draw = func(words *sim.Words) sim.Value {
				if !w.faultsBegun {
					return sim.Value{}
				}
				return usual(words)
			}
		}
		return w.withSureFaults(p, n)
	}
}

// permittedStops returns the ways in which a read error may stop a server.
func permittedStops(f *clusterfile.File) (stops []int64) {
	if permits(f, faults.PurposeCrashAt) {
		stops = append(stops, faults.StopProcess)
	}
	if permits(f, faults.PurposePowerAt) {
		stops = append(stops, faults.StopMachine)
	}
	return stops
}

// postponed moves a fault from the whole window into the part of it that is left. In most runs, the clients
// first get a quiet time in which they write something that can be lost.
func (w *world) postponed(v sim.Value) sim.Value {
	begin, end, window := int64(w.stage.Kernel.Now())+1, w.faultsEnd(), int64(w.config.Faults.Window)
	if v.Calm() || begin >= end || window == 0 {
		return sim.Value{}
	}
	if w.workload.Serves() {
		begin += (end - begin) * w.draw.QuietTenths / 10
	}
	high, low := bits.Mul64(uint64(min(v.At, window)), uint64(end-begin))
	after, _ := bits.Div64(high, low, uint64(window))
	v.At = begin + int64(after)
	return v
}

func (w *world) plainNoise(p sim.Purpose) sim.Noise {
	c, always := &w.config, sim.Ratio{Num: 1, Den: 1}
	k, d := &c.Faults, w.draw
	var weights []uint32
	for _, row := range momentRows() {
		weights = append(weights, row.weight)
	}
	down := func(words *sim.Words) int64 { return max(1, words.Between(int64(k.DownMin), int64(k.DownMax))) }
	switch {
	case p == workload.PurposeOperation:
		return sim.Noise{Chance: always, Draw: func(words *sim.Words) sim.Value { return w.workload.Draw(words) }}
	case p == purposeSchedule:
		return sim.Noise{Chance: always, Draw: func(words *sim.Words) sim.Value { return sim.Value{N: words.Between(1, math.MaxInt32)} }}
	case p == purposeNewID, p == purposeKernelFiles, p == purposeNewBoot:
		return sim.Noise{Chance: always, Draw: func(*sim.Words) sim.Value { return sim.Value{N: 1} }}
	case p == purposeSetting:
		return sim.Noise{Chance: always, Draw: func(words *sim.Words) sim.Value { return drawDistance(w.file.Settings[w.drawing], words) }}
	case p == purposeEarly && k.Window > 0:
		return sim.Noise{Chance: d.Early(), Draw: func(*sim.Words) sim.Value { return sim.Value{N: 1} }}
	case p == disk.EarlySize && c.Torn.AboveHalf(): // seed files from before these two faults have 1/2, and keep their runs
		return sim.Noise{Chance: sim.Ratio{Num: 1, Den: 8}, Draw: disk.DrawEarlySize}
	case p == disk.EarlyPages && c.Torn.AboveHalf():
		return sim.Noise{Chance: sim.Ratio{Num: 1, Den: 8}, Draw: disk.DrawNames}
	case p == purposeGoroutine && w.has(p):
		return sim.Noise{Chance: always, Draw: w.drawStall}
	case p == purposeAimed && w.has(p):
		return sim.Noise{Chance: always, Draw: w.drawAimed}
	case p == purposeAtSend && w.has(p):
		return sim.Noise{Chance: always, Draw: w.drawAtSend}
	case p == purposeTerm && w.has(p):
		return sim.Noise{Chance: d.PerMoment("term"), Weights: weights, Draw: func(words *sim.Words) sim.Value { return sim.Value{For: down(words)} }}
	case p == purposeTermAt && w.has(p):
		return sim.Noise{Chance: d.Always(c.Servers).Chance, Draw: func(words *sim.Words) sim.Value {
			return sim.Value{At: words.Between(0, int64(k.Window)-1), For: down(words)}
		}}
	case p == purposeReset && w.has(p):
		return sim.Noise{Chance: sim.Ratio{Num: 1, Den: 2}, Draw: func(words *sim.Words) sim.Value {
			return sim.Value{At: words.Between(0, int64(k.Window)-1), N: 1 + words.Between(0, 3)%3}
		}}
	case p == purposeWallStep && w.has(p):
		return sim.Noise{Chance: d.Always(c.Servers).Chance, Draw: func(words *sim.Words) sim.Value {
			return sim.Value{At: words.Between(0, int64(k.Window)-1), N: drawStep(words, k.Timeout)}
		}}
	case p == purposeUpgrade && w.has(p) && w.file.Upgrades():
		// The first slot is an upgrade in the first third of the window, and the second one a rollback after that.
		return sim.Noise{Chance: sim.Ratio{Num: 3, Den: 4}, Draw: func(words *sim.Words) sim.Value {
			third, slot := int64(k.Window)/3, int64(w.drawing)
			return sim.Value{N: slot, At: words.Between(slot*third, (2*slot+1)*third), For: max(1, down(words)/4)}
		}}
	}
	if n := c.MachineNoise(p); n.Draw != nil {
		return n
	}
	return k.For(p, faults.Population{Present: stage.Present(c.Servers, c.Plan.Clients), MomentWeights: weights})
}

// has reports whether the run has random faults of a purpose that no option controls.
func (w *world) has(p sim.Purpose) bool {
	return w.config.Faults.Window > 0 && slices.ContainsFunc(families(), func(f family) bool {
		return slices.Contains(f.purposes, p) && w.draw.Has(f.name)
	})
}

// switchOff clears the counts of faults that the file does not permit, so that no report expects them.
func (w *world) switchOff(counts *[256]sim.Count) {
	for _, f := range families() {
		if slices.Contains(w.file.Survives, f.name) && (f.name != "upgrade" || w.file.Upgrades()) {
			continue
		}
		for _, p := range f.purposes {
			if counts[p].Departed == 0 { // a case can list any fault
				counts[p].Asked = 0
			}
		}
	}
}

// layGiven queues the timed faults that the case lists.
func (w *world) layGiven() {
	w.stage.Engine.LayGiven()
	for _, d := range w.stage.Fates.Overrides() {
		if p := d.Key.Purpose(); p == purposeTermAt || p == purposeUpgrade || p == purposeWallStep || p == purposeReset {
			w.lay(d.Key)
		} else if p == purposeAtSend {
			w.askAtSend(d.Key)
		}
	}
}

// beginFaults lets random faults strike from now on.
func (w *world) beginFaults() {
	if w.faultsBegun || w.faultsEnded {
		return
	}
	w.faultsBegun = true
	w.watch(true)
	w.stage.Engine.LayDrawn()
	if w.focus == draw.FocusMajorities {
		w.layRounds()
	}
	for w.drawing = 0; w.drawing < draw.UsualSlots*int(w.draw.Intensity()); w.drawing++ {
		var keys []sim.Key
		if w.drawing < draw.UsualSlots {
			keys = append(keys, sim.MakeKey(purposeUpgrade, sim.Subject{Ordinal: uint32(w.drawing)}))
		}
		for _, id := range w.stage.Servers {
			slot := sim.Subject{A: id, Ordinal: uint32(w.drawing)}
			keys = append(keys, sim.MakeKey(purposeTermAt, slot), sim.MakeKey(purposeWallStep, slot), sim.MakeKey(purposeReset, slot))
		}
		for _, key := range keys {
			if !w.isGiven(key) {
				w.lay(key)
			}
		}
	}
	for w.drawing = 0; w.drawing < w.sendSlots(); w.drawing++ {
		if key := sim.MakeKey(purposeAtSend, sim.Subject{Ordinal: uint32(w.drawing)}); !w.isGiven(key) {
			w.askAtSend(key)
		}
	}
}

// isGiven reports whether the case lists a key.
func (w *world) isGiven(key sim.Key) bool {
	return slices.ContainsFunc(w.stage.Fates.Overrides(), func(d sim.Disturbance) bool { return d.Key == key })
}

func (w *world) lay(key sim.Key) {
	if v := w.stage.Fates.Ask(key, w.stage.Kernel.Now(), 0); !v.Calm() {
		w.stage.Kernel.Lay(sim.Disturbance{Key: key, Value: v})
	}
}
