package recorded

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"raftsim/checker"
)

// events makes EDN of short lines like "0 invoke write 1 :time 5", with ; between them.
func events(short string) string {
	var text strings.Builder
	for line := range strings.SplitSeq(short, ";") {
		words := strings.SplitN(strings.TrimSpace(line), " ", 4)
		fmt.Fprintf(&text, "{:process %s :type :%s :f :%s :value %s}\n", words[0], words[1], words[2], words[3])
	}
	return text.String()
}

const wrote1 = "0 invoke write 1; 0 ok write 1; "

// TestTwoWays has files that can be read in two ways. The report must name the flag, and the flag
// must give the other verdict.
func TestTwoWays(t *testing.T) {
	for _, tc := range []struct {
		model Model
		want  checker.Verdict
		flag  string
		text  string
	}{
		{Register, no, "--compare text", events(wrote1 + `0 invoke read nil; 0 ok read "1"`)},
		{Register, no, "--compare json", events(wrote1 + `0 invoke read nil; 0 ok read 1.0`)},
		{Register, no, "--compare text", events(`0 invoke write [1 5]; 0 ok write [1 5]; 0 invoke read ["1" nil]; 0 ok read ["1" 5]`)},
		{Register, yes, "--compare edn", `{"op": "write", "value": 1, "start": 1, "end": 2} {"op": "read", "value": 1.0, "start": 3, "end": 4}`},
		{KV, yes, "--compare edn", events(`0 invoke append [x 1]; 0 ok append [x 1]; 0 invoke get [x nil]; 0 ok get [x 1]`)},
		{Register, yes, "--failed judge", events(wrote1 + "0 invoke cas [1 2]; 0 fail cas [1 2]")},
		{Register, yes, "--failed judge", "0 :invoke :write 1\n0 :ok :write 1\n0 :invoke :cas [1 2]\n0 :fail :cas [1 2] [:precondition-failed \"no\"]"},
		{Register, yes, "--failed judge", events(wrote1 + `0 invoke read nil; 0 fail read nil :error [:key-does-not-exist "no"]`)},
		{Register, no, "--failed unknown", events("0 invoke write 1; 0 fail write :timed-out; 1 invoke read nil; 1 ok read 1")},
		{Register, no, "--errors unknown", events(wrote1 + "0 invoke write 2; 0 ok write 2 :error :timeout; 0 invoke read nil; 0 ok read 1")},
		{Register, yes, "--errors ignore", `{"op": "write", "value": 1, "start": 1, "end": 2, "error": null} {"op": "read", "value": 0, "start": 3, "end": 4, "error": "EOF"}`},
		{Register, yes, "--errors ignore", `{"op": "write", "value": 1, "start": 1, "end": 2, "error": ""}
			{"op": "cas", "old": 1, "value": 2, "ok": false, "start": 3, "end": 4, "error": "timeout"}`},
		{Register, no, "--errors unknown", `{"op": "write", "value": 1, "start": 1, "end": 2} {"op": "read", "start": 3, "end": 4, "error": "key not found"}`},
		{Register, yes, "--errors ignore", `{"op": "write", "value": 1, "start": 1, "end": 2} {"op": "read", "value": null, "start": 3, "end": 4, "error": "leader not found"}`},
		{Register, no, "--errors unknown", events(wrote1 + "0 invoke cas [1 2]; 0 fail cas [1 2] :ok false :error :timeout")},
		{Register, no, "--written invocation", events("0 invoke write [x 1]; 0 ok write [x 1]; 0 invoke cas [x [1 2]]; 0 ok cas [x false]")},
		{Register, no, "--written invocation", events("0 invoke write 1; 0 ok write 2; 0 invoke read nil; 0 ok read 1")},
		{Register, no, "--written invocation", events(wrote1 + "0 invoke cas [1 2]; 0 ok cas [3 2]")},
		{Register, no, "--written invocation", events(wrote1 + "0 invoke cas [1 2]; 0 ok cas false")},
		{Register, yes, "--written completion", events("0 invoke write 1; 0 ok write nil; 0 invoke read nil; 0 ok read 1")},
		{Register, no, "--nil-reads any", events(wrote1 + "0 invoke read nil; 0 ok read nil")},
		{Register, no, "--empty missing", events(`0 invoke read nil; 0 ok read ""`)},
		{KV, no, "--empty missing", events(`0 invoke read [1 nil]; 0 ok read [1 []]`)},
		{KV, yes, "--empty value", events(`0 invoke get nil :key 1; 0 ok get "" :key 1`)},
		{Register, yes, "--keys none", events("0 invoke write [1 2]; 0 ok write [1 2]; 0 invoke read [3 nil]; 0 ok read [3 nil]")},
		{Register, no, "--keys pairs", events("0 invoke write [1 2]; 0 ok write [1 2]; 0 invoke read nil; 0 ok read [3 nil]")},
		{Register, no, "--order times", events("0 invoke write 1 :time 1; 0 ok write 1 :time 2; 1 invoke read nil :time 2; 1 ok read nil :time 3")},
		{Register, no, "--order times", events("2 invoke read nil :time 0; 0 invoke write 1 :time 1; 0 ok write 1 :time 5; 1 invoke read nil :time 4; 1 ok read nil :time 6; 2 ok read 1 :time 7")},
		{Register, yes, "--order lines", events("0 invoke write 1 :time 1; 0 ok write 1 :time 5; 1 invoke read nil :time 4; 1 ok read nil :time 6")},
		{Register, yes, "--order lines", events("0 invoke write 1 :time 7; 2 invoke read nil :time 7; 0 ok write 1 :time 8; 2 ok read 1 :time 9; 1 invoke read nil :time 1; 1 ok read nil :time 2")},
		{Lock, no, "--release anyone", events("0 invoke acquire nil; 0 ok acquire nil; 1 invoke release nil; 1 ok release nil")},
		{Lock, yes, "--release holder", events("0 invoke acquire nil; 0 info acquire nil; 2 invoke release nil; 2 ok release nil")},
		{Lock, no, "--release anyone", events("1 invoke acquire nil; 1 ok acquire nil; 0 invoke acquire nil; 0 info acquire nil; 2 invoke release nil; 2 ok release nil")},
	} {
		j := judgement(t, tc.text, tc.model)
		if j.Verdict != tc.want || !slices.ContainsFunc(j.Readings, func(r Reading) bool { return r.Other == tc.flag && strings.Contains(r.Text, tc.flag) }) {
			t.Errorf("%v, want %v and a reading with %s:\n%s%+v", j.Verdict, tc.want, tc.flag, tc.text, j.Readings)
		}
		if j := judgement(t, tc.text, tc.model, tc.flag); j.Verdict != yes+no-tc.want {
			t.Errorf("%v also with %s:\n%s", j.Verdict, tc.flag, tc.text)
		}
	}
}

