package evidence

import (
	"fmt"
	"strings"
)

// EarlyExit is a program of Go tests that has exited with 0 before its first test, and did not skip.
type EarlyExit struct {
	Package  string
	LastLine string   // of its output; "" if it was silent
	Withheld []string // variables of the caller that it may have needed, and did not get
}

// String returns the reason with advice. JSON and stores have this text in Counts.NotBegun.
func (e EarlyExit) String() string {
	why := e.Package + " exits with 0 before its first test"
	if e.LastLine != "" {
		why += fmt.Sprintf(", after the line %q", e.LastLine)
	}
	help := `if that is meant, let TestMain print "skip", or leave the package out`
	if len(e.Withheld) > 0 {
		why += ", and does not get " + strings.Join(e.Withheld, ", ") + " from your environment"
		help = "give --env " + strings.Join(e.Withheld, " --env ") + ", or leave the package out"
	}
	return why + ": " + help
}

// AddEarlyExit counts a run with an early exit.
func (c *Counts) AddEarlyExit(e EarlyExit) { c.NotBegun.Add(e.String(), 1) }
