package cluster

import (
	"fmt"

	"raftsim/internal/servers/nemesis"
	"raftsim/sim"
)

// kindSetting is the event of a setting. Values: name, value, key (as in a seed file), default (1 or 0).
const kindSetting = "setting"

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