// TestNothingIsDroppedInSilence has parts of files that are not judged.
func TestNothingIsDroppedInSilence(t *testing.T) {
	for want, text := range map[string]string{
		"later lines: version, stale?": events("0 invoke read nil :version 3; 0 ok read nil :stale? true"),
		"later lines: client":          events("0 invoke read nil :client 7; 0 ok read nil :client 8"),
		"later lines: ok":              events("0 invoke write 1; 0 ok write 1 :ok false"),
		`"value" stands twice`:         events("0 invoke read nil; 0 ok read 1 :value nil"),
		"[1 2 false], which is not":    events(wrote1 + "0 invoke cas [1 2]; 0 ok cas [1 2 false]"),
		"All of it counts":             events("0 invoke read [x nil]; 0 ok read [x nil 7]"),
		"has no invocation":            events("0 info write 1"),
		"Indexes do not order":         events("0 invoke read nil :index 5; 0 ok read nil :index 4"),
		"no time does":                 events("0 invoke read nil :time 5; 0 ok read nil"),
		"may be cut off":               "[" + events("0 invoke read nil"),
		"Only writes have a response":  events(wrote1 + "0 invoke read nil"),
		`but no "end"`:                 `{"op": "read", "value": 99, "time": 5}`,
		"looks like an event":          "0\t:invoke\t:read\tnil\n0\t:okay\t:read\t1\n",
		"but lacks a process":          "0 :invoke :read nil\n0 :okay :read 1\n",
		"a type or an operation":       "0 :invoke :read nil\n0 :ok :reed 1\n",
		"begins with the value :k":     events("0 invoke read :k; 0 ok read nil"),
		"ends with nil, which":         events(wrote1 + "0 invoke cas [1 2]; 0 ok cas nil"),
		"None is not JSON":             `{"op": "read", "value": None, "start": 1, "end": 2}`,
		"that of line 1 ends":          `{"client": 1, "op": "write", "value": 1, "start": 1, "end": 2} {"client": 1, "op": "read", "value": null, "start": 2, "end": 4}`,
		"later lines: old":             events("0 invoke write 1 :old 2; 0 ok write 1"),
		"checked by themselves":        `{"op": "write", "key": "", "value": 1, "start": 1, "end": 2} {"op": "read", "value": null, "start": 3, "end": 4}`,
	} {
		if j := judgement(t, text, Register); !strings.Contains(fmt.Sprint(j.Readings), want) {
			t.Errorf("no reading with %q:\n%s%+v", want, text, j.Readings)
		}
	}
}

