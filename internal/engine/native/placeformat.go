package native

import (
	"strings"

	"raftsim/sim"
)

// PlaceFormat is the format of a line about a place. The value may end with "in" and the Place.Name, which is sim.Value.Text.
// That name is for people, and to tell whether its function is gone; the key of the line finds the place.
type PlaceFormat struct{ sim.ValueFormat }

const beforePlace = " in "

// Append implements sim.ValueFormat.
func (f PlaceFormat) Append(dst []byte, v sim.Value) []byte {
	place := v.Text
	v.Text = ""
	if dst = f.ValueFormat.Append(dst, v); place != "" {
		dst = append(append(dst, beforePlace...), place...)
	}
	return dst
}

// Parse implements sim.ValueFormat.
func (f PlaceFormat) Parse(s string) (sim.Value, error) {
	s, place, _ := strings.Cut(s, beforePlace)
	v, err := f.ValueFormat.Parse(strings.TrimSpace(s))
	if !v.Calm() {
		v.Text = strings.TrimSpace(place)
	}
	return v, err
}
