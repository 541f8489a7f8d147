package workload

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"raftsim/internal/engine/linux"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
)

// inOperation returns the device of a client that has begun its first operation, at n1.
func inOperation(t *testing.T) (*bench, linux.Description) {
	b := newBench(t, workplan.Settings{Model: "register"})
	d := b.Open(stage.ClientBase+1, clientPath)
	b.send(d, messages.Message{Is: "run", Operations: []string{"read", "write", "cas"}})
	return b, d
}

func TestWrongMessageNamesTheClientAndItsLine(t *testing.T) {
	const is = `{"Version":2,"Is":`
	for line, want := range map[string]string{
		`[]`:                         "line 2: expected one JSON object",
		is + `"failed"}{}`:           "line 2: expected one JSON object",
		`{"Is":"failed"}`:            `line 2: each message needs "Version":2`,
		is + `"ok","Value":"v"}`:     `line 2: unknown field "Value"`,
		is + `"ok"}`:                 "line 2: ok needs the field Answer",
		is + `"done"}`:               "line 2: the field Is must name a message",
		is + `"next"}`:               "line 2: it is out of turn",
		is + `"failed","Text":5}`:    "line 2: the field Text cannot be a JSON number",
		is + `"agree","Args":["a"]}`: "line 2: the field Args must have",
		is + `"results","Answer":{"Revision":1}}`:  `line 2: unknown field "Revision"`,
		is + `"watched","Answer":{"Event":[]}}`:    `line 2: unknown field "Event"`,
		is + `"watched","Answer":{"Events":[{}]}}`: "line 2: each event needs",
		is + `"failed","Server":"n9"}`:             `"n9" has responded: name one of n1, n2`,

		is + `"watched","Answer":{"Events":[{"Key":"k0","Value":"v","Position":null}]}}`: "line 2: each event needs",
		is + `"watched","Answer":{"Events":[{"Key":null,"Value":"v","Position":1}]}}`:    "line 2: each event needs",
		is + `"watched","Answer":{"Compacted":true}}`:                                    "line 2: the field Compacted needs",
	} {
		b, d := inOperation(t)
		d.Write([]byte(line + "\n"))
		got := fmt.Sprint(b.Mistake())
		if !strings.HasPrefix(got, "the program of c1") || !strings.Contains(got, want) || b.run.Findings.Total() > 0 {
			t.Errorf("%s: got %s, want %s", line, got, want)
		}
	}
}

func TestClientNamesTheResponder(t *testing.T) {
	for _, c := range []struct {
		named  string
		number int64
		want   string
	}{{"n2", 1, "n2"}, {"10.0.0.2:7000", 1, "n2"}, {"n2", 7, "n1"}} {
		b, d := inOperation(t)
		b.send(d, messages.Message{Is: "responded", Name: c.named, Calls: []int64{c.number}})
		b.send(d, ok(nil))
		if got := b.History[0].EndedAt; got != c.want || b.Mistake() != nil {
			t.Errorf("%+v: got %s, %v", c, got, b.Mistake())
		}
	}
}

func TestPublishedMessagesAreRight(t *testing.T) {
	for _, name := range []string{"scenarios/hosted/simclient/messages.md", "scenarios/hosted/simclient/testdata/conformance.txt"} {
		text, err := os.ReadFile("../../../" + name)
		if err != nil {
			t.Fatal(err)
		}
		for _, rest := range strings.Split(string(text), "\n> ")[1:] {
			line, _, _ := strings.Cut(rest, "\n")
			m, err := messages.Parse([]byte(line))
			if err == nil {
				d := device{owesOutcome: m.Is != "next"}
				err = d.checkFormat(&m)
			}
			if err != nil || m.Version != version {
				t.Errorf("%s: %s: %v", name, line, err)
			}
		}
	}
}
