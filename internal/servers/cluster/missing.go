package cluster

import (
	"fmt"
	"path/filepath"
	"strconv"
	"strings"

	"raftsim/internal/servers/image"
	"raftsim/internal/servers/native"
)

// missingFiles is includeAdvice for all servers and steps.
func (s *System) missingFiles() string {
	var all []*native.Binary
	for _, r := range s.file.Roles {
		all = append(all, s.binaries[r]...)
	}
	for _, step := range s.file.Steps {
		if b := s.stepBinaries[step]; b != nil {
			all = append(all, b)
		}
	}
	return s.includeAdvice(all...)
}

// includeAdvice names files that binaries have looked for in vain, or returns "". It depends on this machine, so it
// must stay out of findings and records.
func (s *System) includeAdvice(binaries ...*native.Binary) string {
	const mostNamed = 8
	var missed, quoted []string
	for _, b := range binaries {
		missed = append(missed, b.Missed()...)
	}
	for _, name := range image.Includable(filepath.Dir(s.file.Path), missed) {
		quoted = append(quoted, strconv.Quote(name))
	}
	if quoted == nil {
		return ""
	}
	return fmt.Sprintf("The program looked for files that only the real machine has. If it needs them, add them or their folders to include: %s.",
		strings.Join(quoted[:min(len(quoted), mostNamed)], ", "))
}
