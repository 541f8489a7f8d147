package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"raftsim/scenarios/hosted/simclient"
)

// replacement follows etcd's procedure for a failed machine: remove its member, add a new one at the same address, and
// start that with an empty disk. Each step begins with the list of the members, so an unknown outcome does no harm.
type replacement struct {
	server    string
	old       uint64 // the ID to remove
	asked     bool   // a request to remove it may have taken effect
	asLearner bool
	started   uint64 // the ID with which the server was started anew
	through   string // the server to ask
	insists   bool   // on that server, because each member must be able to make each step
}

// changeMember begins to replace the server of the operation, or goes on with an earlier replacement.
func changeMember(o *operation) error {
	if o.replacing != nil {
		return o.goOnReplacing()
	}
	ctx, cancel := o.patience()
	defer cancel()
	through := o.members[o.after(o.Server)]
	m, err := entryOf(ctx, through, o.Server, true)
	if m == nil {
		return err
	}
	if len(o.servers) <= 2 || o.OneIn("update", 5) { // of two members, the other one may never learn of a removal
		_, err = through.MemberUpdate(ctx, &pb.MemberUpdateRequest{ID: m.ID, PeerURLs: m.PeerURLs})
		return err
	}
	o.replacing = &replacement{server: o.Server, old: m.ID, asLearner: o.OneIn("learner", 2), through: o.after(o.Server)}
	o.replacing.insists = o.Scale > 0 && o.OneIn("one member", 2)
	simclient.Retire(o.Server)
	return o.goOnReplacing()
}

// goOnReplacing makes steps until the replacement is done, or the operation has no time left.
func (o *operation) goOnReplacing() error {
	for o.replacing != nil {
		r := o.replacing
		if err := o.step(r); err != nil {
			if !r.insists {
				r.through = o.after(r.through)
			}
			if r.through == r.server {
				r.through = o.after(r.through)
			}
			if !sleep(o.ctx, 200*time.Millisecond) {
				return err
			}
		}
	}
	return nil
}

func (o *operation) step(r *replacement) error {
	ctx, cancel := context.WithTimeout(o.ctx, time.Second)
	defer cancel()
	through := o.members[r.through]
	m, err := entryOf(ctx, through, r.server, true)
	switch {
	case err != nil && r.asked:
	case err != nil:
		o.giveUpReplacing()
	case m == nil:
		_, err = through.MemberAdd(ctx, &pb.MemberAddRequest{PeerURLs: []string{peerURL(r.server)}, IsLearner: r.asLearner})
	case m.ID == r.old:
		if _, err = through.MemberRemove(ctx, &pb.MemberRemoveRequest{ID: m.ID}); hadNoEffect(err) && !r.asked {
			o.giveUpReplacing()
		}
		r.asked = true
	case m.ID != r.started:
		err = o.startAnew(ctx, r, m.ID)
	case m.IsLearner:
		_, err = through.MemberPromote(ctx, &pb.MemberPromoteRequest{ID: m.ID})
	case m.Name == "":
		err = errors.New("the new member has not joined yet")
	default:
		simclient.Milestone("a member was replaced")
		o.replacing = nil
	}
	return err
}

func (o *operation) giveUpReplacing() {
	simclient.Reinstate(o.replacing.server)
	o.replacing = nil
}

// startAnew starts the new member. It takes its ID from any other member, so all of these must know it.
func (o *operation) startAnew(ctx context.Context, r *replacement, id uint64) error {
	for _, server := range o.servers {
		if server == r.server {
			continue
		}
		if m, err := entryOf(ctx, o.members[server], r.server, false); m.GetID() != id {
			return cmp.Or(err, fmt.Errorf("%s does not know the new member yet", server))
		}
	}
	status, err := o.members[r.through].Status(ctx, &pb.StatusRequest{})
	if err != nil {
		return err
	}
	join := "--initial-cluster-state=existing"
	if strings.HasPrefix(status.Version, "3.5.") { // see cluster.toml
		join = "--config-file=/data/join.yml"
	}
	simclient.Replace(r.server, join)
	r.started = id
	return nil
}

func peerURL(server string) string { return "http://" + server + ":2380" }

// entryOf returns the member at the address of a server, or nil.
func entryOf(ctx context.Context, at *member, server string, linearizable bool) (*pb.Member, error) {
	list, err := at.MemberList(ctx, &pb.MemberListRequest{Linearizable: linearizable})
	for _, m := range list.GetMembers() {
		if slices.Contains(m.PeerURLs, peerURL(server)) {
			return m, nil
		}
	}
	return nil, err
}
