package messages

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"raftsim/internal/servers/requests"
)

// CheckWatched returns what is wrong with the answer of a message "watched".
func CheckWatched(answer []byte) error {
	if err := DecodeStrictly(answer, new(requests.Watched)); err != nil {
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

// DecodeStrictly is json.Unmarshal for a struct, but it refuses unknown fields. Its errors name no types of Go.
func DecodeStrictly(text []byte, into any) error {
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
