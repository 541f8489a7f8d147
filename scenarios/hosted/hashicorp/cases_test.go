package hashicorp

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"raftsim/internal/dev/pagetest"
	"raftsim/internal/dev/testlevel"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/scenarios/hosted"
	"raftsim/sim"
)

// defect is a defect of the library with a case and a patch in testdata. The times of a case fit this
// program and this version of Go.
type defect struct {
	name, rule string
	found      []uint64 // seeds of the scenario mixed with which a campaign finds it, as LIVE/no-progress
}

var defects = []defect{
	{"alone", "LIVE/no-progress", nil},
	{"unknown", "LIVE/no-progress", nil},
	{"livelock", "LIVE/no-convergence", []uint64{1501}},
	{"transfer", "LIVE/no-progress", []uint64{70, 214, 598}},
	{"vote", "SMS/apply-gap", nil},
	{"forgotten", "LIVE/no-convergence", nil},
}

// check runs the case and the seeds of the defect. All must break their rule, or pass if the library has the patch.
func (d defect) check(t *testing.T, cat *scenarios.Catalogue, r *scenarios.Runner, isPatched bool) {
	t.Helper()
	results := []*scenarios.Result{replay(t, r, caseOf(t, cat, d.name))}
	rules := []string{d.rule}
	for _, seed := range d.found {
		results, rules = append(results, run(t, cat, r, seed)), append(rules, "LIVE/no-progress")
	}
	for n, res := range results {
		if isPatched && res.Verdict != scenarios.Pass || !isPatched && res.Signature != rules[n] {
			t.Errorf("%s, run %d of the case and the seeds %v: %v, %v, with the patch: %v", d.name, n+1, d.found, res.Verdict, res.Violations, isPatched)
		}
	}
}

// The runs of a defect break a rule, and pass with its patch. So the patch shows the cause.
//
// A build takes long. So the short form makes one with all patches, and the long form one for each.
func TestCasesFailUntilPatched(t *testing.T) {
	cat, r := runner(t)
	for _, d := range defects {
		d.check(t, cat, r, false)
	}
	for together := range slices.Chunk(defects, testlevel.Size(len(defects), 1)) {
		cat, r := runnerOf(t, compile(t, "-modfile", patched(t, together)))
		for _, d := range together {
			d.check(t, cat, r, true)
		}
	}
}

// The commands of the README give the results that it states.
func TestPage(t *testing.T) {
	pagetest.Complete(t, "scenarios/hosted/hashicorp/README.md")
	pagetest.Check(t, "scenarios/hosted/hashicorp/README.md", "scenarios/hosted", pagetest.Options{
		Long:          func(command string) bool { return strings.Contains(command, " campaign ") },
		CampaignFlags: "--shrink 0",
	})
}

// The leader keeps its office while its disk hangs, so the cluster stops. Without the hang, the same case
// passes.
func TestHungDiskStopsCluster(t *testing.T) {
	cat, r := runner(t)
	c := caseOf(t, cat, "hang")
	if res := replay(t, r, c); res.Signature != "LIVE/hung-disk-stops-cluster" {
		t.Errorf("with the hang: %v, %v", res.Verdict, res.Violations)
	}
	c.Overrides = slices.DeleteFunc(c.Overrides, func(d sim.Disturbance) bool { return d.Key.Purpose() == hosted.PurposeHang })
	if res := replay(t, r, c); res.Verdict != scenarios.Pass {
		t.Errorf("without the hang: %v, %v", res.Verdict, res.Violations)
	}
}

// In this seed, a transfer of leadership makes the first barrier of a new leader fail. That leader must still answer reads.
func TestLeaderTriesItsBarrierAgain(t *testing.T) {
	cat, r := runner(t)
	if res := run(t, cat, r, 1052); res.Verdict != scenarios.Pass {
		t.Errorf("%v: %v", res.Verdict, res.Violations)
	}
}

func caseOf(t *testing.T, cat *scenarios.Catalogue, name string) *scenarios.Case {
	t.Helper()
	f, err := campaign.Read(cat, "testdata/"+name+".seed")
	if err != nil {
		t.Fatal(err)
	}
	return f.Case
}

func replay(t *testing.T, r *scenarios.Runner, c *scenarios.Case) *scenarios.Result {
	t.Helper()
	res, err := r.Run(c, scenarios.RunOptions{})
	if err != nil {
		t.Fatal(err)
	}
	return res
}

// patched returns a module file with a copy of the library that has the patches of these defects.
func patched(t *testing.T, mended []defect) string {
	t.Helper()
	run := func(directory, name string, arguments ...string) string {
		t.Helper()
		c := exec.Command(name, arguments...)
		c.Dir = directory
		output, err := c.CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %v: %s", c, err, output)
		}
		return strings.TrimSpace(string(output))
	}
	scratch := t.TempDir()
	library := filepath.Join(scratch, "raft")
	if err := os.CopyFS(library, os.DirFS(run(".", "go", "list", "-m", "-f", "{{.Dir}}", "github.com/hashicorp/raft"))); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"raft.go", "replication.go"} {
		if err := os.Chmod(filepath.Join(library, name), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	here := run(".", "go", "list", "-m", "-f", "{{.Dir}}")
	for _, d := range mended {
		run(library, "git", "apply", filepath.Join(here, "testdata", d.name+".patch"))
	}
	module := filepath.Join(scratch, "patched.mod")
	for from, to := range map[string]string{"go.mod": module, "go.sum": filepath.Join(scratch, "patched.sum")} {
		text, err := os.ReadFile(from)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(to, text, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	run(".", "go", "mod", "edit", "-replace", "github.com/hashicorp/raft="+library,
		"-replace", "raftsim="+filepath.Join(here, "../../.."), "-replace", "raftsim/scenarios/hosted="+filepath.Join(here, ".."), module)
	return module
}
