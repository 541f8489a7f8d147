package application

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"

	"raftsim/checker"
	"raftsim/raft/statemachine"
	"raftsim/scenarios"
	"raftsim/scenarios/workload"
)

// shop is a map as a user would write it. Its commands are "VERB KEY VALUE".
type shop struct {
	bug    string
	Values map[string][]byte
	Puts   int
	chance *rand.Rand // shared by all instances
}

func newShop(bug string) func() statemachine.StateMachine {
	shared, chance := map[string][]byte{}, rand.New(rand.NewPCG(1, 2))
	return func() statemachine.StateMachine {
		s := &shop{bug: bug, Values: map[string][]byte{}, chance: chance}
		if bug == "shares its map" {
			s.Values = shared
		}
		return s
	}
}

func (s *shop) Apply(index uint64, command, dst []byte) []byte {
	words := strings.Fields(string(command))
	key, old := words[1], s.Values[words[1]]
	switch words[0] {
	case "put", "swap":
		s.Values[key] = []byte(words[2])
		if s.bug == "keeps the command" {
			s.Values[key] = command[len(command)-len(words[2]):]
		}
		s.Puts++
		if s.bug == "draws numbers" && s.chance.IntN(100) == 0 {
			s.Puts++
		}
		if words[0] == "put" {
			return append(dst, "ok"...)
		}
	case "take":
		delete(s.Values, key)
		return strconv.AppendBool(dst, old != nil)
	case "index":
		return fmt.Append(dst, index)
	case "puts":
		return fmt.Append(dst, s.Puts)
	case "dice":
		return fmt.Append(dst, 1+s.Puts*5%6)
	case "echo":
		return append(dst, words[2]...)
	}
	return append(dst, old...)
}

func (s *shop) Query(query, dst []byte) []byte {
	dst = s.Apply(0, query, dst)
	if s.bug == "deletes in a read" {
		delete(s.Values, strings.Fields(string(query))[1])
	}
	return dst
}

func (s *shop) Hash() (sum uint64) {
	for _, b := range fmt.Append(nil, s.Values) {
		sum = sum*31 + uint64(b)
	}
	return sum
}

func (s *shop) AppendSnapshot(dst []byte) []byte {
	keys := slices.Collect(maps.Keys(s.Values))
	if s.bug != "writes in map order" {
		slices.Sort(keys)
	}
	dst = fmt.Append(dst, s.Puts)
	for _, key := range keys {
		dst = fmt.Appendf(dst, " %s %s", key, s.Values[key])
	}
	return dst
}

func (s *shop) Restore(b []byte) (err error) {
	if s.bug != "does not clear" {
		clear(s.Values)
	}
	words := strings.Fields(string(b))
	for pair := range slices.Chunk(words[1:], 2) {
		s.Values[pair[0]] = []byte(pair[1])
		if at := strings.Index(string(b), pair[1]); s.bug == "keeps the snapshot" {
			s.Values[pair[0]] = b[at : at+len(pair[1])]
		}
	}
	s.Puts, err = strconv.Atoi(words[0])
	if s.bug == "restores one byte of a number" {
		s.Puts %= 256
	}
	return err
}

type request struct{ verb, key, value string }

type output = func([]byte) (any, error)

func asText(result []byte) (any, error) { return string(result), nil }

func choicesOf(convert output, verbs string) (all []workload.Choice) {
	for verb := range strings.FieldsSeq(verbs) {
		write := !slices.Contains([]string{"get", "puts", "dice"}, verb)
		all = append(all, workload.Choice{Text: verb, Weight: 1, Write: write, Read: !write, Output: convert,
			Command: func(dst []byte, client, seq uint64) ([]byte, any) {
				r := request{verb, fmt.Sprint("k", seq%3), fmt.Sprintf("v%d.%d", client, seq)}
				return fmt.Appendf(dst, "%s %s %s", r.verb, r.key, r.value), r
			}})
	}
	return all
}

// accepts gets an output that is not nil, and the right result.
type accepts = func(r request, output any, want string) bool

// modelOf has the value of one key as its state.
func modelOf(check accepts) porcupine.Model {
	return porcupine.Model{
		Partition: func(ops []porcupine.Operation) [][]porcupine.Operation {
			parts := make([][]porcupine.Operation, 3)
			for _, op := range ops {
				at := op.Input.(request).key[1] - '0'
				parts[at] = append(parts[at], op)
			}
			return parts
		},
		Init: func() any { return "" },
		Step: func(state, input, output any) (bool, any) {
			r, want := input.(request), state.(string)
			switch r.verb {
			case "put":
				want, state = "ok", r.value
			case "swap":
				state = r.value
			case "take":
				want, state = strconv.FormatBool(want != ""), ""
			}
			return output == nil || check(r, output, want), state
		},
	}
}

func equal(_ request, output any, want string) bool { return output == want }

func except(verb string) accepts {
	return func(r request, output any, want string) bool { return r.verb == verb || output == want }
}

// printed compares in JSON.
func printed(convert output) accepts {
	return func(_ request, output any, want string) bool {
		right, _ := convert([]byte(want))
		a, _ := json.Marshal(output)
		b, _ := json.Marshal(right)
		return string(a) == string(b)
	}
}

func subjectOf(t *testing.T, bug string, choices []workload.Choice, model porcupine.Model) *Subject {
	t.Helper()
	calm := func(seed uint64) *scenarios.Case { return scenarios.Builtin()[0].Make(seed) }
	cat, err := scenarios.NewCatalogue(scenarios.Scenario{Name: "shop", Make: calm, Application: &workload.Custom{
		AppName: "shop", Machine: newShop(bug), Choices: choices, Model: checker.PorcupineModel("shop", model),
	}})
	if err != nil {
		t.Fatal(err)
	}
	return Of(cat, "shop")
}

// expect demands a text with want in it, or no text if want is "".
func expect(t *testing.T, name, got, want string) {
	t.Helper()
	if !strings.Contains(got, want) || want == "" && got != "" {
		t.Errorf("%s: got %q, want %q", name, got, want)
	}
}
