package checker

import "fmt"

// Cluster records what the servers of one cluster do, and judges it. Call its methods in the order
// of the run. A violation does not stop it: it records what really happened, and collects all
// violations in [Cluster.Findings].
//
// Within one step, report a node's changes in this order: its term, vote and role; appended and
// removed entries; its configuration; its commit index; applied entries. A leader may commit an
// entry and append a change in the same step, so the changes of a leader are judged at the end of
// the step, which is the next call of Now.
//
// The methods that are called for every entry cost expected amortised O(1), plus the hash of the
// data. They allocate only if they need more memory than earlier runs. Call Reset before the first
// use.
type Cluster struct {
	// OldTermCommits switches off the rule "old-term-commit". Set it for an implementation that may
	// commit entries of earlier terms by other evidence than counting replicas.
	OldTermCommits bool
	// EarlyChanges switches off the rule "change-before-own-commit". Set it for an implementation
	// that prevents in another way that two leaders, neither of which knows of the other's change,
	// have uncommitted changes at the same time.
	EarlyChanges bool
	// AppliedConfigurations switches off the rule "configuration-not-in-force". Set it for an
	// implementation that uses a configuration once its entry is applied, and not as soon as the
	// entry is in the log.
	AppliedConfigurations bool
	// LateCommits is for an implementation that takes a write for durable at once. If it is its own
	// majority, it commits an entry, and may change its configuration, before that is reported.
	LateCommits bool
	// AnyOrder switches off the rules "out-of-order" and "number-skipped". Set it if clients have
	// no sessions that order their operations.
	AnyOrder bool
	// NoStates switches off the rules that compare answers and snapshots with what servers have
	// applied. Set it if Applied and Executed are not called.
	NoStates bool
	// WatchDisks switches on the rules that need Durable, Recovered, Acked and every Promised vote.
	// See durable.go.
	WatchDisks bool
	// DecodedDisks says that the content of disks comes from the Disk methods, whose caller decodes
	// the guaranteed bytes (see disk.go). Durable is then ignored.
	DecodedDisks bool

	Findings Findings
	// Marker returns the mark of a violation that was found at a node. It may be nil.
	Marker func(rule string, node uint64) string

	keptBack bool // see KeptBack

	step    uint64
	at      int64
	servers int

	nodes   []nodePicture // by node id
	entries entryTree

	elections  []election
	electionOf pairTable // (term, 0) -> position in elections of the first leader of the term
	lastTerm   uint64    // highest term with a leader
	// outdatedWin is empty, or a likely cause for the end of descriptions. See noteOutdatedWin.
	outdatedWin string
	votes       pairTable // (term, voter and membership) -> candidate
	unsure      pairTable // (term, voter and candidate); see MayHaveVoted

	configurations configurationBook
	suspects       []suspect // changes of this step that may be too early

	ledger   []commitment // by index; [0] is the empty log
	segments []segment    // parts of the ledger, each committed in one term

	states    []appliedState // by index
	executed  []Execution    // in index order
	executing pairTable      // (client, sequence) -> position in executed
	stamped   uint64         // index of the newest entry that was reported to Stamped
	logTime   int64          // the largest stamp so far
	// A node has applied later entries, so no other command can take effect up to here.
	closed  uint64
	clients pairTable  // (client, 0) -> position in latest
	latest  []uint64   // highest sequence number of a client's commands that took effect
	numbers numberBook // how clients number their commands
}

// MaxNodes limits node ids, because the record of a node is found by its id.
const MaxNodes = 4096

// nodePicture has the known state of one node. The promises, the disk and the membership outlast a
// restart. The other fields are about the current incarnation.
type nodePicture struct {
	log     logView
	commit  uint64
	applied uint64
	term    uint64 // of its last hard state
	vote    uint64 // last vote for a server within term
	leading uint64 // term that it leads, or 0

	recordedTerm uint64 // its own view, as last reported
	recordedVote uint64

	// Messages that left the node contain these, so they must survive every restart.
	promisedTerm uint64
	promisedVote uint64
	twiceIn      uint64 // term in which two votes were already reported

	commitSplit    bool // its commitments were already reported to differ from the ledger
	stateSplit     bool // its state was already reported to differ
	executionSplit bool // its executions were already reported to differ
	known          bool

	snapshot uint64 // newest snapshot from which it got its log or state
	cursor   uint32 // number of executions that it has reported, or got with a snapshot

	durable uint64 // its log is known to be on disk up to here; see DecodedDisks
	// An acknowledgement of the log up to here has left the node, in any incarnation.
	acked      uint64
	ackedEntry uint32
	vouched    uint32 // newest entry that it acknowledged before its disk was damaged, see stored
	disk       diskPicture

	member       uint32 // how often its disk was wiped; it is another member each time
	conf         uint32 // configuration in force, see configurationBook
	confEntry    uint32 // the entry that made this configuration
	configured   bool   // its configuration was reported
	outsider     bool   // it is not a voter of it
	former       uint32 // 1 + the configuration before the last call of Uses, or 0
	outsiderTold uint64 // term in which it was already reported to lead although it is not a voter
}

