package main

import (
	"encoding/json"
	"testing"

	"github.com/hashicorp/raft"

	"raftsim/scenarios/hosted/examples/hashicorp/api"
	"raftsim/scenarios/hosted/simclient"
)

func kept() []api.Configuration {
	return []api.Configuration{{Index: 5, Members: map[string]raft.ServerSuffrage{"n1:1": raft.Voter, "n2:1": raft.Nonvoter}}}
}

func TestAnsweredChangesAreKept(t *testing.T) {
	record := func(name string, answer any) simclient.Record {
		text, _ := json.Marshal(answer)
		return simclient.Record{Op: simclient.Op{Name: name}, Answer: text}
	}
	for c, legal := range map[change]bool{
		{"add-voter", "n1:1", 5}: true, {"add-voter", "n1:1", 6}: false, {"add-voter", "n2:1", 5}: false, {"add-voter", "n3:1", 5}: false,
		{"add-nonvoter", "n2:1", 5}: true, {"add-nonvoter", "n3:1", 5}: false,
		{"demote", "n2:1", 5}: true, {"demote", "n1:1", 5}: false,
		{"remove", "n3:1", 5}: true, {"remove", "n2:1", 5}: false,
	} {
		if err := judge([]simclient.Record{record("member", c), record("catch-up", kept())}); (err == nil) != legal {
			t.Errorf("%v: %v", c, err)
		}
	}
}

func TestOnlyMembersMustCatchUp(t *testing.T) {
	owed := api.Answer{Index: 9, History: kept()}
	if err := lagging(owed, map[string]uint64{"n1": 9, "n2": 10, "n3": 2}); err != nil {
		t.Error(err)
	}
	if lagging(owed, map[string]uint64{"n1": 9, "n2": 8}) == nil {
		t.Error("a non-voter may stay behind")
	}
}
