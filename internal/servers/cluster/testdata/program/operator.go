package main

import (
	"context"
	"errors"
	"log"
	"strings"
	"time"

	"raftsim/scenarios/hosted/simclient"
)

// operatorActions are the operations of a client that acts on the server of each operation.
func operatorActions() map[string]simclient.Func {
	act := func(action func(op simclient.Op)) simclient.Func {
		return func(_ context.Context, op simclient.Op) (any, error) {
			action(op)
			log.Print("retired: ", simclient.Retired(), ", faults: ", simclient.Faults())
			return nil, nil
		}
	}
	return map[string]simclient.Func{
		"retire":    act(func(op simclient.Op) { simclient.Retire(op.Server) }),
		"reinstate": act(func(op simclient.Op) { simclient.Reinstate(op.Server) }),
		"restart":   act(func(op simclient.Op) { simclient.Restart(op.Server) }),
		"replace": act(func(op simclient.Op) {
			simclient.Replace(op.Server, strings.Fields([]string{"joins", "joins at-once"}[op.Choose("arguments", 2)])...)
		}),
		"settle": act(func(simclient.Op) { time.Sleep(300 * time.Millisecond) }),
	}
}

// judgePromises breaks one promise in every run, and another one only after a power loss.
func judgePromises(h []simclient.Record) error {
	all := []error{simclient.Broken("always", "is wrong", h[0])}
	if strings.Contains(strings.Join(simclient.Faults(), " "), "power") {
		all = append(all, simclient.Broken("after power", "is wrong, too", h[0]))
	}
	return errors.Join(all...)
}
