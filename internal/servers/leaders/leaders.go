// Package leaders finds the leader of real servers, and checks that no term has two.
//
// A Tracker learns of a new leader from the line of the key leads (elections.go), or else from the hook of a known Raft library,
// or else it guesses from the traffic (traffic.go). Each of them aims faults. No check may use a guess.
package leaders

import (
	"slices"
	"strconv"

	"raftsim/faults"
	"raftsim/internal/check/evidence"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/journal"
	"raftsim/sim"
)

// kindGuessedLeader is the event of a server that seems to have become the leader.
const kindGuessedLeader = "guessed-leader"

// Cluster is the run whose leaders a Tracker follows.
type Cluster interface {
	Up(server sim.ProcID) bool
	// Leader returns the last winner, or 0 if it has stopped since.
	Leader() sim.ProcID
	Members() (voters, learners faults.Side)
	HasFormed() bool
	FaultsSoFar() uint64
	// MayHaveLostVotes reports whether a correct server could vote twice in a term.
	MayHaveLostVotes(server sim.ProcID) bool

	// Won aims the further faults at a server. isNew is false if Leader has returned it already.
	Won(server sim.ProcID, isNew bool)
}

// Config describes a run.
type Config struct {
	Run     *stage.Run
	Journal *journal.Journal
	File    *clusterfile.File
	Servers int

	IsSelfCheck bool // that run takes votes back, and must show that the checkers notice lost writes
}

// Tracker follows the leaders of one run.
type Tracker struct {
	cluster Cluster
	config  Config
	roles   []*clusterfile.Role // by server, from n1 on

	traffic   *traffic // nil unless the run guesses
	elections elections
	groups    []Group // in the order of their first elections
	takeovers []takeover
	changes   uint64 // of the leader, in the formed cluster
}

// Group is a Raft group that has had an election.
type Group struct {
	Leader    sim.ProcID // the last winner
	Elections int

	cluster, name string // see clusterTerm
}

// takeover is the step at which a server became the newest leader.
type takeover struct {
	server sim.ProcID
	step   uint64
}

// New returns the tracker of a run whose servers have their machines.
func New(cluster Cluster, c Config) *Tracker {
	t := &Tracker{cluster: cluster, config: c, roles: c.File.Lineup(c.Servers)}
	t.elections.winners = map[clusterTerm][]winner{}
	if t.findsLeaderItself() {
		t.traffic = newTraffic(c.Servers, t.likelyGroups(), c.File.Timeout)
	}
	return t
}

// findsLeaderItself reports whether the run has neither a key leads, nor a reason to do without a leader.
func (t *Tracker) findsLeaderItself() bool {
	c := &t.config
	return c.Servers > 1 && c.File.FindsLeader() && !c.File.LogsLeader()
}

// likelyGroups takes each kind of server for a group. The servers of a small kind may belong to another, as a first member does.
func (t *Tracker) likelyGroups() (groups []faults.Side) {
	var all faults.Side
	for _, server := range t.config.Run.Servers {
		if t.roleOf(server).NoLeader {
			continue
		}
		all |= faults.SideOf(server)
		if group := t.VotersWith(server); !slices.Contains(groups, group) {
			groups = append(groups, group)
		}
	}
	isSmall := func(group faults.Side) bool { return group.Len() < clusterfile.FewestWithSpare }
	if slices.ContainsFunc(groups, isSmall) {
		groups = append(slices.DeleteFunc(groups, isSmall), all)
	}
	return groups
}

func (t *Tracker) roleOf(server sim.ProcID) *clusterfile.Role { return t.roles[server-1] }

func (t *Tracker) isServer(id sim.ProcID) bool { return id > 0 && int(id) <= len(t.roles) }

// RaftCluster returns the servers that share their terms with a server, and itself.
func (t *Tracker) RaftCluster(server sim.ProcID) (side faults.Side) {
	for _, other := range t.config.Run.Servers {
		if t.roleOf(other).RaftCluster() == t.roleOf(server).RaftCluster() {
			side |= faults.SideOf(other)
		}
	}
	return side
}

// VotersWith returns the members that share their elections with a server, which may be 0.
func (t *Tracker) VotersWith(server sim.ProcID) faults.Side {
	if server == 0 {
		return 0
	}
	members, _ := t.cluster.Members()
	return t.RaftCluster(server) & members
}

// HasSpare reports whether the Raft cluster of a server has a majority without it.
func (t *Tracker) HasSpare(server sim.ProcID) bool {
	return t.RaftCluster(server).Len() >= clusterfile.FewestWithSpare
}

