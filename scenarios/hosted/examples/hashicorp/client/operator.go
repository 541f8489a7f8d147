package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"raftsim/scenarios/hosted/examples/hashicorp/api"
	"raftsim/scenarios/hosted/simclient"
)

// operator changes the membership. Only one client does so. A removed server runs on, and can be added again.
type operator struct {
	servers  []string
	assert   func(ok bool, name string, details ...any)
	replaced map[string]string // by host: the address of the server that has replaced the first one

	owed   api.Answer // after the faults: what every member must apply
	since  time.Time  // when that was committed
	offers int        // of the leadership, after the faults
}

// change is an answered change of the membership.
type change struct {
	Verb, Server string
	Index        uint64
}

func (o *operator) address(host string) string {
	if address, ok := o.replaced[host]; ok {
		return address
	}
	return host + ":7000"
}

// member asks for any change of any server, also of the leader. The library refuses one that leaves no voter.
func (o *operator) member(ctx context.Context, op simclient.Op) (any, error) {
	r := api.Request{Verb: pick(op, "change", "add-voter", "add-voter", "add-voter", "add-nonvoter", "demote", "remove"), Server: o.address(op.Server)}
	if pick(op, "conditional", false, true, false, false) {
		if a, err := api.Call(ctx, op.Server, api.Request{Verb: "status"}); err == nil {
			r.After = latest(a).Index
		}
	}
	a, err := atLeader(ctx, pick(op, "ask", o.servers...), r)
	return change{r.Verb, r.Server, a.Index}, err
}

// replace removes a server, and starts one with an empty disk in its place. The library's documentation demands a
// new ID for it. It gets a new port, too, because the transport does not check which server it reaches.
func (o *operator) replace(ctx context.Context, op simclient.Op) (any, error) {
	// A join that is still under way would add the old server again.
	if a, err := api.Call(ctx, op.Server, api.Request{Verb: "status"}); err != nil || !wasMember(a.History, o.address(op.Server)) {
		return nil, simclient.NoEffect(errors.Join(err, errors.New("the server has not been a member")))
	}
	done := change{Verb: "remove", Server: o.address(op.Server)}
	a, err := atLeader(ctx, op.Server, api.Request{Verb: done.Verb, Server: done.Server})
	if done.Index = a.Index; err != nil {
		return nil, err
	}
	o.replaced[op.Server] = fmt.Sprintf("%s:%d", op.Server, 10000+op.Number)
	simclient.Replace(op.Server, "-address="+o.address(op.Server), "-first=wait")
	// If this fails, a later operation may add the server.
	_, _ = atLeader(ctx, op.Server, api.Request{Verb: pick(op, "as", "add-voter", "add-nonvoter"), Server: o.address(op.Server)})
	return done, nil
}

// patience is how long a member may take to catch up after the faults. The leader waits up to 10 seconds between two
// tries, and one try can take the timeout of the transport.
const patience = 25 * time.Second

// catchUp commits an entry, and waits until every member has applied it. It answers with all configurations.
func (o *operator) catchUp(ctx context.Context, op simclient.Op) (any, error) {
	if o.since.IsZero() {
		a, err := atLeader(ctx, op.Server, api.Request{Verb: "get", Way: "log"})
		if err != nil {
			return nil, err
		}
		o.owed, o.since = a, time.Now()
	}
	applied := map[string]uint64{}
	for _, host := range o.servers {
		a, _ := api.Call(ctx, host, api.Request{Verb: "status"}) // a server that does not answer has applied nothing
		if applied[host] = a.Index; a.Index >= o.owed.Index && len(a.History) > len(o.owed.History) {
			o.owed.History = a.History
		}
	}
	late := lagging(o.owed, applied)
	if late != nil && time.Since(o.since) < patience {
		return nil, simclient.NoEffect(late)
	}
	o.assert(late == nil, "every member catches up", late)
	return o.owed.History, nil
}

// tour offers the leadership to each voter, and commits an entry after each offer. So a server cannot hide behind
// the last leader that it is unable to lead. A transfer may fail.
func (o *operator) tour(ctx context.Context, op simclient.Op) (any, error) {
	for all := voters(latest(o.owed)); ; o.offers++ {
		if _, err := atLeader(ctx, op.Server, api.Request{Verb: "get", Way: "log"}); err != nil || o.offers >= len(all) {
			return nil, err
		}
		_, _ = atLeader(ctx, op.Server, api.Request{Verb: "transfer", Server: all[o.offers]})
	}
}

// lagging returns an error if a member has not applied what it owes.
func lagging(owed api.Answer, applied map[string]uint64) error {
	if len(owed.History) == 0 {
		return fmt.Errorf("no server has applied index %d", owed.Index)
	}
	for _, id := range slices.Sorted(maps.Keys(latest(owed).Members)) {
		if host := api.Host(id); applied[host] < owed.Index {
			return fmt.Errorf("%s has applied index %d, and not %d", host, applied[host], owed.Index)
		}
	}
	return nil
}

func latest(status api.Answer) (c api.Configuration) {
	if n := len(status.History); n > 0 {
		c = status.History[n-1]
	}
	return c
}

func wasMember(history []api.Configuration, id string) bool {
	return slices.ContainsFunc(history, func(c api.Configuration) bool { _, ok := c.Members[id]; return ok })
}

func voters(c api.Configuration) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(c.Members)), func(id string) bool { return c.Members[id] != raft.Voter })
}
