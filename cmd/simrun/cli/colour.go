package cli

import (
	"io"
	"os"
	"runtime"
)

// colour is the number of a colour of terminals.
type colour string

const (
	red    colour = "31"
	green  colour = "32"
	yellow colour = "33"
)

// colourful reports whether text for w may have colours: w is a terminal that knows them, and
// NO_COLOR is not set (https://no-color.org). Consoles of Windows show the codes as text.
func colourful(w io.Writer) bool {
	return terminal(w) != nil && os.Getenv("NO_COLOR") == "" && os.Getenv("TERM") != "dumb" && runtime.GOOS != "windows"
}

// paint returns text of a report in a colour, if stdout shows colours.
func (a *app) paint(c colour, text string) string {
	if !a.colours || a.document() {
		return text
	}
	return c.of(text)
}

func (c colour) of(text string) string { return "\x1b[" + string(c) + "m" + text + "\x1b[0m" }

// verdictColour returns the colour of a result with this exit code.
func verdictColour(code int) colour {
	switch code {
	case ExitPass:
		return green
	case ExitInconclusive, ExitInterrupted:
		return yellow
	}
	return red
}
