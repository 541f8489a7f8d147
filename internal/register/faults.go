package register

import (
	"fmt"
	"time"

	"raftsim/faults"
	"raftsim/internal/register/abd"
	"raftsim/internal/run/disk"
	"raftsim/internal/run/stage"
	"raftsim/network"
	"raftsim/sim"
)

// These methods implement sim.World.

// Disturb implements sim.World.
func (w *World) Disturb(d sim.Disturbance) {
	w.tellStrike(d)
	w.stage.Engine.Disturb(d)
}

// These methods implement faults.World, together with those of links.

// Up implements faults.World.
func (w *World) Up(id sim.ProcID) bool { return w.server(id).up() }

// Crash implements faults.World.
func (w *World) Crash(id sim.ProcID, down time.Duration) { w.server(id).kill(stage.Crashed, down) }

// PowerLoss implements faults.World.
func (w *World) PowerLoss(id sim.ProcID, down time.Duration) {
	w.server(id).kill(stage.PowerLost, down)
}

// Pause implements faults.World.
func (w *World) Pause(id sim.ProcID) { w.server(id).Pause() }

// Resume implements faults.World.
func (w *World) Resume(id sim.ProcID) { w.server(id).Resume() }

// StallDisk implements faults.World.
func (w *World) StallDisk(id sim.ProcID, d time.Duration) {
	w.server(id).Disk.Stall(w.stage.Kernel.Now().Add(d))
}

// FailReads makes the disk of a replica, or one sector of it, unreadable for some time.
func (w *World) FailReads(id sim.ProcID, what faults.ReadErrors, length time.Duration) bool {
	return stage.FailReads(w.server(id).Disk, what, w.stage.Kernel.Now().Add(length))
}

// server returns the node with this id, which must exist.
func (w *World) server(id sim.ProcID) *node { return w.nodes[id-1] }

// Members implements faults.World. All replicas are always members. faults.Basic handles leaders,
// fronts, operators, clocks and damage, which a register does not have.
func (w *World) Members() (voters, learners faults.Side) {
	return faults.SideOf(w.stage.Servers...), 0
}

// CheckDisturbance returns an error if the subject of a disturbance does not exist in a run with
// this many servers, clients and keys.
func CheckDisturbance(v *sim.Vocabulary, d sim.Disturbance, servers, clients, keys int) error {
	s, spec := d.Key.Subject(), v.Spec(d.Key.Purpose())
	name := func(id sim.ProcID) []byte { return v.AppendProc(nil, id) }
	isServer := func(id sim.ProcID) bool { return id < stage.ClientBase }
	for _, part := range [...]struct {
		used sim.Fields
		id   sim.ProcID
	}{{sim.FieldA, s.A}, {sim.FieldB, s.B}} {
		exists := part.id >= 1 && int(part.id) <= servers || part.id > stage.ClientBase && int(part.id-stage.ClientBase) <= clients
		if spec.Fields&part.used != 0 && !exists {
			return fmt.Errorf("%s does not exist: there are servers n1..n%d and clients c1..c%d", name(part.id), servers, clients)
		}
	}
	switch p := d.Key.Purpose(); {
	case network.Owns(p):
		if toReplica := abd.Kind(s.Kind).ToReplica(); isServer(s.A) == toReplica || isServer(s.B) != toReplica {
			return fmt.Errorf("no message of kind %v goes from %s to %s", abd.Kind(s.Kind), name(s.A), name(s.B))
		}
	case disk.Owns(p):
		if !isServer(s.A) {
			return fmt.Errorf("%s is a client: %s is about servers", name(s.A), spec.Name)
		}
	case p == PurposeOperation:
		if isServer(s.A) {
			return fmt.Errorf("%s is a server: op is about clients", name(s.A))
		}
		if _, key := chosen(d.Value.N); !d.Value.Calm() && (d.Value.N < 1 || key >= uint64(keys)) {
			return fmt.Errorf("operation about k%d: there are keys k0..k%d", key, keys-1)
		}
	}
	return faults.Check(d, stage.Present(servers, clients))
}
