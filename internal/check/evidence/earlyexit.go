package evidence

import (
	"fmt"
	"strings"
)

// EarlyExit is a program of Go tests that has exited with 0 before its first test.
type EarlyExit struct {
	Package  string
	LastLine string   // of its output; "" if it was silent
	Text     string   // a part of that line for --may-skip
	Withheld []string // variables of the caller that it may have needed, and did not get
}

// String returns the reason with advice. JSON and stores have this text in Counts.NotBegun.
func (e EarlyExit) String() string {
	why := e.Package + " exits with 0 before its first test"
	declaration := e.Package
	if e.LastLine != "" {
		declaration = "'" + e.Package + "=" + strings.ReplaceAll(e.Text, "'", `'\''`) + "'"
		why += fmt.Sprintf(", after the line %q", e.LastLine)
	}
	help := "if it skips its tests on purpose, give --may-skip " + declaration
	if len(e.Withheld) > 0 {
		why += ", and does not get " + strings.Join(e.Withheld, ", ") + " from your environment"
		help = "give --env " + strings.Join(e.Withheld, " --env ") + ", or leave the package out"
	}
	return why + ": " + help
}

// AddEarlyExit counts a run with an early exit.
func (c *Counts) AddEarlyExit(e EarlyExit) { c.NotBegun.Add(e.String(), 1) }
