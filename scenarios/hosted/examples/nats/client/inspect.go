package main

import (
	"context"
	"slices"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"raftsim/scenarios/hosted/simclient"
)

// inspectedMessages is how many of the last sequences of a stream an inspection reads.
const inspectedMessages = 8

// inspector compares the replicas of the streams in files. It leaves out what the judge may excuse: see mayForget.
type inspector struct {
	streams       []*stream
	serverRemoved bool
}

// inspect returns the last messages of each replica on the server. Their sequences are their positions.
func (i *inspector) inspect(ctx context.Context, op simclient.Op) (any, error) {
	at, err := connect(op.Server, "app")
	if err != nil {
		return nil, err
	}
	i.serverRemoved = i.serverRemoved || len(simclient.Retired()) > 0 || at.nc.ConnectedServerName() != op.Server
	if i.serverRemoved || slices.Contains(simclient.Faults(), "rot") {
		return nil, nil
	}
	i.list(ctx, at)
	c := &call{ctx: ctx, connection: at}
	var all []simclient.State
	for _, s := range i.streams {
		if r, err := c.readReplica(s, inspectedMessages); err == nil { // otherwise the server has no replica that answers
			all = append(all, statesOf(r)...)
		}
	}
	return all, nil
}

// list keeps the old list if no leader answers at once.
func (i *inspector) list(ctx context.Context, at *connection) {
	ctx, cancel := context.WithTimeout(ctx, 300*time.Millisecond)
	defer cancel()
	var found []*stream
	lister := at.js.ListStreams(ctx)
	for info := range lister.Info() {
		if config := info.Config; config.Storage == jetstream.FileStorage && len(config.Subjects) > 0 {
			id := idOf(config.Subjects[0])
			found = append(found, newStream(id, config.Name, config.Subjects[0] != id+".>"))
		}
	}
	if lister.Err() == nil {
		i.streams = found
	}
}

// statesOf returns a state for each message. A gap counts only where no client removes messages, and all reads of the disks work.
func statesOf(r reading) (all []simclient.State) {
	part := "the stream " + r.Stream
	for _, m := range r.Messages {
		all = append(all, simclient.State{Part: part, Position: m.Seq, Digest: m.Value})
	}
	if !plainStreams() || slices.Contains(simclient.Faults(), "read-error") {
		return all
	}
	for seq := r.From; seq < r.To; seq++ {
		if !r.has(seq) {
			all = append(all, simclient.State{Part: part, Position: seq, Digest: "no message"})
		}
	}
	return all
}
