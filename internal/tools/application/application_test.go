package application

import (
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"

	"raftsim/scenarios"
	"raftsim/scenarios/workload"
)

func TestContract(t *testing.T) {
	const besides = "depends on something besides its commands"
	for bug, want := range map[string]string{
		"":                              "",
		"does not clear":                "must replace the whole state",
		"keeps the command":             "two instances",
		"keeps the snapshot":            "the restored state has hash",
		"writes in map order":           besides,
		"restores one byte of a number": "but that of the restored state",
		"shares its map":                besides,
		"draws numbers":                 "snapshots of equal states differ",
		"deletes in a read":             "then query",
	} {
		s, got := subjectOf(t, bug, choicesOf(asText, "put swap get"), modelOf(equal)), ""
		for seed := uint64(1); seed <= ContractSeeds && got == ""; seed++ {
			if err := s.CheckContract(seed); err != nil {
				got = err.Error()
			}
		}
		expect(t, bug, got, want)
	}
}

type reply struct {
	OK    bool
	Value string
}

func TestTrialOfTheModel(t *testing.T) {
	asReply := func(b []byte) (any, error) { return &reply{len(b) == 0 || b[0] != 'w', string(b)}, nil }
	asList := func(b []byte) (any, error) { return strings.Split(string(b), "."), nil }
	asBool := func(b []byte) (any, error) { return len(b) > 0, nil }
	constant := func(value any) output { return func([]byte) (any, error) { return value, nil } }
	orElse := func(missing any) output {
		return func(b []byte) (any, error) {
			if len(b) == 0 {
				return missing, nil
			}
			return string(b), nil
		}
	}
	errMissing := errors.New("missing")
	asError := func(b []byte) (any, error) {
		if len(b) == 0 {
			return errMissing, nil
		}
		return nil, nil
	}
	always := func(request, any, string) bool { return true }
	partitioned := func(check accepts, change func([][]porcupine.Operation) [][]porcupine.Operation) porcupine.Model {
		m := modelOf(check)
		m.Partition = func(ops []porcupine.Operation) [][]porcupine.Operation { return change(modelOf(check).Partition(ops)) }
		return m
	}
	isolate := func(parts [][]porcupine.Operation) [][]porcupine.Operation {
		return slices.Collect(slices.Chunk(slices.Concat(parts...), 1))
	}
	const usual, acceptsGet = "put get", "accepted all false responses to get"

	for _, tc := range []struct {
		name    string
		choices []workload.Choice
		model   porcupine.Model
		want    string
	}{
		{"texts", choicesOf(asText, "put swap take get"), modelOf(equal), ""},
		{"structs", choicesOf(asReply, usual), modelOf(printed(asReply)), ""},
		{"slices", choicesOf(asList, usual), modelOf(printed(asList)), ""},
		{"booleans", choicesOf(asBool, usual), modelOf(printed(asBool)), ""},
		{"errors", choicesOf(asError, usual), modelOf(func(_ request, _ any, want string) bool { return want == "" }), ""},
		{"only a constant write", choicesOf(asText, "put"), modelOf(equal), ""},
		{"a constant write is not checked", choicesOf(asText, usual), modelOf(except("put")), ""},
		{"an echo is not checked", choicesOf(asText, "put echo get"), modelOf(except("echo")), ""},
		{"an index is not checked", choicesOf(asText, "put index get"), modelOf(except("index")), ""},
		{"a write has no output", append(choicesOf(asText, usual), choicesOf(constant(nil), "take")...), modelOf(equal), ""},
		{"a read may miss", choicesOf(asText, usual), modelOf(func(_ request, got any, want string) bool { return got == want || got == "" }), ""},
		{"any side of a dice", choicesOf(asText, "put dice"), modelOf(func(r request, got any, _ string) bool {
			n, _ := strconv.Atoi(got.(string))
			return r.verb == "put" || n >= 1 && n <= 6
		}), ""},

		{"always true", choicesOf(asText, usual), modelOf(always), acceptsGet},
		{"always true, only writes", choicesOf(asText, "put"), modelOf(always), "accepted all false responses to put"},
		{"another type", choicesOf(asText, usual), modelOf(func(_ request, got any, want string) bool {
			b, answered := got.([]byte)
			return !answered || string(b) == want
		}), "expects an output of type []uint8"},
		{"a value for a pointer", choicesOf(asReply, usual), modelOf(func(_ request, got any, want string) bool {
			r, answered := got.(reply)
			return !answered || r.Value == want
		}), "type application.reply"},
		{"only the status", choicesOf(asReply, usual), modelOf(func(_ request, got any, _ string) bool { return got.(*reply).OK }), acceptsGet},
		{"nil outputs", choicesOf(constant(nil), usual), modelOf(equal), "Output returns <nil> for different results"},
		{"constant outputs", choicesOf(constant(1), usual), modelOf(printed(constant(1))), "Output returns 1 for different results"},
		{"constant outputs, only writes", choicesOf(constant(1), "swap"), modelOf(printed(constant(1))), "Output returns 1 for different results"},
		{"nil for a missing key", choicesOf(orElse(nil), usual), modelOf(equal), "Output returns nil for some"},
		{"reads are not checked", choicesOf(asText, "swap get"), modelOf(except("get")), acceptsGet},
		{"one read is not checked", choicesOf(asText, "put get puts"), modelOf(except("puts")), "responses to puts"},
		{"the outcome of a write is not checked", choicesOf(asText, "put take get"), modelOf(except("take")), "responses to take"},
		{"a write with the values of a read is not checked", choicesOf(asText, "swap get"), modelOf(except("swap")), "let its Output return a constant"},
		{"drops a key", choicesOf(asText, usual), partitioned(equal, func(p [][]porcupine.Operation) [][]porcupine.Operation { return p[1:] }), "Partition drops"},
		{"isolates", choicesOf(asText, usual), partitioned(func(_ request, got any, want string) bool { return want == "" || got == want }, isolate), acceptsGet},
		{"changes its state", choicesOf(asText, usual), wholeMap(func(m map[string]string) map[string]string { return m }), "changes its old state"},
		{"copies its state", choicesOf(asText, usual), wholeMap(maps.Clone), ""},
	} {
		expect(t, tc.name, subjectOf(t, "", tc.choices, tc.model).TryModel(), tc.want)
	}
}

