package main

import (
	"context"
	"encoding/json"
	"errors"
	"log"
	"net/http"

	"raftsim/scenarios/hosted/simclient"
)

// operations are those of the Go client. Other files add theirs.
var operations = map[string]simclient.Func{
	"get": func(ctx context.Context, op simclient.Op) (any, error) {
		var r row
		err := call(ctx, op, "get?k="+op.Key, &r)
		simclient.Position(op, r.Modified)
		simclient.CurrentPosition(op, r.Revision)
		return r.Value, err
	},
	"put": func(ctx context.Context, op simclient.Op) (any, error) {
		return nil, write(ctx, op, "put?k="+op.Key+"&v="+op.Value)
	},
	"delete": func(ctx context.Context, op simclient.Op) (any, error) {
		return nil, write(ctx, op, "delete?k="+op.Key)
	},
}

func runClient() { log.Fatal(simclient.Run(simclient.Client{Operations: operations})) }

func write(ctx context.Context, op simclient.Op, path string) error {
	var r row
	err := call(ctx, op, path, &r)
	if err == nil {
		simclient.Position(op, r.Revision)
	}
	return err
}

// errRefused stands for any status but 200.
var errRefused = simclient.NoEffect(errors.New("refused"))

// call sends a request once, and decodes its response.
func call(ctx context.Context, op simclient.Op, path string, into any) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+op.Server+":8000/"+path, nil)
	check(err)
	request.Close = true
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return errRefused
	}
	return json.NewDecoder(response.Body).Decode(into)
}
