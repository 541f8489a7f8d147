// Package night connects a campaign with a store. A [Shard] replays the stored cases, saves checkpoints,
// and gives each finding a seed file, a smallest case, an explanation and a page.
//
// A process may be killed at any time, so each step first looks at what the store has. The same
// command then does only what is missing.
package night

import (
	"bytes"
	"cmp"
	"compress/flate"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"raftsim/internal/check/evidence"
	"raftsim/internal/check/names"
	"raftsim/internal/run/origin"
	"raftsim/internal/run/seedflags"
	"raftsim/internal/store"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

// Options say where and how a campaign is stored.
type Options struct {
	Renames []Rename // of FollowRenames
	Dir     string
	Night   string    // "": the date, or the last night if this shard has not ended in it
	Now     time.Time // the start
	Begun   time.Time // from which campaign.Config.Time counts; zero: the call of Open
	// Build replaces the hash of this program in the name of the build, if it is not "".
	Build    string
	Tested   string            // what the runs test, for the report
	Setup    map[string]string // see store.Tally.Setup
	SetupRun store.Sighting    // the finding of that run
	Control  *evidence.Control // may be nil
	Every    time.Duration     // longest time between two checkpoints
	// Random moves the seeds to a place that follows from the night and the build. So each night has
	// other seeds, but its shards agree, also after a restart.
	Random       bool
	Inconclusive sim.Ratio
	Similar      uint64                               // most similar runs for a case of a core; others get what they need, unless this is 0
	Hints        func(scenario string) campaign.Hints // for commands that work on other machines
	// Page makes the viewer's page of a case. If it is nil, no pages are stored.
	Page func(c *scenarios.Case, seedFile []byte, name string) ([]byte, error)
}

// Shard is one shard of a campaign in a store. It implements [campaign.CaseJournal].
type Shard struct {
	Options
	Skipped []store.Skipped // files that could not be used
	Resumed *store.Checkpoint

	caller *campaign.Config // that Open has got
	config campaign.Config
	store  *store.Store
	plan   store.Plan
	number int
	state  []byte // of Resumed, for the campaign
	ctx    context.Context

	last  store.Checkpoint // the next one to save, without its tally
	words []store.Word     // nil after they were saved
	begun bool             // the campaign has taken over the checkpoint

	// These are for clock.go. Its times are those of clock.used.
	clock          clock
	end, searchEnd time.Duration
	experiments    atomic.Int64 // see experimented
	hasSearched    bool
	isReplaying    bool // the campaign has not begun

	counting sync.Mutex
	tally    store.Tally // without counters
	notes    scenarios.LogNotes

	keeping   sync.Mutex
	live      map[string]*liveCase // by identity; nil: no stored case shows it
	tried     map[string]*Replayed // by ID of the case
	counts    map[string]bool      // by identity: a run has shown it, and no entry hides that run
	causes    []names.Entry        // of the stored cases
	omissions []Omission

	earlier func() map[string]store.Finding // by identity, with its state before this night
}

// WriteError says that the store could not be written.
type WriteError struct{ Err error }

func (e *WriteError) Error() string {
	return fmt.Sprintf("%v: when the store can be written again, the same command goes on", e.Err)
}

// Unwrap returns Err.
func (e *WriteError) Unwrap() error { return e.Err }

func unwritten(err error) error {
	if err == nil {
		return nil
	}
	return &WriteError{err}
}

// Open opens the store, finds the shard's last checkpoint, and makes the shard the journal of c. With
// Options.Random, it changes the seeds of c. Replays and searches end when ctx is done.
func Open(ctx context.Context, c *campaign.Config, o Options) (*Shard, error) {
	plan, err := planOf(c, &o)
	if err != nil {
		return nil, err
	}
	words, err := wordsOf(c.Catalogue)
	if err != nil {
		return nil, err
	}
	words = append(words, flagWords(c.Catalogue, plan.Build)...)
	if o.Tested != "" {
		words = append(words, store.Word{Name: o.Tested, Group: store.GroupTested})
	}
	folder, err := store.Create(o.Dir)
	if err != nil {
		return nil, err
	}
	s := &Shard{
		Options: o, caller: c, config: *c, store: folder, plan: plan, number: int(max(c.Shard.Number, 1)), ctx: ctx, words: words,
		live: map[string]*liveCase{}, tried: map[string]*Replayed{}, counts: map[string]bool{},
	}
	if err := s.checkSystem(); err != nil {
		folder.Close()
		return nil, err
	}
	s.noteRenames()
	s.addScopes()
	s.earlier = sync.OnceValue(s.earlierStates)
	if last := folder.LastNight(); o.Night != "" || last == "" || !s.enter(last, c.Seeds) || s.Resumed.Ended {
		s.enter(cmp.Or(o.Night, o.Now.UTC().Format(time.DateOnly)), c.Seeds)
	}
	if from := origin.OfScenarios(c.Catalogue, c.Scenarios...).String(); from != "" {
		s.words = append(s.words, store.Word{Name: from, Group: store.GroupOrigins, Doc: s.Night})
	}
	if s.Resumed == nil {
		s.last = store.Checkpoint{Plan: s.plan, Shard: s.number, Started: folder.Start(s.Night, o.Now)}
		err = s.save()
	} else {
		err = s.restore()
	}
	if err == nil {
		err = unwritten(folder.EndAttempts())
	}
	if err != nil {
		folder.Close()
		return nil, err
	}
	s.startClock()
	c.Seeds, c.Journal = s.config.Seeds, s
	return s, nil
}

// checkSystem refuses a store of real servers for a campaign without them. Its runs would count as clean ones, and
// call the findings of the servers fixed.
func (s *Shard) checkSystem() error {
	cases, _ := s.store.Cases("") // Replay reports the files that cannot be read
	for i := range cases {
		if _, err := s.read(&cases[i]); errors.As(err, new(*seedflags.NeedsCluster)) {
			return fmt.Errorf("--store %s: it has cases of real servers: name their cluster.toml with --cluster, or use another store", s.Dir)
		}
	}
	return nil
}

// enter makes the plan one of a night, and reports whether the shard has a checkpoint of it.
func (s *Shard) enter(night string, seeds campaign.Range) bool {
	if s.Random {
		seeds = drawn(seeds, night, s.plan.Build)
	}
	s.Night, s.config.Seeds = night, seeds
	s.plan.Night, s.plan.Seeds = night, seeds.String()
	s.Resumed, s.Skipped = s.store.Resume(&s.plan, s.number)
	return s.Resumed != nil
}

func (s *Shard) restore() (err error) {
	s.last = *s.Resumed
	before := &s.Resumed.Tally
	s.tally.Add(&store.Tally{Scenarios: before.Scenarios, Digest: before.Digest, Sightings: before.Sightings, Callers: before.Callers, Limits: before.Limits, Causes: before.Causes})
	s.tally.Add(&store.Tally{Former: before.Former, Formers: before.Formers, Earlier: before.Earlier, Before: before.Before})
	if len(s.last.State) > 0 {
		s.state, err = unpack(s.last.State)
	}
	if err != nil || s.state == nil && s.last.Next > 0 {
		return fmt.Errorf("%s: the checkpoint of night %s cannot be resumed: name another night", s.Dir, s.Night)
	}
	return nil
}

// Close closes the store.
func (s *Shard) Close() error { return s.store.Close() }

// Build returns the build of the plan.
func (s *Shard) Build() store.Build { return s.plan.Build }

// Path returns the path of a file of the store.
func (s *Shard) Path(name string) string { return s.store.Path(name) }

// FileOf returns the path of the smallest case that this night has stored of a run's finding, or "".
func (s *Shard) FileOf(identity, scenario string, seed uint64) string {
	for _, c := range s.store.CasesOf(identity) {
		if c.Night == s.Night && c.Scenario == scenario && c.Seed == seed {
			return s.Path(c.File)
		}
	}
	return ""
}

// UseCatalogue lets the campaign count the runs of the shard.
func (s *Shard) UseCatalogue(cat *scenarios.Catalogue) { s.config.Catalogue = cat }

// Resume implements campaign.Journal.
func (s *Shard) Resume() ([]byte, time.Duration) { return s.state, s.Every }

// Save implements campaign.Journal.
func (s *Shard) Save(c *campaign.Checkpoint) error {
	s.begun = true
	s.counting.Lock()
	s.notes = c.Logs
	s.counting.Unlock()
	s.last.Next, s.last.Used, s.last.State = c.Next, s.last.BeforeSeeds+c.Used, pack(c.State)
	for _, k := range c.Summary.Kept {
		if diverged, ok := errors.AsType[*campaign.DivergedError](k.Problem); ok && s.last.Code == 0 {
			s.last.Code, s.last.Problem = codeNotDeterministic, diverged.Error()
		}
	}
	var err error
	if s.last.Tally, err = s.tallyOf(c.Summary); err != nil {
		return err
	}
	return s.save()
}

func pack(state []byte) []byte {
	var packed bytes.Buffer
	w, _ := flate.NewWriter(&packed, flate.BestSpeed) // only a wrong level fails, and a buffer takes all
	w.Write(state)
	w.Close()
	return packed.Bytes()
}

func unpack(packed []byte) ([]byte, error) {
	const most = 64 << 20 // a state has less than a megabyte
	return io.ReadAll(io.LimitReader(flate.NewReader(bytes.NewReader(packed)), most))
}

// codeNotDeterministic is the exit code of simrun for a run that differs from itself.
const codeNotDeterministic = 4

// NotDeterministic reports whether a run has differed from itself, also before the campaign was resumed.
func (s *Shard) NotDeterministic() bool { return s.last.Code == codeNotDeterministic }

func (s *Shard) save() error {
	if s.Resumed != nil && s.Resumed.Ended {
		return nil // the store has it all
	}
	s.last.Words, s.last.Tally.Naming = s.words, store.NewestNaming
	s.last.Tally.Simulator = simulator()
	s.last.Saved = time.Now()
	if err := s.store.Save(&s.last); err != nil {
		return unwritten(err)
	}
	s.words = nil
	return nil
}

// End marks the shard as ended. code and problem are those of a campaign that could not do its
// work; code is 0 for any other.
func (s *Shard) End(code int, problem string) error {
	if !s.begun {
		return nil // the program that has written the checkpoint can still resume it
	}
	if s.last.Ended = true; code != 0 && code != s.last.Code {
		s.last.Code, s.last.Problem = code, problem
	}
	return s.save()
}

// State returns the state of a finding that this night has shown: new, known or back again.
func (s *Shard) State(identity string) store.State {
	earlier := s.earlier()
	s.counting.Lock()
	defer s.counting.Unlock()
	state := earlier[identity].State
	if state == "" {
		naming := map[string]int{}
		for name, f := range earlier {
			if f.State != "" {
				naming[name] = f.Naming
			}
		}
		if former, version := s.tally.FormerOf(identity, naming); naming[former] <= version {
			state = earlier[former].State
		}
	}
	switch state {
	case "":
		return store.New
	case store.Fixed, store.Gone:
		return store.BackAgain
	}
	return store.Known
}

// earlierStates looks only at earlier nights, so the answer does not depend on how far this one is.
func (s *Shard) earlierStates() map[string]store.Finding {
	states := make(map[string]store.Finding)
	h, err := s.store.History(store.Expect{Night: s.Night})
	if err != nil || len(h.Nights) < 2 { // Open has checked the name of the night
		return states
	}
	for _, f := range slices.Concat(h.Findings, h.Renamed) {
		f.State = f.Nights[len(h.Nights)-2].State
		states[f.Identity] = f
	}
	return states
}

// Repeats returns an earlier night that has run the seeds of this one on the same build, or "".
func (s *Shard) Repeats() string {
	h, err := s.store.History(store.Expect{Night: s.Night})
	if err != nil { // Open has checked the name of the night
		return ""
	}
	seeds := s.config.Seeds
	for _, n := range h.Nights[:len(h.Nights)-1] {
		for _, p := range n.Plans {
			old, err := campaign.ParseRange(p.Seeds)
			if err != nil || p.Build.Hash != s.plan.Build.Hash || !slices.Equal(p.Scenarios, s.plan.Scenarios) || seeds.First < old.First {
				continue
			}
			ran := p.Tally.Total().Judged() / uint64(max(len(p.Scenarios), 1))
			if seeds.Last-old.First < ran || seeds == old && ran > 0 && s.plan.Time > 0 && s.plan.Time <= p.Time {
				return n.Name
			}
		}
	}
	return ""
}

// skip notes files that could not be used.
func (s *Shard) skip(files []store.Skipped) {
	for _, f := range files {
		if !slices.Contains(s.Skipped, f) {
			s.Skipped = append(s.Skipped, f)
		}
	}
}
