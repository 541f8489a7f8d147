// Package cache keeps folders with files that save time, and deletes those that are no longer used.
package cache

import (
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
	all, err := os.ReadDir(directory)
	if err != nil {
		return folder, nil
	}
	for _, other := range all {
		if !other.IsDir() || !strings.HasPrefix(other.Name(), prefix) {
			continue
		}
		info, err := other.Info()
		if err == nil && now.Sub(info.ModTime()) > Unused {
			_ = os.RemoveAll(filepath.Join(directory, other.Name())) // what is left is deleted next time
		}
	}
	return folder, nil
}
