package reported

import (
	"cmp"
	"fmt"
	"slices"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/sim"
)

// group is a cluster of Rafts.
type group struct {
	owner   *Checker
	cluster checker.Cluster
	quorums quorums // of cluster
	name    string  // of the option Group
	size    int     // its servers, unless they report their voters

	machines  faults.Side // of real servers
	test      string
	begun     *group     // by the NewCluster of its test; without the option Group, that is the group itself
	firstProc sim.ProcID // in the record of a test
	isOver    bool

	servers     []*server // in the order in which reports have named them; cluster numbers them from 1
	byID        map[string]*server
	noVote      string // the vote of a server in term 0
	candidacies []candidacy
	hasEntries  bool

	hasUnseen    bool // a server may vote and store entries without reports
	hasLedUnseen bool // so a leader was not checked for its quorum
	hasLedSeen   bool
	storesAtOnce bool // a server lacks the option StoresLater
	isExcused    bool // from sharedRules

	found       *checker.Violation // the first one of the current report; the others follow from it
	hasLostVote bool               // in the current restart; a running server may clear its vote
	mayLoseTail bool               // likewise; see mayBeReplaced
}

func (c *Checker) addGroup(name string) *group {
	g := &group{owner: c, name: name, byID: map[string]*server{}}
	g.cluster.Reset(0)
	g.quorums = g.cluster.WithoutMessages(func(node uint64) string { return g.servers[node-1].name() })
	g.cluster.Findings.Added = g.note
	c.groups = append(c.groups, g)
	return g
}

// server returns the server with an ID, and adds it if it is new.
func (g *group) server(id string) *server {
	if g.byID[id] == nil {
		s := &server{group: g, id: id, node: uint64(len(g.servers) + 1)}
		g.servers, g.byID[id] = append(g.servers, s), s
	}
	return g.byID[id]
}

// note takes each violation of checker.Cluster, and of this package.
func (g *group) note(v checker.Violation) {
	counts := slices.Contains(ownRules, v.Rule) || !g.isExcused && slices.Contains(sharedRules, v.Rule)
	isHarmless := v.Rule == ruleEntryLost && g.mayLoseTail || v.Rule == ruleVoteForgotten && !g.hasLostVote
	if counts && !isHarmless && g.found == nil {
		g.found = &v
	}
}

// excuse switches sharedRules off for the rest of the run.
func (g *group) excuse(why checker.Exemption) {
	g.isExcused = true
	g.owner.config.Run.Exempt(why)
}

// publish hands on the violation of a report, if it has one.
func (g *group) publish(s *server, r *Report, moment string) {
	if g.found == nil {
		return
	}
	v, kernel := *g.found, &g.owner.config.Run.Kernel
	line, calls := r.Where()
	v.Step, v.At, v.Test = kernel.Steps(), int64(kernel.Now()), g.test
	v.Detail = fmt.Sprintf("%s; seen %s in %s", v.Detail, moment, calls)
	v.Parts.Line = cmp.Or(line, "?")
	if g.name != "" {
		v.Detail = fmt.Sprintf("in the group %q: %s", g.name, v.Detail)
	}
	v.Parts.Advice = s.adviceOn(v.Rule)
	v.Node, v.Against.Node, v.Against.Peer = uint64(s.proc), g.procOf(v.Against.Node), g.procOf(v.Against.Peer)
	if s.instance.process.runsTests() { // the run has only one machine
		v.Node, v.Detail = 0, s.name()+": "+v.Detail
	}
	if g.name != "" { // the events of all groups have the same processes
		v.Against = checker.Evidence{}
	}
	v.Detail += v.Parts.Advice
	s.tellBreach(v.Detail)
	g.owner.config.Found(v)
}

func (g *group) procOf(node uint64) uint64 {
	if node == 0 {
		return 0
	}
	return uint64(g.servers[node-1].proc)
}
