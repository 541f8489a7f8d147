// Package cache keeps folders with files that save time, and deletes those that are no longer used.
package cache

import "raftsim/internal/engine/cache"

// Unused is the time after which an unused folder is deleted. The go command has the same rule for its
// build cache.
const Unused = cache.Unused

// Use makes a folder in a directory if it does not exist, notes that it is used, and returns its path. It
// deletes the folders beside it that were not used for the time Unused and whose names begin with prefix.
// Other processes may call Use at the same time: no process deletes a folder that another one has just
// begun to use.
func Use(directory, prefix, name string) (string, error) { return cache.Use(directory, prefix, name) }
