// Package application tests the parts of a workload.Custom without a cluster: whether its state machine keeps the contract, and whether its
// model can fail. Both get the application's own commands, one after the other.
package application

import (
	"bytes"
	"slices"
	"time"

	"raftsim/internal/check/machinecheck"
	"raftsim/scenarios"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// Subject is the application of a scenario.
type Subject struct {
	app      *workload.Custom
	cat      *scenarios.Catalogue
	scenario string
}

// Of returns nil unless the scenario has a workload.Custom.
func Of(cat *scenarios.Catalogue, scenario string) *Subject {
	if s, err := cat.Lookup(scenario); err == nil {
		if app, ok := s.Application.(*workload.Custom); ok {
			return &Subject{app, cat, scenario}
		}
	}
	return nil
}

// operation is a step with the response of the first version of the state machine.
type operation struct {
	machinecheck.Step
	choice        int
	client, seq   uint64
	input, output any
	result        []byte
	// hasFailed: the state machine panicked, or Output refused the result. Only the last operation can have it.
	hasFailed bool
}

// firstSeq is the number of a client's first operation. Number 1 opens its session.
const firstSeq = 2

// draw returns the operations of a seed. Like the clients of that seed's run, they take turns, and see only their own outputs.
func (s *Subject) draw(seed uint64, count int) (ops []operation) {
	clients := 1
	if c, err := s.cat.Case(s.scenario, seed); err == nil {
		clients = max(clients, c.Options.Workload.Clients)
	}
	words := sim.KeyedWords(seed, sim.Key{})
	choices := s.choices(seed, &words)
	outputs := make([][]any, clients)
	machine := s.app.Machine()
	var last machinecheck.Step
	for range count {
		at := words.Below(uint64(clients))
		op := operation{choice: choices[words.Below(uint64(len(choices)))], client: at + 1, seq: firstSeq + uint64(len(outputs[at]))}
		choice := &s.app.Choices[op.choice]
		if choice.CommandAfter != nil {
			op.Command, op.input = choice.CommandAfter(nil, op.client, op.seq, slices.Clip(outputs[at]))
		} else {
			op.Command, op.input = choice.Command(nil, op.client, op.seq)
		}
		op.Name, op.Command = choice.Text, bytes.Clone(op.Command)
		op.Index = last.Index + 1 + words.Below(2)
		op.Now = last.Now + words.Between(1, int64(20*time.Millisecond))
		op.Queries = last.Queries
		if choice.Read {
			op.Queries = [][]byte{op.Command}
		}
		last = op.Step

		var err error
		if op.result, err = op.Apply(machine); err == nil {
			op.output, err = choice.Output(bytes.Clone(op.result))
		}
		op.hasFailed = err != nil
		ops = append(ops, op)
		if op.hasFailed {
			break
		}
		outputs[at] = append(outputs[at], op.output)
	}
	return ops
}

// choices returns a list to draw from. With an odd seed, all choices are equally likely. Otherwise a few are more likely, so that
// a queue, for example, becomes long or empty.
func (s *Subject) choices(seed uint64, words *sim.Words) (list []int) {
	const favourite = 4
	for i := range s.app.Choices {
		times := 1
		if seed%2 == 0 && words.Below(3) == 0 {
			times = favourite
		}
		list = append(list, slices.Repeat([]int{i}, times)...)
	}
	return list
}
