package export_test

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/checker/recorded"
	"raftsim/internal/dev/testlevel"
	"raftsim/internal/tools/explain"
	"raftsim/internal/tools/export"
	"raftsim/scenarios"
)

// event is a line of a history. A text has no escapes but those of EDN, and a keyword has the letters
// that EDN allows.
var event = regexp.MustCompile(`^\{:index (\d+), :time (\d+), :process (\d+), :type :(invoke|ok|fail|info), :f :([a-zA-Z*!?_+-][\w.*!?+-]*), :value (VALUE)(, :ok false, :found (?:VALUE))?(, :error :no-answer)?, :operation "c\d+#\d+"\}$`)

func init() {
	text := `"(?:[^"\\\x00-\x1f]|\\[\\"])*"`
	value := text + `|nil|-?\d+`
	for range 3 {
		value = text + `|nil|-?\d+|\[(?:(?:` + value + `)(?: (?:` + value + `))*)?\]`
	}
	event = regexp.MustCompile(strings.ReplaceAll(event.String(), "VALUE", value))
}

// TestJepsen reads histories with the rules of Jepsen: events are numbered and in the order of time,
// and a process does one operation after the other, until one has no known outcome.
func TestJepsen(t *testing.T) {
	each(t, func(t *testing.T, r *explain.Recording, written *bytes.Buffer) {
		if err := export.Jepsen(written, r); err != nil {
			t.Fatal(err)
		}
		last, under, dead := 0, map[string]string{}, map[string]bool{}
		for i, line := range strings.Split(strings.TrimSpace(written.String()), "\n") {
			m := event.FindStringSubmatch(line)
			if m == nil {
				t.Fatalf("not an event: %s", line)
			}
			index, at, process, kind, f := m[1], 0, m[3], m[4], m[5]
			fmt.Sscan(m[2], &at)
			if index != fmt.Sprint(i) || at < last || dead[process] || (kind == "invoke") != (under[process] == "") || kind != "invoke" && under[process] != f {
				t.Fatalf("line %d, after time %d, with process %s dead %v or busy with %q: %s", i, last, process, dead[process], under[process], line)
			}
			last, dead[process], under[process] = at, kind == "info", f
			if kind != "invoke" {
				under[process] = ""
			}
		}
		for process, f := range under {
			if f != "" {
				t.Errorf("process %s has not ended its %s", process, f)
			}
		}
	})
}

// TestSameVerdict judges exported histories with the reader of recorded histories. It must refuse the
// same keys as the judge of the run, and no others but those that the run left undecided.
func TestSameVerdict(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	t.Parallel()
	verdicts := make(map[checker.Verdict]int)
	for seed := range uint64(testlevel.Size(10, 200)) {
		scenario := "canary"
		if seed%4 == 1 {
			scenario = "mixed" // these pass
		}
		r := record(t, scenario, seed+1)
		var b bytes.Buffer
		if err := export.Jepsen(&b, r); err != nil {
			t.Fatal(err)
		}
		h, err := recorded.Parse(b.Bytes(), recorded.KV)
		if err != nil {
			t.Fatal(err)
		}
		j, err := h.Judge(recorded.DefaultSteps)
		if err != nil {
			t.Fatal(err)
		}
		var want, got []string
		for _, v := range r.Result.Violations {
			if v.Signature() == "LIN/not-linearizable" {
				want = append(want, strings.Fields(v.Detail)[0])
			}
		}
		for _, refusal := range j.Refused {
			got = append(got, refusal.Key)
		}
		lost := slices.ContainsFunc(want, func(key string) bool { return !slices.Contains(got, key) })
		if verdicts[j.Verdict]++; lost || len(got) > len(want)+int(r.Result.Open) || len(j.Undecided) > 0 {
			t.Errorf("%s %d: the keys %v are refused and %v undecided, but the run refused %v and left %d open", scenario, seed+1, got, j.Undecided, want, r.Result.Open)
		}
	}
	t.Log(verdicts)
	if verdicts[checker.Linearizable] == 0 || verdicts[checker.NotLinearizable] == 0 {
		t.Errorf("only one verdict occurred: %v", verdicts)
	}
}

// TestNoAccounts shows that an application without accounts gets an error, and not an empty history.
func TestNoAccounts(t *testing.T) {
	var b bytes.Buffer
	if err := export.Jepsen(&b, &explain.Recording{Result: new(scenarios.Result)}); !errors.Is(err, export.ErrNoAccounts) || b.Len() > 0 {
		t.Errorf("%v, %q", err, b.String())
	}
}
