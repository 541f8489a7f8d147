package guest

import (
	"errors"
	"time"

	"raftsim/scenarios"
)

// caseOf makes the case of a request, with its changes. It also returns the IDs of those that a later one replaces.
func (g *Guest) caseOf(q *Request) (c *scenarios.Case, replaced []int, err error) {
	c, err = g.original(q)
	if err != nil {
		return nil, nil, err
	}
	for _, set := range q.Set {
		if err := c.Options.Set(set); err != nil {
			return nil, nil, err
		}
	}
	if len(q.Changes) == 0 {
		return c, nil, g.catalogue.Check(c)
	}
	return g.changed(c, q.Changes)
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
