package bisect

import (
	"encoding/json"
	"path/filepath"
)

// mendReplacements changes the go.mod of a module in the worktree, so that its replacements by folders lead to the
// right place. A relative path to a folder outside of the repository does not lead there from the worktree. An
// absolute path into the repository leads to the user's checkout. module is a folder, from the top.
func (s *search) mendReplacements(module string) error {
	dir := filepath.Join(s.tree, module)
	out, err := s.command(dir, "go", "mod", "edit", "-json").Output()
	if err != nil {
		return s.ctx.Err() // go build says what is wrong
	}
	type version struct{ Path, Version string }
	var mod struct {
		Replace []struct{ Old, New version }
	}
	if err := json.Unmarshal(out, &mod); err != nil {
		return err
	}
	edit := []string{"mod", "edit"}
	for _, r := range mod.Replace {
		folder, absolute := filepath.FromSlash(r.New.Path), filepath.IsAbs(r.New.Path)
		if !absolute {
			folder = filepath.Join(s.top, module, folder)
		}
		below, err := filepath.Rel(s.top, folder)
		inside := err == nil && filepath.IsLocal(below)
		if r.New.Version != "" || inside != absolute {
			continue
		}
		if inside {
			folder = filepath.Join(s.tree, below)
		}
		old := r.Old.Path
		if r.Old.Version != "" {
			old += "@" + r.Old.Version
		}
		edit = append(edit, "-replace="+old+"="+folder)
	}
	if len(edit) == 2 {
		return nil
	}
	return s.command(dir, "go", edit...).Run()
}
