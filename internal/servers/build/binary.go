package build

import (
	"context"
	_ "embed"
	"path/filepath"

	"raftsim/internal/servers/program"
)

//go:embed imageloader.go.txt
var imageLoader string

// loaderFor builds the program that starts a binary.
func loaderFor(ctx context.Context, s Source) (*program.Executable, error) {
	dir, err := WriteModule(map[string]string{"go.mod": "module loader\n\ngo 1.26\n", "main.go": imageLoader})
	if err != nil {
		return nil, err
	}
	e, err := Program(ctx, Source{Dir: dir, Tags: []string{"cgo"}, Env: []string{"GOWORK=off"}, Progress: s.Progress})
	if err != nil {
		return nil, err
	}
	e.Binary, e.Image = s.Binary, filepath.Join(s.Dir, s.Image)
	return e, nil
}
