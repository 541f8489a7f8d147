package main

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"os"
	"slices"
	"strconv"
	"sync"

	"raftsim/scenarios/hosted/simclient"
)

type event struct {
	Key, Value string
	Revision   uint64
}

var (
	changed   = sync.NewCond(&mu)
	compacted uint64

	watchesOneKey = os.Getenv("ONE_KEY") != ""
)

func init() {
	handle("compact", func(arg args) (any, int) {
		at, _ := strconv.ParseUint(arg("at"), 10, 64)
		compacted = max(compacted, at)
		return nil, http.StatusOK
	})
	http.HandleFunc("/watch", serveWatch)
	operations["compact"] = func(ctx context.Context, op simclient.Op) (any, error) {
		return nil, call(ctx, op, fmt.Sprint("compact?at=", simclient.RecentPosition(op)), new(any))
	}
	operations["watch"] = simclient.WatchAll(pollEvents)
	if watchesOneKey {
		operations["watch"] = simclient.WatchKey(pollEvents)
	}
}

func pollEvents(ctx context.Context, w *simclient.Watch) error {
	path := fmt.Sprint("watch?as=poll&from=", w.From)
	if watchesOneKey {
		path += "&k=" + w.Key
	}
	if os.Getenv("KEEPS_ALIVE") != "" {
		w.KeepsAlive()
	}
	var events []event
	err := call(ctx, w.Op, path, &events)
	if err == errRefused {
		return simclient.Compacted(err)
	}
	for _, e := range events {
		w.Event(e.Key, e.Value, e.Revision)
	}
	if err == nil {
		w.Progress(events[len(events)-1].Revision)
	}
	return err
}

func serveWatch(w http.ResponseWriter, r *http.Request) {
	arg := r.URL.Query().Get
	from, _ := strconv.ParseUint(arg("from")+arg("after"), 10, 64)
	if arg("after") == "0" {
		from = revision
	}
	if arg("after") != "" {
		from++
	}
	if from < compacted || arg("as") == "refusal" || bug == "watch-refuses-newest" && from == revision {
		w.WriteHeader(http.StatusGone)
		return
	}
	if arg("as") == "sse" {
		w.Header().Set("Content-Type", "text/event-stream")
	}
	for r.Context().Err() == nil {
		if arg("as") != "poll" {
			w.(http.Flusher).Flush()
		}
		events := awaitEvents(arg("k"), from)
		from = events[len(events)-1].Revision + 1
		if bug == "watch-stalls" && len(events) == 1 && from == 12 {
			select {}
		}
		if bug == "watch-repeats" && from%16 == 0 {
			events = append(events, events...)
		}
		if arg("as") == "sse" {
			for _, e := range events {
				fmt.Fprintf(w, ": alive\n\nid: %d\r\ndata: {\"Value\":\ndata: %q}\n\n", e.Revision, e.Value)
			}
			continue
		}
		json.NewEncoder(w).Encode(events)
		if arg("as") == "poll" {
			return
		}
	}
}

// awaitEvents returns at least one. The key "" stands for all.
func awaitEvents(wanted string, from uint64) (all []event) {
	mu.Lock()
	defer mu.Unlock()
	for ; ; changed.Wait() {
		for _, c := range changes[min(int(from)-1, len(changes)):] {
			for _, key := range slices.Sorted(maps.Keys(c.Values)) {
				switch {
				case bug == "watch-drops-delete" && c.Revision == compacted && c.Values[key] == "":
				case bug == "watch-lacks-deletes" && c.Values[key] == "":
				case bug == "watch-holds-last" && c.Revision == revision:
				case wanted == "" || wanted == key:
					all = append(all, event{Key: key, Value: c.Values[key], Revision: c.Revision})
				}
			}
		}
		if all != nil {
			return all
		}
	}
}
