package main

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/BurntSushi/toml"

	"raftsim/internal/servers/cluster"
	"raftsim/scenarios"
)

// system is an example with a cluster.toml.
type system struct {
	name, dir string
	bugs      []*bug
	defects   []*defect
}

// defect is a defect of today's release whose violations look like those of others.
type defect struct {
	Text string // the file that describes it
	Sign []sign
}

// bug is a row of a bugs.toml. docs/known-bugs.md explains the keys.
type bug struct {
	ID, Title, Link string
	Version, Fixed  string
	Flags           []string
	Effort          string
	Case            string
	Missed, Why     string
	Further         bool // it was not on the list when the workload was written
	Sign            []sign
}

// readSystems reads all examples in a folder.
func readSystems(examples string) (all []*system, err error) {
	entries, err := os.ReadDir(examples)
	for _, e := range entries {
		s := &system{name: e.Name(), dir: filepath.Join(examples, e.Name())}
		if _, missing := os.Stat(filepath.Join(s.dir, "cluster.toml")); missing != nil {
			continue
		}
		if err := s.readBugs(); err != nil {
			return nil, err
		}
		all = append(all, s)
	}
	if len(all) == 0 {
		err = fmt.Errorf("no folder in %s has a cluster.toml: name the examples with --examples", examples)
	}
	return all, err
}

func (s *system) readBugs() error {
	name := filepath.Join(s.dir, "bugs.toml")
	data, err := os.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	text, err := scenarios.DecodeText(name, data)
	if err != nil {
		return err
	}
	var file struct {
		Bug    []*bug
		Defect []*defect
	}
	meta, err := toml.Decode(text, &file)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	// wrong returns an error for the line of the nth match.
	wrong := func(expression string, n int, problem string) error {
		e := &scenarios.FileError{File: name, Problem: problem}
		if at := regexp.MustCompile(`(?mi)^[ \t]*`+expression).FindAllStringIndex(text, -1); n < len(at) {
			e.Line = 1 + strings.Count(text[:at[n][0]], "\n")
		}
		return e
	}
	if keys := meta.Undecoded(); len(keys) > 0 {
		// The same word may be a right key in an earlier table.
		word, earlier := keys[0][len(keys[0])-1], 0
		for _, key := range meta.Keys() {
			if slices.Equal(key, keys[0]) {
				break
			} else if strings.EqualFold(key[len(key)-1], word) {
				earlier++
			}
		}
		return wrong(`(\[[\[\w. ]*)?\b`+regexp.QuoteMeta(word)+`\s*[=\]]`, earlier, fmt.Sprintf("the key %s is unknown: docs/known-bugs.md lists the keys", keys[0]))
	}
	for i, b := range file.Bug {
		if problem := s.problemOf(b); problem != "" {
			return wrong(`\[\[\s*bug\s*\]\]`, i, problem)
		}
		s.bugs = append(s.bugs, b)
	}
	for i, d := range file.Defect {
		subject, _, err := target{system: s, version: today}.open(nil, false)
		if err != nil {
			return err
		}
		if _, missing := os.Stat(filepath.Join(s.dir, d.Text)); missing != nil || d.Text == "" || len(d.Sign) == 0 {
			return wrong(`\[\[\s*defect\s*\]\]`, i, `a defect needs a [[defect.sign]], and a text that exists, like "findings/lost.md"`)
		} else if problem := subject.problemOfSigns(d.Sign); problem != "" {
			return wrong(`\[\[\s*defect\s*\]\]`, i, d.Text+": "+problem)
		} else if slices.ContainsFunc(d.Sign, func(s sign) bool { return s.Cause != "" }) {
			return wrong(`\[\[\s*defect\s*\]\]`, i, d.Text+": only the sign of a bug can have a cause; use order")
		}
	}
	s.defects = file.Defect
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
	case b.Case != "" && len(b.Sign) == 0:
		return b.ID + ": a bug with a case needs a [[bug.sign]]"
	case slices.ContainsFunc(b.Flags, func(flag string) bool {
		return strings.HasPrefix(flag, cluster.FlagVersion) || strings.HasPrefix(flag, cluster.FlagCheckout)
	}):
		return b.ID + ": the keys version and fixed name the builds, so flags must not"
	}
	t := b.target(s)
	for _, other := range s.bugs {
		if o := other.target(s); o.name() == t.name() && (o.version != t.version || strings.Join(o.flags, "=") != strings.Join(t.flags, "=")) {
			return fmt.Sprintf("%s: it would share the campaigns %s with %s: give both the same version and flags, or let them differ in a letter", b.ID, t.name(), other.ID)
		}
	}
	subject, _, err := t.open(nil, false)
	if err != nil {
		return fmt.Sprintf("%s: %v", b.ID, err)
	} else if problem := subject.problemOfSigns(b.Sign); problem != "" {
		return b.ID + ": " + problem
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
