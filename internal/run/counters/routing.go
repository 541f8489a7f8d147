package counters

// strategies is the number of ways in which requests reach the leader (world.Strategy).
const strategies = 7

// RoutingCounts counts the ways that requests took.
type RoutingCounts struct {
	Requests [strategies]uint64 // attempts of clients, by world.Strategy

	// By servers that do not lead: replies to a client, and replies to a forwarded request.
	FollowerRedirects, ForwardRedirects uint64
	Bounced                             uint64 // hints that clients did not follow
	// Requests that followers kept for a leader; and forwarded again.
	Held, Reforwarded uint64
	// By clients that ask for the leader before they send a request.
	Lookups, LookupTimeouts, Misled uint64
	RegistryStale                   uint64 // of Misled, those misled by a registry
	RegistryDown                    uint64 // questions to a registry during its outage
	FrontDown                       uint64 // other messages to a front during its outage
	Beacons                         uint64
	// Redirects that a frontend followed; requests that it sent again to another leader.
	FrontRedirects, FrontResent     uint64
	FrontHeld, FrontExpired, Strays uint64
	// Requests dropped to make room for an earlier one of the same session.
	FrontDisplaced uint64
	// Times that a front stopped relying on a silent leader.
	LeadersGone  uint64
	QueueRefused uint64

	// By clients: questions for the members, new lists of members, hints to servers on no list.
	Rereads, ListsLearnt, ServersMet uint64
	DirectoryReads                   uint64 // by clients whose servers no longer answered
	FrontLists                       uint64 // new lists of members that fronts received
}

// numbers returns the counts with names that do not change.
func (c *RoutingCounts) numbers() []Number {
	return []Number{
		{"routing", "requests_direct", &c.Requests[0], "attempts of clients that ask servers, which redirect them to the leader"},
		{"routing", "requests_proxy", &c.Requests[1], "attempts of clients that ask servers, which forward to the leader"},
		{"routing", "requests_frontend", &c.Requests[2], "attempts of clients that ask frontends"},
		{"routing", "requests_balancer", &c.Requests[3], "attempts of clients that ask load balancers which know the leader"},
		{"routing", "requests_balancer_any", &c.Requests[4], "attempts of clients that ask load balancers which pick any server"},
		{"routing", "requests_aware", &c.Requests[5], "attempts of clients that first ask all servers for the leader"},
		{"routing", "requests_registry", &c.Requests[6], "attempts of clients that first ask a registry for the leader"},
		{"routing", "follower_redirects", &c.FollowerRedirects, "a server that does not lead redirected a client to another server"},
		{"routing", "forward_redirects", &c.ForwardRedirects, "a server that does not lead refused a request that another server had forwarded"},
		{"routing", "hints_bounced", &c.Bounced, "a client ignored a redirect: too many in a row, or to a server that it had already tried"},
		{"routing", "held_requests", &c.Held, "a follower kept a request because it knew of no leader"},
		{"routing", "reforwarded", &c.Reforwarded, "a follower forwarded a request that it had kept or already forwarded"},
		{"routing", "lookups", &c.Lookups, "a client asked for the leader"},
		{"routing", "lookup_timeouts", &c.LookupTimeouts, "a client asked for the leader, and got no response with a leader in time"},
		{"routing", "misled", &c.Misled, "a lookup named a server as the leader, and this server refused the client"},
		{"routing", "registry_stale", &c.RegistryStale, "of these, lookups at a registry"},
		{"routing", "registry_down", &c.RegistryDown, "lookups at a registry during its outage"},
		{"routing", "front_down", &c.FrontDown, "other messages to a front during its outage"},
		{"routing", "beacons", &c.Beacons, "messages in which leaders announce themselves to fronts"},
		{"routing", "front_redirects", &c.FrontRedirects, "a frontend followed a redirect to another server"},
		{"routing", "front_resent", &c.FrontResent, "a frontend sent a request again after the leader changed"},
		{"routing", "front_held", &c.FrontHeld, "a request waited in a front for a leader"},
		{"routing", "front_expired", &c.FrontExpired, "a front gave up a request"},
		{"routing", "front_displaced", &c.FrontDisplaced, "a front dropped a request to make room for an earlier one of the same session"},
		{"routing", "front_strays", &c.Strays, "replies that a front received for requests that it does not keep"},
		{"routing", "front_leaders_gone", &c.LeadersGone, "a front stopped relying on a silent leader"},
		{"routing", "front_queue_refused", &c.QueueRefused, "a front refused a request because its queue was full"},
		{"routing", "member_rereads", &c.Rereads, "a client asked for the list of members"},
		{"routing", "member_lists", &c.ListsLearnt, "a client received a new list of members"},
		{"routing", "members_met", &c.ServersMet, "a client was redirected to a server that was not on its list"},
		{"routing", "member_directory", &c.DirectoryReads, "a client read the operator's directory, because its servers no longer answered"},
		{"routing", "front_member_lists", &c.FrontLists, "a front received a new list of members"},
	}
}
