package main

import (
	"encoding/json"
	"testing"

	"raftsim/scenarios/hosted/simclient"
)

func TestCheckLocks(t *testing.T) {
	held := func(call int64, node string, first, last int32) simclient.Record {
		response, _ := json.Marshal(tenure{Node: node, First: first, Last: last})
		return simclient.Record{Op: simclient.Op{Name: "lock"}, Call: call, Return: call + 10, Answer: response}
	}
	for name, c := range map[string]struct {
		second simclient.Record
		broken bool
	}{
		"next holder":               {second: held(20, "n6", 7, 8)},
		"after an expired holder":   {second: held(20, "n7", 8, 9)},
		"concurrent and earlier":    {second: held(1, "n4", 3, 4)},
		"expired session":           {second: simclient.Record{Op: simclient.Op{Name: "lock"}, Unknown: true}},
		"write of another client":   {second: held(20, "n6", 7, 9), broken: true},
		"sequence number twice":     {second: held(20, "n5", 7, 8), broken: true},
		"overtaken in the queue":    {second: held(1, "n4", 7, 8), broken: true},
		"lost write":                {second: held(20, "n6", 6, 7), broken: true},
		"the whole state goes back": {second: held(20, "n4", 3, 4), broken: true},
	} {
		if err := checkLocks([]simclient.Record{held(0, "n5", 5, 6), c.second}); (err != nil) != c.broken {
			t.Errorf("%s: %v", name, err)
		}
	}
}
