package shrink

// passSteps is the share of one pass at the beginning of a search, in steps of its runs. So no pass
// starves the others, and the result does not depend on the speed of the machine.
const passSteps = 300_000

// inTurn makes some passes. While the search is rough, each has only its share.
func (s *search) inTurn(passes ...func()) {
	for _, pass := range passes {
		if s.rough {
			s.within(passSteps, pass)
		} else {
			pass()
		}
	}
}

// within makes a part of the search that begins no candidate after its runs have taken so many steps.
func (s *search) within(steps uint64, part func()) {
	limit := s.budget
	if s.budget = s.spent + steps; limit > 0 {
		s.budget = min(limit, s.budget)
	}
	part()
	s.budget = limit
}

// spentAll reports whether the present part of the search has used up its steps.
func (s *search) spentAll() bool { return s.budget > 0 && s.spent >= s.budget }

// drawnSteps bounds how many steps one way to look for other runs may take: about ten seconds.
const drawnSteps = 10_000_000

// affordable returns how many candidates may be tried, at most n, if their runs are as long as that
// of the best case.
func (s *search) affordable(n uint64) uint64 { return min(n, 1+drawnSteps/(s.steps+1)) }

// atMost makes a part of the search that runs at most so many candidates.
func (s *search) atMost(runs uint64, part func()) {
	limit := s.config.Runs
	if s.config.Runs = s.runs + runs; limit > 0 {
		s.config.Runs = min(limit, s.config.Runs)
	}
	part()
	s.config.Runs = limit
}
