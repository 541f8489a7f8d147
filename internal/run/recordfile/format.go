// Package recordfile stores a record.Record as JSON Lines. The first line has the version of the format,
// the number of events, and the summary. Each further line has one event. Times are nanoseconds.
//
// Readers ignore fields that they do not know, so a new field needs no new version.
package recordfile

import (
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"strconv"

	"raftsim/checker"
	"raftsim/internal/report/sentences"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// version is that of the format. marker is the first field of every file.
const (
	version = 1
	marker  = `"raftsim_record"`
)

type header struct {
	Version int `json:"raftsim_record"`
	Events  int `json:"events"`

	System           string    `json:"system"`
	Build            string    `json:"build,omitempty"`
	Scenario         string    `json:"scenario"`
	Seed             uint64    `json:"seed,string"`
	Verdict          string    `json:"verdict"`
	Undecided        string    `json:"undecided,omitempty"`
	Findings         []finding `json:"findings,omitempty"`
	Exemptions       []string  `json:"exemptions,omitempty"`
	Digest           string    `json:"digest"`
	Steps            uint64    `json:"steps"`
	FaultsEnd        int64     `json:"faults_end"`
	End              int64     `json:"end"`
	Dropped          uint64    `json:"dropped"`
	WholeFrom        int64     `json:"whole_from"`
	WholeUntil       int64     `json:"whole_until"`
	Noisy            bool      `json:"noisy"`
	ListedOperations bool      `json:"listed_operations"`
	Servers          int       `json:"servers"`
	Spares           int       `json:"spares"`
	Clients          int       `json:"clients"`
	Processes        []process `json:"processes"`
	Counters         values    `json:"counters,omitempty"`
	Case             string    `json:"case"`
	Searched         bool      `json:"searched,omitempty"`
	CutShort         bool      `json:"cut_short,omitempty"`
	Command          string    `json:"command,omitempty"`
	Given            []event   `json:"given,omitempty"`
	Accounts         []account `json:"accounts"` // null if the system keeps none
}

type process struct {
	Name string `json:"name"`
	Role string `json:"role"`
}

type finding struct {
	Rule        string              `json:"rule"`
	Step        uint64              `json:"step"`
	At          int64               `json:"at"`
	Node        uint64              `json:"node"`
	Detail      string              `json:"detail"`
	Promise     string              `json:"promise"`
	Against     evidence            `json:"against"`
	Shows       uint64              `json:"shows"`
	Contradicts []uint64            `json:"contradicts,omitempty"`
	Mark        string              `json:"mark,omitempty"`
	Limitations string              `json:"limitations,omitempty"`
	Parts       checker.Parts       `json:"parts,omitzero"`
	MissingSync checker.MissingSync `json:"missing_sync,omitzero"`
	Race        checker.Race        `json:"race,omitzero"`
}

type evidence struct {
	Kind       string      `json:"kind,omitempty"`
	Node       uint64      `json:"node,omitempty"`
	Term       uint64      `json:"term,omitempty"`
	Peer       uint64      `json:"peer,omitempty"`
	Index      uint64      `json:"index,omitempty"`
	Operations [][2]uint64 `json:"operations,omitempty"` // client and number
}

type event struct {
	Number uint64   `json:"n,omitempty"`
	Step   uint64   `json:"step,omitempty"`
	At     sim.Time `json:"at"`
	Proc   string   `json:"proc,omitempty"`
	Kind   string   `json:"kind"`
	Cause  uint64   `json:"cause,omitempty"`
	Values values   `json:"values,omitempty"`
	Text   string   `json:"text,omitempty"`
}

type account struct {
	Client  uint64 `json:"client"`
	Seq     uint64 `json:"number"`
	Begun   uint64 `json:"begun"`
	Ended   uint64 `json:"ended,omitempty"`
	Call    uint64 `json:"call"`
	Return  uint64 `json:"return,omitempty"`
	Verb    string `json:"verb"`
	Asked   any    `json:"asked"`
	Answer  any    `json:"answer,omitempty"`
	Refused bool   `json:"refused,omitempty"`
	Shown   bool   `json:"shown,omitempty"`
	Found   any    `json:"found,omitempty"`
	Weak    bool   `json:"weak,omitempty"`
	Failed  bool   `json:"failed,omitempty"`
}

// values is a JSON object that keeps the order of its fields.
type values []record.Value

// MarshalJSON implements json.Marshaler.
func (list values) MarshalJSON() ([]byte, error) { return appendValues(nil, list), nil }

// UnmarshalJSON implements json.Unmarshaler.
func (list *values) UnmarshalJSON(text []byte) error {
	in := decoder(text)
	if first, _ := in.Token(); first != json.Delim('{') {
		return errors.New("values must be an object")
	}
	for in.More() {
		name, err := in.Token()
		var raw jsontext.Value
		if err = errors.Join(err, in.Decode(&raw)); err != nil {
			return err
		}
		is, err := parseValue(raw)
		if err != nil {
			return fmt.Errorf("the value %.40q must be a whole number, a string, or a list of either", name)
		}
		*list = append(*list, record.Value{Name: sim.Printable(fmt.Sprint(name)), Is: is})
	}
	return nil
}

// parseValue returns the value of an event in its type. An empty list becomes nil, which reads as any type.
func parseValue(raw jsontext.Value) (is any, err error) {
	switch raw.Kind() {
	case 'n':
		return nil, nil
	case '"':
		unquoted, _ := jsontext.AppendUnquote(make([]byte, 0, len(raw)), raw) // half of a surrogate pair becomes U+FFFD
		if text := string(unquoted); text == sim.Printable(text) {
			return text, nil
		}
		return sentences.PrintableLines(string(unquoted)), nil
	case '[':
		return parseList(raw)
	}
	return strconv.ParseInt(string(raw), 10, 64)
}

func parseList(raw jsontext.Value) (is any, err error) {
	var items []jsontext.Value
	if err := json.Unmarshal(raw, &items); err != nil {
		return nil, err
	}
	if len(items) > 0 && items[0].Kind() == '"' {
		return parseItems[string](items)
	}
	return parseItems[int64](items)
}

var errMixedList = errors.New("a list has only strings, or only whole numbers")

func parseItems[T string | int64](items []jsontext.Value) ([]T, error) {
	list := make([]T, len(items))
	for i, item := range items {
		if item.Kind() == '[' {
			return nil, errMixedList
		}
		is, err := parseValue(item)
		one, fits := is.(T)
		if err != nil || !fits {
			return nil, errMixedList
		}
		list[i] = one
	}
	return list, nil
}

// stored returns a value of an account as JSON can hold it. A value of a user's type becomes its text.
func stored(value any) any {
	switch v := value.(type) {
	case nil, bool, int, int8, int16, int32, int64, uint, uint8, uint16, uint32, uint64:
		return value
	case []any:
		list := make([]any, len(v))
		for i := range v {
			list[i] = stored(v[i])
		}
		return list
	case []byte:
		value = string(v)
	}
	return sim.Printable(fmt.Sprintf("%+v", value))
}

// restored undoes stored, but for the types of numbers.
func restored(value any) any {
	switch v := value.(type) {
	case json.Number:
		if n, err := v.Int64(); err == nil {
			return n
		} else if n, err := strconv.ParseUint(string(v), 10, 64); err == nil {
			return n
		}
	case []any:
		for i := range v {
			v[i] = restored(v[i])
		}
	}
	return value
}

func accountOf(a *checker.Account) account {
	s := account{a.Client, a.Seq, a.Begun, a.Ended, a.Call, a.Return, a.Verb, stored(a.Asked), stored(a.Answer), a.Refused, a.Shown, stored(a.Found), a.Weak, a.Failed}
	if a.Return == 0 {
		s.Ended = 0
	}
	return s
}

func (s *account) account() checker.Account {
	a := checker.Account{
		Client: s.Client, Seq: s.Seq, Begun: s.Begun, Ended: s.Ended, Call: s.Call, Return: s.Return, Verb: sim.Printable(s.Verb),
		Asked: restored(s.Asked), Answer: restored(s.Answer), Refused: s.Refused, Shown: s.Shown, Found: restored(s.Found), Weak: s.Weak, Failed: s.Failed,
	}
	if s.Return == 0 {
		a.Ended = checker.NoReturn
	}
	return a
}

func eventOf(e *record.Event) event {
	return event{e.Number, e.Step, e.At, e.Proc, e.Kind, e.Cause, e.Values, e.Text}
}

func (s *event) event() record.Event {
	return record.Event{
		Number: s.Number, Step: s.Step, At: s.At, Proc: sim.Printable(s.Proc), Kind: sim.Printable(s.Kind), Cause: s.Cause,
		Values: s.Values, Text: sim.Printable(s.Text),
	}
}
