package main

import (
	"context"
	"flag"
	"slices"

	"raftsim/scenarios/hosted/simclient"
)

// Limits and purges excuse missing messages, and a deleted stream has no promises. So in some runs, each client has one
// stream that must keep all its messages. These runs are also cheaper, because they have fewer Raft groups.
var scope = flag.String("changes", "all", "what clients change in their streams: all, peers or nothing")

// plainStreams reports whether the streams are in files and have no limits.
func plainStreams() bool { return *scope != "all" }

// inScope replaces the operations that the run lacks. The owners of streams publish instead, and the operator rests.
func inScope(operations map[string]simclient.Func) map[string]simclient.Func {
	var lacks []string
	if plainStreams() {
		lacks = []string{"create", "update", "delete", "purge", "delete-message", "kv-put", "kv-get", "kv-update", "kv-delete"}
	}
	if *scope == "nothing" || *servers == 1 {
		lacks = slices.Concat(lacks, []string{"scale", "remove-peer", "move", "remove-server"})
	}
	if *servers == 2 { // the other one would be no cluster
		lacks = append(lacks, "remove-server")
	}
	for _, name := range lacks {
		if operations[name] = operations["publish"]; userOf(name) == "operator" {
			operations[name] = rest
		}
	}
	return operations
}

func rest(context.Context, simclient.Op) (any, error) { return report{}, nil }
