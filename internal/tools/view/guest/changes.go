package guest

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"raftsim/scenarios"
	"raftsim/sim"
)

// Change is a line of a seed file that the reader adds to a case. It replaces each earlier line with its key, and the value "calm" deletes
// a fault. In a key, "#?" is a number that the case does not use. Only the case and the ID decide that number, so
// a key means the same fault whichever other changes come or go.
type Change struct {
	ID   int    `json:"id"` // from 0
	Line string `json:"line"`
}

const (
	freeOrdinal = "#?"
	drawnSlots  = 100 // above the number of slots in which a seed draws faults of one kind
	highestID   = 10_000
)

// changed returns a copy of a case with changes, and the IDs of those that a later one replaces.
func (g *Guest) changed(original *scenarios.Case, changes []Change) (_ *scenarios.Case, replaced []int, err error) {
	v, err := g.catalogue.Vocabulary(original.Scenario)
	if err != nil {
		return nil, nil, err
	}
	lines := make([]sim.Disturbance, len(changes))
	for i, change := range changes {
		if lines[i], err = change.disturbance(original, v); err != nil {
			return nil, nil, err
		}
	}
	c := *original
	c.Overrides = slices.Clone(c.Overrides)
	for i, d := range lines {
		if hasLine(lines[i+1:], d.Key) {
			replaced = append(replaced, changes[i].ID)
		} else if err := g.change(&c, v, d); err != nil {
			return nil, nil, err
		}
	}
	sim.SortDisturbances(c.Overrides)
	// The parser of seed files refuses what the case cannot have, such as a server that is not there.
	text, err := (&scenarios.SeedFile{Case: &c, Expect: scenarios.Expect{Verdict: scenarios.Unstated}}).Format(v)
	if err != nil {
		return nil, nil, err
	}
	file, err := g.catalogue.ParseSeedFile("", text)
	if err != nil {
		_, mistake, _ := strings.Cut(err.Error(), ": ") // after the number of a line that the user does not see
		return nil, nil, errors.New(mistake)
	}
	return file.Case, replaced, nil
}

// disturbance parses the line of a change to a case.
func (change Change) disturbance(c *scenarios.Case, v *sim.Vocabulary) (sim.Disturbance, error) {
	if change.ID < 0 || change.ID > highestID {
		return sim.Disturbance{}, fmt.Errorf("a change has the number %d, but needs one from 0 to %d", change.ID, highestID)
	}
	first := 0
	if c.Base.Noisy {
		first = drawnSlots
	}
	for n, free := first, 0; ; n++ {
		d, err := v.ParseLine(strings.Replace(change.Line, freeOrdinal, "#"+strconv.Itoa(n), 1))
		switch inner := errors.Unwrap(err); {
		case inner != nil && strings.HasPrefix(change.Line, "op "):
			// About the operation that a user has typed. "calm" is for files.
			return d, errors.New(strings.TrimSuffix(inner.Error(), ", or calm"))
		case err != nil:
			return d, fmt.Errorf("%s: %w", change.Line, err)
		case !strings.Contains(change.Line, freeOrdinal):
			return d, nil
		case hasLine(c.Overrides, d.Key):
		case free == change.ID:
			return d, nil
		default:
			free++
		}
	}
}

// change puts a line into the overrides of a case.
func (g *Guest) change(c *scenarios.Case, v *sim.Vocabulary, d sim.Disturbance) error {
	isAim := func(o sim.Disturbance) bool { return v.Spec(o.Key.Purpose()).Aim }
	hasUnlistedFaults := c.Base.Noisy || slices.ContainsFunc(c.Overrides, isAim)
	if d.Value.Calm() && hasUnlistedFaults {
		res, err := g.runner.Run(c, scenarios.RunOptions{Record: true})
		if err != nil {
			return err
		}
		if !hasLine(res.Recorded, d.Key) && !hasLine(c.Overrides, d.Key) {
			return nil // it deletes a fault that the reader had added
		}
		listTimedFaults(c, v, res.Recorded)
	}
	c.Overrides = slices.DeleteFunc(c.Overrides, func(o sim.Disturbance) bool { return o.Key == d.Key })
	if !d.Value.Calm() || hasUnlistedFaults {
		d.Alias = 0
		c.Overrides = append(c.Overrides, d)
	}
	return nil
}

func hasLine(lines []sim.Disturbance, key sim.Key) bool {
	return slices.ContainsFunc(lines, func(o sim.Disturbance) bool { return o.Key == key })
}

// listTimedFaults gives each timed fault of a case's run a line, which does not change the run. One of them can then go
// alone. Otherwise its line would switch off its whole series, and faults that wait for a leader would move.
func listTimedFaults(c *scenarios.Case, v *sim.Vocabulary, recorded []sim.Disturbance) {
	for _, d := range recorded {
		if v.Spec(d.Key.Purpose()).Timed && !hasLine(c.Overrides, d.Key) {
			c.Overrides = append(c.Overrides, d)
		}
	}
}
