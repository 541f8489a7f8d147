package workload

import (
	"io"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

func TestClientsGoToACue(t *testing.T) {
	const cueAt, settling = sim.Time(2 * time.Second), 500 * time.Millisecond
	visits := map[string]int{}
	for seed := range uint64(60) {
		b, s := newBench(t, workplan.Settings{Model: "kv"}), newStore()
		b.config.Seed, b.config.Settling = seed, settling
		wantPass(t, b, b.play(func(o messages.Op) messages.Message {
			if last, some := b.cues[2]; !some && b.Now() > cueAt {
				b.Cue(2, true)
			} else if some && b.isFresh(last) {
				visits[o.Server]++
			}
			return s.serve(o)
		}))
	}
	if visits["n2"] < 2*visits["n1"] || visits["n2"] == 0 {
		t.Errorf("operations just after a cue of n2: %v", visits)
	}
}

func TestCuedOperationGetsTheLastPositions(t *testing.T) {
	b := newBench(t, workplan.Settings{Model: "kv"})
	b.involve("compact", "n1", []messages.Involved{{Kind: "index", Number: 5}})
	for number := range int64(100) {
		b.involve("put", "n2", []messages.Involved{{Kind: "index", Number: number}})
	}
	want := []messages.Involved{{Kind: "index", Number: 5, From: "compact"}, {Kind: "index", Number: 5, From: "n1"}, {Kind: "index", Number: 99, From: "put"}}
	if got := b.positionsFor(workplan.Choice{Server: 1, Cued: true}); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if got := b.positionsFor(workplan.Choice{Server: 1}); got != nil {
		t.Errorf("an operation without a cue gets %v", got)
	}
}

func TestCuedLineIsReadAsWritten(t *testing.T) {
	v := newBench(t, workplan.Settings{Model: "kv"}).run.Vocabulary
	for _, line := range []string{"op c1 t0 = put k1 at n2 after 1s cued", "op c1 t0 = get k0 at n1 from 2s cued with 16777215 only limit"} {
		if d, err := v.ParseLine(line); err != nil || v.Line(d) != line {
			t.Errorf("%s: %v, %v", line, d, err)
		}
	}
}

// A released simclient has the version 1, and other places for its positions.
func TestPositionsOfBothVersions(t *testing.T) {
	const list = `[{"Kind":"index","Number":5}]`
	for outcome, want := range map[string]string{
		`{"Version":1,"Is":"ok","Answer":"","Args":[` + strconv.Quote(list) + `]}`: `"Answer":[{"Kind":"index","Number":5,"From":"get"}`,
		`{"Version":2,"Is":"ok","Answer":"","Positions":` + list + `}`:             `"Positions":[{"Kind":"index","Number":5,"From":"get"}`,
	} {
		b := newBench(t, workplan.Settings{Model: "kv"}, "op c1 t0 = get k0 at n1 after 0s cued")
		d := b.Open(b.clients[0].proc, clientPath)
		b.send(d, messages.Message{Is: "run", Operations: []string{"get", "put", "delete", "cas"}})
		d.Write([]byte(outcome + "\n"))
		if got, _ := io.ReadAll(reader{d}); !strings.Contains(string(got), want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
