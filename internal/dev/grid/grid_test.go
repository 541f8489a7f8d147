package grid

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/cli/document"
	"raftsim/internal/cli/enginecmd"
	"raftsim/internal/cli/subject"
	"raftsim/internal/dev/testlevel"
	"raftsim/internal/tools/campaign"
)

func TestGrid(t *testing.T) {
	buildsServers(t)
	lists := map[string]*knownList{} // by setup and model
	for _, c := range cells() {
		if !testlevel.InPart(t, c.name) { // the cells of one setup share their known lists
			continue
		}
		if !testlevel.WithRepeats() && c.isRepeat() {
			continue
		}
		list := cmp.Or(lists[c.name+c.model()], new(knownList))
		lists[c.name+c.model()] = list
		t.Run(c.bug.name+"/"+c.name, func(t *testing.T) {
			t.Parallel()
			var known string
			if c.known != nil {
				known = list.get(t, c)
			}
			switch {
			case c.whyPasses() != "":
				c.mustPass(t, known)
			case c.sharedHarm() != "":
				c.mustBeCovered(t, known)
			default:
				c.mustFail(t, known)
			}
		})
	}
}

// cells returns all cells, or a sample with one for each setup. There are more setups than bugs, so it has each bug, too.
func cells() (all []cell) {
	for i, s := range setups() {
		column := []cell{{bug: noBug, setup: s}}
		for _, b := range bugs {
			if s.known == nil || s.known.name != b.name {
				column = append(column, cell{bug: b, setup: s})
			}
		}
		if !testlevel.Night() {
			column = []cell{column[i%len(column)]}
		}
		all = append(all, column...)
	}
	return all
}

// isRepeat reports whether other cells of the sample have the bug of this one, and a test of package cluster or requests has its setup.
// Of the setups with a known bug, one stays.
func (c cell) isRepeat() bool {
	if c.known != nil {
		return c.known.name != "exit"
	}
	return slices.Contains([]string{
		"may-recover", "may-recover-parts", "ignored-assertions", "no-effect", "error", "unjudged", "max-down", "spared",
	}, c.name)
}

// lastSeed is far beyond the first hit of any bug.
const lastSeed = 60

// longSeed has a long history.
const longSeed = 400

func seedsToPass() string { return fmt.Sprint("1-", testlevel.Size(6, 10)) }

// mustFail stops at the first run that breaks a rule of the bug. If that run has other marks, it goes on with the next seed.
// The seed with a long history comes last, because the search for a missing sync repeats its run many times.
func (c cell) mustFail(t *testing.T, known string) (r result) {
	for _, seeds := range []campaign.Range{{First: 1, Last: lastSeed}, {First: longSeed, Last: longSeed}} {
		for seed := seeds.First; seed <= seeds.Last; seed += r.Campaign.Runs {
			r = c.campaign(t, known, "--seeds", fmt.Sprint(seed, "-", seeds.Last), "--stop-at", c.bug.rules())
			if r.ExitCode != cli.ExitViolation {
				break
			}
			if slices.ContainsFunc(r.findings(), c.bug.shows) {
				return r
			}
		}
	}
	t.Fatalf("%s: want one of the findings %q; got %v", c.bug.name, c.bug.findings, r)
	return r
}

func (c cell) mustPass(t *testing.T, known string) {
	r := c.campaign(t, known, "--seeds", seedsToPass())
	if r.ExitCode != cli.ExitPass {
		t.Errorf("want a pass, because %s; got %v", c.whyPasses(), r)
	}
	r = c.campaign(t, known, "--seeds", fmt.Sprint(longSeed))
	if r.Campaign.Passed != 1 { // a single run may lack the evidence for exit code 0
		t.Errorf("want a pass of the long history, because %s; got %v", c.whyPasses(), r)
	}
}

// mustBeCovered runs the bug without the known one, so that only its own findings can match the entries.
func (c cell) mustBeCovered(t *testing.T, known string) {
	r := cell{bug: c.bug}.campaign(t, known, "--seeds", fmt.Sprint("1-", lastSeed/2))
	if !slices.ContainsFunc(r.Campaign.Hidden, func(h document.HiddenReport) bool { return c.bug.shows(h.Identity) }) {
		t.Errorf("want that the entries cover this: %s; got %v", c.sharedHarm(), r)
	}
}

// knownList is the known.toml of a bug, which all cells with that known bug and one model share.
type knownList struct {
	sync.Mutex
	text string
}

// get makes the list at its first call. Like a user, it runs the bug alone, and lists the findings of the report.
// It repeats that until the campaign passes. In the sample, a cell that must fail gets only the first entries.
func (k *knownList) get(t *testing.T, c cell) string {
	k.Lock()
	defer k.Unlock()
	if k.text != "" {
		return k.text
	}
	alone := cell{bug: *c.known}
	alone.bug.model = cmp.Or(c.known.model, c.model())
	var text string
	for r := alone.mustFail(t, ""); len(r.findings()) > 0; r = alone.campaign(t, text, "--seeds", seedsToPass()) {
		for _, identity := range r.findings() {
			entry := strings.Join(campaign.KnownLines(identity), "\n") + "\n"
			if strings.Contains(text, entry) {
				t.Fatalf("the entry for %s does not cover it: %v", identity, r)
			}
			text += entry
		}
		if !testlevel.Night() && c.whyPasses() == "" {
			break
		}
	}
	k.text = text
	return text
}

// campaign runs the command line for a cell.
func (c cell) campaign(t *testing.T, known string, flags ...string) result {
	store, err := filepath.Abs("testdata/store")
	check(t, err)
	return campaignOf(t, c.bug.name, c.file(store), known, flags...)
}

// campaignOf runs it for the texts of a cluster.toml and a known.toml. Only a campaign that must fail has --stop-at.
func campaignOf(t *testing.T, bug, file, known string, flags ...string) result {
	folder := t.TempDir()
	check(t, os.WriteFile(filepath.Join(folder, "cluster.toml"), []byte(file), 0o644))
	check(t, os.WriteFile(filepath.Join(folder, "known.toml"), []byte(known), 0o644))
	args := []string{
		"campaign", "mixed", "--cluster", folder, "--known", filepath.Join(folder, "known.toml"), "--out", filepath.Join(folder, "out"),
		"--workers", "1", "--shrink", "0", "--hang", "0", "--format", "json",
	}
	var stdout, stderr bytes.Buffer
	omitted := subject.Omitted{SeedFiles: true, Checks: slices.Contains(flags, "--stop-at")}
	code := enginecmd.MainWithout(omitted, append(args, flags...), &stdout, &stderr)
	r := result{inputs: file + "\n" + known}
	err := json.Unmarshal(stdout.Bytes(), &r.Report)
	if err != nil || r.Campaign == nil || r.ExitCode != code {
		t.Fatalf("exit code %d without its report: %s\n%s", code, &stderr, r.inputs)
	}
	t.Logf("%s: exit code %d after %d runs: %q", bug, code, r.Campaign.Runs, r.findings())
	return r
}

// result is the report of a campaign.
type result struct {
	cli.Report
	inputs string // cluster.toml and known.toml
}

// findings returns the identities of the violations that are not known.
func (r result) findings() (all []string) {
	for _, f := range r.Campaign.Findings {
		all = append(all, f.Identity)
		for _, also := range f.Also {
			all = append(all, also.Identity)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

func (r result) String() string {
	return fmt.Sprintf("exit code %d, the findings %q, the evidence %+v, and the notes %q, for these files:\n%s", r.ExitCode, r.findings(), r.Evidence, r.Notes, r.inputs)
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
