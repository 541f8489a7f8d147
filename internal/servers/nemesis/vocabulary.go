package nemesis

// This file declares and checks the lines that depend on a cluster.toml.

import (
	"cmp"
	"fmt"
	"math/bits"

	"raftsim/faults"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/bulk"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/workplan"
	"raftsim/network"
	"raftsim/scenarios"
	"raftsim/sim"
)

// SpecsOf declares all disturbances of a file.
func SpecsOf(f *clusterfile.File) []sim.Spec {
	all := Specs(f.Plan.Specs()...)
	if len(f.Settings) > 0 {
		all = append(all, settingSpec(f.Settings))
	}
	return all
}

// CheckLine returns an error if a disturbance cannot strike in a run with these options.
func CheckLine(f *clusterfile.File, v *sim.Vocabulary, d sim.Disturbance, o *scenarios.Options) error {
	servers, clients := o.Cluster.Nodes, o.Workload.Clients
	p, s := d.Key.Purpose(), d.Key.Subject()
	spec, present := v.Spec(p), stage.Present(servers, clients)
	for i, id := range [...]sim.ProcID{s.A, s.B} {
		if spec.Fields&[...]sim.Fields{sim.FieldA, sim.FieldB}[i] != 0 && !present.Has(id) && id != workplan.Inspector && !(bulk.IsClient(id) && (network.Owns(p) || p == PurposeShort)) && (id != clusterfile.StepMachine || len(f.Steps) == 0) {
			return fmt.Errorf("%s does not exist: there are servers n1..n%d and clients c1..c%d", v.AppendProc(nil, id), servers, clients)
		}
	}
	directsClients := p == PurposeOldLeader || p == PurposeElect || IsRace(p)
	switch client := s.A > stage.ClientBase; {
	case client && OnlyForServers(p):
		return fmt.Errorf("%s is a client: %s is about servers", stage.NameOf(s.A), spec.Name)
	case !client && spec.Class == sim.ClassOperation:
		return fmt.Errorf("%s is a server: %s is about clients", stage.NameOf(s.A), spec.Name)
	case p == PurposeSetting && (d.Value.N < 0 || d.Value.N > f.Settings[s.Kind].Steps()):
		return fmt.Errorf("%d: the setting %s has the steps 0 to %d", d.Value.N, f.Settings[s.Kind].Name, f.Settings[s.Kind].Steps())
	case directsClients && SetupOf(d.Value).Key >= o.Workload.Keys:
		return fmt.Errorf("%s about k%d: there are keys k0..k%d", spec.Name, SetupOf(d.Value).Key, o.Workload.Keys-1)
	case directsClients && !f.Plan.HasWrites():
		return fmt.Errorf("%s needs reads and writes: with the model own, set current_reads and writes under [workload] in %s", spec.Name, f.Path)
	case p == PurposeUpgrade && !f.Upgrades():
		return fmt.Errorf("no server has the key upgrade in %s", f.Path)
	}
	if err := f.Plan.CheckDisturbance(d, ServerIDs(servers), o.Workload.Keys); err != nil {
		return err
	}
	return cmp.Or(Check(d, servers), faults.Check(d, present))
}

// DrawSetting draws the distance of a setting from its first value. In a range of numbers, each power of two is equally likely.
func DrawSetting(s clusterfile.Setting, w *sim.Words) sim.Value {
	if s.Pinned != nil {
		return sim.Value{}
	}
	if s.Values != nil {
		return sim.Value{N: w.Between(0, s.Steps())}
	}
	above := int64(1) << w.Between(0, int64(bits.Len64(uint64(s.Steps()))))
	return sim.Value{N: w.Between(above/2, min(above-1, s.Steps()))}
}

// settingSpec declares the disturbance of the settings.
func settingSpec(settings []clusterfile.Setting) sim.Spec {
	spec := sim.Spec{
		Purpose: PurposeSetting, Name: "setting", Class: sim.ClassSetting, Fields: sim.FieldKind, Value: sim.CountFormat{},
		Doc: "a setting of cluster.toml is this many steps from its first or lowest value",
		Words: func(_ *sim.Vocabulary, d sim.Disturbance) string {
			s := settings[d.Key.Subject().Kind]
			value := s.Value(min(max(d.Value.N, 0), s.Steps()))
			if value == s.Value(0) {
				return fmt.Sprintf("the setting %s is %s, as usual", s.Name, value)
			}
			return fmt.Sprintf("the setting %s is %s, and not %s", s.Name, cmp.Or(value, "empty"), cmp.Or(s.Value(0), "empty"))
		},
	}
	for _, s := range settings {
		spec.Kinds = append(spec.Kinds, s.Word())
	}
	return spec
}
