package mutants

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/scenarios"
)

// scorer has the checked configuration, before anything is built.
type scorer struct {
	config Config
	source string
	// Of the tree; the names in a diff made with --relative may begin there; "" for the root.
	folder    string
	judges    Header   // from Config.Violates
	scenarios []string // from Config.Scenario
	mutants   []mutant
	builder   builder
	sound     map[Test]error // results of tests in the unmodified tree
	edits     []edited       // created when they are first needed
}

// mutant is a bug to plant. Without a patch it is the control.
type mutant struct {
	patch    *Patch
	changes  []Change
	required *Requirement
	dir      string // in the scratch folder
}

func (m *mutant) name() string {
	if m.patch == nil {
		return "control"
	}
	name := rowOf(m.patch.File)
	if m.required != nil {
		name = m.required.ID + "-" + name
	}
	return name
}

func prepare(c Config) (*scorer, error) {
	s := &scorer{config: c, sound: make(map[Test]error)}
	var err error
	if s.source, err = findTree(c.Source); err != nil {
		return nil, err
	}
	s.builder.source = s.source
	if here, err := filepath.Abs("."); err == nil {
		if local, err := filepath.Rel(s.source, here); err == nil && local != "." && filepath.IsLocal(local) {
			s.folder = filepath.ToSlash(local)
		}
	}
	if c.Scenario != "" {
		names, problem := splitScenarios(c.Scenario)
		if problem != "" {
			return nil, errors.New("--scenario: " + problem)
		}
		s.scenarios = names
	}
	if c.Violates != "" {
		if problem := s.judges.setJudges(c.Violates); problem != "" {
			return nil, errors.New("--violates: " + problem)
		}
		for _, rule := range s.judges.Rules {
			if problem, err := lack(s.source, Judge{Signature: rule}); err != nil || problem != "" {
				return nil, cmp.Or(err, errors.New("--violates: "+problem))
			}
		}
	}
	if c.Requirements {
		return s, s.addRequirements()
	}
	files := c.Patches
	if len(files) == 0 {
		if files, err = Patches(s.source); err != nil {
			return nil, err
		}
	}
	for _, file := range files {
		if err := s.add(file, nil); err != nil {
			return nil, err
		}
	}
	return s, nil
}

func (s *scorer) addRequirements() error {
	all, err := ReadRequirements(s.source)
	if err != nil {
		return err
	}
	for _, id := range s.config.Rows {
		if !slices.ContainsFunc(all, func(r Requirement) bool { return r.ID == id }) {
			return fmt.Errorf("unknown requirement %q: the first column of %s has the ids, %s to %s", id, RequirementsFile, all[0].ID, all[len(all)-1].ID)
		}
	}
	patches, err := Patches(s.source)
	if err != nil {
		return err
	}
	for i := range all {
		if len(s.config.Rows) > 0 && !slices.Contains(s.config.Rows, all[i].ID) {
			continue
		}
		if err := s.addRequirement(&all[i], patches); err != nil {
			return err
		}
	}
	return nil
}

// addRequirement adds the bug of a row. It refuses a row whose patch or judge does not exist, or
// whose judge cannot notice the bug.
func (s *scorer) addRequirement(r *Requirement, patches []string) error {
	file := filepath.Join(s.source, filepath.FromSlash(RequirementsFile))
	fail := func(format string, values ...any) error {
		return &scenarios.FileError{File: file, Line: r.Line, Problem: fmt.Sprintf(format, values...)}
	}
	at := slices.IndexFunc(patches, func(file string) bool { return filepath.Base(file) == r.Patch+".patch" })
	if at < 0 {
		return fail("testdata/mutants/%s.patch does not exist: there are %s to %s", r.Patch, rowOf(patches[0]), rowOf(patches[len(patches)-1]))
	}
	if err := s.find(r.Judge, file, r.Line); err != nil {
		return err
	}
	if err := s.add(patches[at], r); err != nil {
		return err
	}
	p := s.mutants[len(s.mutants)-1].patch
	property, _, _ := strings.Cut(r.Judge.Signature, "/")
	if p.Test != r.Judge.Test || property != "" && !slices.Contains(p.judges(), property) && !slices.Contains(p.judges(), r.Judge.Signature) {
		return fail("%s is the checker, but the header of %s names %s", r.Judge, r.Patch, cmp.Or(strings.Join(p.judges(), ", "), p.Test.String()))
	}
	return nil
}

