package scenarios

import (
	"cmp"
	"fmt"
	"runtime"
	"strconv"
	"strings"
	"time"

	"raftsim/internal/check/evidence"
)

// Share says how many of some similar runs of a case show its finding. The zero value says that they were not counted.
// Package shrink makes such runs, and decides from two shares whether a bug is fixed.
type Share struct {
	Failed int `json:"failed"`
	Runs   int `json:"runs"`
	// Behaviour is the run.behaviour of the raftsim that has counted them. It is 0 unless the case in their file is older.
	Behaviour int `json:"-"`
	// Formed is when the cluster of the case formed without its faults, in the same build. It is 0 if that is unknown.
	Formed time.Duration `json:"-"`
	// Tested has the subject and the promises of these runs, and the work that all failing ones did. It may be nil, and must not change.
	Tested *evidence.Tested `json:"-"`
	// Met is a part of that work, such as a failover.
	Met evidence.Facts `json:"-"`
}

// String returns a text like "7 of 20".
func (s Share) String() string { return fmt.Sprintf("%d of %d", s.Failed, s.Runs) }

// These begin the lines of a seed file with Share.Formed and Share.Tested.
const (
	formedComment   = "# the cluster forms at:"
	metComment      = "# similar runs must meet:"
	promisesComment = "# promises:"
)

// withBehaviour stands between a count and its Share.Behaviour.
const withBehaviour = " with behaviour "

// count returns the value of the line that similarComment begins.
func (s Share) count() string {
	if s.Behaviour <= 0 {
		return s.String()
	}
	return s.String() + withBehaviour + strconv.Itoa(s.Behaviour)
}

// read takes a line of the section expect, if that is a part of a share.
func (s *Share) read(line string) (err error) {
	const mostRuns, latest = 1_000_000, 24 * time.Hour
	name, exact, _ := strings.Cut(strings.TrimSpace(line), ":")
	text := strings.Join(strings.Fields(exact), " ")
	switch name + ":" {
	case similarComment(runtime.GOARCH):
		numbers, behaviour, _ := strings.Cut(text, withBehaviour)
		failed, runs, _ := strings.Cut(numbers, " of ")
		s.Failed, _ = strconv.Atoi(failed) // after an error, the text of s is another one
		s.Runs, _ = strconv.Atoi(runs)
		s.Behaviour, _ = strconv.Atoi(behaviour)
		isPossible := 0 <= s.Failed && max(s.Failed, 1) <= s.Runs && s.Runs <= mostRuns
		if s.count() != text || !isPossible {
			return fmt.Errorf(`%q: must be like "7 of 20"`, text)
		}
	case formedComment:
		if s.Formed, err = time.ParseDuration(text); err != nil || s.Formed < 0 || s.Formed > latest {
			return fmt.Errorf("%q: must be a time like 1.2s", text)
		}
	case metComment:
		s.Tested = s.tested()
		s.Tested.Work, err = evidence.ParseWork(text)
		s.Met = s.Tested.Work.Facts()
	case promisesComment:
		s.Tested = s.tested()
		s.Tested.Demands, err = evidence.ParseDemands(exact)
	}
	return err
}

func (s Share) tested() *evidence.Tested { return cmp.Or(s.Tested, new(evidence.Tested)) }

// comment is a line of the section expect. One without a value is left out.
type comment struct{ name, value string }

func (s Share) comments() []comment {
	formed, failed := comment{name: formedComment}, comment{name: similarComment(runtime.GOARCH)}
	if s.Formed > 0 {
		formed.value = s.Formed.String()
	}
	if s.Runs > 0 {
		failed.value = s.count()
	}
	return []comment{formed, {name: promisesComment, value: s.tested().DemandsText()}, {name: metComment, value: s.tested().Work.String()}, failed}
}

func (c comment) appendTo(text []byte, lineEnd string) []byte {
	if c.value == "" {
		return text
	}
	return fmt.Appendf(text, "%s %s%s", c.name, c.value, lineEnd)
}

// Into returns the text of a seed file with s as its Expect.Similar. All other lines stay as they are.
func (s Share) Into(seedFile []byte) []byte {
	for _, c := range s.comments() {
		seedFile = c.into(seedFile)
	}
	return seedFile
}

// WithTests is Share.Into for Expect.Tests.
func WithTests(seedFile []byte, tests string) []byte {
	return comment{name: testsComment, value: tests}.into(seedFile)
}

func (c comment) into(seedFile []byte) []byte {
	var text []byte
	expect := false
	for line := range strings.Lines(string(seedFile)) {
		if !expect || !strings.HasPrefix(strings.TrimSpace(line), c.name) {
			text = append(text, line...)
		}
		if name, _ := sectionMark(line); name == sectionExpect {
			expect, text = true, c.appendTo(text, line[len(strings.TrimRight(line, "\r\n")):])
		}
	}
	return text
}
