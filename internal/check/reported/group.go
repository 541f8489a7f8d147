package reported

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/sim"
)

// group is a cluster of Rafts.
type group struct {
	owner   *Checker
	cluster checker.Cluster
	name    string // of the option Group
	size    int    // its servers, unless they report their voters

	machines  faults.Side // of real servers
	test      string
	firstProc sim.ProcID // in the record of a test
	isOver    bool

	servers     []*server // in the order in which reports have named them; cluster numbers them from 1
	byID        map[string]*server
	noVote      string // the vote of a server in term 0
	candidacies []candidacy
	hasEntries  bool

	hasUnseen    bool // a server may vote and store entries without reports
	hasLedUnseen bool // so a leader was not checked for its quorum
	isExcused    bool // from sharedRules

	found       *checker.Violation // the first one of the current report; the others follow from it
	ignored     string             // a rule that the current call may break
	hasLostVote bool               // in the current restart; a running server may clear its vote
}

func (c *Checker) addGroup(name string) *group {
	g := &group{owner: c, name: name, byID: map[string]*server{}}
	g.cluster.Reset(0)
	g.cluster.NoStates = true
	g.cluster.KeptBack(true) // a leader may send an entry before it reports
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
	isIgnored := v.Rule == g.ignored || v.Rule == ruleVoteForgotten && !g.hasLostVote
	if counts && !isIgnored && g.found == nil {
		g.found = &v
	}
}

// excuse switches sharedRules off for the rest of the run.
func (g *group) excuse(why checker.Exemption) {
	g.isExcused = true
	g.owner.config.Run.Exempt(why)
}

// votersOf returns the configuration that a state has. isSeen says that all of its voters report, so a quorum can be checked.
func (g *group) votersOf(st *state) (conf checker.Configuration, isSeen bool) {
	c := g.owner
	isSeen = !g.hasUnseen && !c.hasUnseen
	add := func(list []uint64, s *server) []uint64 {
		isSeen = isSeen && s.instance != nil
		return append(list, s.node)
	}
	if !st.hasVoters {
		for _, s := range g.servers {
			conf.Voters = add(conf.Voters, s)
		}
		changes := c.config.ChangesMembers != nil && c.config.ChangesMembers()
		return conf, isSeen && len(g.servers) == g.size && !changes
	}
	for _, id := range st.voters {
		conf.Voters = add(conf.Voters, g.server(id))
	}
	for _, id := range st.oldVoters {
		conf.Outgoing = add(conf.Outgoing, g.server(id))
	}
	return conf, isSeen && len(conf.Voters) > 0
}

// publish hands on the violation of a report, if it has one.
func (g *group) publish(s *server, r *Report, moment string) {
	if g.found == nil {
		return
	}
	v, kernel := *g.found, &g.owner.config.Run.Kernel
	line, calls := r.Where()
	v.Step, v.At, v.Test = kernel.Steps(), int64(kernel.Now()), g.test
	v.Detail = fmt.Sprintf("%s; seen %s in %s", g.withNames(v.Detail), moment, calls)
	v.Parts.Line = cmp.Or(line, "?")
	if g.name != "" {
		v.Detail = fmt.Sprintf("in the group %q: %s", g.name, v.Detail)
	}
	if (v.Rule == ruleFewVotes || v.Rule == ruleFewCopies) && !s.hasVoters {
		v.Parts.Advice = ". If some servers do not vote, or the members change, report State.Voters"
	} else if strings.HasSuffix(v.Rule, "-not-stored") {
		v.Parts.Advice = ". Each write needs a call of Stored. If the Raft stores later, but before it responds, declare StoresLater"
	}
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

// nodeNames matches a server or a set of servers in a text of checker.Cluster: "n2" or "{1 2 3}".
var nodeNames, nodeNumber = regexp.MustCompile(`\bn\d+\b|\{[\d ]*\}`), regexp.MustCompile(`n?\d+`)

// withNames replaces the numbers that checker.Cluster has for the servers.
func (g *group) withNames(text string) string {
	return nodeNames.ReplaceAllStringFunc(text, func(names string) string {
		return nodeNumber.ReplaceAllStringFunc(names, func(name string) string {
			node, _ := strconv.Atoi(strings.TrimPrefix(name, "n")) // the pattern has only digits
			return g.servers[node-1].name()
		})
	})
}
