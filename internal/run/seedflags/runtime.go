package seedflags

import "strings"

// NewestRuntime is the option run.runtime of new cases of real servers and Go tests.
const NewestRuntime = 2

// IsForRuntime1 looks at the option run.runtime in the text of a seed file, so that a command can compile the right
// programs before it parses the file.
func IsForRuntime1(text string) bool { return !hasOption(text, "runtime=2") }

// These are values of the option run.revision. A correction that would move stored cases of real servers or Go tests raises it.
const (
	RevisionOfGodebug  = 1 // a release has its own GODEBUG defaults
	RevisionOfRemoval  = 1 // the operator wipes a disk only after a confirmed removal
	RevisionOfAddition = 2 // the operator checks its first add with the request find
	RevisionOfSockets  = 2 // the kernel has socket files, ranges of msync, and all of sockets.Config.Revised
	RevisionOfPath     = 2 // Go tests have a PATH
	NewestRevision     = 2
)

// RevisionOfTestFlags is the one from which Go tests get no flags that only have their defaults.
const RevisionOfTestFlags = 2

// HasOwnGodebug looks at the option run.revision in the same way as IsForRuntime1.
func HasOwnGodebug(text string) bool {
	return hasOption(text, "revision=") && !hasOption(text, "revision=0")
}

// hasOption looks for a line of the table run, without its spaces.
func hasOption(text, line string) bool {
	_, text, _ = strings.Cut(text, "-- case.toml --")
	text = strings.NewReplacer(" ", "", "\t", "").Replace(text)
	return strings.Contains(text, "\n"+line) || strings.Contains(text, "\nrun."+line)
}
