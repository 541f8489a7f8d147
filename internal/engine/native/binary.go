package native

import (
	"slices"
	"sync"

	"raftsim/internal/engine/coverage"
	"raftsim/internal/engine/cpuid"
	"raftsim/internal/engine/image"
	"raftsim/internal/engine/program"
)

// Binary is a program that is ready to run.
type Binary struct {
	program.Executable
	Coverage *coverage.Program // gets the counters of each process that ends; nil for a program without counters
	image    *openedImage      // nil for a program in Go
	refusals *refusals
	use      *memoryUse
}

// Open prepares a program for its runs. It fails if this machine cannot run guests.
func Open(e *program.Executable) (*Binary, error) {
	if err := Supported(); err != nil {
		return nil, err
	}
	if e.HasC() { // a bundle may be from another machine
		if err := cpuid.Supported(); err != nil {
			return nil, err
		}
	}
	if e.Binary != "" {
		return openImage(e)
	}
	if e.CoverFolders == nil {
		return &Binary{Executable: *e, refusals: new(refusals), use: new(memoryUse)}, nil
	}
	counters, err := coverage.Open(e.Path, e.CoverFolders)
	if err != nil {
		return nil, err
	}
	return &Binary{Executable: *e, refusals: new(refusals), use: new(memoryUse), Coverage: counters}, nil
}

// openedImage has the files of a program that is not built from Go.
type openedImage struct {
	*image.Image
	program string   // through no link
	copies  sync.Map // by *image.Node; see realCopy

	lock   sync.Mutex
	missed []string // the newest is last
}

func openImage(e *program.Executable) (*Binary, error) {
	m, err := image.Open(e.Image)
	if err != nil {
		return nil, err
	}
	name, _ := image.Resolve(e.Binary, true, m.Look)
	return &Binary{Executable: *e, refusals: new(refusals), use: new(memoryUse), image: &openedImage{Image: m, program: name}}, nil
}

func (m *openedImage) miss(name string) {
	const mostMissed = 1000
	m.lock.Lock()
	defer m.lock.Unlock()
	if len(m.missed) < mostMissed && !slices.Contains(m.missed, name) {
		m.missed = append(m.missed, name)
	}
}

// Missed returns paths that the processes of a binary have not found in any run so far, the newest first.
func (b *Binary) Missed() []string {
	if b.image == nil {
		return nil
	}
	b.image.lock.Lock()
	defer b.image.lock.Unlock()
	all := slices.Clone(b.image.missed)
	slices.Reverse(all)
	return all
}

// HasC is that of the program.
func (p *Process) HasC() bool { return p.binary.HasC() }
