package console

import (
	"encoding/json"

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
	enc := json.NewEncoder(c.out)
	enc.SetIndent("", "  ")
	enc.SetEscapeHTML(false)
	return exit.Unwritten(enc.Encode(result))
}
