package build

import (
	"context"
	"crypto/sha256"
	_ "embed"
	"fmt"

	"raftsim/internal/engine/cache"
	"raftsim/internal/engine/image"
	"raftsim/internal/engine/program"
)

//go:embed imageloader.go.txt
var imageLoader string

// packBinary returns the loader with the files of a finished program.
func packBinary(ctx context.Context, s Source) (*program.Executable, error) {
	collection, err := s.collect()
	if err != nil {
		return nil, err
	}
	e, err := loaderFor(ctx, s)
	if err != nil {
		return nil, err
	}
	files, err := archiveOf(collection)
	if err != nil {
		return nil, err
	}
	e.Binary, e.Image, e.Module = collection.Program, files.Path, ""
	e.IdleFork = s.IdleFork
	hashed := fmt.Appendln(nil, e.Hash, e.Binary, files.Hash)
	if e.IdleFork {
		hashed = append(hashed, "idle fork"...)
	}
	e.Hash = fmt.Sprintf("%x", sha256.Sum256(hashed))
	return e, nil
}

func (s Source) collect() (*image.Collection, error) {
	return image.Collect(image.Source{Dir: s.Dir, Binary: s.Binary, Root: s.Image, Include: s.Include, LibraryPath: s.LibraryPath, Omits: s.Omits})
}

// inputsOfBinary is Inputs.
func inputsOfBinary(s Source) (names []string, err error) {
	collection, err := s.collect()
	if err != nil {
		return nil, err
	}
	for _, f := range collection.Files() {
		if f.From != "" && (!f.Info.IsDir() || f.IsWhole) {
			names = append(names, f.From)
		}
	}
	return names, nil
}

// loaderFor builds the program that starts a binary.
func loaderFor(ctx context.Context, s Source) (*program.Executable, error) {
	dir, err := WriteModule(map[string]string{"go.mod": "module loader\n\ngo 1.26\n", "main.go": imageLoader})
	if err != nil {
		return nil, err
	}
	source := Source{Dir: dir, Cgo: true, Env: OwnEnv(), Progress: s.Progress}
	entry := newBuilder(ctx, source, dir).loaderEntry()
	if last := entry.Load(); last != nil && hold(last.Path, last.Zones) {
		return last, nil
	}
	loader, err := Program(ctx, source)
	if err == nil {
		entry.Save(loader)
	}
	return loader, err
}

// loaderEntry stands in for a stamp, which builds with cgo lack. The loader depends only on raftsim and the tools.
func (b *builder) loaderEntry() (entry cache.Entry[program.Executable]) {
	var settings map[string]string
	if b.runJSON(&settings, "env", "-json") != nil {
		return entry
	}
	delete(settings, "GOGCCFLAGS") // it names a temporary folder
	tools, err := cToolchain{builder: b, CC: settings["CC"]}.versions()
	if err != nil {
		return entry
	}
	return cache.EntryOf[program.Executable]("loader", settings, tools)
}
