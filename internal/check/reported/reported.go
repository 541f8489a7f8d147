// Package reported checks Raft's rules on the states that programs report with package raftstate.
//
// A Raft reports its state at its start, at each unlock, and at each write. [checker.Cluster] has the rules; this package turns
// the differences between two states into its calls. Only a breach that can do harm is a violation:
//
//   - A report from a write may show half a step. It is evidence for a quorum, and binds the server to nothing.
//   - An unlock binds the server to what it has stored. With the option StoresLater, the end of a write does.
//   - The first change of an instance may be its constructor's, which needs no lock. See mayBeInConstructor.
//   - An instance that the test has crashed may still respond, so its reports are only evidence too.
//   - ballot.go says which votes bind, and log.go which entries do no harm.
//
// Reports never change a run, except that the caller may end it after a violation.
package reported

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/check/evidence"
	"raftsim/internal/run/stage"
	"raftsim/sim"
)

// Page is the reference for users.
const Page = "docs/reference/reported-states.md"

// Config connects a Checker with its run.
type Config struct {
	Run *stage.Run
	// Tell gets the milestones for a story. It may be nil.
	Tell func(server, text string)
	// Found gets each violation. Its Test is that of the cluster.
	Found func(checker.Violation)
	// Stood gets each candidacy: the test of its cluster, how long the server has been in the term before, and whether that
	// term had a leader. It may be nil.
	Stood func(test string, waited time.Duration, hadLeader bool)
	// Mistake gets an error in the use of package raftstate. The run must end without a verdict.
	Mistake func(error)
	// ChangesMembers reports whether an operator has begun to change the members. It is nil for tests.
	ChangesMembers func() bool
}

// Checker has the Rafts of one run.
type Checker struct {
	config    Config
	groups    []*group
	counts    evidence.States
	hasUnseen bool
	drawn     map[sim.ProcID]*server // whose state each process of the record shows
}

// New returns the checker of a run whose programs have package raftstate.
func New(c Config) *Checker {
	return &Checker{config: c, counts: evidence.States{Runs: 1}, drawn: map[sim.ProcID]*server{}}
}

// Machine is that of a real server.
type Machine struct {
	Proc  sim.ProcID
	Peers faults.Side // the servers of its Raft cluster, with itself
	// Losses counts the wipes of its disk, and the reads of corrupted data.
	Losses func() uint64
	// LogsLeader says that the record already has an event for each election that it wins.
	LogsLeader bool
}

// Process takes the reports of one start of a program.
type Process struct {
	checker   *Checker
	machine   Machine // zero for the program of tests
	clusters  map[int]*group
	instances map[int]*instance // nil for one that is not checked
}

// Report is a message of package raftstate.
type Report struct {
	Message []byte
	Cluster int
	// Test returns the test that has sent the message. It is nil for real servers.
	Test func() string
	// Where returns the user's line, like "raft.go:12", and its function with a caller.
	Where func() (line, calls string)
}

// Process begins a process. The program of tests has the zero Machine.
func (c *Checker) Process(m Machine) *Process {
	return &Process{checker: c, machine: m, clusters: map[int]*group{}, instances: map[int]*instance{}}
}

func (p *Process) runsTests() bool { return p.machine.Proc == 0 }

// Take checks a report.
func (p *Process) Take(r Report) {
	m, err := parse(r.Message)
	in, isKnown := p.instances[m.raft]
	invalid, isInvalid := errors.AsType[invalidState](err)
	switch {
	case isKnown && in == nil:
		return
	case m.kind == isCluster && err == nil:
		p.beginCluster(&r, m.servers)
	case (m.kind == isCrash || m.kind == isWipe) && err == nil:
		p.crash(&r, &m)
	case m.kind == isStart && err == nil:
		err = p.start(&r, &m)
	case in != nil && (in.isCrashed || in.server.group.isOver) && err != nil:
		p.instances[m.raft] = nil // a stopped instance may have dropped its state
		return
	case isInvalid:
		err = p.takeInvalid(&r, &m, invalid)
	case in != nil && err == nil:
		err = in.take(&r, &m)
	}
	if err != nil {
		_, calls := r.Where()
		p.checker.config.Mistake(fmt.Errorf("package raftstate, in %s: %s. See %s", calls, sim.Printable(err.Error()), Page))
	}
}

// takeInvalid blames the calls of package raftstate only for the first state of a server. A later one depends on the run.
func (p *Process) takeInvalid(r *Report, m *message, why invalidState) error {
	s, moment := p.restarted(r, m), "at the start"
	if in := p.instances[m.raft]; in != nil {
		s, moment = in.server, "in a step"
	}
	if s == nil {
		return fmt.Errorf("in the first state of a server, %w. Terms and indexes are 0 in a new Raft; if yours counts from -1, add 1", why)
	}
	p.instances[m.raft] = nil
	g := s.group
	if g.isOver {
		return nil
	}
	g.found = nil
	s.violate(checker.LogMatching, ruleInvalidState, checker.Evidence{}, "%s", sim.Printable(string(why)))
	g.publish(s, r, moment)
	// The server goes on without reports, so nothing is known about its next start.
	s.crash()
	s.isWiped, g.hasUnseen = true, true
	g.excuse(checker.ExemptUnseenServers)
	return nil
}

