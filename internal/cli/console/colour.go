package console

import (
	"io"
	"os"
	"runtime"
	"strings"

	"golang.org/x/term"

	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/layout"
)

// Colour is the number of a colour of terminals.
type Colour string

const (
	Red    Colour = "31"
	green  Colour = "32"
	Yellow Colour = "33"
)

// colourful reports whether text for w may have colours: w is a terminal that knows them, and
// NO_COLOR is not set (https://no-color.org). Consoles of Windows show the codes as text.
func colourful(w io.Writer) bool {
	return Terminal(w) != nil && os.Getenv("NO_COLOR") == "" && os.Getenv("TERM") != "dumb" && runtime.GOOS != "windows"
}

// Paint returns text of a report in a colour, if stdout shows colours.
func (c *Console) Paint(colour Colour, text string) string {
	if !c.colours || c.IsDocument() {
		return text
	}
	return colour.of(text)
}

func (c Colour) of(text string) string { return "\x1b[" + string(c) + "m" + text + "\x1b[0m" }

// VerdictColour returns the colour of a result with this exit code.
func VerdictColour(code int) Colour {
	switch code {
	case exit.Pass:
		return green
	case exit.Inconclusive, exit.Interrupted:
		return Yellow
	}
	return Red
}

// Terminal returns w as a file if it is a terminal, else nil.
func Terminal(w io.Writer) *os.File {
	if f, ok := w.(*os.File); ok && term.IsTerminal(int(f.Fd())) {
		return f
	}
	return nil
}

// VerdictLines returns the last lines of a report, in the colour of the exit code.
func (c *Console) VerdictLines(verdict string) string {
	var text strings.Builder
	layout.Wrap(&text, "", "  ", c.Paint(VerdictColour(c.code), verdict))
	return text.String()
}
