package workload_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"

	"raftsim/checker"
	"raftsim/scenarios/workload"
)

// judgeQueue checks overlapping pushes that the log has in reverse, a read of the queue, and a read without a response.
func judgeQueue(t *testing.T, acceptsNil bool, equal func(a, b any) bool) workload.Judgement {
	const pushes, pushChoice, readChoice = 6, 2, 1
	app := tallyApplication()
	app.Choices[1].Command = func(dst []byte, _, seq uint64) ([]byte, any) { return dst, fmt.Sprint(seq) }
	app.Choices[0].Output = func(b []byte) (any, error) { return string(b), nil }
	app.Model = checker.PorcupineModel("queue", porcupine.Model{
		Init: func() any { return "" }, Equal: equal,
		Step: func(state, input, output any) (bool, any) {
			if input == "?" {
				return output == state || acceptsNil && output == nil, state
			}
			return true, state.(string) + input.(string)
		},
	})
	s := sessionOf(t, app)
	var order []checker.Execution
	complete := func(seq uint64, result []byte) {
		order = append(order, checker.Execution{Client: 1, Seq: seq, Index: uint64(len(order) + 1)})
		noError(t, s.Complete(1, seq, 1, 0, result))
	}
	for seq := range uint64(pushes) {
		commandOf(t, s, 1, seq+1, pushChoice)
	}
	for before := range uint64(pushes) {
		complete(pushes-before, eight(0))
	}
	commandOf(t, s, 1, pushes+1, readChoice)
	complete(pushes+1, []byte("654321"))
	commandOf(t, s, 1, pushes+2, readChoice)
	return s.Judge(order, 1_000_000)
}

func TestTheOrderOfTheLogShortensTheSearch(t *testing.T) {
	j := judgeQueue(t, true, nil)
	if j.Broken+j.Undecided != "" || len(j.Violations) > 0 || j.Stages.PorcupineSteps > 1000 {
		t.Errorf("a correct model: %+v", j)
	}
	for mistake, j := range map[string]workload.Judgement{
		"Step rejects nil":       judgeQueue(t, false, nil),
		"Equal compares lengths": judgeQueue(t, true, func(a, b any) bool { return len(a.(string)) == len(b.(string)) }),
	} {
		if !strings.Contains(j.Broken, "contradicts itself") {
			t.Errorf("%s: %+v", mistake, j)
		}
	}
}

func TestCommandAfterGetsTheOutputsOfItsClient(t *testing.T) {
	app := tallyApplication()
	app.Choices[0].Command = nil
	app.Choices[0].CommandAfter = func(dst []byte, _, _ uint64, outputs []any) ([]byte, any) { return fmt.Append(dst, outputs), "?" }
	s := sessionOf(t, app)
	got := commandOf(t, s, 1, 1, 1)
	noError(t, s.Complete(1, 1, 1, 0, eight(7)))
	described := s.(workload.CommandDescriber).DescribeCommand(nil, []byte(got))
	got += commandOf(t, s, 1, 2, 1)
	got += commandOf(t, s, 2, 1, 1)
	if got != "[][7][]" || len(described) == 0 {
		t.Errorf("the commands are %s, and the first is %q", got, described)
	}
}

func sessionOf(t *testing.T, app *workload.Custom) workload.Session {
	s := app.NewSession()
	noError(t, s.Reset(workload.Plan{Clients: 2}))
	return s
}

func commandOf(t *testing.T, s workload.Session, client, seq uint64, choice int64) string {
	command, err := s.Invoke(client, seq, choice, 1, nil)
	noError(t, err)
	return string(command)
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
