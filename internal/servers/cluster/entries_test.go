//go:build linux && amd64

package cluster

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"raftsim/internal/check/names"
	"raftsim/internal/past/oldnames"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

// entries returns the known list that a campaign prints for a run.
func (r trial) entries() (list string) {
	for _, name := range r.findings() {
		limits := names.Limits{Symptoms: r.Evidence.Symptoms.About(name), Callers: r.Evidence.Callers.About(name)}
		list += strings.Join(names.EntryLines(name, limits), "\n") + "\n"
	}
	return list
}

func (r trial) isCoveredBy(t *testing.T, list string) bool {
	t.Helper()
	cat, _ := caseWithBugs(t, plainClient, "")
	var known campaign.Known
	if err := known.Parse(cat, "known.toml", []byte(list)); err != nil || r.Verdict != scenarios.Violation {
		t.Fatalf("%v, in a run with the verdict %v", err, r.Verdict)
	}
	res := *r.Result
	known.Accept("mixed", &res, time.Now())
	return len(res.Violations) == 0
}

func TestAnEntryCoversOnlyItsSymptomsAndCallers(t *testing.T) {
	for _, c := range []struct {
		listed, then string
		isCovered    bool
	}{
		{"rename", "rename", true},
		{"rename", "rename two-callers", false},
		{"rename two-callers", "rename", true},
		{"rename", "rename wrapped", true},
		{"rename wrapped", "rename", true},
		{"rename", "rename wrapped two-callers", false},
		{"rename", "rename batch", false},
		{"write", "write fears-empty", false},
		{"write fears-empty", "write fears-empty", true},
		{"locks-twice", "locks-twice wrapped", true},
		{"locks-twice", "locks-twice counts-first", false},
		{"locks-twice", "locks-twice gets-early", false},
		{"locks-by-interface", "locks-by-interface wrapped", true},
		{"locks-by-interface", "locks-by-interface locks-by-interface-early", false},
	} {
		lines := append(writesAndDeletes, "op c1 t3 = get k0 at n1 from 300ms")
		if !strings.HasPrefix(c.listed, "locks") {
			lines = append(lines, lossOfPower)
		}
		list, then := withBugs(t, c.listed, lines...).entries(), withBugs(t, c.then, lines...)
		if then.isCoveredBy(t, list) != c.isCovered {
			t.Errorf("%s has:\n%s\nbut %s has:\n%s", c.listed, list, c.then, then.entries())
		}
	}
}

// The run takes only the new path, so only the code shows that the listed one is still there.
func TestASecondPathIsNoWrapper(t *testing.T) {
	lines := []string{"op c1 t0 = put k0 at n1 from 20ms", "op c1 t1 = get k0 at n1 from 300ms", lossOfPower}
	then := withBugs(t, "rename batch", lines...)
	list := strings.Join(names.EntryLines(lostRename, names.Limits{Callers: []string{"main.put < main.serve"}}), "\n")
	if then.isCoveredBy(t, list) {
		t.Errorf("the list has:\n%s\nbut the run has:\n%s", list, then.entries())
	}
}

func TestAnEntryWithChecksumsCoversEachSymptom(t *testing.T) {
	m := withBugs(t, "write", append(writesAndDeletes, lossOfPower)...).Violations[0].MissingSync
	older := fmt.Sprintf("[[known]]\nfinding = %q\nreason = 'x'\nversion = 2\ncallers = %q", m.Identity, m.Callers)
	if !withBugs(t, "write fears-empty", append(writesAndDeletes, lossOfPower)...).isCoveredBy(t, older) {
		t.Error("it does not cover a crash")
	}
	if withBugs(t, "write two-callers", append(writesAndDeletes, lossOfPower)...).isCoveredBy(t, older) {
		t.Error("it covers another caller")
	}
}

func TestABugOfTheRecoveryIsNotBlamedOnASync(t *testing.T) {
	r := withBugs(t, "fears-segment", append(writesAndDeletes, lossOfPower)...)
	v := r.Violations[0]
	if strings.Contains(r.entries(), names.RuleMissingSync) || !strings.Contains(names.Cause(v), "cannot recover from the state of /data/segment before the resize") {
		t.Errorf("%s\n%s", r.entries(), names.Cause(v))
	}
	const formerly = "DUR/missing-sync: the resize in main.prepare, called by main.main"
	for _, list := range []string{
		r.entries(),
		"[[known]]\nrule = 'DUR/missing-sync'\nreason = 'x'",
	} {
		if !r.isCoveredBy(t, list) {
			t.Errorf("%q is not covered by:\n%s", v.Identity(), list)
		}
	}
	if !oldnames.MayBe(formerly, v) {
		t.Errorf("an older store no longer means %+v", v)
	}
	if got := withBugs(t, "write fears-empty", append(writesAndDeletes, lossOfPower)...).findings(); len(got) != 1 || got[0] != lostWrite {
		t.Errorf("a crash that a sync does fix has the names %q", got)
	}
}
