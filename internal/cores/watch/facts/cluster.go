// Package facts has what all watchers of a run know: its configuration, the last state of each server, and since when servers
// and links work. Watchers report violations and exemptions here. Package watch writes the facts, and the packages below it
// only read them. A fact that only one watcher needs belongs into that watcher.
package facts

import (
	"raftsim/checker"
	"raftsim/internal/cores/story"
	"raftsim/internal/run/counters"
	"raftsim/sim"
)

// Cluster has the facts about a run. It reuses its memory for the next one.
type Cluster struct {
	Run     Run
	Config  Config
	Nodes   []*Node // by id - 1
	Clients []Client

	Checker checker.Cluster // knows all logs, and the committed entries
	Story   *story.Story    // nil without a Narrator and without Events
	Tally   counters.Counts

	// HasBrokenClocks says that a clock has exceeded the error that leases allow for.
	HasBrokenClocks bool

	exemptions checker.Exemptions // that the run has used
	times      []sim.Time         // scratch of ReachesQuorumSince
}

// Reset begins a new run without servers and clients.
func (c *Cluster) Reset(run Run, given Config) {
	c.Run, c.Config = run, given
	c.Config.DecodeDisks = given.DecodeDisks && !given.NoDisks
	c.Config.NoSituations = given.NoSituations || given.NoRequests
	c.Config.NoReactions = given.NoReactions || given.NoPromises || given.NoLogs
	c.Nodes, c.Clients = c.Nodes[:0], c.Clients[:0]
	c.Tally, c.HasBrokenClocks, c.exemptions = counters.Counts{}, false, 0
	c.resetChecker()
	c.Story = story.New(run, story.Config{
		Narrator: given.Narrator, Events: given.Events, Slots: given.Slots, Noisy: given.Noisy, Vocabulary: given.Vocabulary, Application: given.Application,
		ElectionPurpose: given.ElectionPurpose, LeaseReads: given.Raft.LeaseReads,
	})
}

func (c *Cluster) resetChecker() {
	j, o := &c.Checker, &c.Config
	j.WatchDisks, j.DecodedDisks, j.NoStates = !o.NoPromises, o.DecodeDisks, o.NoStates
	j.AppliedConfigurations, j.EarlyChanges = o.Abilities.AppliedConfigurations, o.Abilities.EarlyChanges
	j.LateCommits = !o.Abilities.AsyncWrites
	j.Findings.Added = o.Findings.Added
	if j.Marker == nil {
		j.Marker = c.mark
	}
	j.Reset(o.Servers)
}

// AddNode makes n the next server, and reuses its memory.
func (c *Cluster) AddNode(n *Node, host Host, disk Disk) {
	id := len(c.Nodes) + 1
	*n = Node{
		Cluster: c, Host: host, Disk: disk, Proc: sim.ProcID(id), ID: uint64(id),
		Writes: n.Writes[:0], Reported: ReportedLog{UnwrittenTerms: n.Reported.UnwrittenTerms[:0]},
	}
	n.Told = story.Server{ID: n.ID, Proc: n.Proc, Host: host, Disk: disk, Status: &n.Status}
	c.Story.AddServer(&n.Told)
	c.Nodes = append(c.Nodes, n)
}

// CountSituation counts a situation at server n.
func (c *Cluster) CountSituation(n *Node, what counters.Situation) {
	c.Tally.Situations[what]++
	c.Story.AddSituation(&n.Told, what)
}
