package cluster

import (
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/check/reported"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/counters"
	"raftsim/internal/run/stage"
	"raftsim/internal/run/variables"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/exits"
	"raftsim/internal/servers/experiments"
	"raftsim/internal/servers/firstdisk"
	"raftsim/internal/servers/leaders"
	"raftsim/internal/servers/nemesis"
	"raftsim/internal/servers/programs"
	"raftsim/internal/servers/scope"
	"raftsim/internal/servers/workload"
	"raftsim/internal/servers/workplan"
	"raftsim/network"
	"raftsim/scenarios"
	"raftsim/sim"
)

// System is a cluster with its programs. It implements scenarios.Protocol.
type System struct {
	*programs.Set

	patience    time.Duration // see native.Config; only tests set it
	mask        *variables.Mask
	firstDisks  firstdisk.Kept
	experiments experiments.Cache
	hangs       sync.Map // the names of the hangs after SIGTERM that whole trials have shown
}

// NewSystem returns the system that runs some programs. It needs them compiled only for its runs.
func NewSystem(p *programs.Set) *System {
	s := &System{Set: p, mask: variables.NewMask(p.Masked())}
	for _, r := range p.File.Roles { // these texts must match lines that are masked
		for _, parts := range [][]string{r.MayExit.Parts, r.MayRecover.Parts} {
			for i, part := range parts {
				parts[i] = s.mask.Text(part)
			}
		}
	}
	return s
}

// PreferProgramsOf makes Compile build the programs for the text of a seed file, and not those for new cases.
// The command reports the mistakes of the file later.
func (s *System) PreferProgramsOf(text string) {
	cat, err := scenarios.NewCatalogue(s.Scenarios()...)
	if err != nil {
		return
	}
	if file, err := cat.ParseSeedFile("", []byte(text)); err == nil {
		s.Prefer(file.Case.Options.Run.OuterGodebug)
	}
}

// Permits reports whether the file and its flags let seeds draw a fault.
func (s *System) Permits(p sim.Purpose) bool {
	switch p {
	case network.PurposeLost, network.PurposeDoubled, network.PurposeLate:
		return slices.Contains(s.File.Survives, "messages")
	case nemesis.PurposeUpgrade:
		return nemesis.Permits(s.File, p) && s.File.Upgrades()
	}
	return nemesis.Permits(s.File, p)
}

// Tested implements evidence.System.
func (s *System) Tested(identity string) *evidence.Tested { return scope.Of(s.Set, identity) }

// Scenarios returns the scenarios of the system.
func (s *System) Scenarios() []scenarios.Scenario {
	return []scenarios.Scenario{
		{Name: "calm", Doc: "no faults: delays, operations, settings and the turns of goroutines vary", Make: s.makeCalm, Protocol: s},
		{Name: "mixed", Doc: "the faults that cluster.toml says the system survives; each run has its own selection and rates", Make: s.makeMixed, Protocol: s},
	}
}

// Steers reports whether the runs of a scenario have faults that the option run.steer_past can take away.
func (*System) Steers(scenario string) bool { return scenario != "calm" }

func (s *System) makeCalm(seed uint64) *scenarios.Case { return nemesis.CalmCase(s.File, seed) }

func (s *System) makeMixed(seed uint64) *scenarios.Case {
	c := nemesis.MixedCase(s.File, seed)
	if s.LacksHooks() { // the run is the same, but the line would mislead
		c.Overrides = slices.DeleteFunc(c.Overrides, nemesis.IsFrequentLine)
	}
	if !slices.ContainsFunc(s.File.Servers, s.HasOlderUpgrade) {
		c.Overrides = slices.DeleteFunc(c.Overrides, nemesis.IsOlderFirstLine)
	}
	return c
}

// Name implements scenarios.Protocol.
func (*System) Name() string { return "native" }

