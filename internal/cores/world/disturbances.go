package world

import (
	"fmt"

	"raftsim/faults"
	"raftsim/internal/run/disk"
	"raftsim/internal/run/stage"
	"raftsim/network"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// checkOverrides refuses overrides that name something this case does not have.
func (w *World) checkOverrides() error {
	for _, d := range w.config.Overrides {
		if err := CheckDisturbance(w.stage.Vocabulary, w.config.Application, d, w.slots(), w.config.Routing.Fronts, w.config.Plan); err != nil {
			return err
		}
	}
	return nil
}

// CheckDisturbance refuses a disturbance that names a process or a key of the map that the run does
// not have. servers includes the spares.
func CheckDisturbance(v *sim.Vocabulary, app workload.Application, d sim.Disturbance, servers, fronts int, plan workload.Plan) error {
	s, spec := d.Key.Subject(), v.Spec(d.Key.Purpose())
	missing := func(name any) error {
		there := fmt.Sprintf("servers n1..n%d and clients c1..c%d", servers, plan.Clients)
		if fronts > 0 {
			there = fmt.Sprintf("servers n1..n%d, clients c1..c%d and fronts f1..f%d", servers, plan.Clients, fronts)
		}
		return fmt.Errorf("%s does not exist: there are %s", name, there)
	}
	for _, part := range [...]struct {
		used sim.Fields
		id   sim.ProcID
	}{{sim.FieldA, s.A}, {sim.FieldB, s.B}} {
		exists := part.id >= 1 && int(part.id) <= servers || part.id > stage.ClientBase && int(part.id-stage.ClientBase) <= plan.Clients ||
			part.id > frontBase && int(part.id-frontBase) <= fronts
		if spec.Fields&part.used != 0 && !exists {
			return missing(v.AppendProc(nil, part.id))
		}
	}
	isServer := func(id sim.ProcID) bool { return id < stage.ClientBase }
	name := func(id sim.ProcID) []byte { return v.AppendProc(nil, id) }
	switch p := d.Key.Purpose(); {
	case network.Owns(p):
		if s.A == s.B || !isPossibleLink(s.Kind, s.A, s.B) {
			return fmt.Errorf("no message of kind %s goes from %s to %s", MessageKinds()[s.Kind], name(s.A), name(s.B))
		}
	case disk.Owns(p), p == PurposeElection, p == PurposeOptions, p == PurposeVersion:
		if !isServer(s.A) {
			return fmt.Errorf("%s is a %s: %s is about servers", name(s.A), processKind(s.A), spec.Name)
		}
		if all := versions(app); p == PurposeVersion && !d.Value.Calm() && (d.Value.N < 1 || d.Value.N > int64(all)) {
			return fmt.Errorf("version %d does not exist: there are versions 1 to %d", d.Value.N, all)
		}
	case p == workload.PurposeOperation, p == workload.PurposeRestart:
		if isServer(s.A) || isFront(s.A) {
			return fmt.Errorf("%s is a %s: %s is about clients", name(s.A), processKind(s.A), spec.Name)
		}
		if p == workload.PurposeOperation && !d.Value.Calm() {
			return app.CheckChoice(plan, d.Value.N)
		}
	}
	if isFront(s.A) || isFront(s.B) {
		return checkFrontDisturbance(d, v)
	}
	return faults.Check(d, stage.Present(servers, plan.Clients))
}

// isPossibleLink reports whether messages of this kind are sent from one process to another.
func isPossibleLink(kind uint8, from, to sim.ProcID) bool {
	server := func(id sim.ProcID) bool { return id < stage.ClientBase }
	switch kind {
	case msgRequest:
		return !server(from) && (server(to) || isFront(to) && !isFront(from))
	case msgReply:
		return !server(to) && (server(from) || isFront(from) && !isFront(to))
	case msgBeacon:
		return server(from) && isFront(to)
	}
	return server(from) && server(to)
}

// checkFrontDisturbance refuses a disturbance that cannot happen to a front.
func checkFrontDisturbance(d sim.Disturbance, v *sim.Vocabulary) error {
	s, p := d.Key.Subject(), d.Key.Purpose()
	switch p {
	case network.PurposeLost, network.PurposeDoubled, network.PurposeLate, network.PurposeCorrupt, faults.PurposeOutage:
		return nil
	case faults.PurposeCut:
		if s.A != s.B {
			return nil
		}
	}
	return fmt.Errorf("%s is a front, and %s is not about fronts", v.AppendProc(nil, max(s.A, s.B)), v.Spec(p).Name)
}

// processKind returns the kind of a process as a word.
func processKind(id sim.ProcID) string {
	switch {
	case isFront(id):
		return "front"
	case id > stage.ClientBase:
		return "client"
	}
	return "server"
}
