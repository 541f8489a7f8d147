package workload

// Users can write the messages of docs/reference/client-messages.md by hand. So this file is strict: with a misspelt
// field, a read would have no value, and the server would seem to have lost it.

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/servers/requests"
)

const formatPage = "docs/reference/client-messages.md of raftsim"

// checkFormat returns what is wrong with a message of the current version.
func (d *device) checkFormat(m *message) error {
	switch m.Is {
	case "ok", "failed", "unknown":
		return d.checkOutcome(m)
	case "next":
		if d.owesOutcome {
			return errors.New("it is out of turn: end the operation with ok, failed or unknown")
		}
	case "results":
		return decodeStrictly(m.Answer, new(requests.Results))
	case "watched":
		return checkWatched(m.Answer)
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

func (d *device) checkOutcome(m *message) error {
	switch {
	case !d.owesOutcome:
		return errors.New("it is out of turn: no operation is under way")
	case m.Is == "ok" && m.Answer == nil:
		return errors.New("ok needs the field Answer, which may be null")
	}
	return nil
}

func checkWatched(answer []byte) error {
	if err := decodeStrictly(answer, new(requests.Watched)); err != nil {
		return err
	}
	var got struct {
		Events []struct {
			Key      *string
			Value    json.RawMessage // null is a delete
			Position *uint64
		}
		End       string
		Compacted bool
	}
	_ = json.Unmarshal(answer, &got) // it fits the stricter type
	for _, e := range got.Events {
		if e.Key == nil || e.Value == nil || e.Position == nil {
			return errors.New("each event needs the fields Key, Value and Position, and only Value may be null")
		}
	}
	if got.Compacted && got.End == "" {
		return errors.New("the field Compacted needs the server's error in the field End")
	}
	return nil
}

// decodeStrictly is json.Unmarshal for a struct, but it refuses unknown fields. Its errors name no types of Go.
func decodeStrictly(text []byte, into any) error {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	err := decoder.Decode(into)
	if err == nil && len(bytes.TrimSpace(text[decoder.InputOffset():])) == 0 {
		return nil
	}
	wrong, hasWrongType := errors.AsType[*json.UnmarshalTypeError](err)
	switch {
	case hasWrongType && wrong.Field != "":
		return fmt.Errorf("the field %s cannot be a JSON %s", wrong.Field, wrong.Value)
	case err == nil || hasWrongType || !json.Valid(text):
		return errors.New("expected one JSON object")
	}
	return errors.New(strings.TrimPrefix(err.Error(), "json: "))
}
