package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"raftsim/internal/tools/campaign"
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
	Name         string            `json:"name"`
	Version      string            `json:"version"` // that the build has
	Commits      []string          `json:"commits"` // that have made its runs
	Builds       []string          `json:"builds"`
	FirstSeed    uint64            `json:"first_seed"`
	Runs         uint64            `json:"runs"`
	Errors       uint64            `json:"errors,omitempty"` // runs without a result
	Inconclusive uint64            `json:"inconclusive,omitempty"`
	CPU          float64           `json:"cpu_seconds"`
	Budget       float64           `json:"budget_seconds"`
	CutShort     bool              `json:"cut_short"`         // it has neither all hits nor used its budget
	Signs        map[string]string `json:"signs"`             // by bug: the hash of the signs with which all runs were compared
	Hits         map[string]seeded `json:"hits"`              // by bug
	Failing      map[string]int    `json:"failing,omitempty"` // on today's release: the runs with each label
	Counted      uint64            `json:"counted,omitempty"` // the last runs, which Failing covers
}

// seeded names a run of a campaign.
type seeded struct {
	Seed uint64 `json:"seed"`
}

// finding has the runs with one identity, whether it is their first violation or not.
type finding struct {
	Identity string   `json:"identity"`
	File     string   `json:"file,omitempty"`
	Runs     []seeded `json:"runs"`
}

// hunt is one general campaign. A folder of the store has its state and its seed files.
type hunt struct {
	totals
	Findings []*finding `json:"findings"`
	// On today's release: the labels of each failing run by its seed, and the hash of the signs that gave them.
	Labels     map[uint64][]string `json:"labels,omitempty"`
	LabelledBy string              `json:"labelled_by,omitempty"`
	Made       []madeRun           `json:"made,omitempty"` // in the benchmark: all runs, in their order

	target target
	dir    string
	bugs   []*bug // that it looks for; nil if it uses its whole budget
}

func newHunt(store string, t target, suffix string, bugs []*bug) *hunt {
	name := t.name() + "-" + suffix
	h := &hunt{totals: totals{Name: name}, target: t, dir: filepath.Join(store, name), bugs: bugs}
	h.forget()
	return h
}

// forget returns to the state before the first run.
func (h *hunt) forget() {
	blank := totals{Name: filepath.Base(h.dir), Signs: map[string]string{}, Hits: map[string]seeded{}, Failing: map[string]int{}}
	*h = hunt{totals: blank, Labels: map[uint64][]string{}, target: h.target, dir: h.dir, bugs: h.bugs}
}

