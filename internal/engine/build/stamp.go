package build

// The go command needs a second to see that a large program is up to date. A stamp saves that time.
// A stale program would be a wrong result, so each doubt leads to the go command.

import (
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"raftsim/internal/engine/cache"
	"raftsim/internal/engine/program"
)

// stamp is the last build of a source with the same settings.
type stamp struct {
	Watched watched
	Sum     string // of Watched, before and after the build; "" if these differ
	Program *program.Executable
	Needs   []string // files without which Program is incomplete, or its version loses its meaning
}

// buildIfChanged returns the program of the stamp, or builds one.
func (b *builder) buildIfChanged() (*program.Executable, error) {
	entry, ok := b.stampEntry()
	if !ok {
		return b.build()
	}
	last := entry.Load()
	if last == nil {
		selected := *b // build selects and lists again, because the sum cannot show an edit that came before it
		if err := selected.selectInputs(); err != nil {
			return nil, err
		}
		last = new(stamp)
		last.Watched, _ = selected.listWatched() // the compiler says better what is wrong
	}
	before := last.Watched.sum()
	if before.files != "" && before.files == last.Sum && hold(last.Needs...) {
		return last.Program, nil
	}
	unselected := *b
	built, err := b.build()
	if err != nil {
		return nil, err
	}
	next := stamp{Program: built, Needs: []string{built.Path, built.Zones, b.dir}}
	if b.modFile != "" {
		next.Needs = append(next.Needs, b.modFile)
	}
	next.Watched, err = b.listWatched()
	// The first sum came before the listing of the build. The sums differ after an edit since then, if both cover the same places.
	if err == nil && reflect.DeepEqual(next.Watched, last.Watched) && next.Watched.sum() == before {
		next.Sum = before.files
	}
	if now, _ := unselected.stampEntry(); now == entry { // the settings can change during a build, too
		entry.Save(&next)
	}
	return built, nil
}

// stampEntry returns the entry for all that a build depends on besides files. It reports false for a build without a stamp.
func (b *builder) stampEntry() (entry cache.Entry[stamp], ok bool) {
	s := b.source
	s.Progress, s.Group = nil, nil
	isPattern := strings.Contains(s.Package, "...") || s.Package == "all" || s.Package == "work"
	if isPattern || s.Cover || s.Debug { // patterns can match new folders, and equal programs share their scripts for debuggers
		return entry, false
	}
	var checkout map[string]string
	var err error
	if s.Checkout != "" {
		checkout, err = modulesBelow(s.Checkout)
	}
	b.settings = b.readSettings()
	if err != nil || b.settings == nil {
		return entry, false
	}
	// The compiler and the linker read variables that go env does not list.
	variables := slices.DeleteFunc(os.Environ(), func(v string) bool { return !strings.HasPrefix(v, "GO") })
	slices.Sort(variables)
	return cache.EntryOf[stamp]("stamp", s, b.dir, checkout, b.settings, variables), true
}

// readSettings returns the output of go env, or nil if a build may read files that watched lacks.
func (b *builder) readSettings() (settings map[string]string) {
	err := b.runJSON(&settings, "env", "-json")
	if err != nil || settings["CGO_ENABLED"] != "0" || settings["GOFLAGS"] != ownFlags || settings["GOMOD"] == "" {
		return nil
	}
	delete(settings, "GOGCCFLAGS") // it names a temporary folder
	return settings
}

// hold keeps those of some files that are in the cache, and reports whether all exist.
func hold(names ...string) bool {
	root, err := cacheFolder()
	if err != nil {
		return false
	}
	for _, name := range names {
		if below, ok := strings.CutPrefix(name, root+"/"); ok {
			top, _, _ := strings.Cut(below, "/")
			cache.Hold(filepath.Join(root, top))
		}
		if _, err := os.Stat(name); err != nil {
			return false
		}
	}
	return true
}

// roomOfKind bounds the bytes of the finished programs, and those of the last outputs of the go command. Most are the same files.
const roomOfKind = 2 << 30

func limitCache() {
	if root, err := cacheFolder(); err == nil {
		cache.Limit(root, "native-program-", roomOfKind)
		cache.Limit(root, "native-build-", roomOfKind)
	}
}