// Take implements scenarios.Protocol. It names each option that runs use, so they refuse a new option of another system.
func (*System) Take(o *scenarios.Options) {
	w, n, d, f, r := &o.Workload, &o.Network, &o.Disk, &o.Faults, &o.Run
	zero(&o.Cluster.Nodes, &w.Clients, &w.Keys, &n.Hold, &n.Queue, &d.SectorSize, &r.LivenessTimeouts, &r.Revision, &r.Behaviour)
	zero(&w.Application, &n.RoundTrips)
	zero(&n.FIFO, &d.LyingSync, &r.EarlyEnd, &r.FixedClock, &r.OuterGodebug)
	zero(&n.Bandwidth, &d.FullBytes, &f.ClockDrift, &f.RateMax)
	zero(&n.LateShape)
	zero(&r.SteerPast)
	zero(&f.Damageable)
	zero(&n.Lost, &n.Doubled, &n.Late, &d.Torn, &d.Slow, &d.Fails, &d.Full, &f.Crash, &f.Power, &f.OnDeadline, &f.Meet)
	zero(&w.Pause, &w.AttemptTimeout, &w.OperationTimeout, &n.Delay, &n.Spread, &n.DoubledDelay, &n.LateMean, &r.Window)
	zero(&d.SyncLatency, &d.SlowMin, &d.SlowMax, &d.SyncPerByte, &d.FullMin, &d.FullMax)
	zero(&f.Timeout, &f.Window, &f.MeetAt, &f.CutMin, &f.CutMax, &f.DownMin, &f.DownMax)
	zero(&f.PauseMin, &f.PauseMax, &f.StallMin, &f.StallMax, &f.StepMin, &f.StepMax)
	zero(&f.Isolate, &f.AimIsolate, &f.Split, &f.Cut, &f.Partition, &f.Hold, &f.ClockStep, &f.ClockRate, &f.Suspend, &f.Pause, &f.AimPause)
	zero(&f.CrashAt, &f.AimCrash, &f.CrashLoop, &f.PowerAt, &f.AimPower, &f.Blackout, &f.Stall, &f.AimStall, &f.Damage, &f.ReadErrors)
	r.MaxSteps, r.MaxInstantSteps, r.SearchSteps, r.Runtime = 0, 0, 0, 0
}

func zero[T any](options ...*T) {
	for _, option := range options {
		*option = *new(T)
	}
}

// NewVocabulary implements scenarios.Protocol.
func (s *System) NewVocabulary(extra ...sim.Spec) (*sim.Vocabulary, error) {
	return sim.NewVocabulary(stage.ProcNames(), append(nemesis.SpecsOf(s.File), extra...)...)
}

// CheckDisturbance implements scenarios.Protocol.
func (s *System) CheckDisturbance(v *sim.Vocabulary, d sim.Disturbance, o *scenarios.Options) error {
	return nemesis.CheckLine(s.File, v, d, o)
}

// Counters implements scenarios.Protocol.
func (s *System) Counters() []counters.OwnCount {
	return append(new(counts).own(), workload.Counters(s.File.Plan)...)
}

// NewWorld implements scenarios.Protocol.
func (s *System) NewWorld() scenarios.World {
	return stoppedWorld{&world{system: s, file: s.File, built: s.Set, model: s.File.Disk, worker: native.NewWorker()}}
}

// findingsOfARule is high, because all panics of a server break one rule, and all promises of a client's judge another.
const findingsOfARule = 32

// Describe implements scenarios.Describer.
func (s *System) Describe() scenarios.Description {
	d := scenarios.Description{
		Chaotic: true, Simpler: nemesis.SimplerFaults, EndsEarly: true, ListsOperations: true,
		Build: s.Build(), Prepare: s.Prepare, Lacks: s.Lacks, Futile: s.futile, Drawn: s.drawn, Flags: s.Remembered(),
		FindingsOfARule: findingsOfARule, Rules: ownRules(), Options: ownOptions(s.File), Epochs: epochs,
		Traits: scenarios.Traits{NeedsMostFaults: true, ReadsEnvironment: len(s.Variables()) > 0},
	}
	if anyReportsStates(s.Set) {
		d.Rules = reported.WithRules(d.Rules)
	}
	if s.DefersUpgrades() {
		d.PrepareRun = s.PrepareRun
	}
	return d
}

