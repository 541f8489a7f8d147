package world

import (
	"time"

	"raftsim/raft/client"
	"raftsim/raft/front"
	"raftsim/sim"
)

// Strategy is the way in which requests reach the leader.
type Strategy uint8

const (
	StrategyDirect   Strategy = iota // clients ask servers and follow their hints
	StrategyProxy                    // clients ask servers, which forward
	StrategyFrontend                 // clients ask frontends, which find the leader
	// Clients ask load balancers, which learn the leader from its beacons.
	StrategyBalancer
	StrategyBalancerAny // clients ask load balancers, which ask any server
	StrategyAware       // clients ask all servers for the leader
	StrategyRegistry    // clients ask only a registry for the leader
	strategyEnd
)

// StrategyNames returns the names of all strategies, by number.
func StrategyNames() []string {
	return []string{"direct", "proxy", "frontend", "balancer", "balancer-any", "aware", "registry"}
}

// Fronts reports whether the strategy needs fronts.
func (s Strategy) Fronts() bool {
	return s == StrategyFrontend || s == StrategyBalancer || s == StrategyBalancerAny || s == StrategyRegistry
}

// balances reports whether the fronts are load balancers.
func (s Strategy) balances() bool { return s == StrategyBalancer || s == StrategyBalancerAny }

// mode returns the mode of the fronts for this strategy.
func (s Strategy) mode() front.Mode {
	switch s {
	case StrategyBalancer:
		return front.Balancer
	case StrategyBalancerAny:
		return front.Any
	case StrategyRegistry:
		return front.Registry
	}
	return front.Frontend
}

// Routing says how requests find the leader.
type Routing struct {
	Strategy Strategy
	Front    front.Config // without ID, Mode, Servers and Spread, which are set here
	Fronts   int          // number of fronts; 0 if the strategy has no fronts
	// Refresh is the interval at which clients ask again for the members. Clients and fronts then
	// know only the first members when the run begins. If Refresh is 0, they know all servers of
	// the run, including spares.
	Refresh time.Duration
}

// PurposeSpread is the purpose of the number from which load balancers derive the first server of each operation.
const PurposeSpread sim.Purpose = 99

// spreadMax bounds that number in random runs, so that its line is short.
const spreadMax = 9999

func spreadSpec() sim.Spec {
	return sim.Spec{
		Purpose: PurposeSpread, Name: "spread", Class: sim.ClassTiming, Value: sim.CountFormat{},
		Doc: "load balancers derive the first server of each operation from this number, and send each retry to the next one; calm is one rotation for all requests",
	}
}

// askSpread returns front.Config.Spread for the fronts of this run.
func (w *World) askSpread() uint64 {
	if !w.config.Routing.Strategy.balances() {
		return 0
	}
	return uint64(w.stage.Fates.Ask(sim.MakeKey(PurposeSpread, sim.Subject{}), 0, 0).N)
}

// Front i is process frontBase + i.
const frontBase sim.ProcID = 2048

const frontsMax = 30

func isFront(id sim.ProcID) bool { return id > frontBase && id <= frontBase+1023 }

// frontIDList returns the ids of the fronts.
func (w *World) frontIDList() []uint64 {
	ids := make([]uint64, w.config.Routing.Fronts)
	for i := range ids {
		ids[i] = uint64(frontBase) + uint64(i+1)
	}
	return ids
}

// beaconTargets returns the fronts that leaders send beacons to.
func (w *World) beaconTargets() []uint64 {
	if w.config.Routing.Strategy == StrategyBalancerAny {
		return nil
	}
	return w.frontIDList()
}

// knownServers returns the servers that a new client or front may ask. These are all servers of the
// run, or with Refresh the members in the operator's directory.
func (w *World) knownServers() []uint64 {
	if w.config.Routing.Refresh == 0 {
		return serverIDs(w.slots())
	}
	return w.directory()
}

// directory returns the members of the newest committed configuration. The operator of a real
// cluster publishes such a list.
func (w *World) directory() (ids []uint64) {
	for _, n := range w.nodes[:w.slots()] {
		if w.members.all.Has(n.Proc) {
			ids = append(ids, n.id)
		}
	}
	return ids
}

// updateBalancers gives the new directory to balancers that receive no beacons.
func (w *World) updateBalancers() {
	if c := &w.config.Routing; c.Refresh > 0 && c.Strategy == StrategyBalancerAny {
		for _, f := range w.fronts[:c.Fronts] {
			f.core.SetServers(w.directory())
			f.watch.MembersReplaced()
		}
	}
}

// setRoutes sets the processes that a client asks.
func (w *World) setRoutes(cfg *client.Config) {
	cfg.Servers, cfg.Refresh = w.knownServers(), w.config.Routing.Refresh
	switch w.config.Routing.Strategy {
	case StrategyFrontend, StrategyBalancer, StrategyBalancerAny:
		cfg.Servers, cfg.Refresh = w.frontIDList(), 0
	case StrategyAware:
		cfg.Locate = client.LocateServers
	case StrategyRegistry:
		cfg.Locate, cfg.Registries = client.LocateRegistry, w.frontIDList()
	}
}
