package evidence

import (
	"cmp"
	"slices"
)

// Control is the result of a run in which all disks went back to an earlier moment, so that acknowledged writes were
// gone. It shows whether the clients, the promise and the known violations of a campaign let the judges see a loss.
type Control struct {
	Result  ControlResult `json:"result"`
	Finding string        `json:"finding,omitempty"` // the violation that the loss has caused, if any
	Why     string        `json:"why,omitempty"`     // unless the judges have noticed it
}

// ControlResult says what the judges made of the loss.
type ControlResult string

// These are the results of a control.
const (
	Noticed      ControlResult = "noticed"
	Missed       ControlResult = "missed"
	CouldNotTell ControlResult = "could not tell"
)

// Worse returns a copy of the control that says less for the judges, or nil if both are nil. The order does not matter.
func Worse(a, b *Control) *Control {
	all := slices.DeleteFunc([]*Control{a, b}, func(c *Control) bool { return c == nil })
	if len(all) == 0 {
		return nil
	}
	order := []ControlResult{Noticed, CouldNotTell, Missed}
	return new(*slices.MaxFunc(all, func(a, b *Control) int {
		return cmp.Or(slices.Index(order, a.Result)-slices.Index(order, b.Result), cmp.Compare(a.Finding, b.Finding), cmp.Compare(a.Why, b.Why))
	}))
}

// String returns the result in a sentence.
func (c Control) String() string {
	const loss = "a planted loss of acknowledged writes"
	switch c.Result {
	case Noticed:
		return "the checkers noticed " + loss
	case Missed:
		return "the checkers MISSED " + loss + ": " + c.Why
	}
	return "could not tell whether the checkers notice lost writes: " + c.Why
}
