// Package cifiles writes the files with which a CI engine searches for bugs in a user's program, each
// night and for each change.
//
// All logic is in one script, templates/simrun.sh. The files of an engine only start it, and move its
// folders between machines. The module in the folder nights runs their steps.
package cifiles

import (
	"embed"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftsim/internal/cli/subject"
	"raftsim/internal/tools/campaign"
)

//go:embed templates
var templates embed.FS

// Engine is a system that runs jobs.
type Engine struct {
	Name       string
	maxShards  int
	maxTime    time.Duration
	files      []file
	buildsHere bool   // the build runs in this folder, and not in a new checkout
	next       string // the steps that remain for the user
}

type file struct{ path, template string }

var script = file{"ci/simrun.sh", "simrun.sh"}

// Engines returns all engines.
func Engines() []Engine {
	return []Engine{{
		Name: "github", maxShards: 256, maxTime: 5 * time.Hour, // a job ends after 6 hours
		files: []file{script, {".github/workflows/simrun-night.yml", "github-night.yml"}, {".github/workflows/simrun-change.yml", "github-change.yml"}},
		next: `Commit these files to the default branch. Then start the first night:

  gh workflow run simrun-night.yml
`,
	}, {
		Name: "gitlab", maxShards: 200, maxTime: 20 * time.Hour,
		files: []file{script, {"ci/simrun.gitlab-ci.yml", "gitlab.yml"}},
		next: `Add this to .gitlab-ci.yml, and commit the files to the default branch:

  include:
    - local: ci/simrun.gitlab-ci.yml

Then add a nightly schedule under Build > Pipeline schedules. The first night
is not green, because it finds no store of earlier nights.

The job simrun-change runs in the pipelines of branches, or in those that your
"workflow" selects. If your jobs have rules for merge requests, give it the same.
`,
	}, {
		Name: "kubernetes", maxShards: 1000, maxTime: 20 * time.Hour,
		files: []file{script, {"ci/simrun.Dockerfile", "Dockerfile"}, {"ci/simrun-night.yaml", "kubernetes-night.yaml"}, {"ci/simrun-change.yaml", "kubernetes-change.yaml"}},
		next: `Write the name of your image into both YAML files. Then, in the top folder:

  docker build -f ci/simrun.Dockerfile -t IMAGE . && docker push IMAGE
  kubectl apply -f ci/simrun-night.yaml
  kubectl create job --from=cronjob/simrun simrun-first

The nights test the code in the image, so push a new one after each change.
`,
	}, {
		Name: "slurm", buildsHere: true, maxShards: 1000, maxTime: 20 * time.Hour, // the default MaxArraySize is 1001
		files: []file{script, {"ci/simrun-slurm.sh", "slurm.sh"}},
		next: `In the top folder, which all workers must see, start the first night:

  sh ci/simrun.sh build && SIMRUN_MAY_BE_FIRST=true sh ci/simrun-slurm.sh

Let cron start the later nights there:

  git pull --ff-only && sh ci/simrun.sh build && sh ci/simrun-slurm.sh
`,
	}}
}

// Job describes the search.
type Job struct {
	Program
	Scenarios   []string // nil: all that a campaign runs by default
	Shards      int
	Time        time.Duration // of each shard
	Cluster     bool          // the program tests real servers, so it has the flag --race
	HasC        bool          // a server has cgo or is a binary, so --race is refused
	OnlyBuiltin bool          // the program has no scenario of the user
	Needs       []subject.Need
	Install     string // a shell command that provides the Needs
}

const (
	changeTime = 2 * time.Minute
	raceShare  = 4  // the race detector gets one part in so many of the time
	lateShare  = 10 // a campaign may take one part in so many longer than its time
	// spareTime is for what --time does not bound: copies of the store, builds, and the runs that have begun.
	spareTime = 20 * time.Minute
	buildTime = 20 * time.Minute // that the job for a change needs besides
)

// limitOf returns the minutes after which an engine ends a job whose campaigns have so much time.
func limitOf(campaigns time.Duration) int {
	return int((campaigns + campaigns/lateShare + spareTime + time.Minute - 1) / time.Minute)
}