// load replaces the whole state by that of the store.
func (h *hunt) load() error {
	h.forget()
	name := filepath.Join(h.dir, "state.json")
	data, err := os.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	switch err = json.Unmarshal(data, h); {
	case err != nil:
	case h.Name != filepath.Base(h.dir):
		err = fmt.Errorf("it is the state of %q", h.Name)
	case h.FirstSeed == 0 || h.Signs == nil || h.Hits == nil || h.Failing == nil || h.Labels == nil ||
		slices.ContainsFunc(h.Findings, func(f *finding) bool { return f == nil || len(f.Runs) == 0 }):
		err = errors.New("it lacks a part of the state")
	}
	if err != nil {
		h.forget()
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

// claimSeeds takes the first range of the store that no campaign has. It also reads the states, because a copy of a
// store may lack the claims: they are hidden and empty.
func (h *hunt) claimSeeds() error {
	if h.FirstSeed != 0 {
		return nil
	}
	store, taken := filepath.Dir(h.dir), make(map[uint64]bool)
	folders, err := os.ReadDir(store)
	if err != nil {
		return err
	}
	for _, folder := range folders {
		var other totals
		if data, err := os.ReadFile(filepath.Join(store, folder.Name(), "state.json")); err == nil && json.Unmarshal(data, &other) == nil {
			taken[other.FirstSeed] = true
		}
	}
	for first := uint64(firstSeed); h.FirstSeed == 0; first += rangeSize {
		err := os.Mkdir(h.claimOf(first), 0o755)
		if err == nil && !taken[first] {
			h.FirstSeed = first
		} else if err != nil && !errors.Is(err, fs.ErrExist) {
			return err
		}
	}
	return nil
}

// work makes runs until the campaign is done or enough returns true. It saves the state after each run. It drops the run
// within which ctx ends, because the signal may have reached the programs, too.
func (h *hunt) work(ctx context.Context, s *subject, commit string, budget float64, enough func() bool, out io.Writer) error {
	if h.Runs > 0 && h.Version != s.version {
		return fmt.Errorf("%s: its runs are of %s, and the build is %s now: delete %s to begin again", h.Name, h.Version, s.version, h.dir)
	}
	h.Version, h.Budget = s.version, budget
	// After an error here, the store keeps the state that fits the earlier signs.
	if err := h.compareEarlierRuns(ctx, s, out); err != nil {
		return err
	} else if err := h.relabel(); err != nil {
		return err
	} else if err := h.claimSeeds(); err != nil {
		return err
	} else if err := h.save(); err != nil {
		return err
	}
	for failed := 0; !h.done(budget); {
		seed, before := h.FirstSeed+h.Runs, cpuSeconds()
		r, err := s.runSeed(seed, h.target.surveys())
		if ctx.Err() != nil {
			return nil
		}
		cpu := cpuSeconds() - before
		h.Runs, h.CPU = h.Runs+1, h.CPU+cpu
		h.noteMaker(s, commit, out)
		at := seeded{seed}
		if h.target.surveys() {
			h.Counted++
		}
		if err == nil {
			failed, err = 0, h.note(r, at, out)
		}
		if err != nil && ctx.Err() != nil {
			return nil
		} else if err != nil {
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

// noteMaker notes the build and the commit that have made a run, and that it is compared only with today's bugs.
func (h *hunt) noteMaker(s *subject, commit string, out io.Writer) {
	if build := s.catalogue.Build(scenario); !slices.Contains(h.Builds, build) {
		if h.Builds = append(h.Builds, build); len(h.Builds) > 1 {
			fmt.Fprintf(out, "%s: the programs have changed since its last run. It goes on; delete %s to begin again.\n", h.Name, h.dir)
		}
	}
	if !slices.Contains(h.Commits, commit) {
		h.Commits = append(h.Commits, commit)
	}
	maps.DeleteFunc(h.Signs, func(id, _ string) bool {
		_, hit := h.Hits[id]
		return !hit && !slices.ContainsFunc(h.bugs, func(b *bug) bool { return b.ID == id })
	})
}

// note takes the violations of a run.
func (h *hunt) note(r *trial, at seeded, out io.Writer) (err error) {
	if r.inconclusive {
		h.Inconclusive++
	}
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
func (h *hunt) finding(identity string, at seeded) *finding {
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
func (h *hunt) compare(b *bug, r *trial, at seeded, out io.Writer) error {
	if _, hit := h.Hits[b.ID]; hit || len(r.violations) == 0 {
		return nil
	}
	identity, _, err := b.hitIn(r)
	if identity == "" {
		return err
	}
	h.Hits[b.ID] = at
	name := filepath.Join(h.dir, b.ID+".seed")
	fmt.Fprintf(out, "%s: %s in seed %d: %s\n", h.Name, b.ID, at.Seed, name)
	return r.save(name, identity)
}

// compareEarlierRuns makes those runs again that may be hits by new signs.
func (h *hunt) compareEarlierRuns(ctx context.Context, s *subject, out io.Writer) error {
	for _, b := range h.bugs {
		if h.Signs[b.ID] == b.signsHash() {
			continue
		}
		var runs []seeded
		for _, f := range h.Findings {
			if b.mayHave(f.Identity) {
				runs = append(runs, f.Runs...)
			}
		}
		lost := fmt.Errorf("%s: %s has new signs, and the earlier runs cannot be made again: delete %s", h.Name, b.ID, h.dir)
		if len(runs) > 0 && !slices.Equal(h.Builds, []string{s.catalogue.Build(scenario)}) {
			return lost
		}
		slices.SortFunc(runs, func(a, b seeded) int { return int(a.Seed - b.Seed) })
		delete(h.Hits, b.ID)
		for _, at := range slices.Compact(runs) {
			r, err := s.runSeed(at.Seed, false)
			if err = cmp.Or(ctx.Err(), err); err == nil && !b.mayShowIn(r) {
				return lost // the hash of a build covers neither the simulator nor the workload
			} else if err == nil {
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
			hits += fmt.Sprintf("; %s in seed %d", b.ID, at.Seed)
		}
	}
	fmt.Fprintf(out, "%s: %s; %d runs in %s; inconclusive: %d, errors: %d, findings: %d%s\n", h.Name, state, h.Runs, seconds(h.CPU), h.Inconclusive, h.Errors, len(h.Findings), hits)
	if findings && h.target.surveys() {
		h.describeLabels(out)
	} else if findings {
		for _, f := range h.Findings {
			fmt.Fprintf(out, "%7d x %s\n          first in seed %d: %s\n", len(f.Runs), f.Identity, f.Runs[0].Seed, filepath.Join(h.dir, f.File))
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
