package main

import (
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// sign tells the hits of a bug from other findings.
type sign struct {
	Rule         string
	Mark, Detail pattern
	Record       []pattern // each matches an event
	Order        []pattern // they match events in this order; one with ! matches none since the event before
	Absent       []pattern // none matches an event
	Cause        pattern   // matches an event at the time of the last fault that the violation needs
}

// anyServer stands for the number of one server, the same in all patterns of a sign.
const anyServer = "{N}"

// mostServers is the limit of a cluster.toml.
const mostServers = 31

// pattern is a regular expression. The zero value matches all texts.
type pattern string

// UnmarshalText implements encoding.TextUnmarshaler.
func (p *pattern) UnmarshalText(text []byte) error {
	*p = pattern(text)
	// Only a range or a repeat count can be wrong for some servers. These have the extreme digits and numbers.
	for _, server := range []int{1, 9, 10, mostServers} {
		if _, err := regexp.Compile(p.about(server)); err != nil || !strings.Contains(string(text), anyServer) {
			return err
		}
	}
	return nil
}

func (p pattern) forbids() bool { return strings.HasPrefix(string(p), "!") }

func (p pattern) about(server int) string {
	return strings.ReplaceAll(strings.TrimPrefix(string(p), "!"), anyServer, strconv.Itoa(server))
}

func (p pattern) matcher(server int) func(string) bool {
	return regexp.MustCompile(p.about(server)).MatchString
}

// signsHash changes with the signs, because hits by other signs do not count.
func (b *bug) signsHash() string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", b.Sign))
	return fmt.Sprintf("%x", sum[:4])
}

// mayHave reports whether a violation with an identity may be a hit.
func (b *bug) mayHave(identity string) bool {
	return slices.ContainsFunc(b.Sign, func(s sign) bool { return s.fitsIdentity(identity) })
}

// mayShowIn reports whether a run has a violation with the rule and the mark of a sign.
func (b *bug) mayShowIn(r *trial) bool {
	return slices.ContainsFunc(r.violations, func(v checker.Violation) bool {
		return slices.ContainsFunc(names.Symptoms(v), b.mayHave)
	})
}

func (s sign) fitsIdentity(identity string) bool {
	rule, mark := checker.SplitIdentity(identity)
	return rule == s.Rule && s.Mark.matcher(1)(mark)
}

// hitIn returns the identity of the violation with which a run shows the bug. If that is "", lacks says why.
func (b *bug) hitIn(r *trial) (identity, lacks string, err error) {
	return firstFit(b.Sign, r, r.violations)
}

// firstFit is hitIn for some signs and violations.
func firstFit(signs []sign, r *trial, violations []checker.Violation) (identity, lacks string, err error) {
	lacks = "no violation has the rule, the mark and the detail of a sign"
	for _, s := range signs {
		for server := 1; server <= r.servers; server++ {
			at := slices.IndexFunc(violations, func(v checker.Violation) bool {
				return slices.ContainsFunc(names.Symptoms(v), s.fitsIdentity) && s.Detail.matcher(server)(v.Detail)
			})
			if at < 0 {
				continue
			}
			if len(s.Record)+len(s.Order)+len(s.Absent)+len(s.Cause) > 0 {
				if err := r.recordEvents(); err != nil {
					return "", "", err
				}
			}
			if len(s.Absent)+len(s.Order) > 0 && r.record.Dropped > 0 {
				lacks = "the run is too long for its record, so no event is surely absent"
			} else if lacks = s.lacksIn(r.events, server); lacks == "" && s.Cause != "" {
				lacks, err = s.lacksCause(r, server)
			}
			if err != nil {
				return "", "", err
			} else if lacks == "" {
				return violations[at].Identity(), "", nil
			}
		}
	}
	return "", lacks, nil
}

// lacksIn says why the events do not fit the sign for one server, or returns "".
func (s sign) lacksIn(events []string, server int) string {
	shows := func(p pattern) bool { return slices.ContainsFunc(events, p.matcher(server)) }
	if i := slices.IndexFunc(s.Record, func(p pattern) bool { return !shows(p) }); i >= 0 {
		return fmt.Sprintf("no event matches %q", s.Record[i])
	} else if i := slices.IndexFunc(s.Absent, shows); i >= 0 {
		return fmt.Sprintf("an event matches %q, which must be absent", s.Absent[i])
	} else if !inOrder(s.Order, events, server) {
		return fmt.Sprintf("the events do not have the order %q", s.Order)
	}
	return ""
}

// lacksCause says why no event is the cause of the violation, or returns "". The run must break the rule if its faults end
// with that event, and must not if they end just before it. Up to there, both runs equal the first one.
func (s sign) lacksCause(r *trial, server int) (string, error) {
	breaks := func(until sim.Time) (bool, error) {
		cut, err := r.withFaultsBefore(until)
		return err == nil && slices.ContainsFunc(cut.violations, func(v checker.Violation) bool {
			return slices.ContainsFunc(names.Symptoms(v), s.fitsIdentity)
		}), err
	}
	matches := s.Cause.matcher(server)
	for i, line := range r.events {
		if !matches(line) {
			continue
		}
		if after, err := breaks(r.record.Events[i].At + 1); err != nil {
			return "", err
		} else if !after {
			continue
		}
		before, err := breaks(r.record.Events[i].At)
		if !before {
			return "", err
		}
		break
	}
	return fmt.Sprintf("no event that matches %q comes with the last fault that the violation needs", s.Cause), nil
}

// inOrder reports whether the events have the order of the patterns.
func inOrder(order []pattern, events []string, server int) bool {
	type step struct {
		matches func(string) bool
		ends    []func(string) bool // the wait for the next step
		reached bool
	}
	steps := []step{{reached: true}}
	for _, p := range order {
		if last := &steps[len(steps)-1]; p.forbids() {
			last.ends = append(last.ends, p.matcher(server))
		} else {
			steps = append(steps, step{matches: p.matcher(server)})
		}
	}
	for _, e := range events {
		for i := len(steps) - 1; i > 0; i-- { // backwards, so that one event makes one step
			s := &steps[i]
			s.reached = steps[i-1].reached && s.matches(e) ||
				s.reached && !slices.ContainsFunc(s.ends, func(ends func(string) bool) bool { return ends(e) })
		}
	}
	return steps[len(steps)-1].reached
}

// eventLine returns an event as signs see it: "n1 started life=2 mark=1: starts again".
func eventLine(e *record.Event) string {
	line := []byte(strings.TrimSpace(e.Proc + " " + e.Kind))
	for _, v := range e.Values {
		line = fmt.Appendf(line, " %s=%v", v.Name, v.Is)
	}
	return string(line) + ": " + e.Text
}
