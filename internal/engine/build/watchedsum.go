package build

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

// sourceExtensions are those of the files that the go command reads in the folder of a package.
var sourceExtensions = strings.Fields(".go .s .S .sx .h .hh .hpp .hxx .c .cc .cpp .cxx .m .f .F .for .f90 .swig .swigcxx .syso .pgo")

// sum describes watched files at one moment. It is zero if one cannot be read.
type sum struct {
	files string // a hash
	// folders is the time of the last change of a folder. It shows a file that existed only during a build.
	folders int64
}

func (w watched) sum() sum {
	h := &fileHash{watched: w, hash: sha256.New()}
	for _, name := range slices.Sorted(maps.Keys(w.Files)) {
		h.addFile(name)
	}
	for _, dir := range slices.Sorted(maps.Keys(w.Packages)) {
		h.addSources(dir)
	}
	for _, dir := range slices.Sorted(maps.Keys(w.Patterns)) {
		for _, pattern := range w.Patterns[dir] {
			h.addMatches(dir, pattern)
		}
	}
	if h.failed {
		return sum{}
	}
	return sum{files: string(h.hash.Sum(nil)), folders: h.folders}
}

type fileHash struct {
	watched watched
	hash    hash.Hash
	folders int64
	failed  bool
}

// check notes an error, unless it only says that a file is missing.
func (h *fileHash) check(err error) {
	if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, syscall.ENOTDIR) {
		h.failed = true
	}
}

func (h *fileHash) addSources(dir string) {
	h.addFile(dir)
	entries, err := os.ReadDir(dir)
	h.check(err)
	for _, entry := range entries {
		name := entry.Name()
		isUnusedTest := strings.HasSuffix(name, "_test.go") && !h.watched.Packages[dir]
		if !isUnusedTest && slices.Contains(sourceExtensions, filepath.Ext(name)) {
			h.addFile(dir + "/" + name)
		}
	}
}

func (h *fileHash) addMatches(dir, pattern string) {
	matches, err := fs.Glob(os.DirFS(dir), pattern)
	h.check(err)
	for _, match := range matches {
		h.check(fs.WalkDir(os.DirFS(dir), match, func(name string, _ fs.DirEntry, err error) error {
			h.addFile(dir + "/" + name)
			return err
		}))
	}
}

// addFile adds the time of the last change, which shows an edit that was undone during a build. It adds the content too,
// because two edits can have the same time.
func (h *fileHash) addFile(name string) {
	info, err := os.Stat(name)
	h.check(err)
	if err != nil {
		return
	}
	fmt.Fprintln(h.hash, name, uint32(info.Mode()))
	inode, changed := lastChange(info)
	if info.IsDir() {
		h.folders = max(h.folders, changed)
	}
	if !info.Mode().IsRegular() {
		return
	}
	fmt.Fprintln(h.hash, info.Size(), info.ModTime().UnixNano(), inode, changed)
	if !h.watched.isInstalled(name) {
		content, err := os.ReadFile(name)
		h.check(err)
		h.hash.Write(content)
	}
}
