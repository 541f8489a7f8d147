package main

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/hashicorp/raft"

	"raftsim/scenarios/hosted/examples/hashicorp/api"
	"raftsim/scenarios/hosted/simclient"
)

// judge demands that the cluster has kept each answered change of the membership. The built-in model judges the map.
func judge(history []simclient.Record) error {
	end := slices.IndexFunc(history, func(r simclient.Record) bool { return r.Name == "catch-up" && !r.Unknown })
	if end < 0 {
		return nil // the cluster stands still, which the simulator reports
	}
	var kept []api.Configuration
	if err := json.Unmarshal(history[end].Answer, &kept); err != nil {
		return err
	}
	for _, r := range history[:end] {
		if r.Unknown || r.Name != "member" && r.Name != "replace" {
			continue
		}
		var c change
		if err := json.Unmarshal(r.Answer, &c); err != nil {
			return err
		}
		if !slices.ContainsFunc(kept, c.shows) {
			return simclient.Broken("change-of-members-kept", fmt.Sprintf("%s %s was answered with index %d, which has no such configuration", c.Verb, c.Server, c.Index), r, history[end])
		}
	}
	return nil
}

// shows reports whether a configuration is the result of the change.
func (c change) shows(kept api.Configuration) bool {
	suffrage, member := kept.Members[c.Server]
	votes := member && suffrage == raft.Voter
	holds := map[string]bool{"add-voter": votes, "add-nonvoter": member, "demote": !votes, "remove": !member}
	return kept.Index == c.Index && holds[c.Verb]
}
