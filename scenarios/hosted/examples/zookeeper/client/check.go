package main

import (
	"encoding/json"
	"fmt"

	"raftsim/scenarios/hosted/simclient"
)

// holder is an operation lock that has succeeded.
type holder struct {
	tenure
	record simclient.Record
}

// checkLocks demands that one client at a time holds the lock, in the order of the queue.
func checkLocks(history []simclient.Record) error {
	var holders []holder
	for _, r := range history {
		if r.Name != "lock" || r.Unknown {
			continue
		}
		h := holder{record: r}
		if err := json.Unmarshal(r.Answer, &h.tenure); err != nil {
			return err
		}
		if h.Last != h.First+1 {
			text := fmt.Sprintf("the two writes of the holder %s made the versions %d and %d", h.Node, h.First, h.Last)
			return simclient.Broken("lock-is-exclusive", text, r)
		}
		for _, other := range holders {
			if !other.precedes(h) && !h.precedes(other) {
				text := fmt.Sprintf("%s got the lock at version %d, and %s at version %d", h.Node, h.First, other.Node, other.First)
				return simclient.Broken("lock-is-ordered", text, r, other.record)
			}
		}
		holders = append(holders, h)
	}
	return nil
}

// precedes reports whether the queue, the versions and real time all allow that h had the lock before next.
func (h holder) precedes(next holder) bool {
	return h.Node < next.Node && h.Last < next.First && h.record.Call < next.record.Return
}
