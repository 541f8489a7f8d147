package recordfile

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/google/go-cmp/cmp"

	"raftsim/checker"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
)

// sample has every field of a record. testdata/version1.record is its file.
func sample() *record.Record {
	wrong := record.Finding{Promise: "Answers have an order.", Shows: 3, Contradicts: []uint64{1, 3}, Violation: checker.Violation{
		Property: checker.Linearizability, Rule: "not-linearizable", Step: 2, At: 7, Node: 1, Detail: "c1#1 saw é",
		Against: checker.Evidence{Kind: "voted", Node: 1, Term: 2, Peer: 3, Index: 4},
	}}
	wrong.Against.Operations[0].Client, wrong.Against.Operations[0].Seq = 1, 1
	return &record.Record{
		Summary: record.Summary{
			System: "own", Build: "abc", Scenario: "mixed", Seed: 1<<64 - 1, Case: "-- case.toml --\n\tversion = 1\n",
			Given: []record.Event{{Kind: "option", Text: "its doc", Values: []record.Value{{Name: "key", Is: "cluster.nodes"}}}},
			Noisy: true, ListedOperations: true, Servers: 1, Spares: 2, Clients: 3, Processes: []record.Process{{Name: "n1", Role: "server"}},
			Verdict: "violation", Undecided: "why", Findings: []record.Finding{wrong}, Exemptions: []string{"short-faults"},
			Digest: 1<<64 - 2, Steps: 2, FaultsEnd: 8, End: 9, Counters: []record.Value{{Name: "cluster.elections", Is: int64(1)}},
			Accounts: []checker.Account{
				{Client: 1, Seq: 1, Begun: 1, Ended: 2, Call: 1, Return: 2, Verb: "cas", Asked: []any{"k0", nil, uint64(1 << 63)}, Answer: int64(-1), Refused: true, Shown: true, Found: true, Weak: true},
				{Client: 1, Seq: 2, Begun: 2, Ended: checker.NoReturn, Call: 3, Verb: "read"},
			},
			Dropped: 1, WholeFrom: 6, WholeUntil: 9,
		},
		Events: []record.Event{
			{Number: 1, Step: 1, At: 5, Proc: "c1", Kind: "invoked", Text: "<b>"},
			{Number: 3, Step: 2, At: 7, Proc: "c1", Kind: "completed", Cause: 1, Text: "é", Values: []record.Value{
				{Name: "z", Is: int64(1<<63 - 1)}, {Name: "a", Is: "two\nlines"}, {Name: "numbers", Is: []int64{1, 2}}, {Name: "names", Is: []string{"n1"}},
			}},
		},
	}
}

