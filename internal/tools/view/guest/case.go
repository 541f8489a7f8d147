package guest

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftsim/scenarios"
	"raftsim/sim"
)

// caseOf makes the case of a request, with its changes.
func (g *Guest) caseOf(q *Request) (*scenarios.Case, error) {
	c, err := g.original(q)
	if err != nil {
		return nil, err
	}
	for _, set := range q.Set {
		if err := c.Options.Set(set); err != nil {
			return nil, err
		}
	}
	if len(q.Changes) == 0 {
		return c, g.catalogue.Check(c)
	}
	v, err := g.catalogue.Vocabulary(c.Scenario)
	if err != nil {
		return nil, err
	}
	changed := *c
	changed.Overrides = slices.Clone(c.Overrides)
	for _, line := range q.Changes {
		if err := g.change(&changed, v, line); err != nil {
			return nil, err
		}
	}
	sim.SortDisturbances(changed.Overrides)
	// The parser of seed files refuses what the case cannot have, such as a server that is not there.
	text, err := (&scenarios.SeedFile{Case: &changed, Expect: scenarios.Expect{Verdict: scenarios.Unstated}}).Format(v)
	if err != nil {
		return nil, err
	}
	file, err := g.catalogue.ParseSeedFile("", text)
	if err != nil {
		_, mistake, _ := strings.Cut(err.Error(), ": ") // after the number of a line that the user does not see
		return nil, errors.New(mistake)
	}
	return file.Case, nil
}

func (g *Guest) original(q *Request) (*scenarios.Case, error) {
	switch {
	case q.File != "":
		file, err := g.catalogue.ParseSeedFile(q.Name, []byte(q.File))
		if err != nil {
			return nil, err
		}
		return file.Case, nil
	case q.Servers > 0:
		return g.calmCase(q.Servers)
	case q.Scenario != "":
		seed, err := scenarios.ParseSeed(q.Seed)
		if err != nil {
			return nil, err
		}
		return g.catalogue.Case(q.Scenario, seed)
	}
	return nil, errors.New("the request names no case")
}

// calmCase returns a case without faults, with two clients that do one operation after the other. A
// scenario with a protocol of its own decides itself what is calm.
func (g *Guest) calmCase(servers int) (*scenarios.Case, error) {
	name := g.catalogue.Scenarios()[0].Name
	if _, err := g.catalogue.Lookup("calm"); err == nil {
		name = "calm"
	}
	c, err := g.catalogue.Case(name, 1)
	if err != nil {
		return nil, err
	}
	own := c.Options
	c.Options = scenarios.Defaults()
	c.Options.Workload.Application = own.Workload.Application
	c.Options.Cluster.Nodes = servers
	c.Options.Workload.Clients, c.Options.Workload.Keys = 2, 2
	c.Options.Workload.Pause = 400 * time.Millisecond
	c.Options.Run.Window = 8 * time.Second
	c.Base, c.Masks, c.Overrides = scenarios.Base{}, nil, nil
	if g.catalogue.Check(c) != nil {
		c.Options = own
	}
	return c, nil
}

// freeOrdinal stands for the number of a disturbance in a line of a change: "pause n2 #? = ...".
const freeOrdinal = "#?"

// drawnSlots is above the number of slots in which a seed draws faults of one kind.
const drawnSlots = 100

// change adds a line to the overrides of a case. A line replaces the one with the same key, and calm
// takes a disturbance away.
func (g *Guest) change(c *scenarios.Case, v *sim.Vocabulary, line string) error {
	d, err := disturbanceOf(c, v, line)
	if err != nil {
		return err
	}
	isAim := func(o sim.Disturbance) bool { return v.Spec(o.Key.Purpose()).Aim }
	hasUnlistedFaults := c.Base.Noisy || slices.ContainsFunc(c.Overrides, isAim)
	if d.Value.Calm() && hasUnlistedFaults {
		if err := g.listTimedFaults(c, v); err != nil {
			return err
		}
	}
	c.Overrides = slices.DeleteFunc(c.Overrides, func(o sim.Disturbance) bool { return o.Key == d.Key })
	if !d.Value.Calm() || hasUnlistedFaults {
		d.Alias = 0
		c.Overrides = append(c.Overrides, d)
	}
	return nil
}

// disturbanceOf parses the line of a change, and gives it a free number if it asks for one.
func disturbanceOf(c *scenarios.Case, v *sim.Vocabulary, line string) (sim.Disturbance, error) {
	first := 0
	if c.Base.Noisy {
		first = drawnSlots
	}
	for n := first; ; n++ {
		d, err := v.ParseLine(strings.Replace(line, freeOrdinal, "#"+strconv.Itoa(n), 1))
		if inner := errors.Unwrap(err); inner != nil && strings.HasPrefix(line, "op ") {
			// About the operation that a user has typed. "calm" is for files.
			return d, errors.New(strings.TrimSuffix(inner.Error(), ", or calm"))
		} else if err != nil {
			return d, fmt.Errorf("%s: %w", line, err)
		}
		if !strings.Contains(line, freeOrdinal) || !hasLine(c, d.Key) {
			return d, nil
		}
	}
}

func hasLine(c *scenarios.Case, key sim.Key) bool {
	return slices.ContainsFunc(c.Overrides, func(o sim.Disturbance) bool { return o.Key == key })
}

// listTimedFaults gives each timed fault of a case's run a line, which does not change the run. One of them can then go
// alone. Otherwise its line would switch off its whole series, and faults that wait for a leader would move.
func (g *Guest) listTimedFaults(c *scenarios.Case, v *sim.Vocabulary) error {
	res, err := g.runner.Run(c, scenarios.RunOptions{Record: true})
	if err != nil {
		return err
	}
	for _, d := range res.Recorded {
		if v.Spec(d.Key.Purpose()).Timed && !hasLine(c, d.Key) {
			c.Overrides = append(c.Overrides, d)
		}
	}
	return nil
}
