// Package requirements reads the table scenarios/REQUIREMENTS.md, which says what users of Raft ask of it. A test of package
// scenarios runs the scenario of each row, and looks at its counters. The command mutants plants the bug of each row.
package requirements

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"raftsim/checker"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

// File is where the table of requirements lies in the tree, with slashes.
const File = "scenarios/REQUIREMENTS.md"

// Requirement is a row of the table: a demand, the scenario that exercises it, the judge that
// notices if it is broken, and a bug that breaks it.
type Requirement struct {
	Line     int
	ID       string // "A1", or "C9.3" for a part of a demand
	Demand   string
	Scenario string   // "" if only a test exercises it
	Set      []string // options of the scenario, KEY=VALUE
	Counts   []Happening
	Judge    Judge
	Patch    string // file in testdata/mutants, without its ending
}

// Happening is a counter of reports. If it is above zero, the runs have exercised the requirement.
type Happening struct {
	Name string
	Calm bool // it is above zero even without faults
}

// Judge notices a bug. It is a rule that runs are judged by, or a Go test for a bug that no run can
// show.
type Judge struct {
	Signature string // "LC/missing-commitment"; "" for a test
	Test      Test
}

func (j Judge) String() string {
	return cmp.Or(j.Signature, j.Test.String())
}

// Test is a Go test of the tree.
type Test struct {
	Package string // "./raft"
	Name    string // "TestProfiles"
}

func (t Test) String() string { return "go test " + t.Package + " -run " + t.Name }

// ParseTest reads what Test.String writes.
func ParseTest(phrase string) (Test, error) {
	m := testPhrase.FindStringSubmatch(phrase)
	if m == nil {
		return Test{}, fmt.Errorf("test %q: must be go test ./PACKAGE -run TestNAME", phrase)
	}
	return Test{Package: m[1], Name: m[2]}, nil
}

// The columns of the table, as its header has them.
var requirementColumns = [...]string{"id", "demanded", "scenario", "happens", "judge", "broken by"}

var (
	requirementID   = regexp.MustCompile(`^([A-Z])([1-9][0-9]?)(?:\.([1-9]))?$`)
	counterName     = regexp.MustCompile("^`([a-z][a-z0-9_]*)`( \\(calm\\))?$")
	signaturePhrase = regexp.MustCompile(`^([A-Z]+)/[a-z][a-z0-9-]*$`)
	patchName       = regexp.MustCompile(`^[A-Z][0-9][0-9]$`)
	testPhrase      = regexp.MustCompile(`^go test (\./[a-z][a-z0-9/]*) -run (Test[A-Za-z0-9]+)$`)
)

// Read reads the table of the tree at root. Errors are *scenarios.FileError.
func Read(root string) ([]Requirement, error) {
	path := filepath.Join(root, filepath.FromSlash(File))
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, &scenarios.FileError{File: path, Problem: "cannot be read: " + err.Error()}
	}
	return parseRequirements(path, string(text))
}

// parseRequirements reads the lines that begin with '|'. The file may have several tables, and each
// must have the header.
func parseRequirements(file, text string) (all []Requirement, err error) {
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		return nil, err
	}
	header, inside := 0, false
	for i, line := range strings.Split(strings.ReplaceAll(text, "\r\n", "\n"), "\n") {
		fail := func(format string, values ...any) ([]Requirement, error) {
			return nil, &scenarios.FileError{File: file, Line: i + 1, Problem: fmt.Sprintf(format, values...)}
		}
		if !strings.HasPrefix(line, "|") {
			inside = false
			continue
		}
		cells, ok := cellsOf(line)
		switch {
		case !ok || len(cells) != len(requirementColumns):
			return fail("a row must have %d cells between bars: |%s |", len(requirementColumns), strings.Join(requirementColumns[:], " | "))
		case !inside:
			if !slices.Equal(cells, requirementColumns[:]) {
				return fail("a table begins with the header |%s |", strings.Join(requirementColumns[:], " | "))
			}
			inside, header = true, i
		case i == header+1:
			if strings.Trim(line, "|-") != "" {
				return fail("a line of bars and dashes must follow the header")
			}
		default:
			r, problem := parseRequirement(cat, cells)
			if problem != "" {
				return fail("%s", problem)
			}
			if n := len(all); n > 0 && !follows(all[n-1].ID, r.ID) {
				return fail("%s comes after %s: each id must stand once, in order", r.ID, all[n-1].ID)
			}
			r.Line = i + 1
			all = append(all, r)
		}
	}
	if len(all) == 0 {
		return nil, &scenarios.FileError{File: file, Problem: "it has no row"}
	}
	return all, nil
}

