package console

import (
	"encoding/json"
	"io"
	"strings"

	"raftsim/internal/cli/document"
	"raftsim/internal/cli/exit"
)

// WriteReport writes a report in the format that was asked for. Text reports are written elsewhere.
func (c *Console) WriteReport(command string, r *document.Report) error {
	r.Command, r.ExitCode = command, c.code
	switch c.format {
	case GitHub:
		if err := r.WriteGitHub(c.out); err != nil {
			return exit.Unwritten(err)
		}
		return c.After(r.AppendJobSummary(c.name, c.paths))
	case JUnit:
		return exit.Unwritten(r.WriteJUnit(c.out, c.name))
	}
	return c.WriteJSON(command, r)
}

// WriteJSON writes a report with the exit code so far.
func (c *Console) WriteJSON(command string, r *document.Report) error {
	r.Command, r.ExitCode = command, c.code
	if r.Counts == nil {
		r.Counts = map[string]uint64{}
	}
	return c.Encode(r)
}

// Encode writes a value as the JSON document of the command.
func (c *Console) Encode(result any) error {
	var text strings.Builder
	enc := json.NewEncoder(&text)
	enc.SetIndent("", "  ")
	enc.SetEscapeHTML(false)
	if err := enc.Encode(result); err != nil {
		return exit.Unwritten(err)
	}
	_, err := io.WriteString(c.out, c.withReachablePaths(text.String()))
	return exit.Unwritten(err)
}
