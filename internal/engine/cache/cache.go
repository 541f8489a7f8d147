// Package cache keeps folders with files that save time, and deletes those that are no longer used.
package cache

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// Unused is the time after which an unused folder is deleted. The go command has the same rule for its
// build cache.
const Unused = 5 * 24 * time.Hour

// lockName is the file that processes lock while they look for unused folders.
const lockName = "lock"

// Use makes a folder in a directory if it does not exist, notes that it is used, and returns its path. It
// deletes the folders beside it that were not used for the time Unused and whose names begin with prefix.
// Other processes may call Use at the same time: no process deletes a folder that another one has just
// begun to use.
func Use(directory, prefix, name string) (string, error) {
	folder := filepath.Join(directory, name)
	if err := os.MkdirAll(directory, 0o755); err != nil {
		return "", err
	}
	unlock, err := lock(filepath.Join(directory, lockName))
	locked := err == nil
	if locked {
		defer unlock()
	}
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return "", err
	}
	now := time.Now()
	if os.Chtimes(folder, now, now) != nil || !locked {
		return folder, nil // without a lock, nothing is deleted
	}
	for _, other := range foldersIn(directory, prefix) {
		if now.Sub(other.ModTime()) > Unused {
			removeUnlessHeld(filepath.Join(directory, other.Name()))
		}
	}
	return folder, nil
}

func foldersIn(directory, prefix string) (all []fs.FileInfo) {
	entries, _ := os.ReadDir(directory)
	for _, entry := range entries {
		if !entry.IsDir() || !strings.HasPrefix(entry.Name(), prefix) {
			continue
		}
		if info, err := entry.Info(); err == nil {
			all = append(all, info)
		}
	}
	return all
}
