package main

import (
	"slices"
	"testing"

	"raftsim/scenarios/hosted/examples/dragonboat/api"
)

// A first server has applied the command "a" at index 5, and knows the leader 1 of term 2. A second one follows.
func TestEachRuleBites(t *testing.T) {
	a := api.Command{ID: "a"}
	for want, second := range map[string]func(rules){
		"":         func(r rules) { r.applies(&state{}, 5, a); r.leads(2, 0); r.leads(3, 2) },
		oneLeader:  func(r rules) { r.leads(2, 3) },
		sameEntry:  func(r rules) { r.applies(&state{}, 0, api.Command{ID: "b"}) },
		noGap:      func(r rules) { r.applies(&state{Index: 4}, 5, a) },
		sameState:  func(r rules) { r.applies(&state{Values: map[string]string{"k": "v"}}, 5, a) },
		atMostOnce: func(r rules) { r.applies(&state{Done: []string{"a"}}, 6, a) },
	} {
		broken, said := []string{""}, map[string]string{}
		var r rules
		r.assert = func(ok bool, rule string, _ ...any) {
			if !ok {
				broken = append(broken, rule)
			}
		}
		r.agree = func(rule, subject, value string) {
			r.assert(said[rule+subject] == "" || said[rule+subject] == value, rule)
			said[rule+subject] = value
		}
		r.applies(&state{}, 5, a)
		r.leads(2, 1)
		if second(r); !slices.Equal(broken, slices.Compact([]string{"", want})) {
			t.Errorf("want %q, got %q", want, broken[1:])
		}
	}
}
