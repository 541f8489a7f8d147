package scenarios

import (
	"strings"

	"raftsim/internal/crash/fingerprint"
	"raftsim/sim"
)

// LogNotes is what a seed file of real servers knows about the logs of other runs. It has no effect on a run or a
// verdict. A record has it in the text of its case.
type LogNotes struct {
	Passing string // the kinds of log lines in passing runs, counted; "" if they are not known
	Lost    string // for people: the original of a small case, and its rare lines that this case lacks
}

const (
	passingComment = "# log lines of passing runs:"
	lostComment    = "# may be another bug than:"
)

// LogNotesIn returns the notes in the text of a seed file. It leaves out corrupted ones.
func LogNotesIn(seedFile string) (n LogNotes) {
	for line := range strings.Lines(seedFile) {
		if err := n.read(line); err != nil {
			n.Passing = ""
		}
	}
	return n
}

// read takes a line of the section expect, if that is a note.
func (n *LogNotes) read(line string) (err error) {
	name, text, _ := strings.Cut(strings.TrimSpace(line), ":")
	switch name + ":" {
	case passingComment:
		n.Passing = strings.TrimSpace(text)
		_, err = fingerprint.ParsePassing(n.Passing)
	case lostComment:
		n.Lost = sim.Printable(strings.TrimSpace(text))
	}
	return err
}

// Counts returns the parsed form of Passing. It has no runs if that is corrupted.
func (n LogNotes) Counts() *fingerprint.Passing {
	p, _ := fingerprint.ParsePassing(n.Passing)
	return &p
}

func (n LogNotes) comments() []comment {
	return []comment{{name: passingComment, value: n.Passing}, {name: lostComment, value: sim.Printable(n.Lost)}}
}

// Into is Share.Into for Expect.Logs.
func (n LogNotes) Into(seedFile []byte) []byte {
	for _, c := range n.comments() {
		seedFile = c.into(seedFile)
	}
	return seedFile
}
