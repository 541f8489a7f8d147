package simclient

import (
	"context"
	"encoding/json"
	"errors"
	"math"
	"os"
	"os/exec"
	"reflect"
	"strings"
	"testing"
)

func TestLibrariesConform(t *testing.T) {
	transcript, err := os.ReadFile("testdata/conformance.txt")
	if err != nil {
		t.Fatal(err)
	}
	lines := map[string][]string{}
	for _, line := range strings.Split(string(transcript), "\n") {
		direction, text, _ := strings.Cut(line, " ")
		lines[direction] = append(lines[direction], text)
	}
	for language, play := range map[string]func(*testing.T, []string) string{"go": playInGo, "python": playInPython} {
		t.Run(language, func(t *testing.T) {
			sent := play(t, lines["<"])
			got, want := strings.Split(strings.TrimSpace(sent), "\n"), lines[">"]
			if len(got) != len(want) {
				t.Fatalf("got %d messages, want %d:\n%s", len(got), len(want), sent)
			}
			for i := range want {
				if !reflect.DeepEqual(meaningOf(t, got[i]), meaningOf(t, want[i])) {
					t.Errorf("got  %s\nwant %s", got[i], want[i])
				}
			}
		})
	}
}

func meaningOf(t *testing.T, line string) (fields map[string]any) {
	decoder := json.NewDecoder(strings.NewReader(line))
	decoder.UseNumber()
	if err := decoder.Decode(&fields); err != nil {
		t.Fatalf("%s: %v", line, err)
	}
	answer, _ := fields["Answer"].(map[string]any)
	for name, value := range answer {
		switch value {
		case nil, false, "", json.Number("0"):
			delete(answer, name)
		}
	}
	return fields
}

func TestPythonReportsAThreadThatFailedBeforeRun(t *testing.T) {
	sent := runPython(t, []string{"{}"}, "-c", `import simclient, threading
thread = threading.Thread(target=lambda: 1 / 0)
thread.start()
thread.join()
import testdata.conformance`)
	if !strings.Contains(sent, "has an exception in a thread at <string>:2") {
		t.Errorf("got %s", sent)
	}
}

func playInPython(t *testing.T, replies []string) string {
	return runPython(t, replies, "testdata/conformance.py")
}

func runPython(t *testing.T, replies []string, args ...string) string {
	python := exec.Command("python3", append([]string{"-B"}, args...)...)
	python.Env = append(os.Environ(), "PYTHONPATH=.")
	python.Stdin = strings.NewReader(strings.Join(replies, "\n") + "\n")
	sent, err := python.CombinedOutput()
	if errors.Is(err, exec.ErrNotFound) {
		t.Skip(err)
	} else if err != nil {
		t.Fatalf("%v\n%s", err, sent)
	}
	return string(sent)
}

func playInGo(t *testing.T, replies []string) string {
	sent := script(t, replies...)
	returns := func(answer any, err error) Func {
		return func(context.Context, Op) (any, error) { return answer, err }
	}
	_ = Run(Client{Judge: rejectEach, Operations: map[string]Func{
		"echo": func(_ context.Context, op Op) (any, error) {
			return []any{op.Client, op.Number, op.Name, op.Server, op.Key, op.Value, op.Old, op.Final}, nil
		},
		"bytes":   returns([][]byte{[]byte("a\n"), {0xff}}, nil),
		"nothing": returns(nil, nil),
		"refuse":  returns(nil, NoEffect(errors.New("refused"))),
		"lose":    returns(nil, errors.New("EOFError: lost")),
		"try":     returns(nil, Partial(errors.New("lost"), []int{7})),
		"choose": func(_ context.Context, op Op) (any, error) {
			op.Describe("get k0")
			return op.Choose("limit", 1000000), nil
		},
		"edges":  useEdges,
		"extras": useExtras,
		"watch":  WatchKey(watchOneEvent),
	}})
	return sent.String()
}

func useEdges(_ context.Context, op Op) (any, error) {
	op.Involves("index", 1)
	op.Involves("index", 2)
	chosen := map[string][]int64{}
	for _, word := range strings.Split("abcdefgh", "") {
		size := op.Size(word, 1000)
		near, _ := op.Near(word, "index")
		chosen[word] = []int64{size, near}
	}
	return chosen, nil
}

func useExtras(_ context.Context, op Op) (any, error) {
	RespondedBy(op, Servers()[1])
	Position(op, math.MaxUint64)
	CurrentPosition(op, 9)
	Assert(true, "holds")
	Assert(false, "fails", "term", 3)
	Milestone("here")
	Retire("n2")
	return Steps(op), nil
}

func watchOneEvent(ctx context.Context, w *Watch) error {
	if w.From == 1 {
		return Compacted(errors.New("gone"))
	}
	w.KeepsAlive()
	w.Progress(w.From - 1)
	w.Event(w.Key, "v", w.From)
	<-ctx.Done()
	return nil
}

func rejectEach(history []Record) error {
	if len(history) == 0 {
		return nil
	}
	var all joined
	for _, r := range history {
		all = append(all, Broken(r.Name, "wrong", r))
	}
	return all
}
