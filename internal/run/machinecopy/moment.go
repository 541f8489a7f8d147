package machinecopy

import (
	"fmt"
	"strings"
	"time"

	"raftsim/sim"
)

// precision is that of the times that explain prints.
const precision = sim.Time(time.Microsecond)

// Moment is the start or the end of one microsecond of a run.
type Moment struct {
	At     sim.Time // the start of that microsecond; sim.Never for the end of the run
	Before bool
}

// ParseMoment reads "end", or a time with "before:" or "after:". A time alone means after.
func ParseMoment(text string) (Moment, error) {
	text = strings.TrimSpace(text)
	if text == "end" || text == "the end" {
		return Moment{At: sim.Never}, nil
	}
	number, before := strings.CutPrefix(text, "before:")
	if !before {
		number = strings.TrimPrefix(text, "after:")
	}
	number = strings.TrimSpace(number)
	if strings.Trim(number, "0123456789.") == "" {
		number += "s"
	}
	d, err := time.ParseDuration(number)
	if err != nil || d < 0 {
		return Moment{}, fmt.Errorf("%q: must be a virtual time like 4.620000, 4620ms, before:4.62 or after:4.62, or end", text)
	}
	return Moment{At: sim.Time(d) / precision * precision, Before: before}, nil
}

// Folder returns the name of the folder for the moment: "before-4.620000".
func (m Moment) Folder() string {
	switch {
	case m.At == sim.Never:
		return "end"
	case m.Before:
		return "before-" + seconds(m.At)
	}
	return "after-" + seconds(m.At)
}

// Last returns the time of the latest event that precedes the moment.
func (m Moment) Last() sim.Time {
	if m.Before {
		return m.At - 1
	}
	return m.At.Add(time.Duration(precision - 1))
}

func seconds(at sim.Time) string { return fmt.Sprintf("%d.%06d", at/1e9, at/precision%1e6) }
