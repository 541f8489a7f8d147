package main

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"raftsim/scenarios/hosted/examples/etcd/history"
	"raftsim/scenarios/hosted/simclient"
)

// This file has the operations that compare the members.

// inspect returns the keys that a member has at its revision. It adds those at the last revisions of the members that
// are behind, which would otherwise not be compared. No request goes through the log.
func (c *client) inspect(ctx context.Context, op simclient.Op) (any, error) {
	newest, err := c.stateAt(ctx, op.Server, 0)
	if err != nil {
		return nil, err
	}
	c.inspected[op.Server] = newest.Position
	op.Involves(kindRevision, int64(newest.Position))
	all := []simclient.State{newest}
	for _, revision := range slices.Compact(slices.Sorted(maps.Values(c.inspected))) {
		if revision >= newest.Position {
			break
		}
		if older, err := c.stateAt(ctx, op.Server, int64(revision)); err == nil { // it may be compacted
			all = append(all, older)
		}
	}
	return all, nil
}

// stateAt reads all keys of a member at a revision, or with 0 at its newest one.
func (c *client) stateAt(ctx context.Context, server string, revision int64) (simclient.State, error) {
	m, err := c.members[server].Range(ctx, rangeRequest(&history.Range{Span: history.Everything(), Revision: revision, Serializable: true}))
	if err != nil {
		return simclient.State{}, err
	}
	var keys []string
	for _, kv := range m.Kvs {
		text := fmt.Sprintf("%s=%s (revision %d, version %d", kv.Key, short(kv.Value), kv.ModRevision, kv.Version)
		if kv.Lease != 0 {
			text += fmt.Sprint(", lease ", kv.Lease)
		}
		keys = append(keys, text+")")
	}
	return simclient.State{Position: uint64(cmp.Or(revision, m.Header.Revision)), Digest: strings.Join(keys, " ")}, nil
}

// hash asks all members for the hash and the keys of one revision. A member that does not answer is left out.
func hash(o *operation) error {
	if _, err := o.ask(history.Request{Range: &history.Range{Span: history.Everything()}}); err != nil {
		return err
	}
	revision := draft{o: o}.revision("revision")
	ctx, cancel := context.WithTimeout(o.ctx, 200*time.Millisecond)
	defer cancel()
	o.ctx = ctx
	var all sync.WaitGroup
	for _, server := range o.servers {
		all.Go(func() {
			if m, err := o.members[server].HashKV(ctx, &pb.HashKVRequest{Revision: revision}); err == nil {
				o.Lock()
				o.report.Hashes = append(o.report.Hashes, history.Hash{Server: server, Revision: revision, Compacted: m.CompactRevision, Sum: m.Hash})
				o.Unlock()
			}
			_, _ = o.call(history.Call{Server: server, Request: history.Request{Range: &history.Range{Span: history.Everything(), Serializable: true}}})
		})
	}
	all.Wait()
	o.Involves(kindRevision, revision)
	return nil
}

// compare compares the keys of the members. After the faults it first waits for the watches that are behind, and lets
// them say how far they are. The first client then also compares all else that the members have.
func compare(o *operation) error {
	if !o.Final {
		return hash(o)
	}
	o.Lock()
	for _, s := range o.streams {
		s.restsUntil = time.Time{}
	}
	o.Unlock()
	sleep(o.ctx, 200*time.Millisecond)
	_ = progress(o)
	if sleep(o.ctx, 20*time.Millisecond); o.Client != "c1" {
		return nil
	}
	if err := o.compareLists(); err != nil {
		return err
	}
	return hash(o)
}

// compareLists reads the lists of the first member, of the others, and of the first one again. It reports each kind of
// list that has not changed meanwhile. Most requests go through the log, so it asks the others at once: one after the
// other, five members with slow links need more time than an operation has.
func (o *operation) compareLists() error {
	first, err := o.lists(o.servers[0])
	if err != nil {
		return err
	}
	all, errs := make([][]history.List, len(o.servers)), make([]error, len(o.servers))
	all[0] = first
	var others sync.WaitGroup
	for i := 1; i < len(o.servers); i++ {
		others.Go(func() { all[i], errs[i] = o.lists(o.servers[i]) })
	}
	others.Wait()
	if err := cmp.Or(errs...); err != nil {
		return err
	}
	again, err := o.lists(o.servers[0])
	if err != nil {
		return err
	}
	for kind := range first {
		mayFlap := first[kind].What == "alarms" && o.Quota > 0 // the final writes can raise an alarm, and end it
		if !mayFlap && slices.Equal(first[kind].Items, again[kind].Items) {
			for _, lists := range all {
				o.report.Lists = append(o.report.Lists, lists[kind])
			}
		}
	}
	return nil
}

// lists returns the lists of a member. The first request is linearizable, so the member is up to date for the others.
func (o *operation) lists(server string) ([]history.List, error) {
	ctx, at := o.ctx, o.members[server]
	var members, leases, alarms, accounts []string
	memberList, err1 := at.MemberList(ctx, &pb.MemberListRequest{Linearizable: true})
	for _, m := range memberList.GetMembers() {
		members = append(members, fmt.Sprintf("%x at %v, learner: %v", m.ID, m.PeerURLs, m.IsLearner))
	}
	leaseList, err2 := at.LeaseLeases(ctx, &pb.LeaseLeasesRequest{})
	for _, l := range leaseList.GetLeases() {
		leases = append(leases, fmt.Sprint(l.ID))
	}
	alarmList, err3 := at.Alarm(ctx, &pb.AlarmRequest{Action: pb.AlarmRequest_GET})
	for _, a := range alarmList.GetAlarms() {
		alarms = append(alarms, fmt.Sprintf("%v of %x", a.Alarm, a.MemberID))
	}
	accounts, err4 := accountsAt(ctx, at)
	list := func(what string, items []string) history.List {
		return history.List{Server: server, What: what, Items: slices.Sorted(slices.Values(items))}
	}
	return []history.List{list("members", members), list("leases", leases), list("alarms", alarms), list("users-and-roles", accounts)}, cmp.Or(err1, err2, err3, err4)
}

// accountsAt returns the users with their roles, and the roles with their permissions.
func accountsAt(ctx context.Context, at *member) ([]string, error) {
	status, err := at.AuthStatus(ctx, &pb.AuthStatusRequest{})
	all := []string{fmt.Sprintf("enabled: %v, revision %d", status.GetEnabled(), status.GetAuthRevision())}
	if err != nil || status.AuthRevision <= 1 {
		return all, err
	}
	userList, err1 := at.UserList(ctx, &pb.AuthUserListRequest{})
	for _, name := range userList.GetUsers() {
		user, err := at.UserGet(ctx, &pb.AuthUserGetRequest{Name: name})
		all, err1 = append(all, fmt.Sprint("user ", name, user.GetRoles())), cmp.Or(err1, err)
	}
	roleList, err2 := at.RoleList(ctx, &pb.AuthRoleListRequest{})
	for _, name := range roleList.GetRoles() {
		role, err := at.RoleGet(ctx, &pb.AuthRoleGetRequest{Role: name})
		all, err2 = append(all, "role "+name), cmp.Or(err2, err)
		for _, p := range role.GetPerm() {
			all = append(all, fmt.Sprintf("role %s: %v %s", name, p.PermType, p.Key))
		}
	}
	return all, cmp.Or(err1, err2)
}
