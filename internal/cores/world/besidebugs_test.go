package world_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/internal/cores/world"
	"raftsim/internal/run/contract"
	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/scenarios"
	"raftsim/sim"
)

// This file has the bugs of beside_test.go, and runs its rows.

var (
	losingCommands   = bug{propose: func(*buggyCore) (lost bool, err error) { return true, nil }}
	refusingCommands = bug{propose: func(*buggyCore) (lost bool, err error) { return false, raft.ErrProposalDropped }}
	losingReads      = bug{loseRead: func(*buggyCore) bool { return true }}
	// readingAlone leaves lease reads as they are, and answers the others from the server's own commit index.
	readingAlone = bug{read: func(_ *buggyCore, lease bool) bool { return !lease }}
	notApplying  = bug{ready: func(_ *buggyCore, rd *raft.Ready) { rd.Committed = nil }}
	sleeping     = bug{deadline: func(int64) int64 { return raft.NoDeadline }}
	// holdingBack sends entries only after the leader's own sync.
	holdingBack = bug{ready: func(w *buggyCore, rd *raft.Ready) {
		if w.Status().Role == raft.StateLeader {
			rd.Dependent = slices.Concat(rd.Dependent, rd.Messages)
			rd.Messages = nil
		}
	}}
)

// ignoring returns a bug that does not handle messages of these types.
func ignoring(types ...raft.MessageType) bug {
	return bug{step: func(_ *buggyCore, m *raft.Message) {
		if slices.Contains(types, m.Type) {
			m.To = raft.None
		}
	}}
}

// withholding returns a bug that does not send messages of a type.
func withholding(t raft.MessageType) bug {
	return bug{ready: func(_ *buggyCore, rd *raft.Ready) {
		rd.Messages = slices.DeleteFunc(slices.Clone(rd.Messages), func(m raft.Message) bool { return m.Type == t })
	}}
}

// votingFor returns a bug that grants each request for a vote in the name of a silent server.
func votingFor(silent uint64) bug {
	return bug{ready: func(w *buggyCore, rd *raft.Ready) {
		for _, m := range slices.Concat(rd.Messages, rd.Dependent) {
			if m.To == silent && (m.Type == raft.MsgVote || m.Type == raft.MsgPreVote) {
				_ = w.Raft.Step(0, &raft.Message{Type: m.Type + 1, From: silent, To: w.id, Term: m.Term}) // the answer follows its request
			}
		}
	}}
}

// neverAskAgain makes clients wait for ever for a message that is lost.
func neverAskAgain(c *contract.Config) {
	c.AttemptTimeout, c.OperationTimeout = time.Hour, time.Hour
}

// planted is a bug that some servers have for some time.
type planted struct {
	bug         bug
	server      uint64        // 0 for all
	from, until time.Duration // since the run began; until is 0 for no end
}

func (p *planted) holds(server uint64, at time.Duration) bool {
	return (p.server == 0 || p.server == server) && at >= p.from && (p.until == 0 || at < p.until)
}

// timedCore has the first of its bugs that holds at the time of its last input.
type timedCore struct {
	*buggyCore
	bugs []planted
}

func (c timedCore) choose(now int64) {
	at := time.Duration(now) % time.Hour // each clock begins at a whole hour
	c.bug = bug{}
	if i := slices.IndexFunc(c.bugs, func(p planted) bool { return p.holds(c.id, at) }); i >= 0 {
		c.bug = c.bugs[i].bug
	}
}

func (c timedCore) Tick(now int64) {
	c.choose(now)
	if c.bug.deadline == nil {
		c.buggyCore.Tick(now)
	}
}

func (c timedCore) Step(now int64, m *raft.Message) error {
	c.choose(now)
	return c.buggyCore.Step(now, m)
}

func (c timedCore) Propose(now int64, data []byte) (index, term uint64, err error) {
	c.choose(now)
	return c.buggyCore.Propose(now, data)
}

func (c timedCore) ReadIndex(now int64, context uint64, lease bool) error {
	c.choose(now)
	return c.buggyCore.ReadIndex(now, context, lease)
}

func timedCores(bugs []planted) server.NewCore {
	return func(cfg raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
		core, err := bug{}.newCore(cfg, now, initial)
		return timedCore{core.(*buggyCore), bugs}, err
	}
}

// reconfigured is a protocol whose servers and clients get another configuration than the case has.
type reconfigured struct {
	scenarios.Protocol
	change func(*contract.Config)
}

func (p reconfigured) NewWorld() scenarios.World { return p }

func (p reconfigured) Run(v *sim.Vocabulary, c scenarios.Task) (*contract.Outcome, error) {
	p.change(&c.Config)
	return p.Protocol.NewWorld().Run(v, c)
}

// plainCase has the default options, with an election timeout of one second. n1 is its first leader.
func plainCase(seed uint64) *scenarios.Case {
	c := &scenarios.Case{Options: scenarios.Defaults(), Base: scenarios.Base{Noisy: true, Seed: seed}}
	c.Options.Cluster.InitialLeader = 1
	c.Options.Workload.Pause = 200 * time.Millisecond
	c.Options.Workload.FinalReads = true
	return c
}

// run runs the case of a row with these bugs.
func (row *besideRow) run(t *testing.T, bugs []planted, change func(*contract.Config)) *scenarios.Result {
	t.Helper()
	s := scenarios.Scenario{Name: "plain", Make: plainCase}
	for _, builtin := range scenarios.Builtin() {
		if builtin.Name == row.scenario {
			s = builtin
		}
	}
	options := scenarios.RunOptions{Watch: row.watch, NoDigest: true}
	switch {
	case change != nil:
		s.Protocol = reconfigured{s.Protocol, change}
	case row.otherCore:
		can := complete
		can.AsyncWrites = !row.blocks
		s.NewCore, s.Abilities = timedCores(bugs), &can
	case len(bugs) > 0:
		options.Tracer = world.InPlaceOfOwnCore(timedCores(bugs))
	}
	cat, err := scenarios.NewCatalogue(s)
	if err != nil {
		t.Fatal(err)
	}
	res, err := scenarios.NewRunner(cat).Run(row.caseIn(t, cat, s.Name), options)
	if err != nil {
		t.Fatal(err)
	}
	return res
}

func (row *besideRow) caseIn(t *testing.T, cat *scenarios.Catalogue, scenario string) *scenarios.Case {
	t.Helper()
	c, err := cat.Case(scenario, row.seed)
	if err != nil {
		t.Fatal(err)
	}
	for _, assignment := range strings.Fields(row.set) {
		if err := c.Options.Set(assignment); err != nil {
			t.Fatal(err)
		}
	}
	v, err := cat.Vocabulary(scenario)
	if err != nil {
		t.Fatal(err)
	}
	for _, line := range row.lines {
		d, err := v.ParseLine(line)
		if err != nil {
			t.Fatal(err)
		}
		c.Overrides = append(c.Overrides, d)
	}
	sim.SortDisturbances(c.Overrides)
	return c
}
