package target

import (
	"slices"

	"raftsim/checker"
	"raftsim/internal/report/faultname"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

// Described returns the rules and the options of all systems in the catalogue, each of them once. The
// rules are sorted by property, and the options are in the order of the seed file.
func (t *Target) Described() (rules []checker.Rule, options []scenarios.Option) {
	var properties []checker.Property
	hasRule, optionOf := make(map[string]bool), make(map[string]scenarios.Option)
	for _, s := range t.cat.Scenarios() {
		d, _ := t.cat.Describe(s.Name) // the scenario exists
		for _, r := range d.Rules {
			if !hasRule[r.Signature()] {
				hasRule[r.Signature()], rules, properties = true, append(rules, r), append(properties, r.Property)
			}
		}
		for _, o := range d.Options {
			if _, has := optionOf[o.Key]; !has {
				optionOf[o.Key] = o
			}
		}
	}
	slices.SortStableFunc(rules, func(a, b checker.Rule) int {
		return slices.Index(properties, a.Property) - slices.Index(properties, b.Property)
	})
	for _, o := range scenarios.ListOptions() {
		if used, has := optionOf[o.Key]; has {
			options = append(options, used)
		}
	}
	return rules, options
}

// Labels returns the names that texts give to the faults of all scenarios.
func (t *Target) Labels() faultname.Labels {
	labels := make(faultname.Labels)
	for _, s := range t.cat.Scenarios() {
		v, _ := t.cat.Vocabulary(s.Name) // the scenario exists
		labels.Add(v)
	}
	return labels
}

// RunCounters counts one run.
func (t *Target) RunCounters(c *scenarios.Case, res *scenarios.Result) ([]campaign.Counter, error) {
	v, err := t.cat.Vocabulary(c.Scenario)
	if err != nil {
		return nil, err
	}
	var totals campaign.Totals
	totals.Add(res)
	return totals.Counters(v), nil
}
