package main

// A file of counts guards the search: on the same seeds, each planted bug must fail as many runs as before.

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"raftsim/internal/tools/campaign"
)

// countLine also has the flags on which the count depends.
func (b *benchOptions) countLine(h *hunt) string {
	line := fmt.Sprintf("%s: %d of %d runs fail with --seeds %s", h.Name, len(h.Labels), h.Runs, b.seeds)
	if b.inspect {
		line += " --inspect"
	}
	if b.withoutLeads {
		line += " --without-leads"
	}
	if b.states {
		line += " --states"
	}
	if b.profile != "" {
		line += " --profile " + b.profile
	}
	return line
}

// readCounts returns the lines that checkCounts needs.
func (b *benchOptions) readCounts() ([]string, error) {
	if b.counts == "" || b.rewrite {
		return nil, nil
	}
	text, err := os.ReadFile(b.counts)
	if err != nil {
		return nil, fmt.Errorf("--counts: %w; --rewrite writes the file", err)
	}
	return strings.Split(string(text), "\n"), nil
}

// checkCounts reports whether the file has each measured line. With --rewrite, it replaces the file.
func (b *benchOptions) checkCounts(stored, measured []string, out io.Writer) (bool, error) {
	if b.rewrite {
		return true, campaign.WriteFile(b.counts, []byte(strings.Join(measured, "\n")+"\n"), true)
	}
	ok := true
	for _, line := range measured {
		name, _, _ := strings.Cut(line, " ")
		before := "no such line"
		if at := slices.IndexFunc(stored, func(s string) bool { return strings.HasPrefix(s, name) }); at >= 0 {
			before = stored[at]
		}
		if before != line {
			ok = false
			fmt.Fprintf(out, "FAIL  %s, but %s has %s\n", line, b.counts, strings.TrimPrefix(before, name+" "))
		}
	}
	if !ok {
		fmt.Fprintln(out, "If you changed the search on purpose, and compare shows no loss, run this command with --rewrite.")
	}
	return ok, nil
}
