package mutants

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// EditsFolder is the folder of the tree with edits that break no rule. Each changes the course of
// every run.
const EditsFolder = "testdata/edits"

// Survival counts the edited trees in which the smallest case of a mutant still shows the mutant.
type Survival struct {
	Edits      int `json:"edits"` // edits that were tried
	Reproduced int `json:"reproduced"`
	Moved      int `json:"moved"` // found in a run near the recorded one
	// Names of the edits after which the case shows nothing.
	Gone []string `json:"gone,omitempty"`
	// Unfit are the names of edits that change the same lines as the mutant. They were not tried.
	Unfit []string `json:"unfit,omitempty"`
}

// edited is a copy of the source tree with an edit.
type edited struct {
	name, root string
}

// editTrees copies the source tree once for each edit.
func (s *scorer) editTrees() error {
	files, err := filepath.Glob(filepath.Join(s.source, filepath.FromSlash(EditsFolder), "*.patch"))
	if err != nil {
		return err
	}
	if len(files) == 0 {
		return fmt.Errorf("no patch file in %s of the source tree", EditsFolder)
	}
	for _, file := range files {
		p, err := ReadPatch(file)
		if err != nil {
			return err
		}
		changes, err := p.Apply(s.source)
		if err != nil {
			return err
		}
		name := rowOf(file)
		root := filepath.Join(s.builder.scratch, "edits", name)
		if err := copyTree(root, s.source, s.builder.scratch); err != nil {
			return err
		}
		if err := write(root, changes); err != nil {
			return err
		}
		s.edits = append(s.edits, edited{name, root})
	}
	return nil
}

// write changes the files below root.
func write(root string, changes []Change) error {
	for _, c := range changes {
		path := filepath.Join(root, filepath.FromSlash(c.Name))
		change := func() error { return writeSource(path, c.Content) }
		if c.Removed {
			change = func() error { return os.Remove(path) }
		}
		if err := change(); err != nil {
			return err
		}
	}
	return nil
}

// survive plants the mutant in each edited tree and replays its smallest case there.
func (s *scorer) survive(ctx context.Context, m *mutant, small *Small) (*Survival, error) {
	if s.edits == nil {
		if err := s.editTrees(); err != nil {
			return nil, err
		}
	}
	var all Survival
	for _, e := range s.edits {
		changes, err := m.patch.Apply(e.root)
		var conflict *CompileError
		var binary string
		if err == nil {
			b := builder{source: e.root, scratch: s.builder.scratch, cache: s.builder.cache}
			binary, err = b.build(ctx, filepath.Join(m.dir, "edited"), changes)
			if err != nil && !errors.As(err, &conflict) {
				return nil, err
			}
		}
		if err != nil {
			all.Unfit = append(all.Unfit, e.name)
			continue
		}
		h := hunt{binary: binary}
		report, _, err := h.program(ctx, "replay", small.File, "--format", "json")
		if err != nil {
			return nil, err
		}
		var r struct{ Replay struct{ Outcome string } }
		if err := json.Unmarshal(report, &r); err != nil {
			return nil, fmt.Errorf("the report of a replay: %w", err)
		}
		all.Edits++
		switch r.Replay.Outcome {
		case "reproduced":
			all.Reproduced++
		case "moved":
			all.Moved++
		default:
			all.Gone = append(all.Gone, e.name)
		}
	}
	return &all, nil
}

// Survived adds up the results of all mutants. ok is false if no edit was tried.
func (r *Report) Survived() (sum Survival, ok bool) {
	for i := range r.Rows {
		if s := r.Rows[i].Survival; s != nil {
			sum.Edits += s.Edits
			sum.Reproduced += s.Reproduced
			sum.Moved += s.Moved
			sum.Gone = append(sum.Gone, s.Gone...)
		}
	}
	slices.Sort(sum.Gone)
	sum.Gone = slices.Compact(sum.Gone)
	return sum, sum.Edits > 0
}

// String describes the result in words.
func (s *Survival) String() string {
	text := fmt.Sprintf("%d of %d edits leave the bug visible: %d reproduce, %d are found nearby", s.Reproduced+s.Moved, s.Edits, s.Reproduced, s.Moved)
	if len(s.Gone) > 0 {
		text += "; gone after " + strings.Join(s.Gone, ", ")
	}
	return text
}
