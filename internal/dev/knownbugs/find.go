package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
)

// narrowedSearches returns a campaign for each selected case that was edited or prepared, and for each case that the
// command line names by its row.
func (o *options) narrowedSearches() (all []*hunt) {
	for _, s := range o.systems {
		for _, b := range s.rows() {
			named := slices.ContainsFunc(o.only, b.hasName)
			if b.Case == "" || len(b.Sign) == 0 || !o.selects(s, b) || b.madeByTools() && !named {
				continue
			}
			wanted := *b
			wanted.Missed = ""
			t := target{system: s, like: b.Case} // the file has the version and the flags
			all = append(all, newHunt(o.store, t, "find", []*bug{&wanted}))
		}
	}
	return all
}

// hasName reports whether word is the id of a row, or the name of its case without folder and extension.
func (b *bug) hasName(word string) bool {
	return strings.EqualFold(word, b.ID) || strings.EqualFold(word+".seed", filepath.Base(b.Case))
}

func (b *bug) madeByTools() bool { return b.Origin == originSearch || b.Origin == originNarrowed }

// openNarrowed returns the subject of a target with like.
func (t target) openNarrowed() (*subject, error) {
	if _, err := t.system.listWithNarrowed(t.like); err != nil {
		return nil, err
	}
	general, stored, err := t.open(&t.like, false)
	if err != nil {
		return nil, err
	}
	t.flags = slices.Concat(t.flags, general.system.FlagsLike(stored.Case))
	narrowed, _, err := t.open(&t.like, true)
	if err != nil {
		return nil, err
	}
	narrowed.like = stored.Case
	narrowed.signs, err = t.signsOfCase(narrowed)
	return narrowed, err
}

// signsOfCase returns the signs that the stored case of a narrowed subject fits. Several cases of a defect show its
// different forms, so a new case must have the form of the old one. For any other case, it returns nil.
func (t target) signsOfCase(s *subject) (signs []sign, err error) {
	at := slices.IndexFunc(t.system.defects, func(d *defect) bool { return len(d.Cases) > 1 && d.Cases[t.like] != "" })
	if at < 0 {
		return nil, nil
	}
	r, err := s.runRecorded(s.like)
	if err != nil {
		return nil, err
	}
	for _, one := range t.system.defects[at].Sign {
		if identity, _, _ := firstFit([]sign{one}, r, r.violations); identity != "" { // only a cause can fail
			signs = append(signs, one)
		}
	}
	return signs, nil
}

// smallFile is in the folder of a campaign. A command with more runs goes on from it.
const smallFile = "small.seed"

// replaceCase shrinks the hit of a narrowed campaign, and writes it in place of the stored case.
func (h *hunt) replaceCase(ctx context.Context, narrowed *subject, runs uint64, out io.Writer) error {
	b, system := h.bugs[0], h.target.system
	start := b.ID + ".seed"
	if h.ShrinkRuns > 0 {
		start = smallFile
	}
	hit, err := campaign.Read(narrowed.catalogue, filepath.Join(h.dir, start))
	if err != nil {
		return err
	}
	signs := narrowed.signsOf(b)
	small, err := narrowed.shrinkWithSigns(ctx, signs, hit, runs-h.ShrinkRuns, h.ShrinkRuns)
	if err != nil || ctx.Err() != nil {
		return err
	}
	// The small case lists all its lines, so its file needs no narrowing flags.
	general, _, err := h.target.open(&b.Case, true)
	if err != nil {
		return err
	}
	name := filepath.Join(system.dir, b.Case)
	for _, file := range []string{filepath.Join(h.dir, smallFile), name} {
		if _, _, _, err := campaign.WriteSmallest(general.catalogue, []*shrink.Result{small}, file, true, hints, hang); err != nil {
			return err
		}
	}
	list, err := system.listWithNarrowed(b.Case)
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "%s: %v. Compare its explanation with its page.\n", name, small.After)
	h.ShrinkRuns = runs
	return errors.Join(campaign.WriteFile(filepath.Join(system.dir, "bugs.toml"), list, true), h.save())
}

// shrinkWithSigns takes only cases that fit a sign, because other bugs can have the same finding.
func (s *subject) shrinkWithSigns(ctx context.Context, signs []sign, f *scenarios.SeedFile, runs, seed uint64) (*shrink.Result, error) {
	fits := func(c *scenarios.Case) bool {
		r, err := s.runRecorded(c)
		if err != nil {
			return false
		}
		identity, _, _ := firstFit(signs, r, r.violationsOf(f.Expect.Identity))
		return identity != ""
	}
	rule, _ := checker.SplitIdentity(f.Expect.Identity)
	return shrink.Do(ctx, shrink.Config{
		Catalogue: s.catalogue, Case: f.Case, Signature: rule, Identity: f.Expect.Identity, Workers: 1, Runs: runs, Seed: seed, Accepts: fits,
	})
}

// listWithNarrowed returns the text of bugs.toml in which a case has that origin.
func (s *system) listWithNarrowed(name string) ([]byte, error) {
	list := filepath.Join(s.dir, "bugs.toml")
	text, err := os.ReadFile(list)
	if err != nil {
		return nil, err
	}
	origin := regexp.MustCompile(`(["']` + regexp.QuoteMeta(name) + `["']\s*(?:(?:#.*\s*)?origin\s*)?=\s*)["']\w+["']`)
	if !origin.Match(text) {
		return nil, fmt.Errorf("%s: the origin of %s must come directly after its name", list, name)
	}
	return origin.ReplaceAll(text, []byte(`$1"`+originNarrowed+`"`)), nil
}
