// Command stock is the simrun of a user, for the tests of the folder above. They copy this file into
// a repository, and plant bugs by changing the constant bugs.
package main

import (
	"encoding/binary"
	"errors"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"

	"raftsim/checker"
	"raftsim/cmd/simrun/cli"
	"raftsim/raft/statemachine"
	"raftsim/scenarios"
	"raftsim/scenarios/workload"
)

// bugs names the operations that sometimes give a wrong answer.
const bugs = ""

// stock counts items. history is a hash of all commands, which decides when a bug strikes.
type stock struct{ items, history uint64 }

var steps = map[string]int64{"put": 1, "take": -1}

func (s *stock) Apply(index uint64, command, dst []byte) []byte {
	s.items += uint64(steps[string(command)])
	s.history = (s.history ^ s.history>>29 + uint64(len(command))) * 0x9e3779b97f4a7c15
	answer := s.items
	if strings.Contains(bugs, string(command)) && index > 16 && index <= 32 && s.history>>59 == 0 { // in about one run of five
		answer += 1000
	}
	return binary.BigEndian.AppendUint64(dst, answer)
}

func (s *stock) Hash() uint64 { return s.items ^ s.history }

func (s *stock) AppendSnapshot(dst []byte) []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(dst, s.items), s.history)
}

func (s *stock) Restore(b []byte) error {
	if len(b) != 16 {
		return errors.New("a snapshot has 16 bytes")
	}
	s.items, s.history = binary.BigEndian.Uint64(b), binary.BigEndian.Uint64(b[8:])
	return nil
}

func choice(name string) workload.Choice {
	return workload.Choice{
		Text: name, Weight: 1, Write: true,
		Command: func(dst []byte, _, _ uint64) ([]byte, any) { return append(dst, name...), name },
		Output:  func(result []byte) (any, error) { return int64(binary.BigEndian.Uint64(result)), nil },
	}
}

func main() {
	builtin := scenarios.Builtin()
	cli.Run(append(builtin, scenarios.Scenario{
		Name: "stock", Doc: "a stock without faults",
		Make: func(seed uint64) *scenarios.Case {
			c := builtin[0].Make(seed)
			c.Options = scenarios.Defaults()
			c.Options.Run.Window = 1500 * time.Millisecond
			return c
		},
		Application: &workload.Custom{
			AppName: "stock", Machine: func() statemachine.StateMachine { return new(stock) },
			Choices: []workload.Choice{choice("put"), choice("take")},
			Model: checker.PorcupineModel("stock", porcupine.Model{
				Init: func() any { return int64(0) },
				Step: func(state, input, output any) (bool, any) {
					items := state.(int64) + steps[input.(string)]
					return output == nil || output == items, items
				},
			}),
		},
	})...)
}
