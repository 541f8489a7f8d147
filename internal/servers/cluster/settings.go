package cluster

import (
	"cmp"
	"fmt"
	"math/bits"
	"strconv"
	"strings"

	"raftsim/sim"
)

// setting is a value that seeds draw: one of a list, or a number from low to high. All processes of a
// run get the same one. A disturbance has its distance from the first or lowest value.
type setting struct {
	name      string
	values    []string
	low, high int64
	pinned    []string // the value of --setting, or nil
}

// kindSetting is the event of a setting. Values: name, value, key (as in a seed file), default (1 or 0).
const kindSetting = "setting"

// word returns its name in a seed file.
func (s setting) word() string { return strings.ReplaceAll(s.name, "_", "-") }

// steps returns the distance from the first value to the last.
func (s setting) steps() int64 { return max(int64(len(s.values)-1), s.high-s.low) }

func (s setting) value(distance int64) string {
	if s.pinned != nil {
		return s.pinned[0]
	}
	if s.values != nil {
		return s.values[distance]
	}
	return strconv.FormatInt(s.low+distance, 10)
}

// draw draws a distance. In a range of numbers, each power of two is equally likely.
func (s setting) draw(w *sim.Words) sim.Value {
	if s.pinned != nil {
		return sim.Value{}
	}
	if s.values != nil {
		return sim.Value{N: w.Between(0, s.steps())}
	}
	above := int64(1) << w.Between(0, int64(bits.Len64(uint64(s.steps()))))
	return sim.Value{N: w.Between(above/2, min(above-1, s.steps()))}
}

// settingSpec declares the disturbance of the settings.
func settingSpec(settings []setting) sim.Spec {
	spec := sim.Spec{
		Purpose: purposeSetting, Name: "setting", Class: sim.ClassSetting, Fields: sim.FieldKind, Value: sim.CountFormat{},
		Doc: "a setting of cluster.toml is this many steps from its first or lowest value",
		Words: func(_ *sim.Vocabulary, d sim.Disturbance) string {
			s := settings[d.Key.Subject().Kind]
			value := s.value(min(max(d.Value.N, 0), s.steps()))
			if value == s.value(0) {
				return fmt.Sprintf("the setting %s is %s, as usual", s.name, value)
			}
			return fmt.Sprintf("the setting %s is %s, and not %s", s.name, cmp.Or(value, "empty"), cmp.Or(s.value(0), "empty"))
		},
	}
	for _, s := range settings {
		spec.Kinds = append(spec.Kinds, s.word())
	}
	return spec
}

// drawSettings asks for the value of each setting.
func (w *world) drawSettings() {
	w.values = w.values[:0]
	for i, s := range w.file.settings {
		w.drawing = i
		value := s.value(w.stage.Fates.Ask(sim.MakeKey(purposeSetting, sim.Subject{Kind: uint8(i)}), 0, 0).N)
		w.values = append(w.values, value)
		w.note(0, kindSetting, fmt.Sprintf("the setting %s is %s", s.name, value), "name", s.name, "value", value, "mark", -1,
			"key", "setting "+s.word(), "default", value == s.value(0))
	}
}
