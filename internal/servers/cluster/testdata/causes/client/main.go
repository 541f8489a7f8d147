// This client has its own checker, which blames a lost value on its write and on its read.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"

	"raftsim/scenarios/hosted/simclient"
)

func send(method string) simclient.Func {
	return func(ctx context.Context, op simclient.Op) (any, error) {
		url := fmt.Sprintf("http://%s:8000/?k=%s&v=%s", op.Server, op.Key, op.Value)
		request, err := http.NewRequestWithContext(ctx, method, url, nil)
		if err != nil {
			return nil, err
		}
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			return nil, err
		}
		defer response.Body.Close()
		value, err := io.ReadAll(response.Body)
		return string(value), err
	}
}

func judge(history []simclient.Record) error {
	writes := map[string]simclient.Record{}
	for _, r := range history {
		write, isWritten := writes[r.Key]
		switch {
		case r.Unknown:
		case r.Name == "put":
			writes[r.Key] = r
		case isWritten && string(r.Answer) == `""`:
			return errors.Join(simclient.Broken("write-stays", "it is lost", write), simclient.Broken("read-is-current", "it is empty", r))
		}
	}
	return nil
}

func main() {
	operations := map[string]simclient.Func{"put": send("PUT"), "get": send("GET")}
	log.Fatal(simclient.Run(simclient.Client{Judge: judge, Operations: operations}))
}
