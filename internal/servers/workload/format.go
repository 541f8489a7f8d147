package workload

// Users can write the messages of docs/reference/client-messages.md by hand. So this file is strict: with a misspelt
// field, a read would have no value, and the server would seem to have lost it.

import (
	"errors"
	"slices"

	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/requests"
)

const formatPage = "docs/reference/client-messages.md of raftsim"

// checkFormat returns what is wrong with a message of the current version.
func (d *device) checkFormat(m *messages.Message) error {
	switch m.Is {
	case "ok", "failed", "unknown":
		return d.checkOutcome(m)
	case "next":
		if d.owesOutcome {
			return errors.New("it is out of turn: end the operation with ok, failed or unknown")
		}
	case "results":
		return messages.DecodeStrictly(m.Answer, new(requests.Results))
	case "watched":
		return messages.CheckWatched(m.Answer)
	case "agree":
		if len(m.Args) != 2 {
			return errors.New("the field Args must have a subject and a value")
		}
	case "run", "inputs", "responded", "mistake", "servers", "retired", "faults", "assertion", "milestone":
	case "accepted", "rejected", "undecided", "exempt":
	default:
		if !isAction(m.Is) {
			return errors.New("the field Is must name a message, like run, next or ok")
		}
	}
	return nil
}

func isAction(name string) bool {
	return slices.Contains([]Action{Retire, Reinstate, Replace, Restart, Stop, Rejoin, Rejoined, Presumed}, Action(name))
}

func (d *device) checkOutcome(m *messages.Message) error {
	switch {
	case !d.owesOutcome:
		return errors.New("it is out of turn: no operation is under way")
	case m.Is == "ok" && m.Answer == nil:
		return errors.New("ok needs the field Answer, which may be null")
	}
	return nil
}
