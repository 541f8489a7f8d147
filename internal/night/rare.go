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

// renewNotes stores this night's case of a finding again, if the number of passing runs has more than doubled since.
func (s *Shard) renewNotes(identity string) error {
	live, notes := s.live[identity], s.logNotes()
	runs := notes.Counts().Runs
	isOwn := live != nil && live.ID != "" && live.Night == s.Night
	if !isOwn || runs <= 2*live.Passing || hangs(identity) {
		return nil
	}
	text, err := s.store.ReadFile(live.File)
	if err != nil {
		s.omit(PartOldCase, identity, err)
		return nil
	}
	live.Passing = runs
	if s.ctx.Err() == nil {
		live.Explanation = cmp.Or(s.explanation(live, identity), live.Explanation)
	}
	return unwritten(s.store.AddCase(&live.Case, notes.Into(text), nil))
}
