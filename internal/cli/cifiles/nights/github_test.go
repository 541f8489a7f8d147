//go:build unix

package nights

import (
	"cmp"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

type workflow struct {
	Env  map[string]string
	Jobs map[string]githubJob
}

type githubJob struct {
	Needs, If string
	MayFail   bool `yaml:"continue-on-error"`
	Strategy  struct {
		FailFast *bool `yaml:"fail-fast"`
		Matrix   struct{ Shard []int }
	}
	Steps []struct {
		Uses, Run, If string
		With, Env     map[string]string
	}
}

// github stands in for GitHub Actions. It panics at actions and expressions that it does not know.
type github struct {
	*project
	caches       []cache           // the newest is the last
	artifacts    map[string]string // of the current run: folders by name
	run, attempt int
	branch       string         // of the current run; "" is the default branch
	lastRuns     map[string]int // by branch, without the current run
}

// cache can be read in its own branch. That of the default branch can be read in all.
type cache struct{ key, path, folder, branch string }

// night starts a new run of the nightly workflow, and returns the machine of its report.
func (g *github) night() *machine { return g.nightOn("") }

func (g *github) nightOn(branch string) *machine {
	if g.lastRuns == nil {
		g.lastRuns = map[string]int{}
	}
	g.lastRuns[g.branch] = g.run
	g.branch = branch
	g.run, g.attempt, g.artifacts = g.run+1, 0, map[string]string{}
	return g.again(1, 2, 3)
}

// again makes a new attempt of the current run, with some shards and the report.
func (g *github) again(shards ...int) *machine {
	var w workflow
	g.decode(".github/workflows/simrun-night.yml", &w)
	g.attempt++
	shard, retry, report := w.Jobs["shard"], w.Jobs["retry"], w.Jobs["report"]
	ordered := len(w.Jobs) == 4 && shard.Needs == "build" && retry.Needs == "shard" && report.Needs == "retry"
	if !ordered || !shard.MayFail || shard.Strategy.FailFast == nil || *shard.Strategy.FailFast {
		g.Fatal("the workflow needs a build, shards that do not end each other, their retries, and then a report")
	}
	if g.attempt == 1 && g.job(w, w.Jobs["build"], 0).code != 0 {
		g.Fatal("the build has failed")
	}
	failed := false
	for _, job := range []githubJob{shard, retry} {
		for _, i := range job.Strategy.Matrix.Shard {
			if slices.Contains(shards, i) && (g.dies(i) || g.job(w, job, i).code != 0) {
				failed = failed || !job.MayFail
			}
		}
	}
	if !holds(report.If, failed) {
		g.Fatal("the night has no report")
	}
	return g.job(w, report, 0)
}

// change runs the workflow for a change.
func (g *github) change() *machine {
	var w workflow
	g.decode(".github/workflows/simrun-change.yml", &w)
	night := g.artifacts
	g.artifacts = map[string]string{}
	defer func() { g.artifacts = night }()
	return g.job(w, w.Jobs["change"], 0)
}

// holds evaluates the condition of a step or a job.
func holds(condition string, failed bool) bool {
	value, ok := map[string]bool{"": !failed, "always()": true, "failure()": failed}[condition]
	if !ok {
		panic("unknown condition " + condition)
	}
	return value
}

var expression = regexp.MustCompile(`\$\{\{ (.*?) \}\}`)

func (g *github) job(w workflow, job githubJob, shard int) *machine {
	context := map[string]any{
		"github.run_id": 21000000000 + g.run, "github.run_attempt": g.attempt, "github.token": "",
		"github.sha": "0a1b", "secrets.SIMRUN_GIT_LOGIN": "",
		"github.run_number": g.run, "matrix.shard": shard, "strategy.job-total": len(job.Strategy.Matrix.Shard),
	}
	expand := func(lists ...map[string]string) map[string]string {
		all := map[string]string{}
		for _, list := range lists {
			for name, text := range list {
				all[name] = expression.ReplaceAllStringFunc(text, func(e string) string {
					value, ok := context[expression.FindStringSubmatch(e)[1]]
					if !ok {
						panic("unknown expression " + e)
					}
					return fmt.Sprint(value)
				})
			}
		}
		return all
	}
	m := g.machine()
	check(os.WriteFile(m.path("summary.md"), nil, 0o666))
	given := map[string]string{"GITHUB_STEP_SUMMARY": m.path("summary.md"), "GITHUB_SHA": strings.Repeat("0a1b", 10)}
	given["GITHUB_WORKFLOW"], given["GITHUB_REF_NAME"] = "simrun night", cmp.Or(g.branch, "main")
	listsRuns := fmt.Sprintf("gh() { echo %d; }\n", g.lastRuns[g.branch]) // it stands for the one query of the workflow
	for _, step := range job.Steps {
		switch {
		case !holds(step.If, m.code != 0):
		case step.Uses != "":
			action, _, _ := strings.Cut(step.Uses, "@")
			g.act(m, action, expand(step.With))
		default:
			m.run(listsRuns+step.Run, expand(given, w.Env, step.Env))
		}
	}
	g.Logf("run %d, attempt %d, shard %d: exit code %d\n%s", g.run, g.attempt, shard, m.code, &m.log)
	return m
}

func (g *github) act(m *machine, action string, with map[string]string) {
	switch action {
	case "actions/checkout", "actions/setup-go", "actions/cache": // the machines share the caches of Go
	case "actions/cache/restore":
		for _, prefix := range []string{with["key"], with["restore-keys"]} {
			for _, c := range slices.Backward(g.caches) {
				isVisible := c.branch == "" || c.branch == g.branch
				if isVisible && c.path == with["path"] && prefix != "" && strings.HasPrefix(c.key, prefix) {
					copyFiles(c.folder, m.path(c.path))
					return
				}
			}
		}
	case "actions/cache/save":
		c := cache{key: with["key"], path: with["path"], folder: g.TempDir(), branch: g.branch}
		if !slices.ContainsFunc(g.caches, func(old cache) bool { return old.key == c.key }) && copyFiles(m.path(c.path), c.folder) > 0 {
			g.caches = append(g.caches, c)
		}
	case "actions/upload-artifact":
		if g.artifacts[with["name"]] != "" && !must(strconv.ParseBool(with["overwrite"])) {
			g.Fatalf("the artifact %s exists", with["name"])
		}
		paths, folder, n := strings.Split(strings.TrimSpace(with["path"]), "\n"), g.TempDir(), 0
		top := paths[0] // the artifact begins at the common folder of its paths
		if len(paths) > 1 {
			top = path.Dir(top)
		}
		for _, name := range paths {
			n += copyFiles(m.path(name), filepath.Join(folder, must(filepath.Rel(top, name))))
		}
		if n > 0 {
			g.artifacts[with["name"]] = folder
		}
	case "actions/download-artifact":
		for name, folder := range g.artifacts {
			if name == with["name"] || must(path.Match(with["pattern"], name)) && must(strconv.ParseBool(with["merge-multiple"])) {
				copyFiles(folder, m.path(with["path"]))
			}
		}
	default:
		panic("unknown action " + action)
	}
}
