package main

import (
	"errors"
	"slices"

	"github.com/nats-io/nats.go/jetstream"

	"raftsim/scenarios/hosted/simclient"
)

// stepDown asks the leader of a stream or of a consumer to hand over.
func stepDown(c *call) error {
	s, _, err := c.pickOwn(anyKind)
	if err != nil {
		return err
	}
	ch, subject := change{Does: movesLeader}, "STREAM.LEADER.STEPDOWN."+s.name
	if consumers := s.usableConsumers(); len(consumers) > 0 && c.OneIn("of-consumer", 2) {
		ch.Consumer = oneOf(c.Op, "consumer", consumers...).config.Durable
		subject = "CONSUMER.LEADER.STEPDOWN." + s.name + "." + ch.Consumer
	}
	return c.changed(s, ch, c.request(subject, nil))
}

// removePeer takes a stream from one of its servers, and lets the cluster choose another one. It removes one
// of at least three replicas, and only when the last change of the peers is complete. Otherwise it could remove
// the only copy of a message. Since 2.15, a peer can also be evacuated, which is always safe.
func removePeer(c *call) error {
	s, handle, err := c.pickOwn(anyKind)
	if err != nil {
		return err
	}
	info := handle.CachedInfo()
	s.regroups.observe(info)
	peers := peersOf(info)
	if len(peers) == 0 {
		return errNoLeader
	} else if c.since(15) && len(peers) == len(simclient.Servers()) {
		return errors.New("no server is free to take the place of a peer")
	}
	ch, verb := change{Does: removesPeer, Server: oneOf(c.Op, "peer", peers...)}, "REMOVE"
	if c.since(15) && c.OneIn("evacuate", 2) {
		ch.Does, verb = movesPeer, "EVACUATE"
	} else if len(peers) < 3 || s.regroups != regrouped {
		return errors.New("the stream cannot spare a peer now")
	}
	return s.regroups.begin(c.changed(s, ch, c.request("STREAM.PEER."+verb+"."+s.name, fields{"peer": ch.Server})))
}

var errNoLeader = errors.New("the stream has no leader")

// peersOf returns the names of the servers of a stream, with the leader first.
func peersOf(info *jetstream.StreamInfo) []string {
	if info.Cluster == nil || info.Cluster.Leader == "" {
		return nil
	}
	names := []string{info.Cluster.Leader}
	for _, p := range info.Cluster.Replicas {
		names = append(names, p.Name)
	}
	return names
}

// healthy reports whether a stream has a leader that takes all its peers for current.
func healthy(info *jetstream.StreamInfo) bool {
	return peersOf(info) != nil && !slices.ContainsFunc(info.Cluster.Replicas, func(p *jetstream.PeerInfo) bool { return !p.Current })
}

// regrouping says how far the last change of the peers of a stream is.
type regrouping int

const (
	regrouped regrouping = iota
	underWay
	unanswered // the request may still arrive
)

// begin takes the result of a request that changes the peers, and returns it.
func (r *regrouping) begin(err error) error {
	if *r = max(*r, underWay); err != nil && codeOf(err) == 0 {
		*r = unanswered
	}
	return err
}

func (r *regrouping) observe(info *jetstream.StreamInfo) {
	if *r == underWay && healthy(info) && len(peersOf(info)) == info.Config.Replicas {
		*r = regrouped
	}
}
