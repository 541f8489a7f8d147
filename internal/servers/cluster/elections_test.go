//go:build linux && amd64

package cluster

import (
	"slices"
	"strings"
	"testing"

	"raftsim/internal/check/evidence"
	"raftsim/internal/run/kind"
	"raftsim/internal/servers/leaders"
	"raftsim/scenarios"
)

const (
	twoLeaders = "ES/" + leaders.RuleTwoLeaders
	ticksLead  = "leads = { log = 'tick ${term}' }" // each server logs each tick
)

func TestTwoLeadersInATerm(t *testing.T) {
	r := play(t, systemOf(t, "", "#server", ticksLead))
	r.ends(t, twoLeaders, "n1 and n2 have both logged that they lead in term 1. No fault came before")
	if first := r.first(t, "n1", kind.Led, "term 1"); !slices.Contains(r.record.Findings[0].Contradicts, first.Number) {
		t.Errorf("the finding does not contradict %v", first)
	}
	if text := r.explained(t); !strings.Contains(text, "Who led") || strings.Count(text, "leads in term 1") < 2 {
		t.Error(text)
	}
	if plain := play(t, systemOf(t, "", "#server", "leads = { log = 'tick ' }")); plain.Digest != r.Digest {
		t.Error("${term} changes the run")
	}
}

func TestOneServerMayWinATermAgain(t *testing.T) {
	r := play(t, systemOf(t, "", "#server", "leads = { log = '${on n2 never }tick ${term}' }"), restart)
	r.ends(t, "", "")
	if r.Evidence.CheckedTerms == 0 || slices.Contains(r.exemptions(), "unknown-term") {
		t.Errorf("%d terms are checked, with the exemptions %v", r.Evidence.CheckedTerms, r.exemptions())
	}
}

func TestGroupsHaveTheirOwnTerms(t *testing.T) {
	const leads = "\nleads = { log = 'ID=${group}/${term}' }"
	play(t, systemOf(t, "", "#server", "env.ID = '${name}/7'"+leads)).ends(t, "", "")
	play(t, systemOf(t, "", "#server", "env.ID = 'a/7'"+leads)).ends(t, twoLeaders, "term 7 of group a")
}

func TestKindsShareTermsOnlyIfTheFileSaysSo(t *testing.T) {
	const tables = ticksLead + "\n[[server]]\nname = 'second'\npackage = '.'\ncount = 1\nleads.log = 'tick ${term}'\n"
	for key, want := range map[string]string{"": "", "leads.with = 'server'": twoLeaders} {
		play(t, systemOf(t, "", "count = 2\nready", "count = 1\nready", "#server", tables+key)).ends(t, want, "")
	}
}

func TestATermThatNeverMatchesIsNotAPass(t *testing.T) {
	for _, leads := range []string{"leads.log = 'never ${term}'", "leads = { log = 'serves', term = 'never ${term}' }"} {
		r := play(t, systemOf(t, "", "#server", leads))
		lacksTerm := slices.ContainsFunc(evidence.Judge(&r.Evidence).Missing, func(g evidence.Gap) bool { return g.Name == "no-term" })
		if !lacksTerm || !slices.Contains(r.exemptions(), "unknown-term") {
			t.Errorf("%s: exemptions %v, evidence %+v", leads, r.exemptions(), r.Evidence)
		}
	}
}

func TestAnUnknownTermExcusesNoOtherTerm(t *testing.T) {
	r := play(t, systemOf(t, "", "#server", "leads = { log = 's', term = 'ID=${term}' }\nenv.ID = '7'"))
	r.ends(t, twoLeaders, "term 7")
	if !slices.Contains(r.exemptions(), "unknown-term") {
		t.Error(r.exemptions())
	}
}

func TestOnlyALostDiskExcusesTwoLeaders(t *testing.T) {
	const leads = "leads = { log = 'tick 9', term = 'tick ${term}' }"
	for line, want := range map[string]string{
		"op c2 t0 = replace k0 at n3 after 100ms":       "",
		"damage n3 #0 = at 100ms for 100ms rot 0 10 01": "",
		"op c2 t0 = replace k0 at n3 after 1200ms":      twoLeaders,
		"op c2 t0 = restart k0 at n3 after 100ms":       twoLeaders,
	} {
		r := operate(t, withOperator(t, "marker", "count = 2\nready", "count = 3\nready", "#server", leads), line)
		r.ends(t, want, "")
		if want == "" && !slices.Contains(r.exemptions(), "lost-votes") {
			t.Errorf("%s: the exemptions are %v", line, r.exemptions())
		}
	}
}

func TestTheSelfCheckComparesNoTerms(t *testing.T) {
	s := systemOf(t, "", "#server", ticksLead)
	res, err := scenarios.NewRunner(catalogueOf(t, s)).Run(s.ControlCase(), scenarios.RunOptions{})
	if err != nil {
		t.Fatal(err)
	}
	if control := JudgeControl(res); control.Result != evidence.Noticed || res.Evidence.CheckedTerms > 0 {
		t.Errorf("%v, with %d checked terms", control, res.Evidence.CheckedTerms)
	}
}
