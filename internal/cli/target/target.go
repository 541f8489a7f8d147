// Package target knows what a command tests: the scenarios of the program, or the subject that flags or a seed file select.
// It also words the commands that reach the same subject again.
package target

import (
	"cmp"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"raftsim/internal/bundle"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/subject"
	"raftsim/scenarios"
)

// Program says how the program was started. The zero value stands for a program without a command line.
type Program struct {
	Command string // to paste; "" for the name of the program
	// These are as in cli.Options.
	Test   string
	Source subject.Source
}

// Target is the code under test.
type Target struct {
	console       *console.Console
	own           *scenarios.Catalogue // with which the program was built
	source        subject.Source       // may be nil
	bundle        bundle.Flag
	command, test string         // see Program
	args          []string       // of the command line
	flags         *pflag.FlagSet // of the command that was typed
	cmd           *cobra.Command // that runs

	openSubject func(subject.Request) (*subject.Subject, error) // nil without a source
	subject     subject.Subject                                 // that the source has opened last
	cat         *scenarios.Catalogue                            // of the subject
	call        string                                          // the beginning of a command to paste, with the subject's Call
}

// New returns a target that tests the scenarios of cat, until Open selects others.
func New(con *console.Console, cat *scenarios.Catalogue, p Program) *Target {
	t := &Target{console: con, own: cat, cat: cat, source: p.Source, command: p.Command, test: p.Test}
	if p.Source != nil {
		t.openSubject = p.Source.Open
	}
	t.call = shellCall(subject.Call{}, cmp.Or(t.command, con.Name()))
	return t
}

// SetArgs names the arguments of the command line.
func (t *Target) SetArgs(args []string) { t.args = args }

// Begin names the command that was typed, after its flags are parsed.
func (t *Target) Begin(cmd *cobra.Command) { t.cmd, t.flags = cmd, cmd.Flags() }

// HandOver lets another command do the work of the typed one, with the subject that open returns.
func (t *Target) HandOver(cmd *cobra.Command, open func(subject.Request) (*subject.Subject, error)) {
	t.cmd, t.openSubject = cmd, open
}

// Substitute makes all runs with cat, until end is called.
func (t *Target) Substitute(cat *scenarios.Catalogue) (end func()) {
	before := t.cat
	t.cat = cat
	return func() { t.cat = before }
}

// AddToName appends words to the name that reports give the subject.
func (t *Target) AddToName(words string) { t.subject.Name += words }

// Catalogue returns the scenarios of the subject.
func (t *Target) Catalogue() *scenarios.Catalogue { return t.cat }

// Own returns the scenarios with which the program was built.
func (t *Target) Own() *scenarios.Catalogue { return t.own }

// Subject returns what the source has opened last, or the zero value.
func (t *Target) Subject() subject.Subject { return t.subject }

// Source returns Program.Source.
func (t *Target) Source() subject.Source { return t.source }

// Bundle returns the flag --bundle.
func (t *Target) Bundle() *bundle.Flag { return &t.bundle }

// NeedsCall reports whether the code under test is outside this program, so that commands reach it only with Call.
func (t *Target) NeedsCall() bool { return t.subject.Catalogue != nil }

// Call returns what commands need to reach the code under test.
func (t *Target) Call() subject.Call { return t.subject.Call }