// Reset prepares c for a run with nodes 1 to nodes, and keeps the memory. These nodes are the
// voters until Configured reports another configuration. Nodes with higher ids may appear later.
func (c *Cluster) Reset(nodes int) {
	c.Findings.Reset()
	c.keptBack = false
	c.step, c.at, c.servers = 0, 0, nodes
	c.votes.reset()
	c.unsure.reset()
	for i := range c.nodes {
		n := &c.nodes[i]
		*n = nodePicture{log: logView{ids: n.log.ids[:0]}, disk: diskPicture{log: logView{ids: n.disk.log.ids[:0]}}}
	}
	c.entries.reset()
	c.elections = c.elections[:0]
	c.electionOf.reset()
	c.lastTerm, c.outdatedWin = 0, ""
	c.configurations.reset(nodes)
	c.suspects = c.suspects[:0]
	c.ledger = append(c.ledger[:0], commitment{})
	c.segments = c.segments[:0]
	c.states = append(c.states[:0], appliedState{})
	c.executed = c.executed[:0]
	c.executing.reset()
	c.closed = 0
	c.stamped, c.logTime = 0, 0
	c.clients.reset()
	c.latest = c.latest[:0]
	c.numbers.reset()
	if nodes > 0 {
		c.node(uint64(nodes))
	}
}

// Now sets the kernel step and the virtual time, in nanoseconds, of the calls that follow. A new
// step ends the previous one, whose postponed checks run now.
func (c *Cluster) Now(step uint64, at int64) {
	if len(c.suspects) != 0 && step != c.step {
		c.judgeSuspects()
	}
	c.step, c.at = step, at
}

// Close ends the last step of a run, and runs its postponed checks.
func (c *Cluster) Close() {
	if len(c.suspects) != 0 {
		c.judgeSuspects()
	}
}

// Restarted records that the node starts again with a log that no snapshot shortened. See
// RestartedAfter.
func (c *Cluster) Restarted(node uint64) { c.RestartedAfter(node, 0, 0) }

// RestartedAfter records that the node starts again with a log that begins after the entry of this
// index and term. A snapshot replaces the entries up to there. The log is empty until Appended
// reports the recovered entries. The commit index starts at index, and the state machine at zero
// until Restored. After the log, report the recovered term and vote with HardState, and the
// configuration with Configured.
func (c *Cluster) RestartedAfter(node, index, term uint64) {
	n := c.node(node)
	*n = nodePicture{
		log: n.log, promisedTerm: n.promisedTerm, promisedVote: n.promisedVote, twiceIn: n.twiceIn, known: true,
		acked: n.acked, ackedEntry: n.ackedEntry, vouched: n.vouched, disk: n.disk, member: n.member,
		conf: n.conf, confEntry: n.confEntry, configured: n.configured, outsider: n.outsider,
	}
	n.log.restart(0, 0)
	if index == 0 {
		return
	}
	id, fault := c.snapshotEntry(index, term)
	if fault != "" {
		c.reportSnapshot(n, node, index, term, fault)
		if fault == ruleNoEntry && index > MaxEntries {
			return
		}
	}
	n.log.restart(index, id)
	n.commit, n.snapshot = index, index
}

// Crashed records that the node is down and no longer leads.
func (c *Cluster) Crashed(node uint64) { c.node(node).leading = 0 }

// Joined records a new server with an empty disk. It does not know a configuration yet.
func (c *Cluster) Joined(node uint64) {
	n := c.node(node)
	c.configurations.none(n)
}

// Wiped records that the server's disk was emptied so that it can join again, as another member.
// The new member is not bound by the votes and acknowledgements of the old one. They still count
// for the leaders that they helped to elect.
func (c *Cluster) Wiped(node uint64) {
	n := c.node(node)
	*n = nodePicture{log: n.log, disk: n.disk, known: true, member: n.member + 1}
	n.log.restart(0, 0)
	n.disk.clear()
	c.configurations.none(n)
}

// Damaged records that a fault destroyed durable data on the node's disk. The node may have
// forgotten its promises, but a second vote in the same term is still a violation. Leaders may
// continue to count what the node acknowledged before the damage (see stored).
func (c *Cluster) Damaged(node uint64) {
	n := c.node(node)
	n.promisedTerm, n.promisedVote = 0, 0
	if n.acked != 0 && c.entries.older(n.vouched, n.ackedEntry) {
		n.vouched = n.ackedEntry
	}
	n.acked, n.ackedEntry = 0, 0
}

// LastIndex and CommitIndex return the last reported values of the node's current
// incarnation.
func (c *Cluster) LastIndex(node uint64) uint64 { return c.node(node).log.last() }

func (c *Cluster) CommitIndex(node uint64) uint64 { return c.node(node).commit }

func (c *Cluster) node(id uint64) *nodePicture {
	if id < uint64(len(c.nodes)) && c.nodes[id].known {
		return &c.nodes[id]
	}
	return c.meet(id)
}

// meet adds a node that is new in this run, and all nodes with lower ids.
func (c *Cluster) meet(id uint64) *nodePicture {
	if id >= MaxNodes {
		panic(fmt.Sprintf("checker: node id %d is not below MaxNodes (%d)", id, MaxNodes))
	}
	for uint64(len(c.nodes)) <= id {
		c.nodes = append(c.nodes, nodePicture{})
	}
	for i := range c.nodes[:id+1] {
		if n := &c.nodes[i]; !n.known {
			n.known = true
			n.log.restart(0, 0)
			n.disk.clear()
		}
	}
	return &c.nodes[id]
}

func (c *Cluster) report(p Property, rule string, node uint64, format string, values ...any) {
	c.reportAgainst(Evidence{}, p, rule, node, format, values...)
}

func (c *Cluster) reportAgainst(e Evidence, p Property, rule string, node uint64, format string, values ...any) {
	v := Violation{Property: p, Rule: rule, Step: c.step, At: c.at, Node: node, Detail: fmt.Sprintf(format, values...), Against: e}
	if c.Marker != nil {
		v.Mark = c.Marker(rule, node)
	}
	c.Findings.Add(v)
}