func ownRules() []checker.Rule {
	return []checker.Rule{
		{Property: checker.Crash, Name: "program-ended", Doc: "A server does not end by itself; it ended, and no kill or power loss ended it."},
		{Property: checker.Crash, Name: "program-panicked", Doc: "A server does not panic; its log has a panic that it recovered, as net/http does."},
		{Property: checker.Crash, Name: exits.RuleRace, Doc: "With --race, no two goroutines of a server use a variable without an order, unless both only read; two did."},
		{Property: checker.Crash, Name: "client-ended", Doc: "A client program does not end; it ended or panicked."},
		{Property: checker.Crash, Name: "program-busy", Doc: "A program waits from time to time; it calculated without a pause."},
		{Property: checker.Crash, Name: "program-too-large", Doc: "A program keeps to the limit of memory; it asked for more."},
		{Property: checker.Liveness, Name: "server-not-ready", Doc: "After the faults each server gets ready, as cluster.toml defines it; one did not."},
		{Property: checker.Liveness, Name: exits.RuleNoExit, Doc: "A server that begins to stop after SIGTERM can end; one could not, even without faults, clients and peers."},
		{Property: checker.Liveness, Name: workplan.LeaseNeverEnds, Doc: "After the faults a lease expires; the servers refused its lock for much longer than ttl."},
		{Property: checker.Linearizability, Name: workplan.LeaseEndedEarly, Doc: "A lease lasts for ttl from the call that acquired or renewed it; its holder lost it sooner."},
		{Property: checker.ElectionSafety, Name: leaders.RuleTwoLeaders},
		{Property: checker.Linearizability, Name: "not-linearizable"},
		{Property: checker.Linearizability, Name: workplan.WrongPosition, Doc: "Each revision, offset, id or fencing token has one write, and they rise with real time; two responses contradict that."},
		{Property: checker.Linearizability, Name: workplan.WrongDelivery, Doc: "A queue delivers only what clients have enqueued, nothing after its ack, and in order or once if cluster.toml says so; a take got another message."},
		{Property: checker.Linearizability, Name: workplan.WrongWatch, Doc: "A watch gets each change from its start on, once and in order, and no other event."},
		{Property: checker.Linearizability, Name: "dropped-took-effect", Doc: "An operation that its client reports as without effect has none; another operation saw its value."},
		{Property: checker.Linearizability, Name: workplan.NotIsolated, Doc: "Transactions keep the isolation level of cluster.toml; their reads show an anomaly that it forbids."},
		{Property: checker.Linearizability, Name: workplan.WrongListing, Doc: "A listing has each key at most once, and only what clients wrote; one had a further row."},
		{Property: checker.Linearizability, Name: "own-judge", Doc: "The responses keep each promise that the checker of the client program checks. The violation names the broken promise, and says how."},
		{Property: checker.SessionOrder, Name: "stale-read-of-no-state"},
		{Property: checker.SessionOrder, Name: "read-went-back", Doc: "A client never reads an older state of a key than it has read before; it did."},
		{Property: checker.Durability, Name: "write-lost", Doc: "A write stays once a server has acknowledged it or shown its value; a later state lacks it."},
		{Property: checker.Durability, Name: "missing-sync", Doc: "A server syncs each change that it relies on; a failure goes away if one call survives a power loss."},
		{Property: checker.StateMachineSafety, Name: "servers-disagree", Doc: "After the faults all servers come to the same state of each key; two did not."},
		{Property: checker.StateMachineSafety, Name: "replicas-differ", Doc: "Servers at the same position have the same state; an inspection has found two states."},
		{Property: checker.Liveness, Name: "quorum-without-answer", Doc: "While a majority works and is connected, clients get responses within the time of the key progress; they got none."},
		{Property: checker.Liveness, Name: nemesis.RuleNoFailover, Doc: "While a minority is down or cut off, the other servers respond within the time of the key recovery; they did not."},
		{Property: checker.Liveness, Name: "replica-behind", Doc: "After the faults, each replica reaches the position of the others; an inspection shows one that has not."},
		{Property: checker.Liveness, Name: "no-progress"},
		{Property: checker.Liveness, Name: "no-final-reads"},
		{Property: checker.Bound, Name: "busy-without-answers", Doc: "The programs do a limited amount of work between two responses to clients; they did more."},
		{Property: checker.Bound, Name: "zero-time-loop"},
		{Property: checker.Bound, Name: "steps-per-run"},
	}
}

const epochs = "In a packet of TCP, EPOCH names the connection: t1007000 is dial 1 to port 7000, and t1107000 is its way back. In a datagram it is the port. " +
	"In crash, power, term and schedule it is the number of the start of this process, from 1. In op it is the number of the operation, from 0. " +
	"In torn, names and landed it is the number of the power loss of this server, from 1. In early-size and early-pages it is the number of the file, from 1."

