package night

import (
	"cmp"

	"raftsim/scenarios"
)

// logNotes returns the notes for a seed file, as of the last checkpoint.
func (s *Shard) logNotes() scenarios.LogNotes {
	s.counting.Lock()
	defer s.counting.Unlock()
	return s.notes
}

// renewNotes stores the best cases of a finding again, if they are from this night, and the number of passing runs has
// more than doubled since. Only the explanation of the live case is worth another run.
func (s *Shard) renewNotes(identity string) error {
	notes := s.logNotes()
	runs := notes.Counts().Runs
	if runs == 0 || hangs(identity) {
		return nil
	}
	seen := make(map[string]bool) // by needs
	for _, stored := range s.store.CasesOf(identity) {
		c, isBest := &stored, !seen[stored.Needs.String()]
		seen[c.Needs.String()] = true
		isOwn := c.Night == s.Night && c.Build == s.plan.Build
		if !isBest || !isOwn || runs <= 2*c.Passing {
			continue
		}
		text, err := s.store.ReadFile(c.File)
		if err != nil {
			s.omit(PartOldCase, identity, err)
			continue
		}
		if live := s.live[identity]; live != nil && live.ID == c.ID {
			c = &live.Case
			if c.Explanation != "" && s.mayGoOn() {
				c.Explanation = cmp.Or(s.explanation(live, text, identity), c.Explanation)
			}
		}
		c.Passing = runs
		if err := s.store.AddCase(c, notes.Into(text), nil); err != nil {
			return unwritten(err)
		}
	}
	return nil
}
