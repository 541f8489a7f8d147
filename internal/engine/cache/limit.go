package cache

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"
)

// recent is the time after Use in which Limit keeps a folder. A process that needs it for longer calls Hold.
const recent = time.Hour

// Limit deletes the least recently used folders with a prefix, until the files of the others have at most size bytes.
// Folders in use stay, even above that size.
func Limit(directory, prefix string, size int64) {
	unlock, err := lock(filepath.Join(directory, lockName))
	if err != nil {
		return
	}
	defer unlock()
	all := foldersIn(directory, prefix)
	slices.SortFunc(all, func(a, b fs.FileInfo) int { return b.ModTime().Compare(a.ModTime()) })
	for _, info := range all {
		folder := filepath.Join(directory, info.Name())
		size -= sizeOf(folder)
		if size < 0 && time.Since(info.ModTime()) > recent {
			removeUnlessHeld(folder)
		}
	}
}

func sizeOf(folder string) (size int64) {
	files, _ := os.ReadDir(folder)
	for _, file := range files {
		if info, err := file.Info(); err == nil {
			size += info.Size()
		}
	}
	return size
}

// heldName is the file of a folder that Hold locks.
const heldName = "held"

// held keeps the locks of this process from the collector, by their folders.
var held sync.Map

// Hold notes that a result of Use is used again, and keeps all processes from deleting it until this one ends.
// The caller must check afterwards that its files still exist.
func Hold(folder string) {
	if unlock, err := lock(filepath.Join(filepath.Dir(folder), lockName)); err == nil {
		defer unlock()
	}
	now := time.Now()
	_ = os.Chtimes(folder, now, now)
	if release, err := share(filepath.Join(folder, heldName)); err == nil {
		if earlier, ok := held.Swap(folder, release); ok {
			earlier.(func())()
		}
	}
}

// removeUnlessHeld needs the lock of the directory.
func removeUnlessHeld(folder string) {
	if !isShared(filepath.Join(folder, heldName)) {
		_ = os.RemoveAll(folder) // what is left is deleted later
	}
}
