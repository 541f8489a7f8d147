package world

import (
	"raftsim/faults"
	"raftsim/internal/run/disk"
	"raftsim/internal/run/stage"
	"raftsim/raft/server"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// noise returns, for every purpose, how faults and operations are drawn.
func (c *Config) noise(session workload.Session) func(sim.Purpose) sim.Noise {
	who := faults.Population{Present: stage.Present(c.Servers+c.Spares, c.Plan.Clients), Spares: c.spares(), Lacks: c.lacks(), MomentWeights: momentWeights()}
	knobs := c.Faults
	return func(p sim.Purpose) sim.Noise {
		switch p {
		case workload.PurposeOperation:
			pause := int64(2 * c.Pace.Pause)
			return sim.Noise{Chance: sim.Ratio{Num: 1, Den: 1}, Draw: func(w *sim.Words) sim.Value {
				choice := session.Draw(w)
				return sim.Value{N: choice, For: w.Between(0, pause) + int64(session.Lapse(choice))}
			}}
		case workload.PurposeRestart:
			return sim.Noise{Chance: c.RestartClients, Draw: c.drawClientRestart}
		case PurposeSpread:
			return sim.Noise{Chance: sim.Ratio{Num: 1, Den: 1}, Draw: func(w *sim.Words) sim.Value {
				return sim.Value{N: w.Between(1, spreadMax)}
			}}
		case PurposeElection:
			if !c.Jitter {
				return sim.Noise{}
			}
			timeout := int64(c.Raft.ElectionTimeout)
			return sim.Noise{Chance: sim.Ratio{Num: 1, Den: 1}, Draw: func(w *sim.Words) sim.Value {
				return sim.Value{For: w.Between(1, timeout-1)}
			}}
		}
		if p == PurposeOptions || p == PurposeVersion {
			return c.restartNoise(p)
		}
		if n := c.MachineNoise(p); n.Draw != nil {
			return n
		}
		return knobs.Noise(p, &who)
	}
}

// restartScales is the number of scales for the time until a client restarts. Each is half as long as the last.
const restartScales = 8

// drawClientRestart chooses a time up to the timeout of an attempt. Short times end a client before its
// first reply, and long ones after it.
func (c *Config) drawClientRestart(w *sim.Words) sim.Value {
	longest := int64(c.Client.AttemptTimeout) >> w.Below(restartScales)
	return sim.Value{For: w.Between(1, max(longest, 1))}
}

// spares returns the servers that are not members at first.
func (c *Config) spares() (side faults.Side) {
	for i := range c.Spares {
		side |= faults.SideOf(sim.ProcID(c.Servers + i + 1))
	}
	return side
}

// momentWeights makes crashes likelier at moments between writing, syncing and sending, where they
// are most harmful.
func momentWeights() []uint32 {
	return stage.MomentWeights(len(server.MomentNames()), server.MomentPersist, server.MomentWritten, server.MomentSubmitted, server.MomentSynced,
		server.MomentElected, server.MomentChunk, server.MomentSnapshotTaken, server.MomentSnapshotWritten, server.MomentCompacted,
		server.MomentSnapshotInstalled)
}

// OnlyNamed reports whether a fault of purpose p strikes only if a case names it. Noise damages
// disks with faults.PurposeDamage instead, which also draws the disk and the time.
func OnlyNamed(p sim.Purpose) bool {
	switch p {
	case disk.LostWrite, disk.Misdirected, disk.Rot, disk.Unreadable, disk.Freeze:
		return true
	}
	return false
}

// losesMost reports whether random faults lose or delay more than half of the messages of some
// kinds. They do so until the faults end. Only delays of more than a heartbeat interval count. If the
// mean is at most half of that, most delays are shorter.
func (c *Config) losesMost() bool {
	return c.Noisy && (c.Noise.Lost.AboveHalf() || c.Noise.Late.AboveHalf() && c.Noise.Delay.Mean > c.Raft.HeartbeatInterval/2)
}
