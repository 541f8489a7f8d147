package store

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"slices"
	"strings"
)

// folder is the folder of a night. One goroutine may use it at a time.
type folder struct {
	store   *Store
	night   string
	start   uint64           // Unix time; only names decide it, so a damaged night keeps its place
	begun   bool             // a shard has written a checkpoint
	skipped map[string]error // by name

	// These are set while the folder is open.
	root   *os.Root
	files  []file // sorted by newestFirst
	buffer []byte // the file that was read last
}

// folders returns the folders of all nights, in no useful order, and what is not such a folder.
func (s *Store) folders() (all []*folder, skipped []Skipped) {
	skip := func(name string, err error) {
		skipped = append(skipped, Skipped{Path: s.Path(name), Why: reason(err).Error()})
	}
	top, _ := list(s.root, ".")
	for _, name := range top {
		if isMarker(name) && name != marker {
			skip(name, errNewer)
		}
	}
	var names []string
	err := s.checkFolder(nightsFolder)
	if err == nil {
		names, err = list(s.root, nightsFolder)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		skip(nightsFolder, err)
	}
	for _, name := range names {
		name = nightsFolder + "/" + name
		if night, ok := nightOf(name); ok {
			all = append(all, s.folder(night))
		} else {
			skip(name, errors.New("it is not the folder of a night"))
		}
	}
	return all, skipped
}

func (s *Store) folder(night string) *folder {
	return &folder{store: s, night: night, skipped: map[string]error{}}
}

// ordered returns the folders that have files, oldest first.
func (s *Store) ordered() (all []*folder, skipped []Skipped) {
	found, skipped := s.folders()
	for _, d := range found {
		d.visit(func() { all = append(all, d) })
		skipped = append(skipped, d.skips()...)
	}
	slices.SortFunc(all, oldestFirst)
	return all, skipped
}

func oldestFirst(a, b *folder) int {
	return cmp.Or(cmp.Compare(a.start, b.start), strings.Compare(a.night, b.night))
}

// visit opens the folder, and calls do if it has files. It forgets their names afterwards, because
// a store can have millions.
func (d *folder) visit(do func()) {
	var names []string
	err := d.store.checkFolder(folderOf(d.night))
	if err == nil {
		d.root, err = d.store.root.OpenRoot(folderOf(d.night))
	}
	if err == nil {
		defer d.root.Close()
		names, err = list(d.root, ".")
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		d.skipped[""] = reason(err)
	}
	d.files = make([]file, len(names))
	for i, name := range names {
		d.files[i] = parseName(name)
	}
	slices.SortFunc(d.files, newestFirst)
	d.date()
	if len(d.files) > 0 {
		do()
	}
	d.root, d.files, d.buffer = nil, nil, nil
}

// date sets the start of the night. The record of a dead night counts only if no shard has begun.
func (d *folder) date() {
	d.start, d.begun = 0, slices.ContainsFunc(d.files, func(f file) bool { return f.hasPlan() })
	first := true
	for i := range d.files {
		if f := &d.files[i]; (f.hasPlan() || f.kind == kindDead && !d.begun) && (first || f.start < d.start) {
			d.start, first = f.start, false
		}
	}
}

// ofKind returns the files of one kind.
func (d *folder) ofKind(kind string) (files []file) {
	for i := range d.files {
		if d.files[i].kind == kind {
			files = append(files, d.files[i])
		}
	}
	return files
}

// read returns a file whose checksum is right. The result is valid until the next read.
func (d *folder) read(f file) (data []byte, ok bool) {
	data, err := read(d.root, f.name, f, d.buffer)
	if data != nil {
		d.buffer = data
	}
	return data, d.accept(f, err)
}

// accept reports whether err is nil. Otherwise it notes that f is skipped.
func (d *folder) accept(f file, err error) bool {
	if err != nil {
		d.skipped[f.name] = err
	}
	return err == nil
}

// decode reads the record of a file into v.
func (d *folder) decode(f file, v any) bool {
	data, ok := d.read(f)
	if !ok {
		return false
	}
	_, err := decode(f.kind, data, v)
	return d.accept(f, err)
}

// part reads a checkpoint or a sum into p.
func (d *folder) part(f file, p *part) bool {
	data, ok := d.read(f)
	return ok && d.accept(f, p.decode(d.night, f, data))
}

// verify reports whether this version can read a file.
func (d *folder) verify(f file) bool {
	switch f.kind {
	case kindSeed, kindPage:
		_, ok := d.read(f)
		return ok
	case kindShard, kindSum:
		return d.part(f, new(part))
	}
	return d.decode(f, new(any))
}

// skips returns the files that were skipped since the last call.
func (d *folder) skips() (all []Skipped) {
	for name, err := range d.skipped {
		all = append(all, Skipped{Path: d.store.Path(folderOf(d.night) + "/" + name), Night: d.night, Why: err.Error()})
	}
	clear(d.skipped)
	return sortSkipped(all)
}

// sortSkipped sorts by path, and leaves each path once.
func sortSkipped(all []Skipped) []Skipped {
	slices.SortStableFunc(all, func(a, b Skipped) int { return strings.Compare(a.Path, b.Path) })
	return slices.CompactFunc(all, func(a, b Skipped) bool { return a.Path == b.Path })
}
