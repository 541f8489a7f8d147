package layout

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/internal/check/evidence"
)

// Seconds writes a virtual time like traces do.
func Seconds(d time.Duration) string { return fmt.Sprintf("%.6fs", d.Seconds()) }

// Rounded returns a duration with the digits that people read.
func Rounded(d time.Duration) string {
	if d < time.Minute {
		return d.Round(100 * time.Millisecond).String()
	}
	return d.Round(time.Second).String()
}

// Rate returns n per second with one decimal below 100.
func Rate(n uint64, d time.Duration) string {
	if d <= 0 {
		return "?"
	}
	r := float64(n) / d.Seconds()
	if r < 0.1 {
		return fmt.Sprintf("%.2g", r)
	}
	if r < 100 {
		return fmt.Sprintf("%.1f", r)
	}
	return fmt.Sprintf("%.0f", r)
}

// AppendNew appends a text that is not empty, and that the list lacks.
func AppendNew(all []string, text string) []string {
	if text == "" || slices.Contains(all, text) {
		return all
	}
	return append(all, text)
}

// List joins words with commas.
func List(words []string) string { return strings.Join(words, ", ") }

// Counted returns a number with its noun: "1 run", "2 runs".
func Counted(n uint64, noun string) string { return evidence.Counted(n, noun) }
