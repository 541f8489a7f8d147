package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/scenarios"
	"raftsim/scenarios/campaign"
	"raftsim/scenarios/shrink"
)

// narrowedSearches returns a campaign for each selected case that was edited or prepared, and for each case that the
// command line names by its row.
func (o *options) narrowedSearches() (all []*hunt) {
	for _, s := range o.systems {
		for _, b := range s.rows() {
			named := slices.ContainsFunc(o.only, func(word string) bool { return strings.EqualFold(word, b.ID) })
			if b.Case == "" || len(b.Sign) == 0 || !o.selects(s, b) || b.madeByTools() && !named {
				continue
			}
			wanted := *b
			wanted.Missed = ""
			t := b.target(s)
			t.like = b.Case
			all = append(all, newHunt(o.store, t, "find", []*bug{&wanted}))
		}
	}
	return all
}

func (b *bug) madeByTools() bool { return b.Origin == originSearch || b.Origin == originNarrowed }

// openNarrowed returns the subject of a target with like.
func (t target) openNarrowed() (*subject, error) {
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
	return narrowed, nil
}

// replaceCase shrinks the hit of a narrowed campaign, and writes it in place of the stored case.
func (h *hunt) replaceCase(ctx context.Context, narrowed *subject, runs uint64, out io.Writer) error {
	b := h.bugs[0]
	hit, err := campaign.Read(narrowed.catalogue, filepath.Join(h.dir, b.ID+".seed"))
	if err != nil {
		return err
	}
	r, err := narrowed.run(hit.Case, scenarios.RunOptions{Record: true, RecordCalm: true})
	if err != nil {
		return err
	}
	// A case that lists all its lines needs no narrowing flags.
	general, _, err := h.target.open(&b.Case, true)
	if err != nil {
		return err
	}
	small, err := general.shrinkWithSign(ctx, b, narrowed.catalogue.ExplicitOperations(hit.Case, r.result.Recorded), hit.Expect.Identity, runs)
	if err != nil || ctx.Err() != nil {
		return err
	}
	name := filepath.Join(h.target.system.dir, b.Case)
	if _, _, _, err := campaign.WriteSmallest(general.catalogue, []*shrink.Result{small}, name, true, hints, hang); err != nil {
		return err
	}
	fmt.Fprintf(out, "%s: %v, after %d runs of shrink\n", name, small.After, small.Runs)
	if err := h.target.system.markNarrowed(b.Case); err != nil {
		return err
	}
	h.Replaced = true
	return h.save()
}

// shrinkWithSign takes only cases that fit a sign of the bug, because other bugs can have the same finding.
func (s *subject) shrinkWithSign(ctx context.Context, b *bug, c *scenarios.Case, identity string, runs uint64) (*shrink.Result, error) {
	fits := func(c *scenarios.Case) bool {
		r, err := s.runRecorded(c)
		if err != nil {
			return false
		}
		fitting, _, _ := firstFit(b.Sign, r, r.violationsOf(identity))
		return fitting != ""
	}
	rule, _ := checker.SplitIdentity(identity)
	return shrink.Do(ctx, shrink.Config{Catalogue: s.catalogue, Case: c, Signature: rule, Identity: identity, Workers: 1, Runs: runs, Accepts: fits})
}

// markNarrowed changes the origin of a case in bugs.toml, which follows its name there.
func (s *system) markNarrowed(name string) error {
	list := filepath.Join(s.dir, "bugs.toml")
	text, err := os.ReadFile(list)
	if err != nil {
		return err
	}
	origin := regexp.MustCompile(`("` + regexp.QuoteMeta(name) + `"\s*(?:origin\s*)?=\s*)"\w+"`)
	if !origin.Match(text) {
		return fmt.Errorf("%s: the origin of %s must follow its name: put origin = %q on the next line", list, name, originNarrowed)
	}
	return campaign.WriteFile(list, origin.ReplaceAll(text, []byte(`$1"`+originNarrowed+`"`)), true)
}
