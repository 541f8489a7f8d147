//go:build unix

package nights

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"raftsim/internal/dev/testlevel"
)

// morning is the part of report.json that the tests read.
type morning struct {
	Green bool
	Plans []struct {
		Scenarios []string
		Runs      int
		Missing   []int `json:"missing_shards"`
	}
	Findings []finding
	Nights   []struct{ Name string }
}

type finding struct {
	Identity, Signature, State string
	Entry                      *struct{}
}

// String returns the operation that gave the wrong answer, and the state of the finding.
func (f finding) String() string {
	words := strings.Fields(f.Identity)
	text := words[min(1, len(words)-1)] + " " + f.State
	if f.Entry != nil && f.State == "known" {
		text += " and listed"
	}
	return text
}

// want is what a morning must show.
type want struct {
	code, nights, runs int
	findings           string
	missing            []int
	says               string // in the log or the job summary
}

// check compares the result of a job, and the report that it has left in a folder.
func (w want) check(m *machine, folder string) morning {
	m.Helper()
	var report struct{ Store morning }
	check(json.Unmarshal([]byte(read(filepath.Join(folder, "report", "report.json"))), &report))
	got := report.Store
	runs, missing := 0, []int(nil)
	for _, plan := range got.Plans {
		runs, missing = runs+plan.Runs, append(missing, plan.Missing...)
		if !slices.Equal(plan.Scenarios, []string{"stock"}) || len(got.Plans) > 1 {
			m.Fatalf("plans %+v, want one with only the scenario of the user", got.Plans)
		}
	}
	is := want{m.code, len(got.Nights), runs, strings.Trim(fmt.Sprintf("%q", got.Findings), "[]"), missing, w.says}
	if fmt.Sprint(is) != fmt.Sprint(w) {
		m.Fatalf("got  %+v\nwant %+v", is, w)
	}
	summary, _ := os.ReadFile(m.path("summary.md"))
	lost := strings.Contains(m.log.String(), "THE STORE WAS LOST,")
	if !strings.Contains(m.log.String()+string(summary), w.says) || lost != strings.HasPrefix(w.says, "THE STORE") {
		m.Fatalf("want %q in:\n%s\n%s", w.says, &m.log, summary)
	}
	junit, page := read(filepath.Join(folder, "report", "junit.xml")), read(filepath.Join(folder, "report", "index.html"))
	failed := strings.Contains(junit, "<failure") || strings.Contains(junit, "<error")
	if got.Green == failed || got.Green != (w.code == 0) {
		m.Fatalf("exit code %d, but green is %v, and JUnit has:\n%s", w.code, got.Green, junit)
	}
	for _, f := range got.Findings {
		if f.Signature != "LIN/not-linearizable" || f.State != "fixed" && !strings.Contains(page, f.Identity[len(f.Signature)+2:]) {
			m.Fatalf("%s breaks another rule, or the page lacks it", f.Identity)
		}
	}
	return got
}

// list commits a known.toml with these findings.
func (p *project) list(findings ...finding) {
	var text strings.Builder
	for _, f := range findings {
		fmt.Fprintf(&text, "[[known]]\nfinding = %q\nreason = \"we work on it\"\n", f.Identity)
	}
	p.write(module+"/known.toml", text.String())
}

func only(dead ...int) func(int) bool { return func(i int) bool { return slices.Contains(dead, i) } }

// Bug A is in put, and bug B in take. Both break the same rule.
func TestFiveNightsOnGitHub(t *testing.T) {
	g := &github{project: newProject(t, "github", "put")}
	morning := func(m *machine, w want) []finding {
		t.Helper()
		return w.check(m, g.artifacts["simrun-report"]).Findings
	}

	g.search("1-45")
	a := morning(g.night(), want{code: 1, nights: 1, runs: 45, findings: `"put new"`})[0]

	g.list(a)
	g.plant("put take")
	g.search("101-145")
	b := morning(g.night(), want{code: 1, nights: 2, runs: 45, findings: `"take new" "put known and listed"`})[0]

	g.list(b)
	g.plant("take")
	g.search("201-245")
	starts := 0
	g.dies = func(int) bool { // the first runner is lost, and its retry makes the night complete
		starts++
		return starts == 1
	}
	const calm = `"take known and listed" "put fixed"`
	morning(g.night(), want{code: 0, nights: 3, runs: 45, findings: calm})

	g.dies = only(2)
	g.search("301-345")
	morning(g.night(), want{code: 3, nights: 4, runs: 30, findings: calm, missing: []int{2}, says: "shard 2 of 3 is missing"})
	g.dies = only()
	// Shard 1 has ended before, so its runs must not count twice.
	morning(g.again(1, 2), want{code: 0, nights: 4, runs: 45, findings: calm})

	// The job for a change finds A by its stored case, because its one seed passes. The next night
	// shows that the history does not have this job.
	g.plant("put take")
	g.search("400")
	m := g.change()
	check(os.Rename(m.path(work+"/report"), m.path("report")))
	want{code: 1, nights: 5, runs: 1, findings: `"put back again" "take known and listed"`}.check(m, m.home)

	g.search("401-445")
	morning(g.night(), want{code: 1, nights: 5, runs: 45, findings: `"put back again" "take known and listed"`})
}

