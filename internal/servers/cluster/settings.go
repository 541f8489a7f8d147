package cluster

import (
	"cmp"
	"fmt"
	"math/bits"

	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/nemesis"
	"raftsim/sim"
)

// kindSetting is the event of a setting. Values: name, value, key (as in a seed file), default (1 or 0).
const kindSetting = "setting"

// drawDistance draws a distance. In a range of numbers, each power of two is equally likely.
func drawDistance(s clusterfile.Setting, w *sim.Words) sim.Value {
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
		Purpose: nemesis.PurposeSetting, Name: "setting", Class: sim.ClassSetting, Fields: sim.FieldKind, Value: sim.CountFormat{},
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

// drawSettings asks for the value of each setting.
func (w *world) drawSettings() {
	w.values = w.values[:0]
	for i, s := range w.file.Settings {
		value := s.Value(w.stage.Fates.Ask(sim.MakeKey(nemesis.PurposeSetting, sim.Subject{Kind: uint8(i)}), 0, 0).N)
		w.values = append(w.values, value)
		w.note(0, kindSetting, fmt.Sprintf("the setting %s is %s", s.Name, value), "name", s.Name, "value", value, "mark", -1,
			"key", "setting "+s.Word(), "default", value == s.Value(0))
	}
}
