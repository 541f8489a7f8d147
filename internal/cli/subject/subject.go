// Package subject connects the command line with systems that flags or seed files select, such as the servers of a
// cluster.toml. Package cli cannot import their engines, because it is also built for browsers.
package subject

import (
	"context"
	"io"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"raftsim/internal/bundle"
	"raftsim/internal/check/evidence"
	"raftsim/internal/report/status"
	"raftsim/internal/report/summary"
	"raftsim/internal/run/further"
	"raftsim/internal/run/redact"
	"raftsim/internal/run/variables"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// Source selects what a command tests.
type Source interface {
	// Extend adds flags and commands. The flags are persistent flags of root. The commands may call run, which reports a campaign.
	// paths gets the variables of the command line before Open.
	Extend(root *cobra.Command, given *bundle.Flag, paths *variables.Paths, run func(Campaign) error)
	// Pack builds what the command bundle names, and adds it.
	Pack(*cobra.Command, *bundle.Writer) error
	// Help returns what it adds to the help of a command.
	Help(*cobra.Command) Help
	// Open returns the subject of a command whose flags are parsed. A command may call it several times.
	Open(Request) (*Subject, error)
	// Finish writes what follows the report of a command, such as the coverage of its runs.
	Finish(*cobra.Command) error
	// StopBefore lets the next run wait before the first turn of a server from a step on, or of any process with 0. It reports
	// false if the subject has no real processes.
	StopBefore(step uint64, server sim.ProcID) bool
}

// Request is what a command knows when it needs its scenarios.
type Request struct {
	Command *cobra.Command
	Runs    bool // the command will make runs, so programs must be compiled

	SeedFile    string // the name of the file whose case it will run, or ""
	SeedText    []byte
	RealServers bool // that file is for the servers of a cluster.toml, or for Go tests
}

// Campaign has the settings that a command of a Source chooses. For the others, it can share the flags of the command campaign.
type Campaign struct {
	Open               func(Request) (*Subject, error) // replaces Source.Open
	Seeds              campaign.Range
	Random             bool // a store moves Seeds, as for --seeds random
	Time, Shrink, Hang time.Duration
	MaxInconclusive    sim.Ratio
	StopAt             []string
	Quiet              bool
	Status             *status.Board // shows the progress
	// These are as in campaign.Config.
	Experiments further.Limit
	PutLast     time.Duration
	Tests       campaign.TestWatcher
	Build       func(ctx context.Context, ready func(scenario int)) error
	BuildRest   func(context.Context) error
}

// Subject is what a command tests.
type Subject struct {
	// Catalogue is nil for the scenarios with which the program was built. Then only Unused has a meaning.
	Catalogue *scenarios.Catalogue
	Call      Call
	Name      string // for reports: "the servers of etcd/cluster.toml"
	// Unused says how to test another subject, which the user may have meant.
	Unused  string
	Setup   Setup // may be nil
	Needs   []Need
	Omitted Omitted
	// Reporter replaces the text of a campaign. It may be nil.
	Reporter Reporter
}

// Omitted is the work that a campaign leaves out. Only tests of this project omit any.
type Omitted struct {
	SeedFiles bool // each costs seven further runs
	// Checks are the run without faults, the self-check, and the second run of a failure. A campaign that must fail needs none.
	Checks bool
}

// Need is a file or a folder that a finished program needs.
type Need struct {
	Name string // as cluster.toml has it
	Dir  string // where a relative name begins
}

// Reporter writes the text of a campaign in a form of its own. One goroutine calls it.
type Reporter interface {
	Ran(io.Writer, campaign.Run, *scenarios.Result)
	// These get a finding, and the usual text about it or about its smaller case.
	Found(w io.Writer, k campaign.Kept, usual string)
	Shrunk(w io.Writer, k campaign.Kept, usual string)
	// IsBrief reports whether Found only announces a finding. Details then returns further lines for its place in the summary.
	IsBrief() bool
	Details(campaign.Kept) string
	// Ended gets the notes about known findings and the store, and the summary to complete and write.
	Ended(w io.Writer, s *campaign.Summary, notes string, last *summary.Summary)
}

// Setup tells the mistakes in the configuration of a subject from its runs without faults. Such a subject has the scenario calm.
type Setup interface {
	// NeedsCheck reports whether a campaign begins with such a run. After Passed, it does not for this build.
	NeedsCheck() bool
	Passed()
	// Doubts reports whether the record of a run may lead to advice.
	Doubts(*scenarios.Result) bool
	// Advice says what the run shows about the setup, and what usually helps.
	Advice(*record.Record) []string
	// Control returns a case that loses acknowledged writes on purpose, or nil if a campaign must make no further run.
	Control() *scenarios.Case
	// ControlResult returns the result of that case from an earlier campaign, or else from run.
	ControlResult(run func() (*scenarios.Result, error)) (*scenarios.Result, error)
	// JudgeControl takes the result of that case, after the known violations were accepted.
	JudgeControl(*scenarios.Result) evidence.Control
}

// Call describes a command that builds the program under test.
type Call struct {
	// Reports and seed files write Arguments into each command that they name.
	Arguments []string
	// Rebuild returns the catalogue with the program as another commit has it. folder returns the folder of
	// that commit for a folder of the checkout. If Rebuild is nil, bisect builds the command itself.
	Rebuild func(ctx context.Context, folder func(string) (string, error)) (*scenarios.Catalogue, error)
	// GoScenarios returns a Go expression for a test in a folder, and the import path that it needs. Its values
	// are the scenarios and an error, and it may use t. If GoScenarios is nil, export --go needs --catalogue.
	GoScenarios func(folder string) (expression, importPath string, err error)
}

// GroupOwnCode is the cobra.Command.GroupID of the commands with which users bring their own code.
const GroupOwnCode = "own"

// Program is the key among the annotations of the root command that says how the user starts the program.
const Program = "program"

// Exit is the error of a command that has written its report, and ends with this exit code.
type Exit int

func (e Exit) Error() string { return "exit code " + strconv.Itoa(int(e)) }

// BuildError is an error whose lines must stay apart, such as the output of a compiler.
type BuildError struct{ Err error }

func (e *BuildError) Error() string { return redact.URLs(e.Err.Error()) }
func (e *BuildError) Unwrap() error { return e.Err }
