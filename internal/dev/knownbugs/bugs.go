package main

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/run/tomlfile"
	"raftsim/internal/servers/clusterfile"
	"raftsim/scenarios"
)

// system is an example with a cluster.toml.
type system struct {
	name, dir string
	release   string // the server and its version, for the tables
	bugs      []*bug
	defects   []*defect
}

// bug is a [[bug]] of a bugs.toml. The package comment explains the keys.
type bug struct {
	ID, Title, Link  string
	Version, Fixed   string
	FirstFixed       string `toml:"first_fixed"`
	Flags            []string
	Effort           string
	Case, Origin     string
	Cases            map[string]string // the origin of each further seed file
	Missed, Why      string
	Further, Control bool
	Sign             []sign
	CaseSign         []sign `toml:"case_sign"` // further signs, only for Cases
}

// readSystems reads the examples in a folder that have a list of bugs.
func readSystems(examples string) (all []*system, err error) {
	entries, err := os.ReadDir(examples)
	for _, e := range entries {
		s := &system{name: e.Name(), release: e.Name(), dir: filepath.Join(examples, e.Name())}
		if _, missing := os.Stat(filepath.Join(s.dir, "bugs.toml")); missing != nil {
			continue
		}
		if err := s.readBugs(); err != nil {
			return nil, err
		}
		all = append(all, s)
	}
	if len(all) == 0 {
		err = fmt.Errorf("no folder in %s has a bugs.toml: name the examples with --examples", examples)
	}
	return all, err
}

func (s *system) readBugs() error {
	name := filepath.Join(s.dir, "bugs.toml")
	data, err := os.ReadFile(name)
	if err != nil {
		return err
	}
	text, err := scenarios.DecodeText(name, data)
	if err != nil {
		return err
	}
	var file struct {
		Release string
		Bug     []*bug
		Defect  []*defect
	}
	keys, mistake := tomlfile.Decode(text, &file)
	if mistake != nil {
		if mistake.Kind == tomlfile.UnknownKey {
			mistake.Problem = fmt.Sprintf("the key %s is unknown: go doc ./internal/dev/knownbugs lists the keys", mistake.Key)
		}
		return &scenarios.FileError{File: name, Line: mistake.Line, Problem: mistake.Problem}
	}
	// wrong returns an error for the nth of some listed tables.
	wrong := func(table string, n int, problem string) error {
		e := &scenarios.FileError{File: name, Problem: problem}
		if lines := keys.Lines(table, tomlfile.ListedTable); n < len(lines) {
			e.Line = lines[n]
		}
		return e
	}
	for i, b := range file.Bug {
		if problem := s.problemOf(b); problem != "" {
			return wrong("bug", i, problem)
		}
		s.bugs = append(s.bugs, b)
	}
	for i, d := range file.Defect {
		if problem := s.problemOfDefect(d); problem != "" {
			return wrong("defect", i, problem)
		}
	}
	s.release, s.defects = cmp.Or(file.Release, s.release), file.Defect
	return nil
}

var plainID = regexp.MustCompile(`^[\w-]+$`)

func (s *system) problemOf(b *bug) string {
	_, missing := os.Stat(filepath.Join(s.dir, b.Case))
	switch {
	case !plainID.MatchString(b.ID) || b.Title == "" || b.Version == "" || b.Why == "":
		return `a bug needs a title, a version, a why, and an id of letters and digits, like "E2"`
	case slices.ContainsFunc(s.bugs, func(other *bug) bool { return strings.EqualFold(other.ID, b.ID) }):
		return b.ID + " is the id of an earlier bug"
	case b.Case == "" && b.Missed == "":
		return b.ID + ": a bug that is found has the key case, and any other has the key missed"
	case b.Missed != "" && !slices.Contains([]string{"workload", "fault", "judge", "search"}, b.Missed):
		return b.ID + ": missed must be workload, fault, judge or search"
	case missing != nil:
		return fmt.Sprintf("%s: the case %s does not exist", b.ID, b.Case)
	case b.Case != "" && !slices.Contains(origins, b.Origin):
		return b.ID + ": " + originRule
	case (b.Case != "" || len(b.Cases) > 0) && len(b.Sign) == 0:
		return b.ID + ": a bug with a case needs a [[bug.sign]]"
	case slices.ContainsFunc(b.Flags, func(flag string) bool {
		return strings.HasPrefix(flag, clusterfile.FlagVersion) || strings.HasPrefix(flag, clusterfile.FlagCheckout)
	}):
		return b.ID + ": the keys version and fixed name the builds, so flags must not"
	}
	t := b.target(s)
	for _, other := range s.bugs {
		if o := other.target(s); o.name() == t.name() && (o.version != t.version || strings.Join(o.flags, "=") != strings.Join(t.flags, "=")) {
			return fmt.Sprintf("%s: it would share the campaigns %s with %s: give both the same version and flags, or let them differ in a letter", b.ID, t.name(), other.ID)
		}
	}
	return cmp.Or(s.problemOfCases(b.ID, b.Cases), t.problemOfSigns(b.ID, slices.Concat(b.Sign, b.CaseSign)))
}

// problemOfSigns is that of the target's subject, for a row with a name.
func (t target) problemOfSigns(row string, signs []sign) string {
	subject, _, err := t.open(nil, false)
	if err != nil {
		return fmt.Sprintf("%s: %v", row, err)
	} else if problem := subject.problemOfSigns(signs); problem != "" {
		return row + ": " + problem
	}
	return ""
}

// problemOfSigns names the first mistake that would make a sign fit no run, or the wrong ones.
func (s *subject) problemOfSigns(signs []sign) string {
	for _, one := range signs {
		_, known := s.catalogue.RuleOf(scenario, one.Rule)
		switch {
		case !strings.Contains(one.Rule, "/"):
			return `each sign needs a rule, like "LIN/own-judge"`
		case !known && !strings.HasPrefix(one.Rule, "CRASH/assertion-") || !plainRule.MatchString(one.Rule):
			return fmt.Sprintf(`the rule %q is unknown: copy it from a finding, like "LIN/own-judge"`, one.Rule)
		case len(one.Order) > 0 && one.Order[0].forbids():
			return "the first pattern of order must not begin with !"
		case slices.ContainsFunc(slices.Concat(one.Record, one.Absent, []pattern{one.Mark, one.Detail, one.Cause}), pattern.forbids):
			return `only a pattern of order may begin with !: use absent, or write \! for that character`
		case strings.Contains(string(one.Mark), anyServer):
			return "a mark must not have " + anyServer + ": use detail"
		}
	}
	return ""
}

var plainRule = regexp.MustCompile(`^[A-Z]+/[a-z0-9-]+$`)

func (b *bug) target(s *system) target {
	return target{system: s, version: b.Version, flags: b.Flags}
}

// findable reports whether a longer campaign could hit the bug.
func (b *bug) findable() bool {
	return len(b.Sign) > 0 && cmp.Or(b.Missed, "search") == "search"
}

// hasName reports whether word is the id of a row, or the name of its case without folder and extension.
func (b *bug) hasName(word string) bool {
	return strings.EqualFold(word, b.ID) || strings.EqualFold(word+".seed", filepath.Base(b.Case))
}
