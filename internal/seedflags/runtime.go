package seedflags

import "strings"

// NewestRuntime is the option run.runtime of new cases of real servers and Go tests.
const NewestRuntime = 2

// IsForRuntime1 looks at the option run.runtime in the text of a seed file, so that a command can compile the right
// programs before it parses the file.
func IsForRuntime1(text string) bool {
	_, text, _ = strings.Cut(text, "-- case.toml --")
	return !strings.Contains(strings.NewReplacer(" ", "", "\t", "").Replace(text), "\nruntime=2")
}