// find returns an error about this line of the file if the judge that it names does not exist.
func (s *scorer) find(j Judge, file string, line int) error {
	problem, err := lack(s.source, j)
	if err == nil && problem != "" {
		err = &scenarios.FileError{File: file, Line: line, Problem: problem}
	}
	return err
}

func rowOf(file string) string {
	base := filepath.Base(file)
	return cmp.Or(strings.TrimSuffix(base, filepath.Ext(base)), base)
}

func (s *scorer) add(file string, required *Requirement) error {
	p, err := ReadPatch(file)
	if err != nil {
		return err
	}
	if s.config.Violates != "" {
		p.Violates, p.Rules, p.Test = s.judges.Violates, s.judges.Rules, Test{}
	} else if err := s.checkJudges(p); err != nil {
		return err
	}
	changes, err := p.applyFrom(s.source, s.folder)
	if err != nil {
		// The tree may already have the change, because git diff does not undo it. Then the tree
		// without it is the unmodified one.
		without, e := p.reversed().applyFrom(s.source, s.folder)
		if e != nil {
			return err
		}
		if required != nil || len(s.config.Patches) != 1 {
			return &scenarios.FileError{File: file, Line: p.files[0].line, Problem: "the tree already has this change: undo it first, for example with git apply -R"}
		}
		if changes, err = asTheyAre(s.source, without); err != nil {
			return err
		}
		s.builder.unmodified = without
	}
	if p.Title == p.summary() { // its names may begin in another folder
		var names []string
		for _, c := range changes {
			names = append(names, c.Name)
		}
		p.Title = "changes " + strings.Join(names, ", ")
	}
	m := mutant{patch: p, changes: changes, required: required}
	m.dir = m.name()
	for n := 2; m.dir == "control" || slices.ContainsFunc(s.mutants, func(o mutant) bool { return o.dir == m.dir }); n++ {
		m.dir = fmt.Sprintf("%s-%d", m.name(), n)
	}
	s.mutants = append(s.mutants, m)
	return nil
}

// checkJudges returns an error if the header of a patch names no judge, or one that does not exist.
func (s *scorer) checkJudges(p *Patch) error {
	if len(p.judges()) == 0 && p.Test == (Test{}) {
		return &scenarios.FileError{File: p.File, Problem: "nothing says what the bug breaks: use --violates, like --violates ES,DUR, or a line like violates: ES, DUR before the diff"}
	}
	if p.Test != (Test{}) {
		return s.find(Judge{Test: p.Test}, p.File, p.judgeLine)
	}
	for _, rule := range p.Rules {
		if err := s.find(Judge{Signature: rule}, p.File, p.judgeLine); err != nil {
			return err
		}
	}
	return nil
}

// asTheyAre returns the current content of the files that changes would change.
func asTheyAre(root string, changes []Change) (now []Change, err error) {
	for _, c := range changes {
		text, err := os.ReadFile(filepath.Join(root, filepath.FromSlash(c.Name)))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		now = append(now, Change{Name: c.Name, Content: text, Removed: err != nil})
	}
	return now, nil
}

// checkReach returns an error about the first patch that does not change the program. A hunt for
// its bug would find nothing, and seem to show a weakness of the judges.
func (s *scorer) checkReach(ctx context.Context) error {
	isHunted := func(m mutant) bool { _, test := s.plan(&m); return test == Test{} }
	if !slices.ContainsFunc(s.mutants, isHunted) {
		return nil
	}
	program, err := s.builder.program(ctx)
	if err != nil {
		return err
	}
	folders := make(map[string]bool)
	for name := range program {
		folders[path.Dir(name)] = true
	}
	for i := range s.mutants {
		m := &s.mutants[i]
		if !isHunted(*m) {
			continue
		}
		reaches := slices.ContainsFunc(m.changes, func(c Change) bool {
			if program[c.Name] {
				return true
			}
			_, err := os.Stat(filepath.Join(s.source, filepath.FromSlash(c.Name)))
			return err != nil && folders[path.Dir(c.Name)] && strings.HasSuffix(c.Name, ".go") && !strings.HasSuffix(c.Name, "_test.go")
		})
		if !reaches {
			return &scenarios.FileError{File: m.patch.File, Line: m.patch.files[0].line, Problem: fmt.Sprintf(
				"%s is not compiled into simrun, so no run can show the change. Change a file that is", m.changes[0].Name)}
		}
	}
	return nil
}
