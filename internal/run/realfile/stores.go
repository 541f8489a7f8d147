package realfile

// The folder nights of a store takes only the files that package store writes. Any other file there, and any change of one,
// makes its night inconclusive. Reports name files in that folder, so each other writer must keep out of it.

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// StoreOf returns the store whose folder nights has a path, or "". The path need not exist, and may lead through links.
func StoreOf(path string) string {
	for at := resolved(path); at != filepath.Dir(at); at = filepath.Dir(at) {
		if isNights(at) {
			return filepath.Dir(at)
		}
	}
	return ""
}

// CheckOutsideStores refuses a path in the folder nights of a store.
func CheckOutsideStores(path string) error {
	if store := StoreOf(path); store != "" {
		return fmt.Errorf("%s: only campaigns write to the nights of the store %s: choose a place outside that folder", path, store)
	}
	return nil
}

// resolved returns the absolute path of the nearest file or folder that exists, without links.
func resolved(path string) string {
	for {
		if target, err := filepath.EvalSymlinks(path); err == nil && filepath.IsAbs(target) {
			return target
		} else if err == nil {
			here, _ := os.Getwd() // it can have links, which must not cancel a ".." of the target
			here, _ = filepath.EvalSymlinks(here)
			return filepath.Join(here, target)
		}
		parent := filepath.Dir(path)
		if parent == path {
			return path
		}
		path = parent
	}
}

func isNights(folder string) bool {
	store := filepath.Dir(folder)
	own, _ := os.Stat(folder)
	nights, _ := os.Stat(filepath.Join(store, "nights"))
	if !os.SameFile(own, nights) { // false after an error
		return false
	}
	has := func(pattern string) bool {
		names, _ := fs.Glob(os.DirFS(store), pattern) // only a wrong pattern fails
		return len(names) > 0
	}
	return has("simrun-store-*.txt") || has("nights/night-*/plan-*.dat") // a copy may lack the first file
}