// wholeMap is a model of put and get without partitions.
func wholeMap(clone func(map[string]string) map[string]string) porcupine.Model {
	return porcupine.Model{
		Init:  func() any { return map[string]string{} },
		Equal: func(a, b any) bool { return maps.Equal(a.(map[string]string), b.(map[string]string)) },
		Step: func(state, input, output any) (bool, any) {
			m, r := state.(map[string]string), input.(request)
			if r.verb == "get" {
				return output == nil || output == m[r.key], m
			}
			m = clone(m)
			m[r.key] = r.value
			return true, m
		},
	}
}

// A run blames the model for its own mistakes, and the state machine for all others.
func TestRunNamesTheMistakeOfAModel(t *testing.T) {
	type text string
	asNumber := func(b []byte) (any, error) {
		return strconv.ParseUint(strings.Replace(string(b), "ok", "0", 1), 10, 64)
	}
	count := func(isPut func(input any) bool, matches func(output any, n int) bool) porcupine.Model {
		return porcupine.Model{Init: func() any { return 0 }, Step: func(state, input, output any) (bool, any) {
			if isPut(input) {
				return true, state.(int) + 1
			}
			return output == nil || matches(output, state.(int)), state
		}}
	}
	isPut := func(input any) bool { return input.(request).verb == "put" }
	matches := func(output any, n int) bool { return output == uint64(n) }
	counting := choicesOf(asNumber, "put puts")
	named := slices.Clone(counting)
	for i := range named {
		named[i].Command = func(dst []byte, _, _ uint64) ([]byte, any) {
			return append(dst, named[i].Text+" k0 v"...), text(named[i].Text)
		}
	}
	isolated := count(isPut, matches)
	isolated.Partition = func(ops []porcupine.Operation) [][]porcupine.Operation {
		return slices.Collect(slices.Chunk(slices.DeleteFunc(ops, func(op porcupine.Operation) bool { return isPut(op.Input) }), 1))
	}
	shared, global := wholeMap(func(m map[string]string) map[string]string { return m }), map[string]string{"k0": "old", "k1": "old", "k2": "old"}
	shared.Init = func() any { return global }

	for _, tc := range []struct {
		name    string
		choices []workload.Choice
		model   porcupine.Model
		want    string
	}{
		{"correct", counting, count(isPut, matches), "pass"},
		{"output", counting, count(isPut, func(output any, n int) bool { return output == n }), "expects an output of type int for the input"},
		{"input", named, count(func(input any) bool { return input == "put" }, matches), "expects an input of type string"},
		{"old state", choicesOf(asText, "put get"), shared, "changes its old state"},
		{"partition", counting, isolated, "its model shop has a Partition that"},
		{"other numbers", counting, count(isPut, func(output any, n int) bool { return output == uint64(2*n) }), "violation"},
		{"other numbers, and a lenient assertion", counting, count(isPut, func(output any, n int) bool {
			got, answered := output.(uint64)
			return !answered || got == uint64(2*n)
		}), "violation"},
	} {
		s := subjectOf(t, "", tc.choices, tc.model)
		c, err := s.cat.Case("shop", 1)
		if err != nil {
			t.Fatal(err)
		}
		if res, err := scenarios.NewRunner(s.cat).Run(c, scenarios.RunOptions{}); err != nil {
			expect(t, tc.name, err.Error(), tc.want)
		} else {
			expect(t, tc.name, res.Verdict.String(), tc.want)
		}
	}
}
