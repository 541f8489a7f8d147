package native

import (
	"raftsim/internal/servers/coverage"
	"raftsim/internal/servers/program"
)

// Binary is a program that is ready to run.
type Binary struct {
	program.Executable
	Coverage *coverage.Program // gets the counters of each process that ends; nil for a program without counters
	image    *image            // nil for a program in Go
}

// Open prepares a program for its runs. It fails if this machine cannot run guests.
func Open(e *program.Executable) (*Binary, error) {
	if err := Supported(); err != nil {
		return nil, err
	}
	if e.Binary != "" {
		return openImage(e)
	}
	if e.CoverFolders == nil {
		return &Binary{Executable: *e}, nil
	}
	counters, err := coverage.Open(e.Path, e.CoverFolders)
	if err != nil {
		return nil, err
	}
	return &Binary{Executable: *e, Coverage: counters}, nil
}