// Sent takes a write of one machine to another.
func (t *Tracker) Sent(from, to sim.ProcID) {
	if t.traffic == nil || !t.isServer(from) || !t.isServer(to) {
		return
	}
	if server := t.traffic.wrote(from, to, t.cluster.Leader(), t.config.Run.Kernel.Now()); server != 0 && t.cluster.Up(server) {
		t.config.Journal.Note(server, kindGuessedLeader, "seems to lead, as its traffic suggests", "mark", 1)
		t.win(server, "")
	}
}

// Synced takes the end of a sync on any machine.
func (t *Tracker) Synced(id sim.ProcID) {
	if t.traffic != nil && t.isServer(id) {
		t.traffic.synced(id, t.config.Run.Kernel.Now())
	}
}

// LibraryLeads takes the report of a Raft library that its server leads a group. It ends the guesses.
func (t *Tracker) LibraryLeads(server sim.ProcID, group uint64) {
	if !t.findsLeaderItself() || t.roleOf(server).NoLeader {
		return
	}
	t.traffic = nil
	t.config.Journal.Note(server, kind.Led, "leads", "mark", 1)
	t.win(server, strconv.FormatUint(group, 10))
}

func (t *Tracker) win(server sim.ProcID, group string) {
	isNew := t.cluster.Leader() != server
	if t.HasSpare(server) {
		t.countElection(server, group)
	}
	if isNew {
		t.countTakeover(server)
	}
	t.cluster.Won(server, isNew)
}

func (t *Tracker) countElection(server sim.ProcID, group string) {
	cluster := t.roleOf(server).RaftCluster()
	at := slices.IndexFunc(t.groups, func(g Group) bool { return g.cluster == cluster && g.name == group })
	if at < 0 {
		at = len(t.groups)
		t.groups = append(t.groups, Group{cluster: cluster, name: group})
	}
	t.groups[at].Leader = server
	t.groups[at].Elections++
}

func (t *Tracker) countTakeover(server sim.ProcID) {
	if all := t.takeovers; t.cluster.HasFormed() && len(all) > 0 && all[len(all)-1].server != server {
		t.changes++
	}
	t.takeovers = append(t.takeovers, takeover{server: server, step: t.config.Run.Kernel.Steps()})
}

// Known is Cluster.Leader, but 0 in place of a guess.
func (t *Tracker) Known() sim.ProcID {
	if t.traffic != nil {
		return 0
	}
	return t.cluster.Leader()
}

// Groups returns the groups in the order of their first elections. It leaves out those that have no majority without their leader.
func (t *Tracker) Groups() []Group { return t.groups }

// HasSeveralGroups reports whether the log or a library has named several Raft groups for the kind of a server.
func (t *Tracker) HasSeveralGroups(server sim.ProcID) bool {
	role := t.roleOf(server)
	groups := slices.DeleteFunc(slices.Clone(t.groups), func(g Group) bool { return g.cluster != role.RaftCluster() })
	return role.LogsGroup() || len(groups) > 1
}

// WasDeposed reports whether a server has had a successor before one step, and has not led again until a later one.
func (t *Tracker) WasDeposed(server sim.ProcID, first, last uint64) bool {
	var hasLed, hasSuccessor bool
	for _, l := range t.takeovers {
		if l.server == server && l.step <= last {
			hasLed, hasSuccessor = true, false
		} else if l.step <= first {
			hasSuccessor = true
		}
	}
	return hasLed && hasSuccessor
}

// Changes returns how often another server has taken over in the formed cluster.
func (t *Tracker) Changes() uint64 { return t.changes }

// Conclude adds the evidence about leaders and terms.
func (t *Tracker) Conclude(c *evidence.Counts) {
	logsLeader := t.config.File.LogsLeader()
	hasPeers := func(server sim.ProcID) bool { return !t.roleOf(server).NoLeader && t.RaftCluster(server).Len() > 1 }
	// A campaign of such runs has tested too little if it finds no leader.
	needsLeader := logsLeader || t.findsLeaderItself() && slices.ContainsFunc(t.config.Run.Servers, hasPeers)
	c.WatchedLeader, c.WithoutLeads = evidence.One(needsLeader), evidence.One(needsLeader && !logsLeader)
	c.HadLeader, c.LeaderChanges = evidence.One(len(t.takeovers) > 0), t.changes
	t.concludeElections(c)
}
