package night

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"
	"slices"

	"raftsim/checker"
	"raftsim/internal/run/abandon"
	"raftsim/internal/store"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/shrink"
)

// Complete stores what the campaign does not make itself: cases for the findings that known entries hide and for
// that of the run without faults, and pages. A page that cannot be made is an [Omission]. What the time
// does not permit is left to a later night.
func (s *Shard) Complete() error {
	s.keeping.Lock()
	defer s.keeping.Unlock()
	var identities []string
	ofRule := make(map[string]int)
	sightings := s.sightings()
	slices.SortStableFunc(sightings, func(a, b store.Sighting) int {
		return cmp.Or(cmp.Compare(min(len(a.Known), 1), min(len(b.Known), 1)), cmp.Compare(a.Seed, b.Seed))
	})
	for _, f := range sightings {
		if slices.Contains(identities, f.Identity) {
			continue
		}
		identities = append(identities, f.Identity)
		rule, _ := checker.SplitIdentity(f.Identity)
		if f.Known == "" || ofRule[rule] == campaign.MaxFindingsOfARule || !s.mayGoOn() {
			continue
		}
		ofRule[rule]++
		if err := s.keepHidden(f); err != nil {
			return err
		}
	}
	if f := s.SetupRun; f.Runs > 0 && !slices.Contains(identities, f.Identity) && s.hasTime() {
		identities = append(identities, f.Identity)
		if err := s.keepSetup(f); err != nil {
			return err
		}
	}
	for _, r := range s.last.Replays {
		identities = append(identities, (&Replayed{Replay: r}).Finding())
	}
	slices.Sort(identities)
	for _, identity := range slices.Compact(identities) {
		if err := s.renewNotes(identity); err != nil {
			return err
		}
		if identity != "" && s.Page != nil && s.mayGoOn() {
			if err := s.addPage(identity); err != nil {
				return err
			}
		}
	}
	return nil
}

// keepSetup stores the run without faults, unless a stored case shows its finding. That run has no options of --set.
func (s *Shard) keepSetup(f store.Sighting) error {
	if live := s.liveCase(f.Identity); live != nil && live.ID != "" {
		return nil
	}
	made, err := s.config.Catalogue.Case(f.Scenario, f.Seed)
	if err != nil {
		s.omit(PartCase, f.Identity, err)
		return nil
	}
	s.live[f.Identity] = &liveCase{Case: store.Case{Identity: f.Identity}, made: made}
	return s.add(s.live[f.Identity], nil)
}

// keepHidden stores and shrinks a case of a finding that a known entry hides. It does not go on with an
// unfinished search, because a known finding is not worth that time in every night. A search that counts runs
// is too long for it, and would come after the time of the campaign.
func (s *Shard) keepHidden(f store.Sighting) error {
	if err := s.keepFirst(f, campaign.Kept{}, false); err != nil {
		return err
	}
	live := s.liveCase(f.Identity)
	if live == nil || len(live.Search) > 0 || s.config.Shrink == 0 || s.config.CountsRuns(f.Scenario) || hangs(f.Identity) || !s.hasTime() {
		return nil
	}
	dir, err := os.MkdirTemp("", "simrun-")
	if err != nil { // the current folder may be the only writable one
		dir, err = os.MkdirTemp(".", ".simrun-")
	}
	if err != nil {
		return unwritten(err)
	}
	defer os.RemoveAll(dir)
	ctx, cancel := s.within(s.config.Shrink)
	defer cancel()
	r, err := abandon.After(s.ctx, func() (*shrink.Result, error) {
		_, r, err := campaign.Smaller(ctx, s.config.Catalogue, live.made, live.Set, f.Identity, filepath.Join(dir, "case.seed"), campaign.Hints{}, s.config.Hang)
		return r, err
	})
	if r == nil && !errors.Is(err, ctx.Err()) { // with a result, the error is about the temporary file
		s.omit(PartSmallCase, f.Identity, err)
	}
	if r == nil || s.ctx.Err() != nil {
		return nil
	}
	return s.keepSmaller(&liveCase{Case: store.Case{Identity: f.Identity, Known: f.Known}}, r)
}

// addPage gives a finding a page, unless one of its cases has one.
func (s *Shard) addPage(identity string) error {
	if slices.ContainsFunc(s.store.CasesOf(identity), func(c store.Case) bool { return c.Page != "" }) {
		return nil
	}
	live := s.liveCase(identity)
	if live == nil || live.ID == "" || hangs(identity) {
		return nil
	}
	text, err := s.store.ReadFile(live.File)
	var page []byte
	if err == nil {
		page, err = abandon.After(s.ctx, func() ([]byte, error) { return s.Page(live.made, text, live.File) })
	}
	if err != nil {
		if s.mayGoOn() { // otherwise its run was stopped
			s.omit(PartPage, identity, err)
		}
		return nil
	}
	if live.Night != s.Night { // the entry that hides it may have changed
		live.Night, live.Build, live.Known = s.Night, s.plan.Build, s.entryOf(identity)
	}
	return unwritten(s.store.AddCase(&live.Case, text, page))
}

// entryOf returns the place of the entry that hides a finding in this shard, or "" if the finding counts.
func (s *Shard) entryOf(identity string) string {
	var places []string
	for _, f := range s.sightings() {
		if f.Identity == identity {
			places = append(places, f.Known)
		}
	}
	for _, r := range s.last.Replays {
		if (&Replayed{Replay: r}).Finding() == identity {
			places = append(places, r.Known)
		}
	}
	return slices.Min(places)
}
