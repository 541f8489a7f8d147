package main

import (
	"testing"

	"raftsim/scenarios/hosted/examples/dragonboat/api"
)

// verdict is false after a failed assertion.
type verdict bool

func (v *verdict) assert(ok bool, _ string, _ ...any) { *v = *v && verdict(ok) }

func TestAnsweredChangesAreKept(t *testing.T) {
	removal := &api.Request{Node: 2}
	both := newOperator(&caller{servers: []string{"n1", "n2"}}).members
	one := both.after(removal)
	for name, c := range map[string]struct {
		operator
		got   members
		legal verdict
	}{
		"kept":                    {operator{members: one}, one, true},
		"lost":                    {operator{members: one}, both, false},
		"pending, and done":       {operator{members: both, pending: removal}, one, true},
		"pending, and not done":   {operator{members: both, pending: removal}, both, true},
		"done, and not asked for": {operator{members: both}, one, false},
	} {
		legal := verdict(true)
		c.assert = legal.assert
		if c.saw(c.got); legal != c.legal {
			t.Errorf("%s: the verdict is %v", name, legal)
		}
	}
}

func TestRepeatedCommands(t *testing.T) {
	swapped := api.Answer{Value: "true", Session: &api.Session{}}
	for name, c := range map[string]struct {
		again api.Answer
		legal verdict
	}{
		"the same result":     {swapped, true},
		"no answer":           {api.Answer{Error: "timeout"}, true},
		"another result":      {api.Answer{Session: &api.Session{}}, false},
		"the session is gone": {api.Answer{Rejected: true}, false},
	} {
		legal := verdict(true)
		if checkRepetition(legal.assert, swapped, c.again); legal != c.legal {
			t.Errorf("%s: the verdict is %v", name, legal)
		}
	}
}
