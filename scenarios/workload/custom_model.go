package workload

import (
	"cmp"

	"raftsim/checker"
	"raftsim/internal/check/modelfault"
)

// mistakeOfModel looks for the cause of a refusal in the model. fits says whether the model accepts the committed order, so that
// only its search has failed. The text follows the name of the model. If it is not certain, the state machine may be wrong too.
func (s *customSession) mistakeOfModel(order []checker.Execution, fits bool) (text string, isCertain bool) {
	judged, _ := s.linearizable(s.heard())
	var committed []checker.GenericOperation
	for _, at := range checker.WitnessOrder(judged, order, nil) {
		committed = append(committed, judged[at])
	}
	replay, ok := modelfault.NewReplay(s.app.Model, committed)
	if !ok {
		return "", false
	}
	if text = replay.ChangesOldState(); fits {
		text = cmp.Or(text, replay.SharesMemory())
	} else if text == "" {
		text = replay.RefusesType()
	}
	if text != "" || fits {
		return text, text != ""
	}
	return replay.Separates()
}