// Write writes the files into the repository that contains a folder, and returns a text for the user.
// If a file exists with other content, it writes nothing.
func (e Engine) Write(folder string, j Job) (text string, err error) {
	if j.Shards < 1 || j.Shards > e.maxShards {
		return "", fmt.Errorf("--shards %d: must be 1 to %d for %s", j.Shards, e.maxShards, e.Name)
	}
	if j.Time <= 0 || j.Time > e.maxTime {
		return "", fmt.Errorf("--time %s: must be above 0 and at most %s for %s", short(j.Time), short(e.maxTime), e.Name)
	}
	p, err := locate(folder, j.Program)
	if err != nil {
		return "", err
	}
	if j.OnlyBuiltin {
		if err := p.checkBuiltin(e.Name); err != nil {
			return "", err
		}
	}
	if err := p.findBuild(j.Program); err != nil {
		return "", err
	}
	if j.Install == "" && !e.buildsHere {
		if err := p.checkNeeds(j.Needs); err != nil {
			return "", err
		}
	}
	values := j.values(p)
	missing := make(map[file]string)
	for _, f := range e.files {
		template, _ := templates.ReadFile("templates/" + f.template)
		content := values.Replace(j.selectLines(strings.ReplaceAll(string(template), "\r\n", "\n")))
		switch old, err := os.ReadFile(filepath.Join(p.root, f.path)); {
		case errors.Is(err, os.ErrNotExist):
			missing[f] = content
		case err != nil:
			return "", err
		case string(old) != content:
			return "", fmt.Errorf("%s exists with other content, so no file was written: move it away, and run the command again", p.shown(f.path))
		}
	}
	for _, f := range e.files {
		verb := "kept"
		if content, ok := missing[f]; ok {
			if err := create(filepath.Join(p.root, f.path), content); err != nil {
				return "", err
			}
			verb = "wrote"
		}
		text += verb + " " + p.shown(f.path) + "\n"
	}
	which := "all scenarios"
	if j.Scenarios != nil {
		which = strings.Join(j.Scenarios, ", ")
	}
	each := short(j.Time) + " each"
	if _, race := j.split(j.Time); race != "" {
		each += ", " + race + " of it with the race detector"
	}
	try := "sh " + campaign.Quoted(p.shown(script.path))
	text += fmt.Sprintf("\nprogram    %s\nscenarios  %s\nshards     %d, of %s\nknown      known.toml in this folder, if it exists\n\n", j.Package, which, j.Shards, each)
	text += p.outsideAdvice()
	return text + fmt.Sprintf("Try a short night here:\n\n  %s build && %[1]s try 1\n\n%s", try, e.next), nil
}

// selectLines keeps the lines of a template that begin with @WITH_GO@, or those with @WITHOUT_GO@. The workers of a
// cluster have no Go. Other workers compile the program that runs in their pages.
func (j Job) selectLines(template string) string {
	keep, drop := "@WITH_GO@", "@WITHOUT_GO@"
	if j.Cluster {
		keep, drop = drop, keep
	}
	var text strings.Builder
	for line := range strings.Lines(template) {
		if !strings.HasPrefix(line, drop) {
			text.WriteString(strings.TrimPrefix(line, keep))
		}
	}
	return text.String()
}

// values returns the texts for the names between two @ in the templates.
func (j Job) values(p *place) *strings.Replacer {
	shards := make([]string, j.Shards)
	for i := range shards {
		shards[i] = strconv.Itoa(i + 1)
	}
	minutes, changeMinutes := limitOf(j.Time), limitOf(min(j.Time, changeTime))+int(buildTime/time.Minute)
	night, raceNight := j.split(j.Time)
	change, raceChange := j.split(min(j.Time, changeTime))
	bundleFlags := ""
	if slices.Contains(j.Arguments, "--race") { // a bundle remembers the other flags
		bundleFlags = " --race"
	}
	replayer := "from_source"
	if j.Cluster { // these seed files name their cluster, and those of Go tests refuse the flag
		replayer = `"$program"`
	}
	return strings.NewReplacer(
		"@TOP@", p.shown("."), "@INSTALL@", campaign.Quoted(j.Install), "@REPLAYER@", replayer, "@FOREIGN_SEEDS@", campaign.Quoted(p.foreignSeeds()),
		"@BUNDLE_FLAGS@", bundleFlags,
		"@PROGRAM@", path.Join(p.folder, "simrun-ci", j.Name),
		"@FOLDER@", campaign.Quoted("./"+strings.TrimPrefix(p.folder+"/", "./")), "@WORK@", path.Join(p.folder, "simrun-ci"),
		"@NAME@", campaign.Quoted(j.Name), "@BUILD@", p.build, "@CALL@", p.call, "@GO@", j.Go,
		"@SCENARIOS@", campaign.Quoted(strings.Join(j.Scenarios, " ")),
		"@TIME@", night, "@CHANGE_TIME@", change, "@RACE_TIME@", raceNight, "@RACE_CHANGE_TIME@", raceChange,
		"@SHARDS@", strconv.Itoa(j.Shards), "@SHARD_LIST@", strings.Join(shards, ", "), "@PODS@", strconv.Itoa(j.Shards+1),
		"@LIMIT_MINUTES@", strconv.Itoa(minutes), "@JOB_MINUTES@", strconv.Itoa(minutes+10),
		"@CHANGE_MINUTES@", strconv.Itoa(changeMinutes), "@CHANGE_SECONDS@", strconv.Itoa(60*changeMinutes),
		"@LIMIT_SECONDS@", strconv.Itoa(60*minutes), "@DEADLINE_SECONDS@", strconv.Itoa(60*(2*minutes+30)),
	)
}

// split divides a time between the usual campaign and one with --race. race is "" if the job has no such campaign.
func (j Job) split(whole time.Duration) (usual, race string) {
	hasChosen := slices.Contains(j.Arguments, "--race") || slices.Contains(j.Arguments, "--race=false")
	part := whole / raceShare
	if !j.Cluster || j.HasC || hasChosen || part == 0 {
		return short(whole), ""
	}
	return short(whole - part), short(part)
}

// short returns 30m instead of 30m0s, and 1h instead of 1h0m0s.
func short(d time.Duration) string {
	text := d.String()
	if strings.HasSuffix(text, "m0s") {
		text = strings.TrimSuffix(text, "0s")
	}
	return strings.Replace(text, "h0m", "h", 1)
}

// create writes a new file.
func create(name, content string) error {
	if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
		return err
	}
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if err != nil {
		return err
	}
	_, err = f.WriteString(content)
	if err = errors.Join(err, f.Close()); err != nil {
		os.Remove(name)
	}
	return err
}
