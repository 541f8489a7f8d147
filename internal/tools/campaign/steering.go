package campaign

// A frequent known bug would take the time of a campaign, and hide the bugs behind it. So nine seeds in ten run without the causes
// on the known list (see experiments.Steering). In the tenth, one trial decides whether a failure has such a cause.

import (
	"context"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/further"
	"raftsim/scenarios"
	"raftsim/sim"
)

// steerer is the protocol of real servers.
type steerer interface{ Steers(scenario string) bool }

// isSteeredSeed does not depend on the other choices of the seed.
func isSteeredSeed(seed uint64) bool {
	const seedsForOneUnsteered = 10
	words := sim.KnobWords(seed, "steer")
	return words.Below(seedsForOneUnsteered) > 0
}

// SteeringOf returns Run.Steering for a seed, on the day on which the campaign has begun.
func (c *Config) SteeringOf(scenario string, seed uint64, today time.Time) string {
	causes := c.Known.causes(scenario, today)
	if len(causes) == 0 || !isSteeredSeed(seed) {
		return ""
	}
	s, err := c.Catalogue.Lookup(scenario)
	if err != nil { // the run reports it
		return ""
	}
	if system, ok := s.Protocol.(steerer); !ok || !system.Steers(scenario) {
		return ""
	}
	return strings.Join(names.Steering(causes), "\n")
}

// IsSteeredPast reports whether the run was made without the cause of a finding.
func (r Run) IsSteeredPast(finding string) bool { return slices.Contains(r.SteeredPast(), finding) }

// SteeredPast returns the findings without whose causes the run was made.
func (r Run) SteeredPast() (findings []string) {
	for _, e := range names.SteeredPast(names.Lines(r.Steering)) {
		findings = append(findings, e.Finding)
	}
	return names.Union(findings)
}

// Options returns the assignments of options with which its scenario and seed give the run. set is Config.Set.
func (r Run) Options(set []string) []string {
	if r.Steering == "" {
		return set
	}
	escaped := strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `", "`).Replace(r.Steering)
	return append(slices.Clip(set), `run.steer_past=["`+escaped+`"]`)
}

// namesCause reports whether an entry names one cause as today's runs do, and has no further condition.
func (e *KnownEntry) namesCause() bool {
	return names.CanSteerPast(e.Finding) && e.Version > 0 && e.Callers == "" && e.Detail == "" && e.With == ""
}

// entriesFor returns the entries that apply to a scenario.
func (k *Known) entriesFor(scenario string, now time.Time) []KnownEntry {
	return slices.DeleteFunc(k.Entries(), func(e KnownEntry) bool { return !e.holds(now) || e.Scenario != "" && e.Scenario != scenario })
}

func (k *Known) causes(scenario string, now time.Time) (all []names.Entry) {
	for _, e := range k.entriesFor(scenario, now) {
		if e.namesCause() {
			all = append(all, e.Named())
		}
	}
	return all
}

// hasSymptoms reports whether an entry covers failures by their symptom. Each of those may still be a new missing sync.
func (k *Known) hasSymptoms(scenario string, now time.Time) bool {
	return slices.ContainsFunc(k.entriesFor(scenario, now), func(e KnownEntry) bool { return !e.namesCause() })
}

// needsAllExperiments reports whether an entry covers causes that no single trial can take away.
func (k *Known) needsAllExperiments(scenario string, now time.Time) bool {
	return slices.ContainsFunc(k.entriesFor(scenario, now), func(e KnownEntry) bool { return e.isLoose() || e.Detail != "" })
}

// isLoose reports whether an entry covers causes, but does not name one.
func (e *KnownEntry) isLoose() bool {
	isOfCauses := names.IsAbout(e.Rule, names.RuleMissingSync) || names.IsAbout(e.Rule, names.RuleRace) || names.NeedsClock(e.Finding)
	return isOfCauses && !e.namesCause()
}

// Leads returns what the list says about a failing run before its trials.
func (k *Known) Leads(scenario string, res *scenarios.Result) contract.Leads {
	accepted, now := *res, time.Now()
	k.Accept(scenario, &accepted, now)
	leads := contract.Leads{Listed: k.causes(scenario, now)}
	entries := k.entriesFor(scenario, now)
	for _, e := range entries {
		if e.isLoose() {
			leads.Loose = append(leads.Loose, e.Named())
		}
	}
	for _, v := range accepted.Known {
		name := names.Listed(v.Identity())
		leads.Known = append(leads.Known, name)
		settles := func(e KnownEntry) bool {
			return e.With != "" && e.Finding == "" && e.covers(scenario, v, accepted.Known)
		}
		if v.Property == checker.Liveness && slices.ContainsFunc(entries, settles) {
			leads.Settled = append(leads.Settled, name)
		}
	}
	return leads
}

// LimitFor returns the limit of the experiments with a failing run. There is none if only these can decide whether it is known.
func (k *Known) LimitFor(scenario string, usual further.Limit) further.Limit {
	if k.needsAllExperiments(scenario, time.Now()) {
		return further.All
	}
	return usual
}

// MayCover reports whether trials decide if a failure is known. steering is the option run.steer_past of its run.
func (k *Known) MayCover(scenario string, res *scenarios.Result, steering []string) bool {
	leads := k.Leads(scenario, res)
	isSuspect := func(e names.Entry) bool { return !names.IsHang(e.Finding) && !e.IsSteeredPast(steering) }
	return len(leads.Known) >= len(res.Violations) || slices.ContainsFunc(leads.Listed, isSuspect) || k.needsAllExperiments(scenario, time.Now())
}

func (k *Known) begin(ctx context.Context, owner *further.Owner, made *scenarios.Case, res *scenarios.Result, usual further.Limit) *further.Work {
	work := owner.Begin(ctx, aboutSeed(made.Scenario, made.Seed), k.LimitFor(made.Scenario, usual))
	work.Given = k.Leads(made.Scenario, res)
	return work
}

// Supervising returns a catalogue whose failing runs try the listed causes first. Their other experiments have a limit.
func (k *Known) Supervising(ctx context.Context, cat *scenarios.Catalogue, limit further.Limit) *scenarios.Catalogue {
	return cat.Supervised(func(made *scenarios.Case, res *scenarios.Result) contract.Trials {
		return k.begin(ctx, new(further.Owner), made, res, limit)
	})
}
