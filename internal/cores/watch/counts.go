package watch

import (
	"raftsim/internal/run/counters"
	"raftsim/raft/client"
	"raftsim/raft/front"
	"raftsim/raft/server"
)

// addFrontCounts adds the counters of a front between two outages.
func addFrontCounts(c *counters.RoutingCounts, n *front.Counters) {
	c.FrontRedirects += n.Redirects
	c.FrontResent += n.Resent
	c.FrontHeld += n.Held
	c.FrontExpired += n.Expired
	c.FrontDisplaced += n.Displaced
	c.Strays += n.Strays
	c.LeadersGone += n.Gone
	c.QueueRefused += n.Refused
	c.FrontLists += n.Learnt
}

// addClientCounts adds the counters of a client. registry says that the client asks a registry for the
// leader.
func addClientCounts(c *counters.RoutingCounts, n *client.Counters, directoryReads uint64, strategy uint8, registry bool) {
	c.Requests[strategy] += n.Attempts
	c.Bounced += n.Bounced
	c.Lookups += n.Lookups
	c.LookupTimeouts += n.LookupTimeouts
	c.Misled += n.Misled
	c.Rereads += n.Rereads
	c.ListsLearnt += n.Learnt
	c.ServersMet += n.Met
	c.DirectoryReads += directoryReads
	if registry {
		c.RegistryStale += n.Misled
	}
}

// addServerCounts adds what a server has counted in its life.
func addServerCounts(c *counters.Counts, n server.Counters) {
	c.HeldBack += n.HeldBack
	c.SnapshotsPostponed += n.SnapshotsPostponed
}
