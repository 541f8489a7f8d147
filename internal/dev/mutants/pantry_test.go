package main

import (
	"fmt"
	"strconv"

	"github.com/anishathalye/porcupine"

	"raftsim/checker"
	"raftsim/raft/statemachine"
	"raftsim/scenarios"
	"raftsim/scenarios/workload"
)

// pantryBugs are the planted bugs of pantry. Each strikes at some counts only.
var pantryBugs = []string{
	"store answers one more", "store answers the count before", "fetch answers that there is nothing", "fetch removes two",
	"empty answers true too early", "the query answers one less", "restore loses a jar", "fetch panics", "store panics",
}

// pantry is a state machine as a user would write it: a number of jars.
type pantry struct {
	jars int
	bug  string
}

// pantryStep is the model.
func pantryStep(jars int, command string) (after int, answer string) {
	switch command {
	case "store":
		jars++
	case "fetch":
		jars = max(jars-1, 0)
	case "empty":
		return jars, strconv.FormatBool(jars == 0)
	}
	return jars, strconv.Itoa(jars)
}

func (p *pantry) has(bug string) bool { return p.bug == bug && p.jars%7 == 5 }

func (p *pantry) Apply(_ uint64, command, dst []byte) []byte {
	var answer string
	p.jars, answer = pantryStep(p.jars, string(command))
	switch string(command) {
	case "store":
		answer = p.stored(answer)
	case "fetch":
		answer = p.fetched(answer)
	case "empty":
		if p.has("empty answers true too early") {
			answer = "true"
		}
	}
	return append(dst, answer...)
}

func (p *pantry) stored(answer string) string {
	switch {
	case p.has("store answers one more"):
		return strconv.Itoa(p.jars + 1)
	case p.has("store answers the count before"):
		return strconv.Itoa(p.jars - 1)
	case p.has("store panics"):
		return []string{}[p.jars]
	}
	return answer
}

func (p *pantry) fetched(answer string) string {
	switch {
	case p.has("fetch answers that there is nothing"):
		return "0"
	case p.has("fetch removes two"):
		p.jars--
		return strconv.Itoa(p.jars)
	case p.has("fetch panics"):
		return []string{}[p.jars]
	}
	return answer
}

func (p *pantry) Query(query, dst []byte) []byte {
	_, answer := pantryStep(p.jars, string(query))
	if string(query) == "count" && p.has("the query answers one less") {
		answer = strconv.Itoa(p.jars - 1)
	}
	return append(dst, answer...)
}

func (p *pantry) Hash() uint64                     { return uint64(p.jars) }
func (p *pantry) AppendSnapshot(dst []byte) []byte { return fmt.Append(dst, p.jars) }

func (p *pantry) Restore(b []byte) (err error) {
	if p.jars, err = strconv.Atoi(string(b)); p.has("restore loses a jar") {
		p.jars--
	}
	return err
}

func pantryScenario(bug string) scenarios.Scenario {
	parse := func(result []byte) (any, error) {
		if n, err := strconv.Atoi(string(result)); err == nil {
			return n, nil
		}
		return strconv.ParseBool(string(result))
	}
	choice := func(text string, write bool) workload.Choice {
		return workload.Choice{
			Text: text, Weight: 1, Write: write, Read: !write, Output: parse,
			Command: func(dst []byte, _, _ uint64) ([]byte, any) { return append(dst, text...), text },
		}
	}
	return scenarios.Scenario{Name: "pantry", Doc: "jars under the faults of mixed", Make: scenarios.MakeMixed, Application: &workload.Custom{
		AppName: "pantry",
		Machine: func() statemachine.StateMachine { return &pantry{bug: bug} },
		Choices: []workload.Choice{choice("store", true), choice("fetch", true), choice("count", false), choice("empty", false)},
		Model: checker.PorcupineModel("pantry", porcupine.Model{
			Init: func() any { return 0 },
			Step: func(state, input, output any) (bool, any) {
				after, answer := pantryStep(state.(int), input.(string))
				return output == nil || fmt.Sprint(output) == answer, after
			},
		}),
	}}
}