func written(t testing.TB) string {
	var b bytes.Buffer
	if err := Write(&b, sample()); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func inUTF16(text string) string {
	var saved []byte
	for _, unit := range utf16.Encode([]rune("\ufeff" + text)) {
		saved = append(saved, byte(unit), byte(unit>>8))
	}
	return string(saved)
}

// A stored record opens in every later version, also after an editor or a checkout has saved it.
func TestRecordsOpen(t *testing.T) {
	stored, err := os.ReadFile("testdata/version1.record")
	if err != nil {
		t.Fatal(err)
	}
	text := written(t)
	for name, text := range map[string]string{
		"version 1": string(stored), "new": text, "Windows": "\ufeff" + strings.ReplaceAll(text, "\n", "\r\n"),
		"no last line end": strings.TrimSpace(text), "blanks": "\n " + strings.ReplaceAll(text, "\n", " \n\n"),
		"old Mac": strings.ReplaceAll(text, "\n", "\r"), "UTF-16": inUTF16(text),
		"a later field": strings.ReplaceAll(text, `"at":`, `"later":[1],"at":`),
	} {
		path := filepath.Join(t.TempDir(), "any name")
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		got, err := Read(path)
		if err != nil || !Is(path) {
			t.Errorf("%s: %v, or it is not recognised", name, err)
		} else if diff := cmp.Diff(sample(), got); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

func TestEveryCutIsNamed(t *testing.T) {
	text := strings.TrimSpace(written(t))
	for end := len(marker) + 1; end < len(text); end++ {
		if _, err := Parse("x", []byte(text[:end])); err == nil || !strings.Contains(err.Error(), "is cut") {
			t.Fatalf("cut after %q: %v", text[max(0, end-20):end], err)
		}
	}
}

func TestBadFilesGetOneLine(t *testing.T) {
	text := written(t)
	with := func(old, new string) string { return strings.Replace(text, old, new, 1) }
	for _, c := range []struct{ text, want string }{
		{"", "empty"},
		{`{"index":0,"type":"invoke"}`, "x:1: not a record of a run: export --record"},
		{"\x1f\x8b\x08", "gzip"},
		{"{\x00", "save the file as UTF-8"},
		{"no record\n\n\xe4\n", "x:3: byte 0xe4 is not UTF-8"},
		{with(`"events":2`, `"events":99999999`), "it has 2 of 99999999 events"},
		{text + text, "x:4: the record has more than the 2 events"},
		{with(marker+":1", marker+":2"), "has version 2"},
		{with(`"steps":2`, `"steps":99999999999`), "at most"},
		{with(`"steps":2`, `"steps":"2"`), `"steps"`},
		{with(`"servers":1`, `"servers":-1`), "negative"},
		{with(`"verdict":"violation"`, `"verdict":"pass"`), "findings"},
		{with(`"begun":1`, `"begun":5`), "c1#1"},
		{with(`LIN/`, `WHAT/`), "code of a property"},
		{with(`"shows":3`, `"shows":2`), "names event 2"},
		{with(`"n":3`, `"n":1`), "x:3: an event needs"},
		{with(`"cause":1`, `"cause":3`), "x:3: the cause"},
		{with(`"n":3,"step":2`, `"n":3,"step":3`), "x:3: the step"},
		{with(`[1,2]`, `[1,"2"]`), `x:3: the record is corrupted: the value "numbers"`},
		{with(`[1,2]`, `1.5`), `"numbers"`},
	} {
		_, err := Parse("x", []byte(c.text))
		if !errors.As(err, new(*scenarios.FileError)) || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%v; want one line with %q", err, c.want)
		}
	}
}

func TestTextsCannotControlATerminal(t *testing.T) {
	text := strings.NewReplacer("<b>", `\u001b[2J`, "two", `\u001b[2J`, "own", `\u001b`).Replace(written(t))
	r, err := Parse("x", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	if all := r.System + r.Events[0].Text + r.Events[1].Str("a"); strings.Contains(all, "\x1b") {
		t.Errorf("%q", all)
	}
}

// Tools like jq -S sort the fields, so the version may stand far behind in the first line.
func TestFieldsMayHaveAnyOrder(t *testing.T) {
	path := filepath.Join(t.TempDir(), "sorted.jsonl")
	text := strings.Replace(written(t), "{", `{"a":"`+strings.Repeat("x", 100_000)+`",`, 1)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := Read(path); err != nil || !Is(path) {
		t.Errorf("is a record: %v; error: %v", Is(path), err)
	}
}

// The quick reader of events either gives up on a line, or finds what package json finds.
func TestBothReadersAgree(t *testing.T) {
	line := strings.Split(written(t), "\n")[2]
	var reader eventReader
	var got record.Event
	if !reader.read([]byte(line), &got) {
		t.Errorf("the quick reader gives up on %s", line)
	}
	for at := range len(line) {
		for _, odd := range []string{"", " ", "-", "0", ".5", "e1", ",", `"`, `\`, `\n`, `\ud800`, "\u202e", "\x7f", "[", "{", "}", "null", `"n":9,`, "9999999999999999999"} {
			for _, changed := range []string{line[:at] + odd + line[at:], line[:at] + odd + line[at+1:]} {
				if !reader.read([]byte(changed), &got) {
					continue
				}
				var want event
				if err := decode(changed, &want); err != nil || !cmp.Equal(got, want.event()) {
					t.Fatalf("%s\ngives %+v, want %+v, %v", changed, got, want.event(), err)
				}
			}
		}
	}
}

func TestWrittenEventsAreJSON(t *testing.T) {
	e := record.Event{Number: 1, Kind: "a>b", Text: "\"\\\x00é\xff", Values: []record.Value{{Name: "none", Is: []int64(nil)}, {Name: "empty", Is: []string{}}, {Name: "low", Is: int64(-1)}}}
	const want = `{"n":1,"at":0,"kind":"a>b","values":{"none":null,"empty":[],"low":-1},"text":"\"\\\u0000é` + "\ufffd\"}\n"
	if got := string(appendEvent(nil, &e)); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// A filter gets every event. Those that a finding names stay all the same.
func TestReadPart(t *testing.T) {
	r := sample()
	r.Findings[0].Contradicts = nil
	var file bytes.Buffer
	path := filepath.Join(t.TempDir(), "part.record")
	if err := errors.Join(Write(&file, r), os.WriteFile(path, file.Bytes(), 0o600)); err != nil {
		t.Fatal(err)
	}
	seen := 0
	got, err := ReadPart(path, func(*record.Summary) record.Filter {
		return func(*record.Event) bool { seen++; return false }
	})
	if err != nil || seen != 2 || !cmp.Equal(got.Events, r.Events[1:]) {
		t.Errorf("the filter has seen %d events: %+v, %v", seen, got, err)
	}
}

// An empty list says more than a missing value: a leader without votes is not a leader whose votes are unknown.
func TestEmptyListStaysAList(t *testing.T) {
	text := strings.Replace(written(t), `["n1"]`, `[]`, 1)
	r, err := Parse("empty.record", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	var again bytes.Buffer
	if err := Write(&again, r); err != nil || again.String() != text || r.Events[1].Value("names") == nil {
		t.Errorf("%v:\n%s", err, &again)
	}
}
