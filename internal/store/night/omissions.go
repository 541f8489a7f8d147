package night

import (
	"errors"
	"fmt"
	"slices"
)

// Omission is something that a shard could not make for its store. The campaign goes on, and its findings still count.
// A store that cannot be written gives a [WriteError] instead.
type Omission struct {
	Part Part
	Of   string // the identity of a finding; for PartChecks, a scenario
	Err  error
}

// Part is a kind of thing that a shard makes.
type Part string

// These are the values of Omission.Part.
const (
	PartCase        Part = "stored case"
	PartOldCase     Part = "reuse of a stored case"
	PartSmallCase   Part = "smaller case"
	PartSimilar     Part = "result of similar runs"
	PartLiveness    Part = "liveness check"
	PartExplanation Part = "explanation"
	PartPage        Part = "page"
	PartChecks      Part = "complete hash of the test code"
)

func (o Omission) Error() string { return fmt.Sprintf("no %s for %s: %v", o.Part, o.Of, o.Err) }

var errNotReproduced = errors.New("a second run of the case does not show the finding")

// Omissions returns the first omission of each part and finding in this process.
func (s *Shard) Omissions() []Omission {
	s.keeping.Lock()
	defer s.keeping.Unlock()
	return slices.Clone(s.omissions)
}

// omit notes an omission, unless err is nil or comes from an interruption. After Open, the caller holds s.keeping.
func (s *Shard) omit(part Part, of string, err error) {
	isNoted := slices.ContainsFunc(s.omissions, func(o Omission) bool { return o.Part == part && o.Of == of })
	if err != nil && !isNoted && !errors.Is(err, s.ctx.Err()) {
		s.omissions = append(s.omissions, Omission{Part: part, Of: of, Err: err})
	}
}