// ownOptions returns the options whose usual text or default is that of raftsim's own Raft.
func ownOptions(f *clusterfile.File) []scenarios.Option {
	calm := nemesis.Of(f, 1, nemesis.Way{}).Calm()
	quoted := func(d time.Duration) string { return strconv.Quote(d.String()) }
	const leader, slots = "the leader, which the key leads of cluster.toml finds", ", as COUNT x CHANCE"
	const moment = " at a disk call or after a send; rare calls are up to 400 times as likely"
	return []scenarios.Option{
		{Key: "cluster.nodes", Default: fmt.Sprint(calm.Cluster.Nodes), Doc: "servers; must be a number that count in cluster.toml permits"},
		{Key: "workload.application", Default: `"native"`, Doc: `must be "native"; every scenario sets it`},
		{Key: "workload.keys", Default: fmt.Sprint(f.Plan.Keys), Doc: "keys, 1 to 1000; each seed chooses at most as many as cluster.toml has"},
		{Key: "workload.pause", Default: quoted(calm.Workload.Pause)},
		{Key: "run.window", Default: quoted(calm.Run.Window)},
		{Key: "run.behaviour", Default: fmt.Sprint(calm.Run.Behaviour)},
		{Key: "run.runtime", Default: fmt.Sprint(calm.Run.Runtime)},
		{Key: "run.revision", Default: fmt.Sprint(calm.Run.Revision)},
		{Key: "workload.clients", Default: fmt.Sprint(calm.Workload.Clients), Doc: "clients, at most as many as cluster.toml has"},
		{Key: "workload.attempt_timeout", Default: quoted(calm.Workload.AttemptTimeout), Doc: "only a lower limit of operation_timeout; a client library has its own attempts"},
		{Key: "workload.operation_timeout", Default: quoted(calm.Workload.OperationTimeout), Doc: "time after which the context of an operation ends"},
		{Key: "disk.sync_latency", Doc: "time that a sync (fsync) of a file or directory takes"},
		{Key: "disk.torn", Doc: "fraction of power losses after which the disk has some of the unsynced data; above 1/2, it can also have earlier contents and sizes of a file"},
		{Key: "disk.lying_sync", Doc: "syncs report success and make nothing durable, which no program can survive"},
		{Key: "faults.timeout", Doc: "the time from which faults derive some of their lengths; above 0 if there are timed faults"},
		{Key: "faults.window", Doc: "time before which all timed faults begin; with 0 there are also no random SIGTERMs, upgrades, steps of wall clocks and pauses of goroutines"},
		{Key: "faults.aim_isolate", Doc: "isolations of " + leader + slots + "; requires cut_max"},
		{Key: "faults.aim_crash", Doc: "kills of " + leader + slots},
		{Key: "faults.aim_power", Doc: "power losses of " + leader + slots},
		{Key: "faults.aim_pause", Doc: "pauses of " + leader + slots + "; requires pause_max"},
		{Key: "faults.aim_stall", Doc: "times in which no sync completes on the disk of " + leader + slots + "; requires stall_max"},
		{Key: "faults.crash", Doc: "probability that a server is killed" + moment},
		{Key: "faults.power", Doc: "probability that a server loses power" + moment},
		{Key: "faults.clock_step", Doc: "forward jumps of each server's clocks" + slots + "; requires step_max"},
		{Key: "faults.clock_rate", Doc: "times in which each server's clocks run faster or slower" + slots + "; requires rate_max"},
		{Key: "faults.on_deadline", Doc: "fraction of cuts that end within 1 ms of a multiple of faults.timeout"},
		{Key: "run.liveness_timeouts", Default: fmt.Sprint(calm.Run.LivenessTimeouts), Doc: "seconds after the faults in which each client must get its responses; a run has at least faults.recovery of cluster.toml"},
		{Key: "run.early_end", Doc: "the run ends faults.timeout of cluster.toml after its first violation; campaigns set it, unless that is a known one"},
		{Key: "faults.meet", Doc: "fraction of timed faults that begin within twice faults.timeout after meet_at"},
	}
}

// Profile names the kind of the mixed run of a seed.
func (s *System) Profile(seed uint64) string {
	return nemesis.Of(s.File, seed, nemesis.WayOf(s.File, seed)).Label()
}

// drawn implements scenarios.Description.Drawn.
func (s *System) drawn(c *scenarios.Case) (lines []string) {
	d := nemesis.Of(nemesis.WithKeysOf(s.File, c.Overrides), c.Seed, nemesis.WayIn(c.Overrides))
	if c.Options.Faults.Timeout > 0 {
		lines = d.Lines()
	}
	return append(lines, "operations, with their weights: "+s.File.Plan.DrawnWeights(c.Seed, d.Wide))
}
