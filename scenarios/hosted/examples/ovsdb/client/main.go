// Command client reads and writes keys with the transactions of RFC 7047.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"net"
	"strings"

	"raftsim/scenarios/hosted/simclient"
)

const (
	transaction = `{"id": 1, "method": "transact", "params": ["kv", %s]}`
	selectKey   = `{"op": "select", "table": "Pair", "where": [["key", "==", %q]]}`
	deleteKey   = `{"op": "delete", "table": "Pair", "where": [["key", "==", %q]]}`
	insertPair  = `{"op": "insert", "table": "Pair", "row": {"key": %q, "value": %q}}`
)

func main() {
	log.Fatal(simclient.Run(simclient.Client{Operations: map[string]simclient.Func{
		"get": func(ctx context.Context, op simclient.Op) (any, error) {
			value, err := transact(ctx, op, fmt.Sprintf(selectKey, op.Key))
			return value, simclient.NoEffect(err)
		},
		"put": func(ctx context.Context, op simclient.Op) (any, error) {
			return transact(ctx, op, fmt.Sprintf(deleteKey, op.Key), fmt.Sprintf(insertPair, op.Key, op.Value))
		},
	}}))
}

// transact returns the value that the steps select. Each transaction also inserts a key of its own. So a read goes through
// the log and is not stale, and a write that the server retries cannot take effect twice.
func transact(ctx context.Context, op simclient.Op, steps ...string) (value string, err error) {
	c, err := new(net.Dialer).DialContext(ctx, "tcp", op.Server+":6640")
	if err != nil {
		return "", simclient.NoEffect(err)
	}
	defer c.Close()
	deadline, _ := ctx.Deadline()
	c.SetDeadline(deadline)
	steps = append(steps, fmt.Sprintf(insertPair, fmt.Sprint(op.Client, "-", op.Number), ""))
	fmt.Fprintf(c, transaction, strings.Join(steps, ","))
	var response struct {
		Error  json.RawMessage
		Result []struct {
			Error string
			Rows  []struct{ Value string }
		}
	}
	if err := json.NewDecoder(c).Decode(&response); err != nil {
		return "", err
	}
	if len(response.Result) == 0 {
		return "", fmt.Errorf("no result: %s", response.Error)
	}
	for _, result := range response.Result {
		if result.Error != "" {
			return "", fmt.Errorf("the transaction failed: %s", result.Error)
		}
		for _, row := range result.Rows {
			value += row.Value // the model refuses the values of two rows
		}
	}
	return value, nil
}
