package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"raftsim/scenarios/campaign"
)

// Each campaign of a store has its own range of seeds. The authors of workloads try only seeds below the first range.
const (
	firstSeed = 1_000_000_000
	rangeSize = 10_000_000
)

const (
	mostFiles  = 200 // seed files of findings, in one campaign
	mostErrors = 20  // runs without a result, one after the other
)

// totals is the part of a campaign that the table needs. All times are CPU seconds of the runs alone.
type totals struct {
	Name      string            `json:"name"`
	Version   string            `json:"version"` // that the build has
	Commits   []string          `json:"commits"` // that have made its runs
	Builds    []string          `json:"builds"`
	FirstSeed uint64            `json:"first_seed"`
	Runs      uint64            `json:"runs"`
	Errors    uint64            `json:"errors,omitempty"` // runs without a result
	CPU       float64           `json:"cpu_seconds"`
	Budget    float64           `json:"budget_seconds"`
	CutShort  bool              `json:"cut_short"`         // it has neither all hits nor used its budget
	Signs     map[string]string `json:"signs"`             // by bug: the hash of the signs with which all runs were compared
	Hits      map[string]moment `json:"hits"`              // by bug
	Failing   map[string]int    `json:"failing,omitempty"` // on today's release: the runs with each label
	Counted   uint64            `json:"counted,omitempty"` // the last runs, which Failing covers
}

// moment is the end of a run.
type moment struct {
	Seed uint64  `json:"seed"`
	CPU  float64 `json:"cpu_seconds"` // of this run and all before it
}

// finding has the runs with one identity, whether it is their first violation or not.
type finding struct {
	Identity string   `json:"identity"`
	File     string   `json:"file,omitempty"`
	Runs     []moment `json:"runs"`
}

// hunt is one general campaign. A folder of the store has its state and its seed files.
type hunt struct {
	totals
	Findings  []*finding `json:"findings"`
	Continued bool       `json:"continued,omitempty"` // it goes on from the results, so Findings lacks its first runs
	// On today's release: the labels of each failing run by its seed, and the hash of the signs that gave them.
	Labels     map[uint64][]string `json:"labels,omitempty"`
	LabelledBy string              `json:"labelled_by,omitempty"`

	target target
	dir    string
	bugs   []*bug // that it looks for; nil if it uses its whole budget
}

func newHunt(store string, t target, suffix string, bugs []*bug) *hunt {
	name := t.name() + "-" + suffix
	return &hunt{totals: totals{Name: name, Signs: map[string]string{}, Hits: map[string]moment{}, Failing: map[string]int{}}, Labels: map[uint64][]string{}, target: t, dir: filepath.Join(store, name), bugs: bugs}
}

func (h *hunt) load() error {
	name := filepath.Join(h.dir, "state.json")
	data, err := os.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err == nil {
		clear(h.Hits) // another command may have removed some
		clear(h.Failing)
		err = json.Unmarshal(data, h)
	}
	if err != nil {
		return fmt.Errorf("%s: %w; delete its folder to begin this campaign again", name, err)
	}
	return nil
}

func (h *hunt) save() error {
	h.CutShort = !h.done(h.Budget)
	data, err := json.Marshal(h)
	if err != nil {
		return err
	}
	return campaign.WriteFile(filepath.Join(h.dir, "state.json"), data, true)
}

// done reports whether the campaign needs no more work.
func (h *hunt) done(budget float64) bool {
	waits := h.bugs == nil
	for _, b := range h.bugs {
		if h.Signs[b.ID] != b.signsHash() {
			return false
		}
		_, hit := h.Hits[b.ID]
		waits = waits || b.findable() && !hit
	}
	return !waits || h.CPU >= budget
}

// claimOf returns the folder that says that a range of seeds is taken.
func (h *hunt) claimOf(first uint64) string {
	return filepath.Join(filepath.Dir(h.dir), fmt.Sprint(".seeds-", first))
}

// claimSeeds takes the first range of the store that no campaign has.
func (h *hunt) claimSeeds() error {
	for first := uint64(firstSeed); h.FirstSeed == 0; first += rangeSize {
		err := os.Mkdir(h.claimOf(first), 0o755)
		if err == nil {
			h.FirstSeed = first
		} else if !errors.Is(err, fs.ErrExist) {
			return err
		}
	}
	return nil
}

// work makes runs until the campaign is done or enough returns true. It saves the state after each run.
func (h *hunt) work(s *subject, commit string, budget float64, enough func() bool, out io.Writer) error {
	h.Version, h.Budget = s.version, budget
	if build := s.catalogue.Build(scenario); !slices.Contains(h.Builds, build) {
		if h.Builds = append(h.Builds, build); len(h.Builds) > 1 {
			fmt.Fprintf(out, "%s: the programs have changed since its last run. It goes on; delete %s to begin again.\n", h.Name, h.dir)
		}
	}
	if !slices.Contains(h.Commits, commit) {
		h.Commits = append(h.Commits, commit)
	}
	if err := errors.Join(h.claimSeeds(), h.compareEarlierRuns(s, out), h.relabel(), h.save()); err != nil {
		return err
	}
	for failed := 0; !h.done(budget); {
		seed, before := h.FirstSeed+h.Runs, cpuSeconds()
		r, err := s.runSeed(seed, h.target.surveys())
		h.Runs, h.CPU = h.Runs+1, h.CPU+cpuSeconds()-before
		at := moment{seed, h.CPU}
		if h.target.surveys() {
			h.Counted++
		}
		if err == nil {
			failed, err = 0, h.note(r, at, out)
		}
		if err != nil {
			text, _, _ := strings.Cut(err.Error(), "\n")
			if h.finding("error: "+text, at); h.target.surveys() {
				h.setLabels(seed, []string{"error: " + text})
			}
			if h.Errors, failed = h.Errors+1, failed+1; failed == mostErrors {
				return fmt.Errorf("%s: %d runs in a row have no result; seed %d: %w", h.Name, failed, seed, err)
			}
		}
		if err := h.save(); err != nil || enough() {
			return err
		}
	}
	return nil
}

