package export_test

import (
	"bytes"
	"fmt"
	"testing"

	"raftsim/checker"
	"raftsim/internal/dev/testlevel"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/explain"
	"raftsim/raft/statemachine"
	"raftsim/scenarios"
	"raftsim/scenarios/workload"
)

// nasty is a text that would be markup, code, an escape, a second line or a clock somewhere.
const nasty = "{\"n1\":1} \\u0041 \"x\"\n</script>\t\u2028\xff ; #_ [é 界]"

// odd is an application whose clients read and write nasty texts.
func odd() scenarios.Scenario {
	command := func(dst []byte, client, seq uint64) ([]byte, any) {
		return fmt.Appendf(dst, "%d %d", client, seq), nasty
	}
	output := func(result []byte) (any, error) { return string(result), nil }
	return scenarios.Scenario{Name: "odd", Make: scenarios.MakeMixed, Application: &workload.Custom{
		AppName: "odd", Machine: func() statemachine.StateMachine { return new(oddMachine) }, Model: anything{},
		Choices: []workload.Choice{
			{Text: `{"n1":1} \ "é" (a) [b]`, Weight: 1, Write: true, Command: command, Output: output},
			{Text: "1 2", Weight: 1, Command: command, Output: output},
		},
	}}
}

type oddMachine struct{ entries uint64 }

func (m *oddMachine) Apply(_ uint64, _, dst []byte) []byte {
	m.entries++
	return append(dst, nasty...)
}

func (m *oddMachine) Hash() uint64 { return m.entries }

// anything is a model that allows every answer.
type anything struct{}

func (anything) Name() string { return "anything" }

func (anything) Check([]checker.GenericOperation, uint64) checker.ModelReport {
	return checker.ModelReport{Illegal: -1}
}

func record(t *testing.T, scenario string, seed uint64, set ...string) *explain.Recording {
	t.Helper()
	cat, err := scenarios.NewCatalogue(append(scenarios.Builtin(), odd())...)
	if err != nil {
		t.Fatal(err)
	}
	c, err := campaign.Case(cat, scenario, seed, set)
	if err != nil {
		t.Fatal(err)
	}
	r, err := explain.Record(cat, c)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// each calls f with recordings of different kinds: a violation, a membership that changes, another
// protocol, and applications other than the map.
func each(t *testing.T, f func(t *testing.T, r *explain.Recording, written *bytes.Buffer)) {
	for _, run := range []struct {
		scenario string
		seed     uint64
	}{{"canary", 2}, {"membership", 8}, {"register", 8}, {"locks", 1}, {"odd", 10}} {
		t.Run(run.scenario, func(t *testing.T) {
			t.Parallel()
			var set []string
			if !testlevel.Long() && (run.scenario == "membership" || run.scenario == "locks") {
				set = []string{"run.window=4s"}
			}
			f(t, record(t, run.scenario, run.seed, set...), new(bytes.Buffer))
		})
	}
}
