package shrink

// In a chaotic system a run is costly, and each deletion changes what follows it. So the search of this file writes the
// case down in a way that moves little (course.go, follow.go), chooses each deletion from all that the tries before it have
// shown (pieces.go), and then makes the rest plainer (plainer.go).

import (
	"slices"

	"raftsim/scenarios"
	"raftsim/sim"
)

// A reader takes in so many faults and operations at a glance.
const (
	readableFaults     = 3
	readableOperations = 20
)

// fewestInChaos is fewestDisturbances for a system with scenarios.Description.Chaotic. It looks for no other runs: a rare
// bug is not in them.
func (s *search) fewestInChaos() {
	s.fewerRounds()
	s.cutAtViolation()
	s.tryWithout(s.settingsOfServers())
	s.onlyEvidence()
	s.tryWithout(s.faults())
	s.fewerPhases()
	s.onlyLastTerms()
	s.deletePieces(shortPatience, func() bool { return s.size(s.best).Faults <= readableFaults || s.runs >= earlyRuns })
	s.tryFewerServers(1)
	s.deletePieces(longPatience, s.readable)
	s.tryFewerServers(1)
	s.onlyActiveClients()
	s.closeGaps()
	s.deletePieces(longPatience, s.fewRunsLeft)
	s.deleteSingles(s.faults())
	s.tryFewerServers(3)
	s.onlyEvidence()
	s.simplerFaults()
	s.atMost(optionRuns, s.plainerOptions)
	s.defaultOptions()
	s.deletePieces(longPatience, func() bool { return false })
	s.deleteSingles(s.keysOf(func(d *sim.Disturbance) bool { return !s.is(*d, sim.ClassFault) }))
	s.onlyActiveClients()
	s.closeGaps()
	s.cutAtViolation()
	s.roundTimes()
}

// These are numbers of runs.
const (
	earlyRuns  = 20 // after these the search tries fewer servers at the latest. They make all runs cheaper.
	optionRuns = 20 // for plainerOptions
	lastRuns   = 35 // of a budget are for the passes that make a readable case plainer
)

func (s *search) fewRunsLeft() bool { return s.config.Runs > 0 && s.runs+lastRuns >= s.config.Runs }

func (s *search) readable() bool { return s.size(s.best).Readable() }

// try makes the first of some cases that shows the bug the best one. Those that are nil, do not open or were
// tried before cost no run.
func (s *search) try(cases ...*scenarios.Case) bool {
	var fresh []*scenarios.Case
	var texts []string
	for _, c := range cases {
		if text := s.textOf(c); text != "" && !s.tried[text] && !slices.Contains(texts, text) {
			fresh, texts = append(fresh, c), append(texts, text)
		}
	}
	at, ok := s.first(len(fresh), func(i int) *scenarios.Case { return fresh[i] })
	if ok {
		texts = texts[:at+1]
	}
	for _, text := range texts {
		s.tried[text] = true
	}
	return ok
}

// opens reports whether the seed file of a case would open. Real clients differ, so one may not be able to take the
// operations of another. Beside a run of real servers, this check costs nothing.
func (s *search) opens(c *scenarios.Case) bool { return s.textOf(c) != "" }

// textOf returns the seed file of a case, or "" if that would not open.
func (s *search) textOf(c *scenarios.Case) string {
	if c == nil || s.config.Catalogue.Check(c) != nil {
		return ""
	}
	text, err := s.config.Catalogue.FormatSeedFile(&scenarios.SeedFile{Case: c, Expect: scenarios.Expect{Verdict: scenarios.Unstated}})
	if err == nil {
		_, err = s.config.Catalogue.ParseSeedFile("", text)
	}
	if err != nil {
		return ""
	}
	return string(text)
}

func (s *search) keysOf(about func(*sim.Disturbance) bool) (keys []sim.Key) {
	for i := range s.best.Overrides {
		if d := &s.best.Overrides[i]; about(d) {
			keys = append(keys, d.Key)
		}
	}
	return keys
}

