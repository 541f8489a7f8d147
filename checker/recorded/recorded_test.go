package recorded

import (
	"encoding/binary"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"unicode/utf16"

	"pgregory.net/rapid"

	"raftsim/checker"
)

// judgement judges a text with flags like "--failed judge --order times".
func judgement(t rapid.TB, text string, model Model, flags ...string) *Judgement {
	t.Helper()
	options := Options{}
	for _, flag := range strings.Split(strings.Join(flags, " "), "--")[1:] {
		name, way, _ := strings.Cut(strings.TrimSpace(flag), " ")
		options[name] = way
	}
	h, err := options.Parse([]byte(text), model)
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	j, err := h.Judge(DefaultSteps)
	if err != nil {
		t.Fatal(err)
	}
	return j
}

const yes, no = checker.Linearizable, checker.NotLinearizable

func TestVerdicts(t *testing.T) {
	for _, tc := range []struct {
		name  string
		model Model
		want  checker.Verdict
		text  string
	}{
		{"a read of an old value", Register, no, `
			{"op": "write", "value": 1, "start": 1, "end": 2}
			{"op": "write", "value": 2, "start": 3, "end": 4}
			{"op": "read", "value": 1, "start": 5, "end": 6}`},
		{"an end and a start at the same time overlap", Register, yes, `
			{"op": "write", "value": 1, "start": 1, "end": 2}
			{"op": "write", "value": 2, "start": 2, "end": 3}
			{"op": "read", "value": 1, "start": 3, "end": 4}`},
		{"nanoseconds in a floating point number", Register, no, `
			{"op": "write", "value": 1, "start": 1714557600.000000001, "end": 1714557600.000000002}
			{"op": "read", "value": null, "start": 1714557600.000000003, "end": 1714557600.000000004}`},
		{"exponents", Register, no, `
			{"op": "write", "value": 1, "start": 9.5e-05, "end": 9.6e-05}
			{"op": "read", "value": null, "start": 1.1e-4, "end": 0.2}`},
		{"dates of two time zones", Register, no, `
			{"op": "write", "value": 1, "start": "2024-05-01T10:00:00.1Z", "end": "2024-05-01T10:00:00.2Z"}
			{"op": "read", "value": null, "start": "2024-05-01T12:00:00.3+02:00", "end": "2024-05-01T12:00:00.4+02:00"}`},
		{"numbers with and without a point", Register, yes, `
			{"op": "WRITE", "value": 10, "start": 1, "end": 2}
			{"op": "read", "value": 10.0, "start": 3.0, "end": 4.0}`},
		{"a write without an end takes effect late", Register, yes, `
			{"op": "write", "value": 1, "start": 1}
			{"op": "read", "value": null, "start": 2, "end": 3}
			{"op": "read", "value": 1, "start": 4, "end": 5}`},
		{"a write without an end does not vanish", Register, no, `
			{"op": "write", "value": 1, "start": 1, "end": null}
			{"op": "read", "value": 1, "start": 2, "end": 3}
			{"op": "read", "value": null, "start": 4, "end": 5}`},
		{"a refused cas", Register, no, `
			{"op": "write", "value": 1, "start": 1, "end": 2}
			{"op": "cas", "old": 1, "value": 2, "ok": false, "start": 3, "end": 4}`},
		{"what a refused cas found", Register, no, `
			{"op": "write", "value": 1, "start": 1, "end": 2}
			{"op": "cas", "old": 3, "value": 2, "ok": false, "found": 4, "start": 3, "end": 4}`},
		{"what a refused cas of Jepsen found", Register, no, `
			{:process 1, :type :invoke, :f :write, :value 1}
			{:process 1, :type :ok, :f :write, :value 1}
			{:process 1, :type :invoke, :f :cas, :value [3 2]}
			{:process 1, :type :fail, :f :cas, :value [3 2], :ok false, :found 4}`},
		{"appends", KV, yes, `
			{"op": "append", "key": "x", "value": "ab", "start": 1, "end": 9}
			{"op": "append", "key": "x", "value": "cd", "start": 1, "end": 9}
			{"op": "get", "key": "x", "value": "cdab", "start": 10, "end": 11}
			{"op": "delete", "key": "x", "start": 12, "end": 13}
			{"op": "get", "key": "x", "value": "", "start": 14, "end": 15}`},
		{"appends to a list", KV, yes, `
			{"op": "append", "key": "x", "value": 1, "start": 1, "end": 2}
			{"op": "append", "key": "x", "value": 23, "start": 3, "end": 4}
			{"op": "get", "key": "x", "value": [1, 23], "start": 5, "end": 6}`},
		{"appends to a list in another order", KV, no, `
			{"op": "get", "key": "x", "value": [], "start": 0, "end": 0}
			{"op": "append", "key": "x", "value": 1, "start": 1, "end": 2}
			{"op": "append", "key": "x", "value": 23, "start": 3, "end": 4}
			{"op": "get", "key": "x", "value": [12, 3], "start": 5, "end": 6}`},
		{"a lock with two owners", Lock, no, `
			{"client": 1, "op": "acquire", "start": 1, "end": 2}
			{"client": 2, "op": "acquire", "start": 3, "end": 4}`},
		{"a lock that is passed on", Lock, yes, `
			{"client": 1, "op": "acquire", "start": 1, "end": 2}
			{"client": 2, "op": "acquire", "start": 3, "end": 8}
			{"client": 3, "op": "acquire", "ok": false, "start": 3, "end": 4}
			{"client": 1, "op": "release", "start": 5, "end": 7}`},
		{"EDN in a vector, with a nemesis and a failure", Register, no, `
			[{:index 0, :process 0, :type :invoke, :f :write, :value 1}, ; a comment
			#jepsen.history.Op{:process :nemesis, :type :info, :f :start, :value [:isolated {"n1" #{"n2"}}]}
			{:process 0, :type :ok, :f :write, :value 1}
			{:process 1, :type :invoke, :f :write, :value 2}
			{:process 1, :type :fail, :f :write, :value 2, :error [:not "here"]}
			{:process 1, :type :invoke, :f :read, :value nil}
			{:process 1, :type :ok, :f :read, :value 2}]`},
		{"EDN with keys in the values", Register, yes, `
			{:process 0, :type :invoke, :f :write, :value [7 1], :time 10}
			{:process 0, :type :ok, :f :write, :value [7 1], :time 20}
			{:process 0, :type :invoke, :f :cas, :value [7 [1 2]], :time 30}
			{:process 0, :type :info, :f :cas, :value [7 [1 2]], :time 40}
			{:process 1, :type :invoke, :f :read, :value [8 nil], :time 50}
			{:process 1, :type :ok, :f :read, :value [8 nil], :time 60}
			{:process 1, :type :invoke, :f :read, :value [7 nil], :time 70}
			{:process 1, :type :ok, :f :read, :value [7 2], :time 80}`},
		{"the lines order events of the same time", Register, no, `
			{"process": 0, "type": "invoke", "f": "write", "value": 1, "time": 1}
			{"process": 0, "type": "ok", "f": "write", "value": 1, "time": 2}
			{"process": 1, "type": "invoke", "f": "read", "time": 2}
			{"process": 1, "type": "ok", "f": "read", "value": null, "time": 3}`},
		{"without times the order of the lines counts", Register, no, `
			{"process": 0, "type": "invoke", "f": "write", "value": 1}
			{"process": 0, "type": "ok", "f": "write", "value": 1}
			{"process": 1, "type": "invoke", "f": "read"}
			{"process": 1, "type": "ok", "f": "read", "value": null}`},
		{"and so does the order in one line", Register, no, `[{"process": 0, "type": "invoke", "f": "write", "value": 1}, {"process": 0, "type": "ok", "f": "write", "value": 1},` +
			` {"process": 1, "type": "invoke", "f": "read"}, {"process": 1, "type": "ok", "f": "read", "value": null}]`},
		{"equal numbers", Register, yes, `
			{"op": "write", "value": 1000000, "start": 1, "end": 2}
			{"op": "read", "value": 1e6, "start": 3, "end": 4}
			{"op": "write", "value": -0.0, "start": 5, "end": 6}
			{"op": "read", "value": 0, "start": 7, "end": 8}
			{"op": "write", "value": 0.25, "start": 9, "end": 10}
			{"op": "read", "value": 2.50e-1, "start": 11, "end": 12}`},
		{"an empty text for a missing key", KV, yes, `
			{"op": "get", "key": "a", "value": "", "start": 1, "end": 2}
			{"op": "cas", "key": "a", "old": "", "value": 1, "start": 10, "end": 11}`},
		{"a failed cas of a text log had no effect", Register, yes, `
INFO  jepsen.util - 0	:invoke	:write	1
INFO  jepsen.util - 0	:ok	:write	1
INFO  jepsen.core - something else
INFO  jepsen.util - 0	:invoke	:cas	[1 2]
INFO  jepsen.util - 0	:fail	:cas	[1 2]`},
		{"a text log with a timeout", Register, yes, `
0	:invoke	:write	1
0	:info	:write	:timed-out
1	:invoke	:read	nil
1	:fail	:read	:timed-out
1	:invoke	:read	nil
1	:ok	:read	1`},
	} {
		if j := judgement(t, tc.text, tc.model); j.Verdict != tc.want {
			t.Errorf("%s: %v, want %v", tc.name, j.Verdict, tc.want)
		}
	}
}