// A program that writes a struct gives each event all fields.
func TestEmptyFields(t *testing.T) {
	text := strings.ReplaceAll(events(wrote1+"0 invoke cas [1 2]; 0 ok cas [1 2]; 0 invoke cas [2 3]; 0 fail cas [2 3]"), "}", " :old nil :found nil :error nil :end nil}")
	if j := judgement(t, text, Register); j.Verdict != yes || j.Answered != 2 || len(j.Readings) != 1 {
		t.Errorf("%+v", j)
	}
}

func TestInitialValue(t *testing.T) {
	for _, tc := range []struct {
		model   Model
		initial string
		want    checker.Verdict
		text    string
	}{
		{Register, "0", yes, "0 invoke read nil; 0 ok read 0"},
		{Register, "0", no, "0 invoke read nil; 0 ok read nil"},
		{Register, "0", no, wrote1 + "0 invoke read nil; 0 ok read 0"},
		{Register, `"0"`, no, "0 invoke read nil; 0 ok read 0"},
		{Register, "nil", yes, "0 invoke read nil; 0 ok read nil"},
		{Register, "a b", yes, `0 invoke cas ["a b" 1]; 0 ok cas ["a b" 1]`},
		{KV, "[1]", yes, "0 invoke append [x 2]; 0 ok append [x 2]; 0 invoke get [x nil]; 0 ok get [x [1 2]]; 0 invoke get [y nil]; 0 ok get [y [1]]"},
		{Lock, "3", yes, "3 invoke release nil; 3 ok release nil"},
		{Lock, "3", no, "4 invoke acquire nil; 4 ok acquire nil"},
	} {
		if j := judgement(t, events(tc.text), tc.model, "--initial "+tc.initial); j.Verdict != tc.want {
			t.Errorf("--initial %s: %v: %s", tc.initial, j.Verdict, tc.text)
		}
	}
}

func TestNoAnswerIsNoPass(t *testing.T) {
	for _, text := range []string{"0 invoke write 1; 0 info write 1", "0 invoke write 1; 0 fail write 1", ":nemesis info start nil", "0 invoke read nil"} {
		if j := judgement(t, events(text), Register); j.Verdict != checker.Inconclusive || j.Answered != 0 {
			t.Errorf("%s: %+v", text, j)
		}
	}
}

// On a key with lists, each value that is not a list is a state of its own, and an append replaces it.
func TestAppendAfterTombstone(t *testing.T) {
	const deleted = `0 invoke write [x "gone"]; 0 ok write [x "gone"]; `
	for rest, want := range map[string]checker.Verdict{
		`0 invoke append [x 1]; 0 ok append [x 1]; 0 invoke read [x nil]; 0 ok read [x [1]]`:          yes,
		`0 invoke append [x 1]; 0 ok append [x 1]; 0 invoke read [x nil]; 0 ok read [x ["1"]]`:        no,
		`0 invoke read [x nil]; 0 ok read [x nil]; 0 invoke append [x 1]; 1 invoke cas [x [[1] [2]]]`: no,
	} {
		if j := judgement(t, events(deleted+rest), KV); j.Verdict != want || !strings.Contains(fmt.Sprint(j.Readings), "an append replaces it") {
			t.Errorf("%v: %s\n%+v", j.Verdict, rest, j.Readings)
		}
	}
}

// TestHabitsOfClients has other ways in which programs write an operation.
func TestHabitsOfClients(t *testing.T) {
	const wrote = "0 invoke write [x 1]; 0 ok write [x 1]; "
	for text, want := range map[string]checker.Verdict{
		events(wrote + "0 invoke cas [x 1 2]; 0 ok cas [x 1 2]; 0 invoke read [x nil]; 0 ok read [x 2]"):    yes,
		events(wrote + "0 invoke cas [y 1 2]; 0 ok cas [y 1 2]"):                                            no,
		events(wrote + "0 invoke cas [x [1 2]]; 0 ok cas [x true]; 0 invoke read [x nil]; 0 ok read [x 2]"): yes,
		events(`0 invoke append [x ""]; 0 ok append [x ""]; 0 invoke get [x nil]; 0 ok get [x ""]`):         yes,
		`{"op": "get", "key": "x", "value": 2, "start": 1, "end": 2, "error": "OK"}`:                        no,
	} {
		for _, model := range []Model{Register, KV} {
			if model == Register && strings.Contains(text, "append") {
				continue
			}
			if j := judgement(t, text, model); j.Verdict != want {
				t.Errorf("%s: %v:\n%s", model, j.Verdict, text)
			}
		}
	}
}
