// Package seedflags writes and reads the lines of a seed file that remember flags of the command, such as the version
// of a server. They are comments in case.toml, because older programs refuse a new key, and because a command needs
// them before it has the catalogue that can parse the file. It also has the versions of a file, and the few
// lines that its parser must know.
package seedflags

import "strings"

const prefix = "# flag:"

// GoTest is the option workload.application of Go tests.
const GoTest = "go-test"

// Append appends a line for each flag. A flag has no line end.
func Append(text []byte, flags []string) []byte {
	for _, flag := range flags {
		text = append(text, prefix+" "+flag+"\n"...)
	}
	return text
}

// Read returns the flags in the text of a seed file. It leaves out the part for people.
func Read(text string) (flags []string) {
	_, text, _ = strings.Cut(text, "-- case.toml --")
	for line := range strings.Lines(text) {
		if flag, ok := strings.CutPrefix(strings.TrimSpace(line), prefix); ok {
			flags = append(flags, strings.TrimSpace(flag))
		}
	}
	return flags
}

// NeedsCluster wraps the error of a catalogue that gets a seed file for the servers of a cluster.toml or for Go tests, and has none.
type NeedsCluster struct{ Err error }

func (e *NeedsCluster) Error() string { return e.Err.Error() }
func (e *NeedsCluster) Unwrap() error { return e.Err }
