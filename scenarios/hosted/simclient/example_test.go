package simclient_test

import (
	"fmt"

	"raftsim/scenarios/hosted/simclient"
)

// docs/servers/write-a-client.md shows this function.

// judge demands that the operation next-id never gives one id twice.
func judge(history []simclient.Record) error {
	given := map[string]simclient.Record{}
	for _, r := range history {
		if r.Name != "next-id" || r.Unknown {
			continue
		}
		id := string(r.Answer)
		if earlier, ok := given[id]; ok {
			return simclient.Broken("ids-are-unique", "two operations got the id "+id, r, earlier)
		}
		given[id] = r
	}
	return nil
}

func ExampleBroken() {
	next := simclient.Op{Name: "next-id"}
	history := []simclient.Record{
		{Op: next, Answer: []byte("7")},
		{Op: next, Answer: []byte("null"), Unknown: true},
		{Op: next, Answer: []byte("null"), Unknown: true},
		{Op: next, Answer: []byte("7")},
	}
	fmt.Println(judge(history[:3]))
	fmt.Println(judge(history))
	// Output:
	// <nil>
	// two operations got the id 7
}
