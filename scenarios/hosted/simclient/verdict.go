package simclient

import (
	"errors"
	"strings"
)

// Contradiction returns an error for Client.Judge that names the operations which contradict each other.
// The one with the wrong answer comes first. The commands explain and view show the first six.
func Contradiction(text string, records ...Record) error { return Broken("", text, records...) }

// Broken is Contradiction with the name of the promise that the records break, like "watch-ordered". The name
// must not contain values. It is the mark of the violation: a campaign keeps a seed file for each name, and
// shrink keeps to it. A judge can return several of these errors with errors.Join.
func Broken(rule, text string, records ...Record) error {
	c := &contradiction{rule: rule, text: text}
	for _, r := range records {
		c.calls = append(c.calls, r.Call)
	}
	return c
}

type contradiction struct {
	rule, text string
	calls      []int64
}

func (c *contradiction) Error() string { return c.text }

// Undecided returns an error for a Client.Judge that cannot decide, for example because its search is too long.
// It is no violation. The run is inconclusive, unless it has a violation.
func Undecided(text string) error { return undecided(text) }

type undecided string

func (u undecided) Error() string { return string(u) }

// Exempt says that a judge has left out a check. The report of the run names the exemption left-out-by-judge,
// and its record has the text.
func Exempt(what string) { _, _ = ask(message{Is: "exempt", Text: what}) }

// Faults returns the faults that have struck so far, by their names in the key survives of cluster.toml:
// "clock", "power", ... A judge whose promise does not hold under one of them calls Exempt.
func Faults() []string {
	r, _ := ask(message{Is: "faults"})
	return r.Faults
}

// verdict reports what a judge has returned. It returns the last message, which ends the verdict.
func verdict(err error) message {
	all := findings(err, "")
	if len(all) == 0 {
		return message{Is: "accepted"}
	}
	for _, m := range all[:len(all)-1] {
		m.More = true
		_, _ = ask(m) // the last message meets the same error
	}
	return all[len(all)-1]
}

// findings returns a message for each of the errors that err joins. Their texts begin with prefix.
func findings(err error, prefix string) (all []message) {
	if err == nil {
		return nil
	}
	for inner := err; inner != nil; inner = errors.Unwrap(inner) {
		joined, ok := inner.(interface{ Unwrap() []error })
		if !ok {
			continue
		}
		if strings.HasSuffix(err.Error(), inner.Error()) {
			prefix += strings.TrimSuffix(err.Error(), inner.Error())
		}
		for _, part := range joined.Unwrap() {
			all = append(all, findings(part, prefix)...)
		}
		if len(all) > 0 {
			return all
		}
	}
	m := message{Is: "rejected", Text: prefix + err.Error()}
	if c := (*contradiction)(nil); errors.As(err, &c) {
		m.Name, m.Calls = c.rule, c.calls
	} else if errors.As(err, new(undecided)) {
		m.Is = "undecided"
	}
	return []message{m}
}