// faults returns those of the best case.
func (s *search) faults() []sim.Key {
	return s.keysOf(func(d *sim.Disturbance) bool { return s.is(*d, sim.ClassFault) })
}

// settingsOfServers returns the lines that set how one server behaves. Many runs have them, and few failures need them.
func (s *search) settingsOfServers() []sim.Key {
	return s.keysOf(func(d *sim.Disturbance) bool { return s.is(*d, sim.ClassSetting) && d.Key.Subject().A != 0 })
}

// tryWithout tries the best case without some lines, and remembers a failure.
func (s *search) tryWithout(gone []sim.Key) {
	if len(gone) > 0 && !s.try(withoutKeys(s.pinned(), gone)) {
		s.failed = append(s.failed, gone)
	}
}

// onlyEvidence tries the faults with only the operations that the violation names.
func (s *search) onlyEvidence() {
	c, named := s.pinned(), s.course.evidence[s.course.violation.Identity()]
	isBulk := func(d sim.Disturbance) bool { return d.Key.Purpose() == s.course.bulk }
	hasMore := s.size(c).Operations > len(named) || slices.ContainsFunc(c.Overrides, isBulk)
	if len(named) == 0 || !hasMore {
		return
	}
	c.Overrides = slices.DeleteFunc(c.Overrides, func(d sim.Disturbance) bool { return isBulk(d) || s.is(d, sim.ClassOperation) })
	for _, d := range named {
		if d.Value.At < int64(c.Options.Run.Window) { // the final reads need no lines
			c.Overrides = append(c.Overrides, d)
		}
	}
	sim.SortDisturbances(c.Overrides)
	s.try(c)
}

func withoutKeys(from *scenarios.Case, gone []sim.Key) *scenarios.Case {
	c := *from
	c.Overrides = slices.DeleteFunc(slices.Clone(c.Overrides), func(d sim.Disturbance) bool { return slices.Contains(gone, d.Key) })
	return &c
}

// These bound how long the search deletes without success: until the chance of the best piece is below some percent, or
// until so many tries in a row have failed.
const (
	leastChance      = 30
	leastChanceLarge = 5 // while the case is not readable
	shortPatience    = 8
	longPatience     = 48
)

// deletePieces deletes the most promising piece, again and again, until enough says so or none is promising.
func (s *search) deletePieces(patience int, enough func() bool) {
	for !s.over() && !enough() {
		from, failed, least := s.pinned(), s.failed, leastChanceLarge
		if s.readable() {
			least = leastChance
		}
		lines := s.linesOf(from)
		// Workers try the next pieces before they know that this one has failed.
		at, ok := s.firstOf(patience, func(int) (*scenarios.Case, bool) {
			gone := bestPiece(lines, failed, least, s.config.Seed)
			if len(gone) == 0 || slices.ContainsFunc(failed[len(s.failed):], func(f []sim.Key) bool { return slices.Equal(f, gone) }) {
				return nil, false
			}
			failed = append(slices.Clip(failed), gone)
			return withoutKeys(from, gone), true
		})
		if !ok {
			s.failed = failed
			return
		}
		s.failed = s.course.renamed(failed[:len(s.failed)+at])
		if s.wastesTime() {
			s.cutAtViolation()
		}
	}
}

// deleteSingles tries the best case without each of a few lines. A larger case may have needed one that this case does not.
func (s *search) deleteSingles(keys []sim.Key) {
	if len(keys) > fewLines {
		return
	}
	for i := range keys {
		key, before := keys[i], s.best
		if slices.ContainsFunc(s.best.Overrides, func(d sim.Disturbance) bool { return d.Key == key }) {
			s.tryWithout([]sim.Key{key})
		}
		if s.best != before {
			keys = s.course.renamed([][]sim.Key{keys})[0]
		}
	}
}
