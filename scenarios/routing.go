package scenarios

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/faults"
	"raftsim/internal/cores/world"
	"raftsim/raft/front"
	"raftsim/sim"
)

// Routing has the options for the ways of requests to the leader.
type Routing struct {
	Strategy     string        `toml:"strategy" doc:"how requests reach the leader: direct (clients ask servers), proxy (servers forward), frontend, balancer (it knows the leader), balancer-any (it does not), aware (clients ask all servers for the leader), registry (clients ask a registry); proxy and balancer-any require cluster.forward"`
	Fronts       int           `toml:"fronts" doc:"frontends, balancers or registries, 0 to 30; ignored with the strategies direct, proxy and aware"`
	Queue        int           `toml:"queue" doc:"most requests that a front keeps before it refuses others as busy, 1 to 65536"`
	Refresh      time.Duration `toml:"refresh" doc:"time after which clients ask again for the list of members, at most 1h; 0s: clients and fronts know all servers from the start"`
	MaxRedirects int           `toml:"max_redirects" doc:"most servers that a frontend tries after refusals, before the request waits for a new leader; 0: the number of servers"`
}

const frontsMax = 30

// strategy returns the number of the strategy, whose name must be valid.
func (r *Routing) strategy() world.Strategy {
	return world.Strategy(max(slices.Index(world.StrategyNames(), r.Strategy), 0))
}

// fronts returns the number of fronts in the run.
func (r *Routing) fronts() int {
	if r.strategy().Fronts() {
		return r.Fronts
	}
	return 0
}

// validateRouting checks the options for the ways of requests.
func (o *Options) validateRouting() error {
	r, c := &o.Routing, &o.Cluster
	bad := func(key, format string, args ...any) error { return &OptionError{key, fmt.Sprintf(format, args...)} }
	switch {
	case !slices.Contains(world.StrategyNames(), r.Strategy):
		return bad("routing.strategy", "unknown strategy %q: one of %s", r.Strategy, strings.Join(world.StrategyNames(), ", "))
	case r.strategy() == world.StrategyProxy && !c.Forward:
		return bad("routing.strategy", "proxy requires cluster.forward, which is off: the servers have to forward requests")
	case r.strategy() == world.StrategyBalancerAny && !c.Forward:
		return bad("routing.strategy", "balancer-any requires cluster.forward, which is off: requests would reach the leader only by chance")
	case r.strategy().Fronts() && r.Fronts == 0:
		return bad("routing.fronts", "0 fronts: strategy %s needs 1 to %d", r.Strategy, frontsMax)
	case r.Fronts < 0 || r.Fronts > frontsMax:
		return bad("routing.fronts", "%d fronts: must be 0 to %d", r.Fronts, frontsMax)
	case r.Queue < 1 || r.Queue > 1<<16:
		return bad("routing.queue", "%d requests: must be 1 to 65536", r.Queue)
	case r.Refresh < 0 || r.Refresh > time.Hour:
		return bad("routing.refresh", "%v: must be 0 to 1h", r.Refresh)
	case r.MaxRedirects < 0:
		return bad("routing.max_redirects", "%d: must be at least 0", r.MaxRedirects)
	case c.Reforward < 0 || c.Reforward > 1<<20:
		return bad("cluster.reforward", "%d requests: must be 0 to %d", c.Reforward, 1<<20)
	case c.HoldBack < 0 || c.HoldBack > 1<<20:
		return bad("cluster.hold_back", "%d requests: must be 0 to %d", c.HoldBack, 1<<20)
	case c.Reforward > 0 && !c.Forward:
		return bad("cluster.reforward", "requires cluster.forward, which is off: a server that redirects does not keep requests")
	case o.Faults.Outage.Count > 0 && r.fronts() == 0:
		return bad("faults.outage", "strategy %s has no fronts that could fail", r.Strategy)
	}
	return nil
}

// routing translates the options into the configuration of the world.
func (o *Options) routing() world.Routing {
	return world.Routing{
		Strategy: o.Routing.strategy(), Fronts: o.Routing.fronts(), Refresh: o.Routing.Refresh,
		Front: front.Config{KeepAlive: o.Cluster.KeepAlive, Patience: o.Workload.AttemptTimeout, Queue: o.Routing.Queue, MaxRedirects: o.Routing.MaxRedirects},
	}
}

// drawRouting draws the strategy, with a weight for each, and its options.
func (k knobs) drawRouting(o *Options, weights ...uint64) {
	c, r, w := &o.Cluster, &o.Routing, &o.Workload
	r.Strategy = pick(k, "routing.strategy", world.StrategyNames(), weights...)
	r.Fronts = int(k.between("routing.fronts", 1, 3))
	// Chance decides which requests a full queue refuses. The queue must have room for half of the
	// clients' concurrent requests. Otherwise a client may be refused for the whole liveness phase.
	r.Queue = pick(k, "routing.queue", []int{max(2, (w.Clients*w.Window+1)/2), 64}, 1, 1)
	if s := r.strategy(); s == world.StrategyProxy || s == world.StrategyBalancerAny {
		c.Forward = true
	}
	if c.Forward && k.chance("cluster.reforward", 1, 2) {
		c.Reforward = int(k.between("cluster.reforward.bound", 1, 16))
	}
	w.Ways = k.chance("workload.ways", 1, 4) || w.Window > 1 && k.chance("workload.ways at once", 1, 2)
	k.drawRefresh(o)
}

// drawRefresh makes clients and fronts learn the list of members from the servers, in half of the
// runs.
func (k knobs) drawRefresh(o *Options) {
	if t := o.Cluster.ElectionTimeout; k.chance("routing.learn", 1, 2) {
		o.Routing.Refresh = k.duration("routing.refresh", t, 10*t)
	}
}

// drawOutages makes fronts fail in half of the runs that have faults and fronts.
func (k knobs) drawOutages(o *Options) {
	if o.Routing.fronts() > 0 && k.chance("faults.outages", 1, 2) {
		o.Faults.Outage = faults.Slots{Count: 2, Chance: sim.Ratio{Num: 1, Den: uint64(k.between("faults.outage", 1, 4))}}
	}
}

// makeRouting makes a case in which leaders change often. It draws frontends twice as often as the
// other strategies, because they do more.
func makeRouting(seed uint64) *Case {
	c := makeSwarmWith(usual(), seed, faults.ProfileMixed, []uint64{1, 1, 2, 1, 1, 1, 1})
	o := &c.Options
	// Other scenarios test routes to removed members. With one member left of six, a client that
	// asks all in turn might not finish its last reads in time.
	o.Cluster.Spares, o.Faults.Members, o.Faults.AimMembers = 0, faults.Slots{}, faults.Slots{}
	if o.Faults.Timeout > 0 && o.Faults.Window > 0 && o.Faults.CutMax > 0 {
		// Cut off leaders again and again, so that knowledge of the leader is soon outdated.
		o.Faults.AimIsolate = faults.Slots{Count: max(3, o.Faults.AimIsolate.Count), Chance: sim.Ratio{Num: 1, Den: 1}}
	}
	return c
}
