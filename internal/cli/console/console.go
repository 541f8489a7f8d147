// Package console has the two output streams of a command, the flags that shape its output, and its exit code.
package console

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/document"
	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/layout"
	"raftsim/internal/cli/subject"
	"raftsim/internal/report/status"
	"raftsim/internal/run/variables"
	"raftsim/internal/tools/campaign"
	"raftsim/sim"
)

// Console is shared by all commands. A command leaves its exit code here, or returns an error.
type Console struct {
	name           string // of the program
	out, err       io.Writer
	colours        bool // out shows them
	showsValues    bool // out is a terminal, and has paths as they are
	format         string
	code           int
	verbose, quiet bool // of the commands that have these flags
	paths          *variables.Paths
	streams        []*variables.Stream
}

// New returns a console for text. Errors begin with the name of the program.
func New(name string, stdout, stderr io.Writer) *Console {
	c := &Console{name: name, colours: colourful(stdout), showsValues: Terminal(stdout) != nil, format: Text, paths: new(variables.Paths)}
	c.out = c.withoutValues(stdout)
	c.err = c.withoutValues(stderr)
	return c
}

// withoutValues keeps the values of Paths out of a stream that may lead to a file.
func (c *Console) withoutValues(w io.Writer) io.Writer {
	if Terminal(w) != nil {
		return w
	}
	stream := c.paths.Stream(w)
	c.streams = append(c.streams, stream)
	return stream
}

// Paths has the variables that the paths of the command have carried.
func (c *Console) Paths() *variables.Paths { return c.paths }

// Flush ends the output.
func (c *Console) Flush() {
	for _, stream := range c.streams {
		_ = stream.Flush() // each result ends its last line, so an earlier write has told of an error
	}
}

// Into returns a copy whose results go to w, without colours.
func (c *Console) Into(w io.Writer) *Console {
	other := *c
	other.out, other.colours, other.showsValues = w, false, false
	return &other
}

// Guard keeps the output apart from a status line, until end is called.
func (c *Console) Guard(board *status.Board) (end func()) {
	stdout, stderr := c.out, c.err
	c.out, c.err = board.Guard(stdout), board.Guard(stderr)
	return func() { c.out, c.err = stdout, stderr }
}

// Name returns the name of the program.
func (c *Console) Name() string { return c.name }

// Out is for results.
func (c *Console) Out() io.Writer { return c.out }

// Err is for progress and errors.
func (c *Console) Err() io.Writer { return c.err }

// Code returns the exit code so far.
func (c *Console) Code() int { return c.code }

// SetCode replaces the exit code.
func (c *Console) SetCode(code int) { c.code = code }

// Format returns the format of results.
func (c *Console) Format() string { return c.format }

// SetFormat replaces the value of --format.
func (c *Console) SetFormat(format string) { c.format = format }

// IsJSON reports whether results are JSON.
func (c *Console) IsJSON() bool { return c.format == JSON }

// IsDocument reports whether stdout is for a document, so that text for people goes to stderr.
func (c *Console) IsDocument() bool { return c.format != Text }

// Verbose returns the value of -v.
func (c *Console) Verbose() bool { return c.verbose }

// Quiet returns the value of -q.
func (c *Console) Quiet() bool { return c.quiet }

// SetQuiet replaces the value of -q.
func (c *Console) SetQuiet(quiet bool) { c.quiet = quiet }

// AddFormat gives all commands the flag --format.
func (c *Console) AddFormat(root *cobra.Command) {
	root.PersistentFlags().StringVar(&c.format, "format", Text, "format of results")
}

// AddVerbose gives a command the flag -v.
func (c *Console) AddVerbose(cmd *cobra.Command, usage string) {
	cmd.Flags().BoolVarP(&c.verbose, "verbose", "v", false, usage)
}

// Note writes a paragraph to stderr, after the name of the program.
func (c *Console) Note(text string) { layout.Wrap(c.err, c.name+": ", "  ", text) }

// These are the values of --format.
const (
	Text     = "text"
	JSON     = "json"
	Markdown = "markdown" // of explain and report
	GitHub   = "github"   // of run, campaign, replay and report
	JUnit    = "junit"    // of the same commands
	HTML     = "html"     // of report
)

// After returns what went wrong after a result was known, like a file that could not be written. A
// violation keeps its exit code, unless the command line names a file that holds something else, or
// the command was interrupted.
func (c *Console) After(err error) error {
	if err == nil {
		return nil
	}
	if code := exit.CodeOf(err); c.code == exit.Pass || code == exit.Interrupted || errors.Is(err, campaign.ErrDiffers) {
		c.code = code
	}
	return exit.With(c.code, err)
}

// Fail prints an error and returns the exit code it stands for.
func (c *Console) Fail(err error) int {
	var panicked *campaign.PanicError
	var ended subject.Exit
	switch {
	case errors.As(err, &ended):
		return int(ended)
	case c.format == GitHub:
		io.WriteString(c.err, document.Annotation(c.name, layout.Lines(strings.Split(err.Error(), "\n"))))
	case errors.As(err, new(*campaign.DivergedError)):
		for line := range strings.SplitSeq(c.name+": "+err.Error(), "\n") {
			text := strings.TrimLeft(line, " ")
			indent := line[:len(line)-len(text)]
			layout.Wrap(c.err, indent, indent+"  ", text)
		}
	case errors.As(err, new(*subject.BuildError)):
		fmt.Fprintln(c.err, c.name+":", err)
	case errors.As(err, &panicked):
		c.Complain(err)
		fmt.Fprintf(c.err, "%s", panicked.Stack)
	default:
		c.Complain(err)
	}
	return exit.CodeOf(err)
}

// Complain prints an error in one line.
func (c *Console) Complain(err error) {
	name := c.name + ":"
	if colourful(c.err) {
		name = Red.of(name)
	}
	fmt.Fprintln(c.err, name, sim.Printable(strings.Join(strings.Fields(err.Error()), " ")))
}

// AddVolume gives a command the flags that say how much it prints.
func (c *Console) AddVolume(cmd *cobra.Command) {
	c.AddVerbose(cmd, "also print the counters of the runs, and a campaign's findings and notes in full")
	cmd.Flags().BoolVarP(&c.quiet, "quiet", "q", false, "print findings and errors only")
}
