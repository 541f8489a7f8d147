package programs

import (
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/engine/image"
	"raftsim/internal/engine/native"
)

// All returns the programs of all roles and steps.
func (s *Set) All() (all []*native.Binary) {
	for _, r := range s.File.Roles {
		all = append(all, s.binaries[r]...)
	}
	for _, step := range s.File.Steps {
		if b := s.stepBinaries[step]; b != nil {
			all = append(all, b)
		}
	}
	return all
}

// StartAdvice says what binaries that do not start may lack, or returns "".
func (s *Set) StartAdvice(binaries ...*native.Binary) string {
	var refused []string
	for _, b := range binaries {
		refused = append(refused, b.Refused()...)
	}
	advice := s.IncludeAdvice(binaries...)
	if refused != nil {
		slices.Sort(refused)
		advice += " The simulator refused these calls, which many programs can do without: " + strings.Join(slices.Compact(refused), ", ") + "."
	}
	return strings.TrimSpace(advice)
}

// IncludeAdvice names files that binaries have looked for in vain, or returns "". It depends on this machine, so it
// must stay out of findings and records.
func (s *Set) IncludeAdvice(binaries ...*native.Binary) string {
	const mostNamed = 8
	var missed, quoted []string
	for _, b := range binaries {
		missed = append(missed, b.Missed()...)
	}
	for _, name := range image.Includable(filepath.Dir(s.File.Path), missed) {
		quoted = append(quoted, strconv.Quote(name))
	}
	if quoted == nil {
		return ""
	}
	return fmt.Sprintf("The program looked for files that only the real machine has. If it needs them, add them or their folders to include: %s.",
		strings.Join(quoted[:min(len(quoted), mostNamed)], ", "))
}
