package main

import (
	"testing"

	"raftsim/scenarios/hosted/examples/dragonboat/api"
)

// A first server has applied the command "a" at index 5, and leads term 2. A second one follows.
func TestEachRuleBites(t *testing.T) {
	a := api.Command{ID: "a"}
	for want, second := range map[string]func(rules){
		"":          func(r rules) { r.applies(&state{}, 5, a); r.leads(2, 2, 0); r.leads(2, 2, 1); r.leads(2, 3, 2) },
		oneLeader:   func(r rules) { r.leads(2, 2, 2) },
		rightLeader: func(r rules) { r.leads(2, 2, 3) },
		sameEntry:   func(r rules) { r.applies(&state{}, 0, api.Command{ID: "b"}) },
		noGap:       func(r rules) { r.applies(&state{Index: 4}, 5, a) },
		sameState:   func(r rules) { r.applies(&state{Values: map[string]string{"k": "v"}}, 5, a) },
		atMostOnce:  func(r rules) { r.applies(&state{Done: []string{"a"}}, 6, a) },
	} {
		first, said := "", map[string]string{}
		var r rules
		r.assert = func(ok bool, rule string, _ ...any) {
			if !ok && first == "" {
				first = rule
			}
		}
		r.agree = func(rule, subject, value string) {
			r.assert(said[rule+subject] == "" || said[rule+subject] == value, rule)
			said[rule+subject] = value
		}
		r.applies(&state{}, 5, a)
		r.leads(1, 2, 1)
		if second(r); first != want {
			t.Errorf("want %q, got %q", want, first)
		}
	}
}
