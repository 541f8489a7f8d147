package auto

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/run/tomlfile"
	"raftsim/internal/tools/mutants/derive"
	"raftsim/scenarios"
	"raftsim/sim"
)

// HarmlessFile is the list of mutants that break no promise of the program, although runs differ.
const HarmlessFile = "testdata/mutants/harmless.toml"

// Harmless is an entry of the list.
type Harmless struct {
	Mutant string `toml:"mutant" json:"mutant"` // its id, or the beginning of ids and a *
	Reason string `toml:"reason" json:"reason"`
	Place  string `toml:"-" json:"place"` // file and line
	// Near is the most similar id, if the entry matches no mutant. It can be "".
	Near string `toml:"-" json:"near,omitempty"`
	line int
}

func (h *Harmless) matches(id string) bool {
	if prefix, many := strings.CutSuffix(h.Mutant, "*"); many {
		return strings.HasPrefix(id, prefix)
	}
	return h.Mutant == id
}

// Unmatched says what to do with an entry that matches no mutant.
func (h *Harmless) Unmatched() string {
	text := fmt.Sprintf("%s: %s matches no bug", h.Place, h.Mutant)
	if h.Near != "" {
		return fmt.Sprintf("%s: did you mean %s?", text, h.Near)
	}
	return text + ": change or delete the entry"
}

type harmlessList []Harmless

// reason returns why a mutant is harmless, or "" if the list does not have it.
func (l harmlessList) reason(id string) string {
	for i := range l {
		if l[i].matches(id) {
			return l[i].Reason
		}
	}
	return ""
}

// unmatched returns the entries for these packages that match no mutant.
func (l harmlessList) unmatched(packages []string, all []derive.Mutant) (entries []Harmless) {
	for _, h := range l {
		file, _, _ := strings.Cut(h.Mutant, ":")
		if slices.Contains(packages, path.Dir(file)) && !slices.ContainsFunc(all, func(m derive.Mutant) bool { return h.matches(m.ID) }) {
			var ids []string
			for i := range all {
				if all[i].File == file {
					ids = append(ids, all[i].ID)
				}
			}
			h.Near = sim.Nearest(h.Mutant, ids)
			entries = append(entries, h)
		}
	}
	return entries
}

// check returns an error about the first entry whose id does not begin with a file of the tree.
func (l harmlessList) check(root, list string) error {
	for _, h := range l {
		file, _, _ := strings.Cut(h.Mutant, ":")
		info, err := os.Stat(filepath.Join(root, filepath.FromSlash(file)))
		if err == nil && info.Mode().IsRegular() && path.Ext(file) == ".go" {
			continue
		}
		hint := "an id begins with a source file, like raft/election.go:"
		known, _ := filepath.Glob(filepath.Join(root, filepath.FromSlash(path.Dir(file)), "*.go"))
		for i := range known {
			known[i] = path.Dir(file) + "/" + filepath.Base(known[i])
		}
		if near := sim.Nearest(file, known); near != "" {
			hint = fmt.Sprintf("did you mean %s?", near)
		}
		return &scenarios.FileError{File: list, Line: h.line, Problem: fmt.Sprintf("mutant = %q: the tree has no source file %s: %s", h.Mutant, file, hint)}
	}
	return nil
}

// readHarmless reads the list. A tree without one has no such mutants.
func readHarmless(file string) (harmlessList, error) {
	text, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	fail := func(line int, format string, values ...any) error {
		return &scenarios.FileError{File: file, Line: line, Problem: fmt.Sprintf(format, values...)}
	}
	var list struct {
		Harmless harmlessList `toml:"harmless"`
	}
	keys, wrong := tomlfile.Decode(string(text), &list)
	if wrong != nil {
		return nil, fail(wrong.Line, "%s: an entry begins with [[harmless]], and has the lines mutant = \"...\" and reason = \"...\"", wrong.Problem)
	}
	begins := keys.Lines("harmless", tomlfile.ListedTable)
	for i := range list.Harmless {
		h, line := &list.Harmless[i], 0
		if len(begins) == len(list.Harmless) {
			line = begins[i]
		}
		h.Place, h.line = fmt.Sprintf("%s:%d", file, line), line
		switch {
		case strings.Count(h.Mutant, ":") == 0:
			return nil, fail(line, "mutant = %q: must be an id that simrun mutants --auto prints, or its beginning and a *", h.Mutant)
		case strings.TrimSpace(h.Reason) == "":
			return nil, fail(line, "the entry has no reason: say why no checker needs to see this mutant")
		}
		if first := slices.IndexFunc(list.Harmless[:i], func(o Harmless) bool { return o.Mutant == h.Mutant }); first >= 0 {
			return nil, fail(line, "%s is already in %s: delete one", h.Mutant, list.Harmless[first].Place)
		}
	}
	return list.Harmless, nil
}