// restarted returns the server that a message starts again, or nil.
func (p *Process) restarted(r *Report, m *message) *server {
	for _, g := range p.checker.groups {
		s := g.byID[m.id]
		if s != nil && s.instance != nil && g.name == m.group && g.begun == p.clusters[r.Cluster] {
			return s
		}
	}
	return nil
}

func (p *Process) beginCluster(r *Report, servers int) {
	if p.runsTests() {
		p.checker.counts.Clusters++
		g := p.checker.addGroup("")
		g.size, g.test, g.begun = servers, r.Test(), g
		g.firstProc = p.checker.freeProcs()
		p.clusters[r.Cluster] = g
	}
}

func (p *Process) crash(r *Report, m *message) {
	for _, g := range p.checker.groups {
		s := g.byID[m.id]
		if s == nil || s.instance == nil || s.instance.process != p || g.begun != p.clusters[r.Cluster] {
			continue
		}
		s.isWiped = s.isWiped || m.kind == isWipe
		if !s.instance.isCrashed {
			s.crash()
			s.tellCrash()
		}
	}
}

func (p *Process) start(r *Report, m *message) error {
	c, begun := p.checker, p.clusters[r.Cluster]
	if p.runsTests() && (begun == nil || begun.isOver) { // it may belong to a cluster, and help to elect a leader there
		for _, other := range c.groups {
			other.hasUnseen = other.hasUnseen || other.test == r.Test()
		}
		c.counts.Strays++
		p.instances[m.raft] = nil
		return nil
	}
	g := c.groupOf(begun, m.group)
	if !p.runsTests() {
		if g.name == "" && g.machines != 0 && g.machines != p.machine.Peers {
			return errors.New("servers of several kinds report, and may be of one Raft cluster or of several: name the cluster of each with the option Group")
		}
		g.machines |= p.machine.Peers
		g.size = g.machines.Len()
	}
	g.storesAtOnce = g.storesAtOnce || !m.storesLater
	s := g.server(m.id)
	if s.instance != nil && !s.instance.isCrashed {
		return fmt.Errorf("two Rafts of one cluster have the ID %q. Call Crash before a restart, and give each cluster its own NewCluster or Group", m.id)
	}
	in := &instance{server: s, process: p, storesLater: m.storesLater, writes: map[int]*write{}}
	p.instances[m.raft] = in
	return in.take(r, m)
}

// End says that the process has ended. p may be nil.
func (p *Process) End() {
	if p == nil {
		return
	}
	for _, g := range p.checker.groups {
		g.isOver = g.isOver || p.runsTests()
		for _, s := range g.servers {
			if s.instance != nil && s.instance.process == p {
				s.crash()
			}
		}
	}
}

// EndTests ends the clusters of the tests that have ended. Their Rafts may run on without a Crash.
func (c *Checker) EndTests(isOpen func(test string) bool) {
	for _, g := range c.groups {
		g.isOver = g.isOver || g.test != "" && !isOpen(g.test)
	}
}

// NoteUnseen says that a server runs a build without reports.
func (c *Checker) NoteUnseen() { c.hasUnseen = true }

// groupOf returns the group with a name in the cluster of a test, and adds it if it is new. begun is nil for real servers.
func (c *Checker) groupOf(begun *group, name string) *group {
	if at := slices.IndexFunc(c.groups, func(g *group) bool { return g.begun == begun && g.name == name }); at >= 0 {
		return c.groups[at]
	}
	g := c.addGroup(name)
	if begun != nil {
		g.size, g.test, g.begun, g.hasUnseen = begun.size, begun.test, begun, begun.hasUnseen
		g.firstProc = c.freeProcs()
	}
	return g
}

// Conclude adds the evidence, and the exemptions of the run. c may be nil.
func (c *Checker) Conclude(counts *evidence.Counts) {
	if c == nil {
		return
	}
	counts.States = c.counts
	for _, g := range c.groups {
		if g.hasLedUnseen {
			c.config.Run.Exempt(checker.ExemptUnseenServers)
		}
	}
	for _, rule := range WithRules(nil) {
		isChecked := slices.ContainsFunc(c.groups, func(g *group) bool { return g.hasChecked(rule.Name) })
		isCounted := counts.Rules.Of(rule.Signature()) > 0 // the logs of real servers can show two leaders too
		counts.Rules.Add(rule.Signature(), evidence.One(isChecked && !isCounted))
	}
}
