package mutants

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/scenarios"
)

// Header describes the bug of a patch file, in lines before the diff:
//
//	row: E25
//	violates: ES, DUR/vote-not-on-disk
//	title: a vote is granted although the server has voted for another candidate
//	source: MIT 6.824 labs, paper section 5.2
//	scenario: crashes, mixed
//	clients: yes
//	note: the check that a follower of a known leader does not vote stays
//
// All keys are optional. Only "note:" may occur more than once. Empty lines are ignored. If no run
// can show the bug, the header has the Go test that fails, instead of "violates:":
//
//	test: go test ./raft -run TestProfiles
type Header struct {
	// Row is a letter and two digits. The default is the name of the file.
	Row      string
	Violates []checker.Property // the mutant is caught if one of these properties is broken
	Rules    []string           // or one of these rules: "DUR/vote-not-on-disk"
	Test     Test               // or if this test fails; only without properties and rules
	Title    string             // the default names the changed files
	Source   string
	Scenario string // names, separated by commas; "": that of the Config
	// Clients is "yes" if clients can notice the bug: they get wrong answers, or none where they are
	// due. It is "no" if they cannot, and "" if the header does not say it.
	Clients string
	Notes   []string
}

// Counts reports whether the mutant is caught if p is broken.
func (h *Header) Counts(p checker.Property) bool { return slices.Contains(h.Violates, p) }

// Judges returns the properties and rules that count, in the format of --stop-at.
func (h *Header) Judges() []string { return h.judges() }

// judges returns the properties and rules that count, in the format of --stop-at.
func (h *Header) judges() (codes []string) {
	for _, p := range h.Violates {
		codes = append(codes, p.String())
	}
	return append(codes, h.Rules...)
}

// setJudges reads the value of "violates:". It returns the error as text, or "".
func (h *Header) setJudges(value string) (problem string) {
	h.Violates, h.Rules = nil, nil
	for _, phrase := range strings.Split(value, ",") {
		phrase = checker.CurrentSignature(strings.TrimSpace(phrase))
		code, _, isRule := strings.Cut(phrase, "/")
		p, known := checker.ParseProperty(code)
		switch {
		case !known || p == checker.Test: // no patch breaks it
			return fmt.Sprintf("unknown property %q: one of %s", code, strings.Join(propertyCodes(), ", "))
		case isRule && !signaturePhrase.MatchString(phrase):
			return fmt.Sprintf("unknown rule %q: a rule looks like DUR/vote-not-on-disk", phrase)
		case slices.Contains(h.judges(), phrase):
			return phrase + " is named twice"
		}
		if isRule {
			h.Rules = append(h.Rules, phrase)
		} else {
			h.Violates = append(h.Violates, p)
		}
	}
	return ""
}

func propertyCodes() (codes []string) {
	for p := checker.ElectionSafety; p < checker.Test; p++ {
		codes = append(codes, p.String())
	}
	return codes
}

// splitScenarios reads names of scenarios that are separated by commas. It returns the error as
// text, or "".
func splitScenarios(value string) (names []string, problem string) {
	var known []string
	for _, s := range scenarios.Builtin() {
		known = append(known, s.Name)
	}
	for _, name := range strings.Split(value, ",") {
		name = strings.TrimSpace(name)
		switch {
		case !slices.Contains(known, name):
			return nil, fmt.Sprintf("unknown scenario %q%s", name, hint(name, known, "simrun list names them"))
		case slices.Contains(names, name):
			return nil, fmt.Sprintf("scenario %q is named twice", name)
		}
		names = append(names, name)
	}
	return names, ""
}

// parseHeader reads the lines before the diff. It also returns the number of the line with the
// judge, or 0. Errors are *scenarios.FileError.
func parseHeader(file string, lines []string) (h Header, judgeLine int, err error) {
	fail := func(line int, format string, values ...any) (Header, int, error) {
		return Header{}, 0, &scenarios.FileError{File: file, Line: line, Problem: fmt.Sprintf(format, values...)}
	}
	for i, line := range lines {
		if strings.TrimSpace(line) == "" {
			continue
		}
		key, value, found := strings.Cut(line, ":")
		value = strings.TrimSpace(value)
		switch {
		case !found:
			return fail(i+1, "a line before the diff is KEY: VALUE, not %q (see simrun mutants --help)", line)
		case value == "":
			return fail(i+1, "%s has no value", key)
		}
		taken := false
		switch key {
		case "row":
			taken = h.Row != ""
			h.Row = value
			if !isRow(value) {
				return fail(i+1, "row %q: must be a capital letter and two digits", value)
			}
		case "violates":
			taken = len(h.judges()) > 0
			if problem := h.setJudges(value); problem != "" {
				return fail(i+1, "violates: %s", problem)
			}
			judgeLine = i + 1
		case "test":
			taken = h.Test != Test{}
			j, problem := parseJudge(value)
			if problem != "" || j.Signature != "" {
				return fail(i+1, "test %q: must be go test ./PACKAGE -run TestNAME", value)
			}
			h.Test, judgeLine = j.Test, i+1
		case "title":
			taken = h.Title != ""
			h.Title = value
		case "source":
			taken = h.Source != ""
			h.Source = value
		case "scenario":
			taken = h.Scenario != ""
			h.Scenario = value
			if _, problem := splitScenarios(value); problem != "" {
				return fail(i+1, "%s", problem)
			}
		case "clients":
			taken = h.Clients != ""
			h.Clients = value
			if value != "yes" && value != "no" {
				return fail(i+1, "clients %q: must be yes or no: can clients notice the bug?", value)
			}
		case "note":
			h.Notes = append(h.Notes, value)
		default:
			return fail(i+1, "unknown key %q: one of row, violates, test, title, source, scenario, clients, note", key)
		}
		if taken {
			return fail(i+1, "%s occurs twice", key)
		}
	}
	if len(h.judges()) > 0 && h.Test != (Test{}) {
		return fail(judgeLine, "the header has both violates: and test:")
	}
	return h, judgeLine, nil
}

func isRow(s string) bool {
	return len(s) == 3 && s[0] >= 'A' && s[0] <= 'Z' && s[1] >= '0' && s[1] <= '9' && s[2] >= '0' && s[2] <= '9'
}
