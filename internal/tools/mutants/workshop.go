package mutants

import (
	"cmp"
	"context"
	"errors"
	"os"
	"os/exec"
)

// Scenarios returns the names of scenarios in a text with commas between them; "": DefaultScenario.
func Scenarios(text string) ([]string, error) {
	names, problem := splitScenarios(cmp.Or(text, DefaultScenario))
	if problem != "" {
		return nil, errors.New(problem)
	}
	return names, nil
}

// Workshop builds changed programs from a source tree. The tree does not change.
type Workshop struct {
	Source  string // root of the tree
	Scratch string // temporary folder
	builder builder
}

// OpenWorkshop makes a workshop for the tree in the folder source; "": the tree around the working
// directory. cache is the folder of the build cache; "": DefaultCache.
func OpenWorkshop(source, cache string) (*Workshop, error) {
	root, err := findTree(source)
	if err != nil {
		return nil, err
	}
	scratch, err := newScratch()
	if err != nil {
		return nil, err
	}
	if cache == "" {
		cache = cacheOr(scratch)
	}
	return &Workshop{Source: root, Scratch: scratch, builder: builder{source: root, scratch: scratch, cache: cache}}, nil
}

// Close removes the temporary folder with the programs.
func (w *Workshop) Close() error { return os.RemoveAll(w.Scratch) }

// Go returns a call of the go command in the tree.
func (w *Workshop) Go(ctx context.Context, args ...string) *exec.Cmd {
	return w.builder.goCommand(ctx, w.Source, args...)
}

// Build compiles simrun with changed files, and returns the path of the program. If only the
// changed tree does not compile, the error is a *CompileError.
func (w *Workshop) Build(ctx context.Context, name string, changes []Change) (string, error) {
	return w.builder.build(ctx, name, changes)
}
