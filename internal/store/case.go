package store

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"raftsim/internal/check/evidence"
	"raftsim/internal/crash/fingerprint"
)

// Case describes a seed file that shows a finding.
type Case struct {
	Identity    string    `json:"identity"`
	Night       string    `json:"night"`
	Build       Build     `json:"build"`
	Origin      string    `json:"origin,omitempty"` // as in its seed file
	Scenario    string    `json:"scenario"`
	Set         []string  `json:"set,omitempty"` // Plan.Set
	Seed        uint64    `json:"seed"`
	Known       string    `json:"known,omitempty"`        // Place of the entry that accepted it; "": it counts
	Size        uint64    `json:"size"`                   // a smaller case has a smaller size, for example its steps
	Shrunk      bool      `json:"shrunk"`                 // the search for a smaller case has finished
	Test        string    `json:"test,omitempty"`         // checker.Violation.Test
	Detail      string    `json:"detail"`                 // the violation's sentence
	Brief       []string  `json:"brief,omitempty"`        // the items below its name in a summary; older stores have none
	KnownBefore string    `json:"known_before,omitempty"` // the rule that its run broke first, if that was known in its night
	Explanation string    `json:"explanation,omitempty"`
	Commands    []Command `json:"commands,omitempty"`
	SizeWords   string    `json:"size_words,omitempty"` // "2 disturbances, 3 operations"; "" if it was not shrunk
	Search      []byte    `json:"search,omitempty"`     // what the campaign remembers of its search for this case
	Needs       *Needs    `json:"needs,omitempty"`      // nil if the case is not small, or from an earlier version
	Stuck       bool      `json:"stuck,omitempty"`      // the finding is an exit, after which the cluster does not recover
	// IsCutShort says that the search for the cause of its finding is unfinished.
	IsCutShort bool `json:"cut_short,omitempty"`
	// From is the ID of a case of runtime 1, which a release up to 2ea5a254 has carried over to this one. New cases have none.
	From string `json:"carried_from,omitempty"`
	// IsOfWebAssembly says that no command can run the case. Only a History sets it.
	IsOfWebAssembly bool `json:"-"`
	// Fingerprint is nil unless the case was stored for it. Such a further case is a whole run without an explanation.
	Fingerprint *fingerprint.Fingerprint `json:"fingerprint,omitempty"`
	// Lost says which rare log lines of a further case the small case lacks.
	Lost    string `json:"lost,omitempty"`
	Passing uint64 `json:"passing,omitempty"` // the runs whose log lines the seed file counts

	// AddCase sets the rest. The paths are relative to the store, with slashes.
	ID   string `json:"id"`             // hash of the seed file
	File string `json:"file"`           // the seed file
	Page string `json:"page,omitempty"` // the viewer's page; "": there is none
}

// IsFurther reports whether the case was stored for its fingerprint.
func (c *Case) IsFurther() bool { return c.Fingerprint != nil }

// Command is a command to paste.
type Command struct {
	What string `json:"what"` // "replay"
	// Line has FileMark in place of the seed file, because a store can move.
	Line string `json:"line"`
}

// FileMark stands for the path of the seed file in a [Command].
const FileMark = "{file}"

// AddCase writes a seed file, its page (which may be nil) and c. It sets c.ID, c.File and c.Page.
// If only the page cannot be written, it stores the case without it, and returns the error.
func (s *Store) AddCase(c *Case, seedFile, page []byte) error {
	if err := CheckNight(c.Night); err != nil {
		return err
	}
	name, err := s.add(c.Night, file{kind: kindSeed}, seedFile)
	if err != nil {
		return err
	}
	c.ID, c.File, c.Page = checksum(seedFile), name, ""
	var noPage error
	if len(page) > 0 {
		if name, noPage = s.add(c.Night, file{kind: kindPage}, page); noPage == nil {
			c.Page = name
		}
	}
	_, err = s.add(c.Night, file{kind: kindCase}, encode(kindCase, c))
	return cmp.Or(err, noPage)
}

// Cases returns the cases to replay in a night: of each finding the smallest case of other nights,
// the smallest of the latest of them, small ones with other needs, and runs with other fingerprints. They are sorted by identity.
func (s *Store) Cases(night string) (cases []Case, skipped []Skipped) {
	folders, skipped := s.folders()
	found := make(map[*folder][]storedCase)
	for _, d := range folders {
		if d.night != night {
			d.visit(func() { found[d] = d.cases() })
			skipped = append(skipped, d.skips()...)
		}
	}
	markCarriedOver(slices.Collect(maps.Values(found))...)
	slices.SortFunc(folders, oldestFirst)
	best := shelf{}
	for _, d := range folders {
		best.add(found[d])
	}
	for _, identity := range slices.Sorted(maps.Keys(best)) {
		b, first := best[identity], len(cases)
		if cases = append(cases, b.smallest.Case); b.latest.ID != b.smallest.ID {
			cases = append(cases, b.latest.Case)
		}
		for _, c := range b.small {
			if c.ID != b.latest.ID && c.Needs.Differs(b.smallest.Needs) {
				cases = append(cases, c.Case)
			}
		}
		for _, c := range b.runs {
			if c.Lost != "" || !slices.ContainsFunc(cases[first:], c.isRunOf) {
				cases = append(cases, c.Case)
			}
		}
	}
	return cases, sortSkipped(skipped)
}

// CasesOf returns all readable cases of a finding, from all nights, smallest first.
func (s *Store) CasesOf(identity string) (cases []Case) {
	var all []storedCase
	folders, _ := s.folders()
	for _, d := range folders {
		d.visit(func() {
			for _, f := range d.ofKind(kindCase) {
				if c, ok := d.readCase(f); ok && c.Identity == identity && d.verify(parseName(path.Base(c.File))) {
					all = append(all, c)
				}
			}
		})
	}
	markCarriedOver(all)
	for _, c := range all {
		cases = append(cases, c.Case)
	}
	return cases
}

