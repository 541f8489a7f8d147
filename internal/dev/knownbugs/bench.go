package main

// The benchmark of the search runs the same seeds on each planted bug, and counts the failing runs.

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

type benchOptions struct {
	seeds, profile       string
	inspect, first, save bool
	withoutLeads, states bool
	counts               string
	rewrite              bool
}

func (b *benchOptions) register(flags *flag.FlagSet) {
	flags.StringVar(&b.seeds, "seeds", "1-100", "the `range` of bench")
	flags.StringVar(&b.profile, "profile", "", "bench runs only the seeds of the range that have the profile with this `name`")
	flags.BoolVar(&b.inspect, "inspect", false, "bench also compares the states of the servers")
	flags.BoolVar(&b.withoutLeads, "without-leads", false, "bench ignores the key leads, so raftsim must find the leader itself")
	flags.BoolVar(&b.states, "states", false, "bench builds the classic server so that it reports its state")
	flags.BoolVar(&b.first, "first", false, "bench stops at the first hit of each bug")
	flags.BoolVar(&b.save, "save", false, "bench saves the first hit of each bug in the store, as SUITE-BUG/first.seed")
	flags.StringVar(&b.counts, "counts", "", "bench fails unless its counts are those of this `file`")
	flags.BoolVar(&b.rewrite, "rewrite", false, "bench replaces the file of --counts")
}

// benchmark reports whether the correct servers pass, and the counts are the stored ones.
func (o *options) benchmark(ctx context.Context, out io.Writer) (bool, error) {
	suites, err := selectSuites(o.only)
	if err != nil {
		return false, err
	}
	for i := range suites {
		suites[i].withoutLeads, suites[i].states = o.bench.withoutLeads, o.bench.states
		if s := suites[i]; s.states && filepath.Dir(s.file) != "classic" {
			return false, fmt.Errorf("--states needs suites of the classic server, and %s has another one", s.name)
		}
	}
	seeds, err := campaign.ParseRange(o.bench.seeds)
	switch {
	case err != nil:
		return false, err
	case seeds.First == 0 || seeds.Last == math.MaxUint64:
		return false, errors.New("--seeds must begin above 0 and have an end, like 1-100")
	case o.bench.save && o.store == "":
		return false, errors.New("--save needs --store FOLDER")
	case o.bench.rewrite && o.bench.counts == "":
		return false, errors.New("--rewrite needs --counts FILE")
	}
	stored, err := o.bench.readCounts()
	if err != nil {
		return false, err
	}
	var measured []string
	var bugs []*bugYield
	ok := true
	for _, s := range suites {
		control, err := s.openControl(ctx)
		if err != nil {
			return false, err
		}
		table := newScores(s.name, out)
		for _, bug := range s.bugs {
			h, err := o.benchBug(ctx, s, bug, seeds, control)
			if err != nil {
				return false, fmt.Errorf("%s/%s: %w", s.name, bug, err)
			}
			table.writeRow(bug, h)
			if o.verbose {
				h.describeLabels(out)
			}
			measured = append(measured, o.bench.countLine(h))
			ok = ok && (bug != noBug || s.hasDefects || len(h.Labels) == 0)
		}
		table.writeSums()
		bugs = append(bugs, table.bugs...)
	}
	if len(suites) > 1 && len(bugs) > 0 {
		writeProfileScores(out, "all suites", bugs)
	}
	if o.bench.counts == "" {
		return ok, nil
	}
	same, err := o.bench.checkCounts(stored, measured, out)
	return ok && same, err
}

// benchBug makes the campaign for one bug. It replaces that of the store, which another search may have made.
func (o *options) benchBug(ctx context.Context, s suite, bug string, seeds campaign.Range, control *control) (*hunt, error) {
	server, err := s.open(ctx, bug)
	if err != nil {
		return nil, err
	}
	h := s.hunt(o.store, bug)
	h.FirstSeed = seeds.First
	var first *trial
	for seed := seeds.First; seed <= seeds.Last && (first == nil || !o.bench.first); seed++ {
		profile := baseProfile(server.system.Profile(seed))
		if o.bench.profile != "" && o.bench.profile != profile {
			continue
		}
		before := cpuSeconds()
		r, err := server.runCheaply(seed, o.bench.inspect || s.inspects)
		if err := cmp.Or(ctx.Err(), err); err != nil {
			return nil, fmt.Errorf("seed %d: %w", seed, err)
		}
		h.Runs++
		h.Made = append(h.Made, madeRun{Seed: seed, Profile: profile, CPU: cpuSeconds() - before})
		if err := control.excuse(r, bug, o.bench.inspect); err != nil {
			return nil, fmt.Errorf("seed %d without the bug: %w", seed, err)
		}
		if len(r.violations) > 0 {
			h.setLabels(seed, []string{r.violations[0].Identity()})
			first = cmp.Or(first, r)
		} else if r.inconclusive {
			h.Inconclusive++
		}
	}
	if h.Runs == 0 {
		return nil, fmt.Errorf("no seed of %s has the profile %q: without --profile, bench lists the profiles", seeds, o.bench.profile)
	}
	return h, o.keep(h, first)
}

// keep writes a campaign into the store, if there is one. first is nil without a hit.
func (o *options) keep(h *hunt, first *trial) error {
	if o.store == "" {
		return nil
	}
	if err := os.MkdirAll(h.dir, 0o755); err != nil {
		return err
	}
	if err := h.save(); err != nil || first == nil || !o.bench.save {
		return err
	}
	return first.save(filepath.Join(h.dir, "first.seed"), first.violations[0].Identity())
}

// baseProfile drops the remarks after the name of a profile.
func baseProfile(label string) string {
	name, _, _ := strings.Cut(label, " ")
	return strings.TrimSuffix(name, ",")
}

// runCheaply makes the run that a campaign makes for a seed, and no further one.
func (s *subject) runCheaply(seed uint64, inspect bool) (*trial, error) {
	c, err := s.catalogue.Case(scenario, seed)
	if err != nil {
		return nil, err
	}
	v, err := s.catalogue.Vocabulary(scenario)
	if err != nil {
		return nil, err
	}
	inspections, err := v.ParseLine("inspections = yes")
	if err != nil {
		return nil, err
	}
	if !inspect {
		c.Overrides = slices.DeleteFunc(c.Overrides, func(d sim.Disturbance) bool { return d.Key == inspections.Key })
	}
	c.Options.Run.EarlyEnd = true
	return s.run(c, scenarios.RunOptions{NoRemarks: true})
}
