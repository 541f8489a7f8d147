package export_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"

	"raftsim/checker"
	"raftsim/internal/tools/export"
	"raftsim/scenarios"
	records "raftsim/scenarios/record"
)

// picture is the data in Porcupine's page.
type picture struct {
	Partitions []struct {
		History []struct {
			Start, End            int
			Description, Metadata string
		}
		PartialLinearizations [][]struct {
			Index            int
			StateDescription string
		}
	}
	Annotations []struct{ Tag, Description string }
}

// stuckAt draws a record. It returns the first response that Porcupine's longest order lacks.
func stuckAt(t *testing.T, rec *records.Record, own checker.Model) (operation string, p picture) {
	t.Helper()
	var page bytes.Buffer
	if err := export.Porcupine(&page, rec, own); err != nil {
		t.Fatal(err)
	}
	_, data, _ := strings.Cut(page.String(), "const data = ")
	if err := json.NewDecoder(strings.NewReader(data)).Decode(&p); err != nil || len(p.Partitions) != 1 {
		t.Fatalf("%d partitions, error %v", len(p.Partitions), err)
	}
	history, end := p.Partitions[0].History, -1
	placed := make([]bool, len(history))
	for _, step := range p.Partitions[0].PartialLinearizations[0] {
		placed[step.Index] = true
	}
	for i, o := range history {
		if !placed[i] && (end < 0 || o.End < end) {
			operation, end = o.Metadata+" "+o.Description, o.End
		}
	}
	return operation, p
}

// TestPorcupineStopsAtTheWrongResponse compares Porcupine's page with the checker of the run.
func TestPorcupineStopsAtTheWrongResponse(t *testing.T) {
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	for _, seed := range []uint64{1, 3, 4} {
		c, _ := cat.Case("canary", seed)
		rec, _, err := scenarios.NewRunner(cat).Record(c, nil, nil)
		if err != nil {
			t.Fatal(err)
		}
		at := slices.IndexFunc(rec.Findings, func(f records.Finding) bool { return f.Rule == "not-linearizable" })
		wrong := rec.Findings[at].Against.Operations[0]
		got, p := stuckAt(t, rec, nil)
		if !strings.HasPrefix(got, fmt.Sprintf("c%d#%d, from n", wrong.Client, wrong.Seq)) {
			t.Errorf("seed %d: Porcupine stops at %s, but the violation is: %s", seed, got, rec.Findings[at].Detail)
		}
		_, key, _ := strings.Cut(got, "(")
		for _, o := range p.Partitions[0].History {
			if !strings.Contains(o.Description, "("+key[:len("k0")]) {
				t.Fatalf("seed %d: the page of %s has %s", seed, got, o.Description)
			}
		}
		if !strings.Contains(fmt.Sprint(p.Annotations), "lose power") {
			t.Errorf("seed %d: the annotations lack the power loss: %v", seed, p.Annotations)
		}
	}
}

// inSequence returns the record of operations that follow each other. Its violation names the last one.
func inSequence(all ...checker.Account) *records.Record {
	for i := range all {
		a := &all[i]
		a.Client, a.Seq, a.Call = max(1, a.Client), uint64(i+1), uint64(2*i+1)
		if a.Ended != checker.NoReturn {
			a.Return = a.Call + 1
		}
	}
	last := all[len(all)-1]
	wrong := checker.Violation{Rule: "not-linearizable", Against: checker.Evidence{}.With(last.Client, last.Seq)}
	return &records.Record{Summary: records.Summary{Clients: 2, Accounts: all, Findings: []records.Finding{{Violation: wrong}}}}
}

func on(verb string, value any) checker.Account {
	return checker.Account{Verb: verb, Asked: []any{"k", value}, Answer: []any{"k", value}}
}

func TestPorcupineKnowsEachBuiltInModel(t *testing.T) {
	unknown := func(a checker.Account) checker.Account { a.Ended = checker.NoReturn; return a }
	refused := func(a checker.Account) checker.Account { a.Refused = true; return a }
	other := func(a checker.Account) checker.Account { a.Client = 2; return a }
	var unseen []checker.Account // each would double the search
	for i := range 60 {
		unseen = append(unseen, unknown(on("write", fmt.Sprint(i))))
	}
	for want, all := range map[string][]checker.Account{
		`read(k) → "a"`:              {on("write", "a"), unknown(on("write", "b")), on("read", "b"), on("read", "a")},
		`cas(k, "b", "c") → refused`: {on("write", "a"), on("cas", []any{"a", "b"}), refused(on("cas", []any{"a", "x"})), refused(on("cas", []any{"b", "c"}))},
		`read(k) → "c" "b"`:          {on("append", "a"), on("write", "deleted"), on("append", "b"), on("append", "c"), on("read", []any{"b", "c"}), on("read", []any{"c", "b"})},
		`read(k) → "b"`:              {on("add", "b"), unknown(on("add", "a")), on("read", []any{"a", "b"}), on("read", []any{"b"})},
		`acquire(k) → ok`:            {on("acquire", nil), refused(other(on("acquire", nil))), on("release", nil), other(on("acquire", nil)), on("acquire", nil)},
		`read(k) → nothing`:          append(unseen, on("write", "a"), refused(on("cas", []any{"a", "b"})), on("read", nil)),
	} {
		want = fmt.Sprintf("c1#%d %s", len(all), want)
		if got, _ := stuckAt(t, inSequence(all...), nil); got != want {
			t.Errorf("Porcupine stops at %s, want %s", got, want)
		}
		if err := export.Porcupine(new(bytes.Buffer), inSequence(all[:len(all)-1]...), nil); !errors.Is(err, export.ErrLinearizable) {
			t.Errorf("without %s, the error is %v", want, err)
		}
	}
}

// TestPorcupineWithOwnModel has a counter for each input. Its states would be markup in Porcupine's page.
func TestPorcupineWithOwnModel(t *testing.T) {
	model := checker.PorcupineModel("counters", porcupine.Model{
		Partition: func(all []porcupine.Operation) [][]porcupine.Operation {
			only := func(input string) []porcupine.Operation {
				return slices.DeleteFunc(slices.Clone(all), func(o porcupine.Operation) bool { return o.Input != input })
			}
			return [][]porcupine.Operation{only("a"), only("b")}
		},
		Init:          func() any { return 0 },
		Step:          func(state, _, output any) (bool, any) { return output == state.(int)+1, state.(int) + 1 },
		DescribeState: func(any) string { return "<img>" },
	})
	add := func(counter string, sum int) checker.Account { return checker.Account{Asked: counter, Answer: sum} }
	rec := inSequence(add("a", 1), add("b", 1), add("a", 2), add("b", 1))
	got, p := stuckAt(t, rec, model)
	if part := p.Partitions[0]; got != "c1#4 b -> 1" || len(part.History) != 2 || part.PartialLinearizations[0][0].StateDescription != "&lt;img&gt;" {
		t.Errorf("Porcupine stops at %s in %+v", got, part)
	}
	for _, without := range []checker.Model{nil, anything{}} {
		if err := export.Porcupine(new(bytes.Buffer), rec, without); err == nil || !strings.Contains(err.Error(), "checker.PorcupineModel") {
			t.Errorf("without the model, the error is %v", err)
		}
	}
}