// Editors of Windows write other line ends, marks at the beginning, and two bytes for each letter.
func TestFilesAsPeopleSaveThem(t *testing.T) {
	const text = "{\"op\": \"write\", \"value\": \"\u00e4\", \"start\": 1, \"end\": 2}\n{\"op\": \"read\", \"value\": \"\u00e4\", \"start\": 3, \"end\": 4}\n"
	wide := []byte("\xff\xfe")
	for _, unit := range utf16.Encode([]rune(text)) {
		wide = binary.LittleEndian.AppendUint16(wide, unit)
	}
	for name, data := range map[string]string{
		"a byte-order mark": "\ufeff" + text, "CRLF": strings.ReplaceAll(text, "\n", "\r\n"), "no last newline": strings.TrimSpace(text),
		"UTF-16": string(wide), "old line ends": strings.ReplaceAll(text, "\n", "\r"), "empty lines": "\n\n" + strings.ReplaceAll(text, "\n", "\n\n"),
		"a JSON array": "[" + strings.Replace(text, "}\n{", "},\n{", 1) + "]",
	} {
		if j := judgement(t, data, Register); j.Verdict != checker.Linearizable || j.Operations != 2 {
			t.Errorf("%s: %+v", name, j)
		}
	}
}

func TestMistakes(t *testing.T) {
	const good = `{"op": "write", "value": 1, "start": 1, "end": 2}` + "\n"
	for _, tc := range []struct {
		text string
		line int
		want string
	}{
		{"", 0, "the file has no operations: write lines like"},
		{"\nhello\n", 2, "hello is not an operation: write a line like"},
		{"``" + "`json\n" + good, 1, "is not an operation"},
		{good + `{"op": "wri`, 2, `a text without its second "`},
		{good + `{"op": "write", "value": 1` + "\n" + good, 2, "there is no } at the end of the operation"},
		{good + `{"op": "write", "value": 1, "start": 3, "end": 2}`, 2, "the operation ends before it starts"},
		{good + `{"op": "write", "vlaue": 1, "start": 3, "end": 4}`, 2, `unknown name "vlaue": did you mean "value"?`},
		{good + `{"op": "write", "start": 3, "end": 4}`, 2, `the write has no "value"`},
		{good + `{"op": "write", "value": 1, "end": 4}`, 2, `the operation has no "start"`},
		{good + `{"op": "write", "value": 1, "start": "noon", "end": 4}`, 2, `"start" is noon, but must be a number, or a date`},
		{good + `{"op": "delete", "start": 3, "end": 4}`, 2, `the model register has no operation "delete": must be read, write or cas, or --model kv`},
		{good + `{"op": "cas", "value": 1, "start": 3, "end": 4}`, 2, `the cas has no "old"`},
		{good + `{"op": "write", "value": 1, "ok": false, "start": 3, "end": 4}`, 2, "leave out operations that had no effect"},
		{good + `{"op": "cas", "old": 1, "value": 1, "ok": "maybe", "start": 3, "end": 4}`, 2, `"ok" is maybe, but must be true or false`},
		{good + `{"process": 1, "type": "invoke", "f": "read"}`, 0, "some lines are operations, and others are events"},
		{good + `{"op": "read", "ok": false, "start": 3, "end": 4}`, 2, `"value": null if the key was missing`},
		{events(wrote1 + "0 invoke read [[:r 1 nil]]; 0 ok read [[:r 1 5]]"), 3, "--model txn"},
		{events("0 invoke txn [[:r 1 nil]]"), 1, "--model txn"},
		{"{:history [" + events("0 invoke read nil") + "]}", 1, "save only that list"},
		{"\n" + `{"process": 1, "type": "ok", "f": "read"}`, 2, "process 1 ends an operation, but has begun none"},
		{`{"process": 1, "type": "done", "f": "read"}`, 1, `the type is "done", but must be invoke, ok, fail or info`},
		{`{"type": "read", "value": 1, "start": 1, "end": 2}`, 1, `the name of an operation belongs to "op"`},
		{`{:process 1, :type :invoke, :f :txn, :value [[:r 1 nil]]}`, 1, `the model register has no operation "txn"`},
		{`{"process": 1, "type": "invoke", "f": "write", "valeu": 1}`, 1, `the write has no "value"`},
		{`{"process": 1, "type": "invoke", "f": "read"}` + "\n" + `{"process": 1, "type": "ok", "f": "read"}`, 2, `the response of the read has no "value"`},
		{`{"process": 1, "type": "invoke", "f": "write", "value": 1}` + "\n" + `{"process": 1, "type": "ok", "f": "read", "value": 7}`, 2, "process 1 ends a read, but it began a write in line 1"},
		{`{:process 0, :type :invoke, :f :write, :value [1 2]}` + "\n" + `{:process 0, :type :ok, :f :write, :value [3 2]}`, 2, "on key 3, but that of line 1 is on key 1"},
		{`{:process 0, :type :invoke, :f :write, :key 1, :value 2}` + "\n" + `{:process 1, :type :invoke, :f :write, :value 3}`, 2, "the operation has no key, but that of line 1 has"},
		{`{:process 0, :type :invoke, :f :cas, :value [1 2 3]}`, 1, "the cas has the value [1 2 3], but it must be two items"},
		{`{:process 0, :type :invoke, :f :write, :value \abc}`, 1, `\abc is not a character`},
		{`{:process 0, :type :invoke, :f :write, :value "\q"}`, 1, `has a \ that JSON and EDN do not know`},
		{`{:op ` + strings.Repeat("#_", 500), 1, "more than 100 lists in each other"},
		{"0\t:invoke\t:write\t[1 2", 1, "the value [1 2 is not complete EDN"},
		{"start\n0 :invoke :txn [[:r 1 nil]]", 2, `the model register has no operation "txn"`},
		{`{"op": "read", "value": 1, "start": "2024-05-01 10:00:00", "end": "2024-05-01T10:00:01Z"}`, 1, "dates without a time zone, and others are not"},
		{"INFO  jepsen.core - Test crashed!", 0, "this log of Jepsen has no events"},
		{"\x1f\x8b\x08\x00", 0, "the file is compressed"},
		{good + `{"op": "cas", "old": 5, "value": 6, "found": 7, "start": 3, "end": 4}`, 2, `the cas has "found" but not "ok": false`},
		{good + `{"op": "read", "value": 6, "old": 7, "start": 3, "end": 4}`, 2, `a read has no "old"`},
		{good + `{"op": "read", "value": 1, "start": 99999999999999999999, "end": 4}`, 2, `"start" is 99999999999999999999, but must be a number below 2^63`},
		{good + `{"op": "read", "value": 1, "start": 10, "end": "2024-05-01T10:00:00Z"}`, 2, "but must be two times of one clock"},
		{"{\x00\"\x00", 0, "save the file as UTF-8"},
		{good + "\xff\xfe\xfd", 2, "this is not UTF-8"},
		{good + "7", 2, "7 is not an operation"},
		{strings.Repeat("[", 500), 0, ""},
		{`{"op": ` + strings.Repeat("[", 500), 1, "more than 100 lists in each other"},
	} {
		_, err := Parse([]byte(tc.text), Register)
		p := &problem{}
		if !errors.As(err, &p) || p.line != tc.line || !strings.Contains(p.text, tc.want) {
			t.Errorf("%q: line %d: %v; want line %d: %s", tc.text, p.line, err, tc.line, tc.want)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add(`{"op": "write", "value": [1, {"a": "\u00e4"}], "start": 1e3, "end": null}`)
	f.Add(`[{:process 0, :type :invoke, :f :cas, :value [1 2]} #_x #{1 2} ; x`)
	f.Add("0 :invoke :read nil\n0 :ok :read \"")
	f.Add(`(^{:a 1} #x.Op{:process 0 :type :invoke :f :append :key #:a{:b \c} :value [1/2 1e999M #inst "2024-05-01T10:00:00Z" "\ud800\101" #"\d" #<a>]})`)
	f.Add(`{"client": 1, "op": "release", "ok": false, "found": 2, "start": "2024-05-01 10:00:00", "end": "2024-05-01 10:00:01", "error": "x"}`)
	f.Fuzz(func(t *testing.T, text string) {
		for _, model := range Models() {
			if h, err := Parse([]byte(text), model); err == nil {
				if _, err := h.Judge(1000); err != nil {
					t.Error(err)
				}
			}
		}
	})
}

// Porcupine's module contains its examples: histories of etcd, and of a key-value map. Its tests have
// their verdicts. For Porcupine a failed cas has found another value, but no verdict depends on that.
func TestExamplesOfPorcupine(t *testing.T) {
	out, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "github.com/anishathalye/porcupine").Output()
	if err != nil {
		t.Fatal("go list does not find Porcupine: ", err)
	}
	folder := filepath.Join(strings.TrimSpace(string(out)), "test_data")
	logs, _ := filepath.Glob(filepath.Join(folder, "jepsen", "*.log"))
	maps, _ := filepath.Glob(filepath.Join(folder, "kv", "*.txt"))
	if len(logs) == 0 || len(maps) == 0 {
		t.Fatal("Porcupine's module has no examples")
	}
	legal := regexp.MustCompile(`(-ok\.txt|_(002|005|007|018|025|031|038|045|048|049|051|053|056|067|075|076|080|087|092|098|100|101|102)\.log)$`)
	for i, path := range append(logs, maps...) {
		data, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		model, want := Register, checker.NotLinearizable
		if i >= len(logs) {
			model = KV
		}
		if legal.MatchString(path) {
			want = checker.Linearizable
		}
		if len(data) == 0 {
			continue // that cluster did not start
		}
		for _, flags := range []string{"", "--failed judge"} {
			if j := judgement(t, string(data), model, flags); j.Verdict != want {
				t.Errorf("%s %s: %v, but Porcupine says %v", path, flags, j.Verdict, want)
			}
		}
	}
}