func TestBadNightsOnGitHub(t *testing.T) {
	g := &github{project: newProject(t, "github", "put")}
	morning := func(w want) { t.Helper(); w.check(g.night(), g.artifacts["simrun-report"]) }
	g.search("400") // it passes

	g.dies = only(1, 2, 3)
	morning(want{code: 3, nights: 1, says: "has written a result"})
	g.dies = only()
	morning(want{code: 0, nights: 2, runs: 1})
	rescued := g.artifacts["simrun-report"] + "/store"

	// Each shard uploads the store of a green night, but cannot start its campaign.
	g.write(module+"/known.toml", "[[")
	morning(want{code: 3, nights: 3, says: "has written a result"})
	g.list()

	g.caches = nil
	morning(want{code: 3, nights: 1, runs: 1, says: "THE STORE WAS LOST"})
	want{code: 3, nights: 1, runs: 1, says: "THE STORE WAS LOST"}.check(g.again(1), g.artifacts["simrun-report"])
	copyFiles(rescued, filepath.Join(g.root, "ci/simrun-store"))
	// That copy lacks the third night, but the store has a later one.
	morning(want{code: 0, nights: 4, runs: 1})

	g.caches = g.caches[:len(g.caches)-1] // it was not saved
	morning(want{code: 3, nights: 4, runs: 1, says: "LACKS THE NIGHT BEFORE"})
}

func TestManualRunOnABranchLeavesTheNightsGreen(t *testing.T) {
	g := &github{project: newProject(t, "github", "put")}
	morning := func(branch string, w want) { t.Helper(); w.check(g.nightOn(branch), g.artifacts["simrun-report"]) }
	g.search("400") // it passes
	morning("feature", want{nights: 1, runs: 1})
	morning("", want{nights: 1, runs: 1})
	morning("feature", want{nights: 2, runs: 1})
	morning("", want{nights: 2, runs: 1})
}

// A rule for merge requests would start a pipeline that lacks the jobs of a project without such rules.
func TestGitLabStartsNoPipelineForMergeRequests(t *testing.T) {
	for line := range strings.Lines(read("../templates/gitlab.yml")) {
		if code, _, _ := strings.Cut(line, "#"); strings.Contains(strings.ToLower(code), "merge_request") {
			t.Error(line)
		}
	}
}

func TestGitLab(t *testing.T) {
	g := &gitlab{project: newProject(t, "gitlab", "put"), caches: map[string]string{}}
	morning := func(w want) []finding {
		t.Helper()
		return w.check(g.night(), filepath.Join(g.artifacts["simrun-report"], work)).Findings
	}
	g.search("1-15")
	g.whole = testlevel.Night() // the machines have different folders, but need the same build
	g.list(morning(want{code: 1, nights: 1, runs: 15, findings: `"put new"`, says: "THE STORE WAS LOST"})...)
	if pages := must(filepath.Glob(filepath.Join(g.artifacts["simrun-report"], work, "store/nights/*/page-*"))); g.whole != (pages != nil) {
		t.Errorf("pages in the store: %q", pages)
	}
	g.whole = false

	// With the seeds of the script, and a time that ends the campaign.
	g.flags = "--time 1ns"
	m := g.job("simrun-change", 0)
	if m.code != 0 {
		t.Fatal("the change is not green")
	}

	g.dies = only(3)
	g.search("1-15")
	g.pipeline++ // a night whose cache was not saved
	morning(want{code: 3, nights: 2, runs: 10, findings: `"put known and listed"`, missing: []int{3}, says: "LACKS THE NIGHT BEFORE"})
}

func TestKubernetes(t *testing.T) {
	p, volume := newProject(t, "kubernetes", "put"), t.TempDir()
	var cron struct {
		Spec struct {
			Job kubernetesJob `yaml:"jobTemplate"`
		}
	}
	var change kubernetesJob
	p.decode("ci/simrun-night.yaml", &cron)
	p.decode("ci/simrun-change.yaml", &change)
	image := p.machine()
	dockerfile := read(image.path("ci/simrun.Dockerfile"))
	cron.Spec.Job.checkRestricted(t, dockerfile)
	change.checkRestricted(t, dockerfile)
	for line := range strings.Lines(regexp.MustCompile(`--mount=\S+ \\\n`).ReplaceAllString(dockerfile, "")) {
		if command, ok := strings.CutPrefix(line, "RUN "); ok && image.run(command, nil) != 0 {
			t.Fatal(&image.log)
		}
	}
	source := sum(image.home)
	night := func(name string) (last *machine) {
		for i := range cron.Spec.Job.Spec.Completions {
			if !p.dies(i + 1) {
				last = pod(image, cron.Spec.Job, name, volume, map[string]string{"JOB_COMPLETION_INDEX": strconv.Itoa(i), "WAIT_SECONDS": "0"})
			}
		}
		return last
	}
	p.search("1-15")
	m := night("simrun-1")
	want{code: 1, nights: 1, runs: 15, findings: `"put new"`}.check(m, volume)
	if strings.Contains(m.log.String(), "has not ended") {
		t.Error("the report waits for a shard that has ended")
	}

	again := map[string]string{"JOB_COMPLETION_INDEX": strconv.Itoa(cron.Spec.Job.Spec.Completions - 1), "SIMRUN_MAY_BE_FIRST": "false"}
	want{code: 1, nights: 1, runs: 15, findings: `"put new"`}.check(pod(image, cron.Spec.Job, "simrun-1", volume, again), volume)

	before, temporary := sum(volume), t.TempDir()
	want{code: 1, nights: 2, runs: 15, findings: `"put known"`}.check(pod(image, change, "simrun-change-x7", volume, map[string]string{"SIMRUN_WORK": temporary}), temporary)
	if sum(volume) != before {
		t.Error("the job for a change has written to the volume")
	}

	p.dies = only(1)
	want{code: 1, nights: 2, runs: 10, findings: `"put known"`, missing: []int{1}, says: "Shard 1 has not ended"}.check(night("simrun-2"), volume)
	if _, err := os.Stat(filepath.Join(volume, "shards", "simrun-1")); err == nil {
		t.Error("the volume keeps the shards of the night before")
	}
	if sum(image.home) != source {
		t.Error("a pod has written to the source")
	}
}
