package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"raftsim/scenarios/hosted/examples/dragonboat/api"
	"raftsim/scenarios/hosted/simclient"
)

// operator changes the membership. Only one client does so, and it finishes each change before the next one. So it
// knows the members.
type operator struct {
	*caller
	assert  func(ok bool, name string, details ...any)
	members members
	pending *api.Request // a change without an answer
	since   time.Time    // the first answer after the faults
}

type members map[uint64]api.Member

func newOperator(c *caller) *operator {
	o := &operator{caller: c, assert: simclient.Assert, members: members{}}
	for i, host := range c.servers {
		o.members[uint64(i+1)] = api.Member{Host: host, Role: api.Voter}
	}
	return o
}

// member finishes the pending change, or begins one for the server of the operation.
func (o *operator) member(ctx context.Context, op simclient.Op) (any, error) {
	number, err := o.look(ctx, op.Server)
	if err != nil {
		return nil, err
	}
	if o.pending == nil {
		if o.pending = o.members.choose(op); o.pending == nil {
			return "no change", nil
		}
		// The new node starts at once. If it waited for an answer that gets lost, the group could lack its vote for good.
		if _, known := o.members[o.pending.Node]; !known {
			simclient.Replace(op.Server, fmt.Sprint("-id=", o.pending.Node), "-join="+string(o.pending.Member.Role))
		}
	}
	change := *o.pending
	return fmt.Sprint("node ", change.Node, " becomes ", change.Member), o.finish(ctx, simclient.Pick(op, "ask", o.servers...), number)
}

// look reads the membership, which the library promises to be linearizable. It returns the number of the configuration.
func (o *operator) look(ctx context.Context, host string) (uint64, error) {
	a, err := o.anywhere(ctx, host, api.Request{Command: api.Command{Verb: "members"}}, true)
	if err == nil {
		o.saw(a.Members)
	}
	return a.Number, err
}

func (o *operator) saw(got members) {
	if o.pending != nil && maps.Equal(got, o.members.after(o.pending)) {
		o.members, o.pending = got, nil
	}
	o.assert(maps.Equal(got, o.members), "an answered change of the membership is kept", "the members are", got, "and not", o.members)
}

// finish asks for the pending change. The library rejects a late copy of one that has happened.
func (o *operator) finish(ctx context.Context, host string, number uint64) error {
	o.pending.After = number
	_, err := o.anywhere(ctx, host, *o.pending, false)
	if err == nil {
		o.members, o.pending = o.members.after(o.pending), nil
	}
	return err
}

// choose returns a change for a server: it joins with a new ID, is promoted, or is removed. It returns nil for the last
// voter. With a witness, no voter is removed: only that voter and the witness may have the latest entries.
func (m members) choose(op simclient.Op) *api.Request {
	r := &api.Request{Command: api.Command{Verb: "change"}, Node: uint64(100 + op.Number)}
	var role api.Role
	count := map[api.Role]int{}
	for node, member := range m {
		if count[member.Role]++; member.Host == op.Server {
			r.Node, role = node, member.Role
		}
	}
	switch {
	case role == "":
		r.Member = api.Member{Host: op.Server, Role: simclient.Pick(op, "role", api.Voter, api.Observer, api.Witness)}
	case role == api.Observer && !op.OneIn("leave", 4):
		r.Member = api.Member{Host: op.Server, Role: api.Voter}
	case role == api.Voter && (count[api.Voter] == 1 || count[api.Witness] > 0 || op.OneIn("stay", 2)):
		return nil
	}
	return r
}

func (m members) after(change *api.Request) members {
	next := maps.Clone(m)
	if next[change.Node] = change.Member; change.Member.Role == "" {
		delete(next, change.Node)
	}
	return next
}

func (o *operator) restart(_ context.Context, op simclient.Op) (any, error) {
	simclient.Restart(op.Server)
	return nil, nil
}

// patience is how long a member may take to catch up, once the group answers after the faults.
const patience = 15 * time.Second

// catchUp finishes the pending change. Then each member with a state machine must answer a linearizable read.
func (o *operator) catchUp(ctx context.Context, op simclient.Op) (any, error) {
	number, err := o.look(ctx, op.Server)
	if err == nil && o.pending != nil {
		err = o.finish(ctx, op.Server, number)
	}
	if err != nil {
		return nil, err
	}
	if o.since.IsZero() {
		o.since = time.Now()
	}
	for _, node := range slices.Sorted(maps.Keys(o.members)) {
		if m := o.members[node]; m.Role != api.Witness && err == nil {
			if _, err = o.call(ctx, m.Host, api.Request{Command: api.Command{Verb: "get"}, Way: "sync"}); err != nil {
				err = errors.Join(fmt.Errorf("the %s %d at %s does not answer", m.Role, node, m.Host), err)
			}
		}
	}
	if err != nil && time.Since(o.since) < patience {
		return nil, simclient.NoEffect(err)
	}
	o.assert(err == nil, "every member catches up", err)
	return o.members, nil
}
