package seedflags

import "strings"

// NewestRuntime is the option run.runtime of new cases of real servers and Go tests.
const NewestRuntime = 2

// IsForRuntime1 looks at the option run.runtime in the text of a seed file, so that a command can compile the right
// programs before it parses the file.
func IsForRuntime1(text string) bool { return !hasOption(text, "runtime=2") }

// HasOwnGodebug looks at the option run.own_godebug in the same way.
func HasOwnGodebug(text string) bool { return hasOption(text, "own_godebug=true") }

// hasOption looks for a line of the table run, without its spaces.
func hasOption(text, line string) bool {
	_, text, _ = strings.Cut(text, "-- case.toml --")
	text = strings.NewReplacer(" ", "", "\t", "").Replace(text)
	return strings.Contains(text, "\n"+line) || strings.Contains(text, "\nrun."+line)
}
