package bisect

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// rebuild lets Config.Replay build the program under test at the commit in the worktree, and replay the file.
func (s *search) rebuild() (got outcome, err error) {
	if err := os.WriteFile(s.file, s.text, 0o600); err != nil {
		return unable, err
	}
	s.mapped = false
	out, code, problem := s.config.Replay(s.ctx, s.folder, s.file)
	if s.ctx.Err() != nil {
		return unable, s.ctx.Err()
	}
	if problem != nil {
		s.problem = strings.NewReplacer(s.tree+string(filepath.Separator), "", s.tree, ".", s.file, filepath.Base(s.file)).Replace(problem.Error())
		s.problem = fmt.Sprintf("%.400s", strings.Join(strings.Fields(s.problem), " "))
		return unable, nil
	}
	if !s.mapped {
		return unable, fmt.Errorf("no source of the program under test is in the git repository %s: run this in the repository that has it", s.top)
	}
	got, read := s.judge(out, code)
	if !read {
		s.problem = "its replay has no report"
	}
	return got, nil
}

// folder returns the folder of the worktree that stands for one of the user's checkout, ready for the go command.
// It returns other folders as they are.
func (s *search) folder(name string) (string, error) {
	real, err := filepath.Abs(name)
	if err == nil {
		real, err = filepath.EvalSymlinks(real)
	}
	if err != nil {
		return "", err
	}
	below, err := filepath.Rel(s.top, real)
	if err != nil || !filepath.IsLocal(below) {
		return name, nil
	}
	s.mapped = true
	for module := below; ; module = filepath.Dir(module) {
		if _, err := os.Stat(filepath.Join(s.tree, module, "go.mod")); err == nil {
			return filepath.Join(s.tree, below), s.mendReplacements(module)
		} else if module == "." {
			return filepath.Join(s.tree, below), nil // the build says what is missing
		}
	}
}
