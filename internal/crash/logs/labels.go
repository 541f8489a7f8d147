package logs

import "regexp"

// startOfLabels matches the first line of a stack up to its labels.
var startOfLabels = regexp.MustCompile(`(goroutine \d+ [^\]\n]*\]) \{`)

// WithLabelsAsText returns an output in which the first line of each stack with labels counts as a line of the log, as it did in
// commit 2ea5a254. That gives the marks which known entries of that release have.
func WithLabelsAsText(output string) string { return startOfLabels.ReplaceAllString(output, "$1  {") }