// note takes the violations of a run.
func (h *hunt) note(r *trial, at moment, out io.Writer) (err error) {
	for _, v := range r.violations {
		if f := h.finding(v.Identity(), at); f.File == "" && len(h.Findings) <= mostFiles {
			name := notInNames.ReplaceAllString(f.Identity, "-")
			f.File = fmt.Sprintf("%s-%d.seed", name[:min(len(name), 80)], at.Seed)
			err = errors.Join(err, r.save(filepath.Join(h.dir, f.File), f.Identity))
		}
	}
	if h.target.surveys() {
		err = errors.Join(err, h.survey(r, at.Seed))
	}
	for _, b := range h.bugs {
		err = errors.Join(err, h.compare(b, r, at, out))
	}
	return err
}

// finding adds a run to the finding with an identity.
func (h *hunt) finding(identity string, at moment) *finding {
	i := slices.IndexFunc(h.Findings, func(f *finding) bool { return f.Identity == identity })
	if i < 0 {
		i, h.Findings = len(h.Findings), append(h.Findings, &finding{Identity: identity})
	}
	f := h.Findings[i]
	if !slices.Contains(f.Runs, at) {
		f.Runs = append(f.Runs, at)
	}
	return f
}

// compare notes a run if it is the first hit of a bug.
func (h *hunt) compare(b *bug, r *trial, at moment, out io.Writer) error {
	if _, hit := h.Hits[b.ID]; hit || len(r.violations) == 0 {
		return nil
	}
	identity, _, err := b.hitIn(r)
	if identity == "" {
		return err
	}
	h.Hits[b.ID] = at
	name := filepath.Join(h.dir, b.ID+".seed")
	fmt.Fprintf(out, "%s: %s after %s: %s\n", h.Name, b.ID, seconds(at.CPU), name)
	return r.save(name, identity)
}

// compareEarlierRuns makes those runs again that may be hits by new signs.
func (h *hunt) compareEarlierRuns(s *subject, out io.Writer) error {
	for _, b := range h.bugs {
		if h.Signs[b.ID] == b.signsHash() {
			continue
		}
		var runs []moment
		for _, f := range h.Findings {
			if b.mayHave(f.Identity) {
				runs = append(runs, f.Runs...)
			}
		}
		if h.Continued || len(runs) > 0 && len(h.Builds) > 1 {
			return fmt.Errorf("%s: %s has new signs, and the earlier runs cannot be made again: delete %s", h.Name, b.ID, h.dir)
		}
		slices.SortFunc(runs, func(a, b moment) int { return int(a.Seed - b.Seed) })
		delete(h.Hits, b.ID)
		for _, at := range slices.Compact(runs) {
			r, err := s.runSeed(at.Seed, false)
			if err == nil {
				err = h.compare(b, r, at, out)
			}
			if _, hit := h.Hits[b.ID]; err != nil {
				return err
			} else if hit {
				break
			}
		}
		h.Signs[b.ID] = b.signsHash()
	}
	return nil
}

// describe writes the state of the campaign, and its findings if they are wanted.
func (h *hunt) describe(out io.Writer, budget float64, findings bool) {
	state, hits := "not finished", ""
	if h.done(budget) {
		state = "finished"
	}
	for _, b := range h.bugs {
		if at, hit := h.Hits[b.ID]; hit {
			hits += fmt.Sprintf("; %s after %s", b.ID, seconds(at.CPU))
		}
	}
	fmt.Fprintf(out, "%s: %s; %d runs in %s, %d without a result; %d findings%s\n", h.Name, state, h.Runs, seconds(h.CPU), h.Errors, len(h.Findings), hits)
	if findings && h.target.surveys() {
		h.describeLabels(out)
	} else if findings {
		for _, f := range h.Findings {
			fmt.Fprintf(out, "%7d x %s\n          first after %s, seed %d: %s\n", len(f.Runs), f.Identity, seconds(f.Runs[0].CPU), f.Runs[0].Seed, filepath.Join(h.dir, f.File))
		}
	}
}

// seconds returns a CPU time in the unit that suits it.
func seconds(s float64) string {
	switch d := time.Duration(s * float64(time.Second)); {
	case d < 10*time.Second:
		return fmt.Sprintf("%.1f s", s)
	case d < 10*time.Minute:
		return fmt.Sprintf("%.0f s", s)
	default:
		return fmt.Sprintf("%.0f min", d.Minutes())
	}
}
