package night

// A case can be stored under its symptom, before a later night finds its cause. That cause has cases of its own. So the case of the
// symptom rests while these show it, and is replayed again when they do not: it may also have another bug.

import (
	"cmp"
	"maps"
	"slices"

	"github.com/cespare/xxhash/v2"

	"raftsim/internal/check/names"
	"raftsim/internal/store"
	"raftsim/internal/tools/campaign"
)

// ownCase is a case that this shard has to replay.
type ownCase struct {
	store.Case
	cause string // that its last replay has shown in place of its symptom, or ""
}

// ownCases returns this shard's part of the cases. That of a symptom follows the cases of its cause, in the shard of the first one.
func (s *Shard) ownCases(cases []store.Case) []ownCase {
	var first, last []ownCase
	shown := s.lastShown(cases)
	for _, c := range cases {
		own, key, list := ownCase{Case: c}, c.ID, &first
		at := slices.IndexFunc(cases, func(o store.Case) bool { return o.Identity == shown[c.ID] })
		if at >= 0 && names.CanSteerPast(shown[c.ID]) && !names.CanSteerPast(c.Identity) {
			own.cause, key, list = shown[c.ID], cases[at].ID, &last
		}
		if xxhash.Sum64String(key)%uint64(s.plan.Shards) == uint64(s.number-1) {
			*list = append(*list, own)
		}
	}
	return append(first, last...)
}

// lastShown returns, by ID, the finding that each case has reproduced in its last replay of an earlier night. It is empty unless some case is of a cause.
func (s *Shard) lastShown(cases []store.Case) map[string]string {
	shown := make(map[string]string)
	if !slices.ContainsFunc(cases, func(c store.Case) bool { return names.CanSteerPast(c.Identity) }) {
		return shown
	}
	h, err := s.store.History(store.Expect{Night: s.Night})
	if err != nil { // Open has checked the name of the night
		return shown
	}
	for _, n := range h.Nights[:len(h.Nights)-1] {
		for _, r := range n.Replays {
			if r.Outcome == store.Reproduced {
				shown[r.Case] = r.Identity
			}
		}
		for _, r := range n.Replays {
			if r.Outcome != store.Reproduced {
				delete(shown, r.Case)
			}
		}
	}
	return shown
}

// hasShown reports whether a published replay of this shard has shown a finding. It is false for "".
func (s *Shard) hasShown(identity string) bool {
	shows := func(r store.Replay) bool { return (&Replayed{Replay: r}).Finding() == identity }
	return identity != "" && slices.ContainsFunc(s.last.Replays, shows)
}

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