// storedCase is a case with the name of its record.
type storedCase struct {
	Case
	record string
	whole  bool // its seed file is readable

	isCarriedOver bool // another case has it as From
}

// hasRuntime2 cannot rely on the build alone, because builds with runtime 2 have also stored cases of runtime 1.
func (c *storedCase) hasRuntime2() bool { return c.Build.hasRuntime2() && !c.isCarriedOver }

// markCarriedOver takes the cases of all nights. It sets isCarriedOver, and sorts each list.
func markCarriedOver(nights ...[]storedCase) {
	originals := make(map[string]bool)
	for _, cases := range nights {
		for _, c := range cases {
			originals[c.From] = c.From != ""
		}
	}
	for _, cases := range nights {
		for i := range cases {
			cases[i].isCarriedOver = originals[cases[i].ID]
		}
		sortCases(cases)
	}
}

// isRunOf reports whether another case comes from the same seed.
func (c *Case) isRunOf(other Case) bool { return c.Scenario == other.Scenario && c.Seed == other.Seed }

// smallerFirst prefers a finished search at the same size, and then a case with a page. A case of runtime 1 has most likely
// lost its run, so only further cases come after it.
func smallerFirst(a, b storedCase) int {
	byKind := cmp.Or(trueFirst(!a.IsFurther(), !b.IsFurther()), trueFirst(a.hasRuntime2(), b.hasRuntime2()))
	return cmp.Or(byKind, cmp.Compare(a.Size, b.Size), trueFirst(a.Shrunk, b.Shrunk), trueFirst(a.Page != "", b.Page != ""))
}

func sortCases(all []storedCase) {
	slices.SortFunc(all, func(a, b storedCase) int {
		knowsMore := cmp.Or(trueFirst(a.Lost != "", b.Lost != ""), cmp.Compare(b.Passing, a.Passing))
		return cmp.Or(smallerFirst(a, b), knowsMore, strings.Compare(a.record, b.record))
	})
}

func trueFirst(a, b bool) int {
	return cmp.Compare(evidence.One(b), evidence.One(a))
}

// cases returns the cases of the night that matter, smallest first. Among cases with the same
// finding, build, entry, needs, original and fingerprint, it ends with the first whose seed file is readable, and with the first
// such case that has a page.
func (d *folder) cases() (cases []storedCase) {
	var all []storedCase
	for _, f := range d.ofKind(kindCase) {
		if c, ok := d.readCase(f); ok {
			all = append(all, c)
		}
	}
	sortCases(all)
	type group struct {
		identity, build, known, needs, from string
		page, further                       bool
		fingerprint                         fingerprint.Fingerprint
	}
	have := make(map[group]bool)
	for _, c := range all {
		key := group{identity: c.Identity, build: c.Build.key(), known: c.Known, needs: c.Needs.String(), from: c.From, page: c.Page != ""}
		if c.IsFurther() {
			key.further, key.fingerprint = true, *c.Fingerprint
		}
		if have[key] {
			continue
		}
		c.whole = d.verify(parseName(path.Base(c.File)))
		have[key] = c.whole
		cases = append(cases, c)
	}
	return cases
}

// readCase reads a record. It refuses one that names other files than a seed file and a page of its night.
func (d *folder) readCase(f file) (c storedCase, ok bool) {
	if !d.decode(f, &c.Case) {
		return c, false
	}
	is := func(name, kind string) bool {
		base, inside := strings.CutPrefix(name, folderOf(d.night)+"/")
		return inside && parseName(base).kind == kind
	}
	if c.Night != d.night || !is(c.File, kindSeed) || c.Page != "" && !is(c.Page, kindPage) {
		return c, d.accept(f, errRenamed)
	}
	c.record = f.name
	return c, true
}

// shelf has the cases of each identity that are never pruned. The smallest is the best to read. The
// latest is there because an old case may take another path in a new build. viewed is the smallest
// with a page, and counted is the smallest that no known entry has accepted. Both may be zero.
// small has those with different needs, and runs those with different fingerprints. Both may show different bugs.
type shelf map[string]shelved

type shelved struct {
	smallest, latest, viewed, counted storedCase
	small, runs                       []storedCase
}

// add takes the cases of the next night, smallest first.
func (s shelf) add(cases []storedCase) {
	improve := func(best *storedCase, c storedCase) {
		if best.Night == "" || best.Night != c.Night && smallerFirst(c, *best) <= 0 {
			*best = c
		}
	}
	for _, c := range cases {
		if !c.whole {
			continue
		}
		b := s[c.Identity]
		if b.latest.Night == "" || b.latest.Night != c.Night && !c.IsFurther() {
			b.latest = c
		}
		if improve(&b.smallest, c); c.Page != "" {
			improve(&b.viewed, c)
		}
		if c.Known == "" {
			improve(&b.counted, c)
		}
		b.small = differing(append([]storedCase{c}, b.small...))
		s[c.Identity] = b
	}
	for _, c := range slices.Backward(cases) { // of two that are alike, the later night wins, and then the smaller case
		if b := s[c.Identity]; c.whole && c.IsFurther() {
			at := 0
			if c.Lost == "" && len(b.runs) > 0 && b.runs[0].Lost != "" {
				at = 1 // Choose keeps the first one
			}
			b.runs = fingerprint.Choose(slices.Insert(b.runs, at, c), func(c storedCase) fingerprint.Fingerprint { return *c.Fingerprint })
			s[c.Identity] = b
		}
	}
}
