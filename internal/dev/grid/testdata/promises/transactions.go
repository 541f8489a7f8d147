package main

import (
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"net/url"

	"raftsim/scenarios/hosted/simclient"
)

type step = simclient.Step

func init() {
	handle("scan", scan)
	handle("put-both", func(arg args) (any, int) {
		return transact(step{Write: true, Key: arg("k"), Value: arg("v")}, step{Write: true, Key: arg("k2"), Value: arg("v2")})
	})
	handle("get-put", func(arg args) (any, int) {
		return transact(step{Key: arg("from")}, step{Write: true, Key: arg("k"), Value: arg("v")})
	})
	handle("txn", func(arg args) (any, int) {
		var steps []step
		check(json.Unmarshal([]byte(arg("steps")), &steps))
		return transact(steps...)
	})
	operations["txn"] = func(ctx context.Context, op simclient.Op) (any, error) {
		steps := simclient.Steps(op)
		if op.Number%4 == 0 {
			other, value := simclient.Other(op)
			steps = []step{{Key: other}, {Key: "own"}, {Write: true, Key: "own", Value: value}}
			simclient.SetSteps(op, steps)
		}
		text, _ := json.Marshal(steps)
		var done committed
		err := call(ctx, op, "txn?steps="+url.QueryEscape(string(text)), &done)
		if err == nil {
			simclient.Position(op, done.Revision)
		}
		return done.Steps, err
	}
}

type committed struct {
	Steps    []step
	Revision uint64
}

// transact is optimistic: it aborts if one of its keys has changed meanwhile.
func transact(steps ...step) (any, int) {
	view, began, written := maps.Clone(values), revision, map[string]string{}
	for i, s := range steps {
		if s.Write {
			view[s.Key], written[s.Key] = s.Value, s.Value
		}
		steps[i].Value = view[s.Key]
	}
	hop()
	status := http.StatusOK
	for _, s := range steps {
		if modified[s.Key] > began && (s.Write || bug != "write-skew") {
			status = http.StatusConflict
		}
	}
	if len(written) > 0 && (status == http.StatusOK || bug == "abort-writes") {
		commit(written)
	}
	return committed{Steps: steps, Revision: revision}, status
}

var scannedChanges int

func scan(args) (any, int) {
	view := maps.Clone(values)
	switch bug {
	case "read-skew":
		view = values
	case "unlisted-key":
		delete(view, "k1")
	case "old-snapshot":
		if len(changes) == scannedChanges { // an idle server catches up
			break
		}
		scannedChanges = len(changes)
		clear(view)
		for _, c := range changes[:max(0, len(changes)-3)] {
			maps.Copy(view, c.Values)
		}
	}
	var rows []simclient.Row
	for _, key := range []string{"k0", "k1", "k2"} {
		rows = append(rows, simclient.Row{Key: "/test/" + key, Value: view[key]})
		hop()
	}
	if bug == "short-list" && revision%4 == 0 {
		rows = rows[:2]
	}
	return rows, http.StatusOK
}
