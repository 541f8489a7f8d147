package night

// A case can be stored under its symptom, before a later night finds its cause.

import (
	"cmp"
	"maps"
	"slices"

	"raftsim/internal/check/names"
	"raftsim/internal/store"
	"raftsim/internal/tools/campaign"
)

// LacksCause reports whether no run of the case has finished the search for the cause of its finding.
func (r *Replayed) LacksCause() bool {
	return r.Stored.IsCutShort && (r.result == nil || campaign.LacksCause(r.result, r.Finding()))
}

// keepFinished stores a case again if its replay has finished the experiments, and these have left its name as it is.
func (s *Shard) keepFinished(r *Replayed) error {
	if !r.Stored.IsCutShort || r.Outcome != store.Reproduced || r.LacksCause() {
		return nil
	}
	text, err := s.store.ReadFile(r.Stored.File)
	if err != nil {
		s.omit(PartOldCase, r.Identity, err)
		return nil
	}
	c := r.Stored
	c.Night, c.Build, c.Known, c.IsCutShort = s.Night, s.plan.Build, r.Known, false
	c.Size = max(c.Size, 1) - 1 // it takes the place of the earlier record
	return unwritten(s.store.AddCase(&c, text, nil))
}

// NoteCauses sets campaign.KnownUse.Cause from what the stored cases and the earlier nights have shown.
func (s *Shard) NoteCauses(uses []campaign.KnownUse) {
	if len(uses) == 0 {
		return
	}
	symptoms := store.Tally{Earlier: map[string][]string{}}
	for identity, f := range s.earlier() {
		symptoms.Earlier[identity] = slices.Clone(f.Earlier)
	}
	s.counting.Lock()
	symptoms.Add(&store.Tally{Earlier: s.tally.Earlier})
	s.counting.Unlock()
	for _, cause := range slices.Sorted(maps.Keys(symptoms.Earlier)) {
		for i := range uses {
			u := &uses[i]
			if slices.ContainsFunc(s.last.Replays, func(r store.Replay) bool { return r.Known == u.Place }) {
				u.Cause = "" // a stored case needs the entry
			} else if names.IsMissingSync(cause) && !names.IsMissingSync(u.Finding) && slices.Contains(symptoms.Earlier[cause], u.Finding) {
				u.Cause = cmp.Or(u.Cause, cause)
			}
		}
	}
}
