package simclient

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"
)

// script replaces the device. It has these replies, and then its end. The result gets the messages.
func script(t *testing.T, replies ...string) *bytes.Buffer {
	sent := new(bytes.Buffer)
	device.opened, device.to, device.from = true, sent, bufio.NewReader(strings.NewReader(strings.Join(replies, "\n")+"\n"))
	t.Cleanup(func() { device.opened, device.to, device.from = false, nil, nil })
	return sent
}

func TestOutsideTheSimulator(t *testing.T) {
	Assert(false, "never")
	Milestone("here")
	if s := Servers(); s != nil {
		t.Errorf("servers %v", s)
	}
	if err := Run(Client{}); err != errOutside {
		t.Errorf("Run returned %v", err)
	}
}

func TestOutcomes(t *testing.T) {
	for _, c := range []struct {
		answer any
		err    error
		want   string
	}{
		{[]byte("v"), nil, `"ok","Answer":"v"`},
		{[][]byte{[]byte("a"), []byte("b")}, nil, `"ok","Answer":["a","b"]`},
		{nil, NoEffect(nil), `"ok","Answer":null`},
		{"v", io.EOF, `"unknown","Text":"EOF"`},
		{nil, fmt.Errorf("dial: %w", NoEffect(io.EOF)), `"failed","Text":"dial: EOF"`},
		{"v", Partial(io.EOF, []int{7}), `"unknown","Text":"EOF","Answer":[7]`},
		{nil, Partial(NoEffect(io.EOF), 7), `"failed","Text":"EOF"}`},
		{"v", Partial(nil, 7), `"ok","Answer":"v"`},
		{make(chan int), nil, `"mistake","Text":"answers get with a value that package json cannot encode`},
	} {
		sent := script(t, `{"Wait":1}`, `{"Op":{"Name":"get","Key":"k1"},"Timeout":1000000000}`)
		err := Run(Client{Operations: map[string]Func{"put": nil, "get": func(ctx context.Context, op Op) (any, error) {
			if _, limited := ctx.Deadline(); !limited || op.Key != "k1" {
				t.Errorf("operation %+v, with a deadline: %v", op, limited)
			}
			return c.answer, c.err
		}}})
		want := `{"Version":2,"Is":"run","Operations":["get"]}` + "\n" + `{"Version":2,"Is":"next"}` + "\n" + `{"Version":2,"Is":` + c.want
		if !errors.Is(err, io.EOF) || !strings.HasPrefix(sent.String(), want) {
			t.Errorf("Run returned %v after\n%swant\n%s", err, sent, want)
		}
	}
}

func TestJudgeNamesOperations(t *testing.T) {
	sent := script(t, `{"Judge":true,"History":[{"Name":"a","Call":1},{"Name":"b","Call":3}]}`)
	_ = Run(Client{Judge: func(h []Record) error { return fmt.Errorf("k0: %w", Contradiction("twice", h[1], h[0])) }})
	if want := `"Is":"rejected","Text":"k0: twice","Calls":[3,1]}`; !strings.Contains(sent.String(), want) {
		t.Errorf("got %swant %s", sent, want)
	}
}

// joined is what errors.Join returns in later versions of Go.
type joined []error

func (j joined) Error() string   { return "several" }
func (j joined) Unwrap() []error { return j }

func TestEachJoinedErrorIsAFinding(t *testing.T) {
	sent := script(t, `{"Judge":true,"History":[{"Call":1}]}`, "{}", "{}", "{}")
	_ = Run(Client{Judge: func(h []Record) error {
		return joined{Broken("ordered", "b before a", h[0]), fmt.Errorf("k1: %w", joined{Undecided("too long"), io.EOF}), fmt.Errorf("k2: %w", Undecided("too wide"))}
	}})
	want := `{"Version":2,"Is":"rejected","Name":"ordered","Text":"b before a","Calls":[1],"More":true}
{"Version":2,"Is":"undecided","Text":"k1: too long","More":true}
{"Version":2,"Is":"rejected","Text":"k1: EOF","More":true}
{"Version":2,"Is":"undecided","Text":"k2: too wide"}
`
	if !strings.HasSuffix(sent.String(), want) {
		t.Errorf("got %swant %s", sent, want)
	}
}

func TestChoose(t *testing.T) {
	var pairs [3][3]int
	for draw := uint32(1); draw <= 900; draw++ {
		op := Op{Draw: draw}
		pairs[op.Choose("limit", 3)][op.Choose("order", 3)]++
	}
	for _, row := range pairs {
		for _, n := range row {
			if n < 70 || n > 130 {
				t.Fatalf("two words are not independent: %v", pairs)
			}
		}
	}
	if plain, none := (Op{}).Choose("limit", 1000), (Op{Draw: 5}).Choose("limit", 0); plain != 0 || none != 0 {
		t.Errorf("without a draw: %d; without choices: %d", plain, none)
	}
	// Seed files depend on this number.
	if got := (Op{Draw: 4711}).Choose("limit", 1000000); got != 108563 {
		t.Errorf("got %d", got)
	}
}

func TestOptionsComeWithTheOutcome(t *testing.T) {
	for only, want := range map[string]string{
		"":                `"Options":["limit=108563","wait=1s","sorted","span=1"],"Requests":["get k0"],"Answer":108563}`,
		"sorted, wait":    `"Options":["wait=1s","sorted"],"Requests":["get k0"],"Answer":0}`,
		"limits, no wait": `"Is":"ok","Requests":["get k0"],"Answer":0}`,
	} {
		sent := script(t, `{"Op":{"Name":"get","Draw":4711,"Only":"`+only+`"}}`)
		_ = Run(Client{Operations: map[string]Func{"get": func(_ context.Context, op Op) (any, error) {
			limit := op.Choose("limit", 1000000)
			Pick(op, "wait", 0, time.Second, time.Second, time.Second)
			Pick(op, "limit", 7, 7, 7, 7, 7, 7)
			op.OneIn("limit", 1000000)
			op.OneIn("sorted", 2)
			Pick(op, "span", []int{1}, []int{2})
			op.Describe("get k0")
			return limit, nil
		}}})
		if !strings.HasSuffix(sent.String(), want+"\n") || strings.Count(sent.String(), "\n") != 2 {
			t.Errorf("only %q: got %swant %s", only, sent, want)
		}
	}
}

func TestOnlyFailedAssertionsAreSent(t *testing.T) {
	sent := script(t, "{}")
	Assert(true, "holds")
	Assert(false, "fails", "term", 3)
	if want := `{"Version":2,"Is":"assertion","Name":"fails","Text":"term 3"}` + "\n"; sent.String() != want {
		t.Errorf("got %swant %s", sent, want)
	}
}
