package scenarios

import (
	"errors"
	"fmt"
	"strings"

	"raftsim/internal/paxos/cluster"
	"raftsim/internal/run/corename"
	"raftsim/raft/server"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// Scenario is a named function that makes a case from a seed.
type Scenario struct {
	Name string // one word of letters, digits, '-', '_' and '.'
	Doc  string // one sentence
	// Make makes the case of a seed. It must depend only on the seed. Catalogue.Case fills in
	// Scenario and Seed.
	Make func(seed uint64) *Case
	// Theme names the kind of case that Make draws for a seed, for the story of the run. It may be nil, or return "".
	Theme func(seed uint64) string
	// Application is the replicated application. nil: the key-value map.
	Application workload.Application
	// NewCore makes the consensus cores. nil: this project's own Raft. To name the core in a seed file, a catalogue may
	// call it once outside any run.
	NewCore server.NewCore
	// Abilities say what these cores can do; nil for all that this project's own Raft can do. A run
	// leaves out the rest (Result.Untried).
	Abilities *server.Abilities
	// Protocol replaces Raft. nil: Raft. With a Protocol, Application and NewCore must be nil.
	Protocol Protocol
	// Purposes adds user-defined purposes (128-255) to the vocabulary.
	Purposes []sim.Spec
	// Story marks a scenario with the same case for every seed. Campaigns run it only if it is
	// named.
	Story bool
	// Unsafe marks a scenario with faults that Raft does not tolerate, whose runs always end in a
	// violation. Campaigns run it only if it is named.
	Unsafe bool
	// ByName marks a scenario that campaigns run only if it is named.
	ByName bool
	// Weight is its share of the runs of a campaign that only the time ends, 0 to 1000. 0 means UsualWeight. A campaign
	// of all scenarios also orders its runs by it, and go test gives more seeds to a weight above the usual one.
	Weight int
	// smallCommands: Make limits commands to the size that the built-in map needs. Others may be
	// larger, so Catalogue.Case lifts the limit for them.
	smallCommands bool
	// apart is a number of its own, with which Builtin changes the seed for Make. Otherwise scenarios
	// would draw the same cluster, clients and noise for a seed.
	apart    uint64
	coreType func() string // set by NewCatalogue
}

// UsualWeight is the weight of a scenario without one. The built-in weights follow the planted bugs: see
// TestWeightsFollowThePlantedBugs.
const UsualWeight = 4

const weightMax = 1000

func (s *Scenario) application() workload.Application {
	if s.Application == nil {
		return workload.KV{}
	}
	return s.Application
}

// protocol returns the system that the scenario runs.
func (s *Scenario) protocol() Protocol {
	if s.Protocol == nil {
		return raftProtocol{s}
	}
	return s.Protocol
}

// replicated returns the value of the option workload.application.
func (s *Scenario) replicated() string { return s.protocol().Name() }

func (s *Scenario) newVocabulary() (*sim.Vocabulary, error) {
	if s.Protocol != nil && (s.Application != nil || s.NewCore != nil) {
		return nil, errors.New("a scenario with a Protocol must not have an Application or NewCore")
	}
	return s.protocol().NewVocabulary(s.Purposes...)
}

// listsOperations reports whether cases of this scenario can have ListedOperations.
func (s *Scenario) listsOperations() bool { return stated(s.protocol()).ListsOperations }

// check returns an error of one sentence if the options are invalid for this scenario.
func (s *Scenario) check(o *Options) error {
	if err := o.Validate(); err != nil {
		return err
	}
	if name := s.replicated(); o.Workload.Application != name {
		return &OptionError{"workload.application", fmt.Sprintf("%q: scenario %s has %q", o.Workload.Application, s.Name, name)}
	}
	if s.Protocol != nil { // Raft takes all options
		return checkTaken(s.Name, s.Protocol, o)
	}
	return nil
}

// Catalogue is a set of scenarios. It is immutable and safe for concurrent use.
type Catalogue struct {
	scenarios    []Scenario
	vocabularies []*sim.Vocabulary
	observer     RunObserver // may be nil
	supervisor   Supervisor  // may be nil
}

// NewCatalogue returns a catalogue, or an error that names the invalid scenario. If an application
// implements workload.Validator, it calls its Validate method.
func NewCatalogue(scenarios ...Scenario) (*Catalogue, error) {
	if len(scenarios) == 0 {
		return nil, errors.New("a catalogue needs at least one scenario")
	}
	c := &Catalogue{scenarios: append([]Scenario(nil), scenarios...)}
	keys := optionKeys()
	for i := range c.scenarios {
		s := &c.scenarios[i]
		s.coreType = corename.OfMade(s.sampleType)
		if s.Name == "" || s.Make == nil {
			return nil, fmt.Errorf("scenario %d %q: needs a name and Make", i+1, s.Name)
		}
		if !workload.IsWord(s.Name) {
			return nil, fmt.Errorf("scenario %d: name %q must be one word of letters, digits, '-', '_' and '.'", i+1, s.Name)
		}
		if s.Weight < 0 || s.Weight > weightMax {
			return nil, fmt.Errorf("scenario %q: weight %d must be 0 to %d", s.Name, s.Weight, weightMax)
		}
		if first, _ := c.Lookup(s.Name); first != s {
			return nil, fmt.Errorf("scenario %q appears twice", s.Name)
		}
		if whole, ok := s.Application.(workload.Validator); ok {
			if err := whole.Validate(); err != nil {
				return nil, fmt.Errorf("scenario %q: %w", s.Name, err)
			}
		}
		v, err := s.newVocabulary()
		if err == nil {
			err = checkDescription(s.protocol(), keys)
		}
		if err != nil {
			return nil, fmt.Errorf("scenario %q: %w", s.Name, err)
		}
		c.vocabularies = append(c.vocabularies, v)
	}
	return c, nil
}

// Scenarios returns all scenarios in order. The caller must not change them.
func (c *Catalogue) Scenarios() []Scenario { return c.scenarios }

// Names returns the names of all scenarios except stories. Unsafe ones, and those with ByName, are
// included only if unsafeToo is set.
func (c *Catalogue) Names(unsafeToo bool) []string {
	var names []string
	for i := range c.scenarios {
		if s := &c.scenarios[i]; !s.Story && (unsafeToo || !s.Unsafe && !s.ByName) {
			names = append(names, s.Name)
		}
	}
	return names
}

// Stories returns the names of all stories.
func (c *Catalogue) Stories() []string {
	var names []string
	for i := range c.scenarios {
		if s := &c.scenarios[i]; s.Story {
			names = append(names, s.Name)
		}
	}
	return names
}

// Lookup returns a scenario by name. If the name is unknown, the error suggests the nearest one.
func (c *Catalogue) Lookup(name string) (*Scenario, error) {
	for i := range c.scenarios {
		if c.scenarios[i].Name == name {
			return &c.scenarios[i], nil
		}
	}
	names := c.Names(true)
	if near := sim.Nearest(name, append(c.Stories(), names...)); near != "" {
		return nil, fmt.Errorf("unknown scenario %q: did you mean %q?", name, near)
	}
	known := strings.Join(names, ", ")
	if stories := c.Stories(); len(stories) > 0 {
		known += ", and stories like " + stories[0]
	}
	return nil, fmt.Errorf("unknown scenario %q: known are %s", name, known)
}

// IsBuiltin reports whether the name belongs to a built-in scenario with its built-in application
// and Raft, or its built-in protocol.
func (c *Catalogue) IsBuiltin(name string) bool {
	s, err := c.Lookup(name)
	if err != nil || s.NewCore != nil {
		return false
	}
	for _, own := range Builtin() {
		if own.Name == name {
			return own.replicated() == s.replicated()
		}
	}
	return false
}

// Vocabulary returns the purposes and names in the runs of a scenario.
func (c *Catalogue) Vocabulary(name string) (*sim.Vocabulary, error) {
	for i := range c.scenarios {
		if c.scenarios[i].Name == name {
			return c.vocabularies[i], nil
		}
	}
	_, err := c.Lookup(name)
	return nil, err
}

// Case makes the case of a scenario and a seed.
func (c *Catalogue) Case(name string, seed uint64) (*Case, error) {
	s, err := c.Lookup(name)
	if err != nil {
		return nil, err
	}
	made, err := s.make(seed)
	if err != nil {
		return nil, fmt.Errorf("scenario %q, seed %d: %w", name, seed, err)
	}
	made.Scenario, made.Seed = s.Name, seed
	made.Options.Workload.Application = s.replicated()
	if s.smallCommands && s.Application != nil {
		made.Options.Cluster.MaxCommand = Defaults().Cluster.MaxCommand
	}
	if err := s.check(&made.Options); err != nil {
		return nil, fmt.Errorf("scenario %q, seed %d: %w", name, seed, err)
	}
	return made, nil
}

// make calls Make, which is user code. It turns a panic or a nil case into an error.
func (s *Scenario) make(seed uint64) (c *Case, err error) {
	defer func() {
		if p := recover(); p != nil {
			c, err = nil, fmt.Errorf("function Make panicked: %v", p)
		}
	}()
	if c = s.Make(seed); c == nil {
		return nil, errors.New("function Make returned no case")
	}
	return c, nil
}

// Check returns an error of one sentence if the options of a case are invalid.
func (c *Catalogue) Check(made *Case) error {
	s, err := c.Lookup(made.Scenario)
	if err != nil {
		return err
	}
	return s.check(&made.Options)
}

// Builtin returns the built-in scenarios.
func Builtin() []Scenario {
	all := builtinScenarios()
	for i := range all {
		if of, apart := all[i].Make, all[i].apart; apart != 0 {
			all[i].Make = func(seed uint64) *Case { return of(seed ^ apart<<40) }
		}
	}
	return all
}

// builtinScenarios returns the built-in scenarios, each of which draws from the seed itself.
func builtinScenarios() []Scenario {
	return append([]Scenario{
		{Name: "calm", Doc: "no faults: delays, timeouts and operations vary", Make: makeCalm, Weight: 1},
		{Name: "partitions", Doc: "messages are lost, duplicated, late and out of order; servers, groups and links are cut off", Make: makePartitions, apart: 1, Weight: 1},
		{Name: "crashes", Doc: "messages are disturbed; servers crash and lose power, one at a time or all at once", Make: makeCrashes, apart: 2, Weight: 1},
		{Name: "mixed", Doc: "each run has its own selection and rates of faults; half of the runs have a theme, such as received snapshots, small limits, or servers that return to a former role", Make: sometimesQuiet(makeMixed), Theme: themeOfMixed, Weight: 32},
		{Name: "routing", Doc: "mixed, with every way to find the leader (hints, forwarding, frontends, load balancers, asking all servers, a registry); leaders are cut off, and frontends, balancers and registries fail", Make: makeRouting, apart: 3, Weight: 1},
		{Name: "membership", Doc: "a cluster grows from one server to five, replaces every member and shrinks to one, or changes its members at random while links are cut, under load and crashes", Make: makeMembership, apart: 4, Weight: 2},
		{Name: "clocks", Doc: "mixed, with clocks that jump and run up to twice as fast; lease reads may be old, but no other rule may break", Make: makeClocks, apart: 5, Weight: 1},
		{Name: "damage", Doc: "mixed, and the disks of a minority lose or change data", Make: makeDamage, apart: 6, Weight: 1},
		{Name: "register", Doc: "not Raft: a register without a leader (read and write quorums), with all faults that do not target a leader", Make: makeRegister, Protocol: registerProtocol{}, Weight: 1},
		{Name: "epaxos", Doc: "not Raft: EPaxos, in which every server commits its own commands, with faults of links, servers, disks and clocks", Make: makeEPaxos, Protocol: paxosProtocol{cluster.EPaxos}, Weight: 6},
		{Name: "sdpaxos", Doc: "not Raft: SDPaxos, in which every server commits its own commands and a sequencer orders them, with the same faults", Make: makeSDPaxos, Protocol: paxosProtocol{cluster.SDPaxos}, Weight: 3},
		{Name: "locks", Doc: "mixed, with a lock service instead of the map: clients hold locks, stall and crash while they hold them, and write with fencing tokens", Make: makeLocks, apart: 7, Application: workload.Lock{}, Weight: 1},
		{Name: "harsh", Doc: "mixed, with more kinds of faults, such as servers that reach only some others", Make: makeHarsh, apart: 8, Weight: 1},
		{Name: "limits", Doc: "mixed, with small limits, down to 1: servers accept, write, send and apply little at a time", Make: makeLimits, apart: 9, smallCommands: true, Weight: 1},
		{Name: "harm", Doc: "short runs with faults that follow each other closely, so that a mistake of the servers soon gives clients a wrong response, or none", Make: sometimesQuiet(makeHarm), apart: 10, Weight: 2},
		{Name: "long-faults", Doc: "one or two faults that last for 24 to 48 election timeouts, so that the other servers must answer clients meanwhile", Make: makeLongFaults, apart: 11, ByName: true},
		{Name: "canary", Doc: "disks report syncs that they did not make, and all servers lose power: every run is a violation, to test the reports", Make: makeCanary, Unsafe: true},
	}, stories()...)
}
