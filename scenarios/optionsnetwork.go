package scenarios

import (
	"slices"
	"strings"
	"time"

	"raftsim/internal/cores/world"
	"raftsim/network"
	"raftsim/sim"
)

// Network has the options of the links and of the faults of messages.
type Network struct {
	Delay        time.Duration `toml:"delay" doc:"delay of the fastest link in a calm network, above 0"`
	Spread       time.Duration `toml:"spread" doc:"upper bound of the extra delay of slower links"`
	RoundTrips   string        `toml:"round_trips" doc:"round trips between sites, or off; from each site to the later ones, like \"20ms 52ms; 68ms\"; server i is at site i, a client at that of its first server"`
	FIFO         bool          `toml:"fifo" doc:"links deliver packets in the order in which they were sent"`
	Hold         int           `toml:"hold" doc:"most packets that a cut link keeps until it works again, 0 to 65536; others are lost"`
	Lost         sim.Ratio     `toml:"lost" doc:"fraction of packets that are lost"`
	Doubled      sim.Ratio     `toml:"doubled" doc:"fraction of packets that arrive twice"`
	DoubledDelay time.Duration `toml:"doubled_delay" doc:"mean delay of the second copy of a packet; above 0 if doubled is set"`
	Late         sim.Ratio     `toml:"late" doc:"fraction of packets that arrive late"`
	LateShape    network.Shape `toml:"late_shape" doc:"distribution of the extra delay of late packets: fixed, uniform, exponential or heavy-tail"`
	LateMean     time.Duration `toml:"late_mean" doc:"mean extra delay of late packets; above 0 if late is set"`
	Corrupt      sim.Ratio     `toml:"corrupt" doc:"fraction of packets in which a bit changes; the receiver refuses them"`
	LostKinds    string        `toml:"lost_kinds" doc:"kinds of messages that lost is about, like \"vote, pre-vote\"; or all"`
	DoubledKinds string        `toml:"doubled_kinds" doc:"kinds of messages that doubled is about; or all"`
	LateKinds    string        `toml:"late_kinds" doc:"kinds of messages that late is about; or all"`
	Bandwidth    int64         `toml:"bandwidth" doc:"bytes per second of each link in each direction; 0: no limit"`
	Queue        int           `toml:"queue" doc:"most packets that wait for a busy link with queue_policy fifo, 0 to 65536; 0: no limit"`
	QueuePolicy  string        `toml:"queue_policy" doc:"what happens to packets that wait for a busy link: fifo (they keep their order; the newest is dropped if the queue is full), replace (a new message between servers replaces the last one that waits; but if both are appends of one term, the new one is dropped)"`
}

// packetsMax is the highest number of packets that a link can keep.
const packetsMax = 1 << 16

// validateNetwork checks the options of the links. validateTiming checks the delays.
func (o *Options) validateNetwork() error {
	n := &o.Network
	if err := checkAll([]limit{
		{"network.hold", int64(n.Hold), "packets", 0, packetsMax},
		{"network.queue", int64(n.Queue), "packets", 0, packetsMax},
	}); err != nil {
		return err
	}
	for _, option := range [...]struct {
		key, kinds string
	}{{"network.lost_kinds", n.LostKinds}, {"network.doubled_kinds", n.DoubledKinds}, {"network.late_kinds", n.LateKinds}} {
		kinds := kindsIn(option.kinds)
		for i, kind := range kinds {
			if !slices.Contains(o.messageKinds(), kind) {
				known := slices.DeleteFunc(o.messageKinds(), func(name string) bool { return name == "" })
				return bad(option.key, "unknown kind of message %q: must be among %s", kind, strings.Join(known, ", "))
			}
			if slices.Contains(kinds[:i], kind) {
				return bad(option.key, "%s appears twice", kind)
			}
		}
	}
	switch {
	case !slices.Contains(network.PolicyNames(), n.QueuePolicy):
		return bad("network.queue_policy", "unknown policy %q: one of %s", n.QueuePolicy, strings.Join(network.PolicyNames(), ", "))
	case n.DoubledDelay < 0 || n.LateMean < 0:
		return bad("network.late_mean", "delays must not be negative")
	case n.Late.Num > 0 && n.LateMean == 0:
		return bad("network.late_mean", "must be above 0 if late is set: set it too, like network.late_mean=20ms")
	case n.Doubled.Num > 0 && n.DoubledDelay == 0:
		return bad("network.doubled_delay", "must be above 0 if doubled is set")
	}
	return nil
}

// noSites means that all processes are at one site, and so does an empty text.
const noSites = "off"

// hasSites reports whether there are several sites.
func (n *Network) hasSites() bool { return n.RoundTrips != noSites && n.RoundTrips != "" }

// validateSites checks the round trips between sites. validateTiming compares them with the timeouts.
func (o *Options) validateSites() error {
	if !o.Network.hasSites() {
		return nil
	}
	if _, err := network.ParseSites(o.Network.RoundTrips); err != nil {
		return bad("network.round_trips", "%v", err)
	}
	if o.Cluster.Nodes+o.Cluster.Spares == 1 {
		return bad("network.round_trips", "has no effect on one server, because its clients are at the same site")
	}
	return nil
}

// sites returns the sites of valid options.
func (o *Options) sites() network.Sites {
	if !o.Network.hasSites() {
		return network.Sites{}
	}
	s, _ := network.ParseSites(o.Network.RoundTrips)
	s.Servers = o.Cluster.Nodes
	if o.Routing.Refresh == 0 { // clients know the spares too
		s.Servers += o.Cluster.Spares
	}
	return s
}

// longestTrip returns the longest round trip between two sites that have servers.
func (o *Options) longestTrip() time.Duration {
	s := o.sites()
	return s.Longest(o.Cluster.Nodes + o.Cluster.Spares)
}

// allKinds stands for every kind of message, and so does an empty list.
const allKinds = "all"

// kindsIn returns the words of a list like "vote, pre-vote", and none for all kinds.
func kindsIn(list string) []string {
	if list == allKinds {
		return nil
	}
	return strings.FieldsFunc(list, func(r rune) bool { return r == ',' || r == ' ' })
}

// messageKinds returns the names of the kinds of messages, by number.
func (o *Options) messageKinds() []string {
	if p, ok := o.paxos(); ok {
		return p.KindNames()
	}
	return world.MessageKinds()
}

// kindSet returns the set of the kinds in a list: bit i stands for kind i.
func (o *Options) kindSet(list string) (set uint64) {
	for _, kind := range kindsIn(list) {
		set |= 1 << slices.Index(o.messageKinds(), kind)
	}
	return set
}
