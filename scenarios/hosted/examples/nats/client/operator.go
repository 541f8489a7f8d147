package main

import (
	"crypto/sha256"
	"errors"

	"raftsim/scenarios/hosted/simclient"
)

// One client is the operator of the cluster. It replaces at most one server in a run.
var replacement struct {
	server   string
	removed  bool
	returned bool
}

// metaStepDown asks the leader of the metadata to hand over.
func metaStepDown(c *call) error {
	return c.ordered(change{Does: movesLeader}, c.request("META.LEADER.STEPDOWN", nil))
}

// ordered reports a request of the operator, and returns its error.
func (c *call) ordered(ch change, err error) error {
	ch.Done = err == nil
	c.Changes = append(c.Changes, ch)
	return err
}

// move moves a stream away from one of its servers, or cancels that.
func move(c *call) error {
	app, err := connect(c.Server, "app")
	if err != nil {
		return err
	}
	if err := list(&call{ctx: c.ctx, connection: app}); err != nil || len(others) == 0 {
		return err
	}
	s := oneOf(c.Op, "stream", others...)
	if c.OneIn("cancel", 4) {
		return c.ordered(change{Does: movesPeer, Stream: s.id}, c.request("ACCOUNT.STREAM.CANCEL_MOVE.APP."+s.name, nil))
	}
	from := oneOf(c.Op, "from", simclient.Servers()...)
	return c.ordered(change{Does: movesPeer, Stream: s.id, Server: from}, c.request("ACCOUNT.STREAM.MOVE.APP."+s.name, fields{"server": from}))
}

// removeServer removes a server from the cluster, or repeats that request.
func removeServer(c *call) error {
	r := &replacement
	if r.removed {
		return returnServer(c)
	}
	if r.server == "" {
		r.server = oneOf(c.Op, "server", simclient.Servers()...)
		simclient.Retire(r.server)
	}
	// Old servers confirm a removal before it is committed. So it counts only once they refuse it with "not a member".
	err := c.request("SERVER.REMOVE", fields{"peer_id": peerID(r.server)})
	if r.removed = codeOf(err) == codeNotMember; r.removed {
		return nil
	}
	return c.ordered(change{Does: removesServer, Server: r.server}, err)
}

// peerID returns the id that Raft derives from the name of a server. A leader that has started after the end of that
// server does not know its name.
func peerID(name string) string {
	const alphabet = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
	sum, id := sha256.Sum256([]byte(name)), ""
	for _, b := range sum[:8] {
		id += string(alphabet[int(b)%len(alphabet)])
	}
	return id
}

// returnServer starts the removed server with an empty disk. It gets a new name, because the others refuse the old one
// for five minutes.
func returnServer(c *call) error {
	r := &replacement
	if r.server == "" || r.returned {
		return nil
	}
	if !r.removed {
		if err := removeServer(c); err != nil {
			return err
		} else if !r.removed {
			return errors.New("the removal of the server is under way")
		}
	}
	simclient.Replace(r.server, "--name", r.server+"-new")
	r.returned = true
	return nil
}