func cellsOf(line string) (cells []string, ok bool) {
	inner, ok := strings.CutSuffix(line[1:], "|")
	for _, cell := range strings.Split(inner, "|") {
		cells = append(cells, strings.TrimSpace(cell))
	}
	return cells, ok
}

// parseRequirement reads a row. It returns the error as text, or "".
func parseRequirement(cat *scenarios.Catalogue, cells []string) (r Requirement, problem string) {
	r.ID, r.Demand = cells[0], cells[1]
	switch {
	case !requirementID.MatchString(r.ID):
		return r, fmt.Sprintf("id %q: must be a capital letter and a number, like A1 or C9.3", r.ID)
	case r.Demand == "":
		return r, r.ID + " has no demand"
	}
	if cells[2] != "-" {
		words := strings.Fields(code(cells[2]))
		if len(words) == 0 {
			return r, fmt.Sprintf("scenario %q: must be `SCENARIO` or `SCENARIO KEY=VALUE...`, or - where only a test exercises it", cells[2])
		}
		r.Scenario, r.Set = words[0], words[1:]
		if _, err := campaign.Case(cat, r.Scenario, 1, r.Set); err != nil {
			return r, err.Error()
		}
	}
	if cells[3] != "-" {
		for _, cell := range strings.Split(cells[3], ", ") {
			m := counterName.FindStringSubmatch(cell)
			if m == nil {
				return r, fmt.Sprintf("happens %q: must be counters of reports with commas between, like `forwards` (calm), `case_split_vote`", cells[3])
			}
			r.Counts = append(r.Counts, Happening{Name: m[1], Calm: m[2] != ""})
		}
	}
	if r.Judge, problem = parseJudge(code(cells[4])); problem != "" {
		return r, problem
	}
	switch {
	case (r.Scenario == "") != (len(r.Counts) == 0):
		return r, r.ID + " needs both a scenario and counters, or neither"
	case r.Scenario == "" && r.Judge.Signature != "":
		return r, fmt.Sprintf("%s has no scenario in which %s could check", r.ID, r.Judge.Signature)
	}
	if r.Patch = code(cells[5]); !patchName.MatchString(r.Patch) {
		return r, fmt.Sprintf("broken by %q: must be the name of a patch in testdata/mutants, like `E25`", cells[5])
	}
	return r, ""
}

func parseJudge(phrase string) (j Judge, problem string) {
	if m := signaturePhrase.FindStringSubmatch(phrase); m != nil {
		if _, known := checker.ParseProperty(m[1]); known {
			return Judge{Signature: checker.CurrentSignature(phrase)}, ""
		}
	}
	if test, err := ParseTest(phrase); err == nil {
		return Judge{Test: test}, ""
	}
	return j, fmt.Sprintf("judge %q: must be `PROPERTY/rule`, like `ES/two-votes-in-term`, or `go test ./PACKAGE -run TestNAME`", phrase)
}

// code returns the text of a table cell in code style, or "" for any other cell.
func code(cell string) string {
	inner, begins := strings.CutPrefix(cell, "`")
	inner, ends := strings.CutSuffix(inner, "`")
	if !begins || !ends || strings.Contains(inner, "`") {
		return ""
	}
	return inner
}

// follows reports whether id b may come directly after a: A2 after A1, C9.1 after C8, C10 after
// C9.7, B1 after A8.
func follows(a, b string) bool {
	x, y := requirementID.FindStringSubmatch(a), requirementID.FindStringSubmatch(b)
	for i := 1; i < len(x); i++ {
		m, n := placeOf(x[i]), placeOf(y[i])
		if m != n {
			return m < n
		}
	}
	return false
}

func placeOf(part string) int {
	if n, err := strconv.Atoi(part); err == nil {
		return n
	}
	if part == "" {
		return 0
	}
	return int(part[0])
}
