package store

import (
	"io/fs"
	"os"
	"strings"
)

// HistoryOf reads stores as if they were merged, and changes none of them. Their campaigns may still run.
// For several stores, it needs room for a temporary copy.
func HistoryOf(stores []*Store, e Expect) (*History, error) {
	h, err := mergedHistory(stores, e)
	if err != nil {
		return nil, err
	}
	var attempts []attempt
	for _, s := range stores {
		attempts = append(attempts, s.attempts()...)
	}
	h.doubtAttempts(attempts, e)
	h.doubtAge(e)
	return h, nil
}

func mergedHistory(stores []*Store, e Expect) (*History, error) {
	if len(stores) == 1 {
		return stores[0].History(e)
	}
	dir, err := os.MkdirTemp("", "simrun-report-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	all, err := Open(dir)
	if err != nil {
		return nil, err
	}
	defer all.Close()
	all.sync = func(*os.File) error { return nil }
	merged, err := all.Merge(stores, e)
	if err != nil {
		return nil, err
	}
	h := merged.History
	for i, k := range h.Skipped {
		h.Skipped[i].Path = strings.TrimPrefix(k.Path, dir+string(os.PathSeparator))
	}
	h.Skipped = sortSkipped(append(h.Skipped, merged.Skipped...))
	return h, nil
}

// Files returns the content of the store, until Close. No link in it leads outside.
func (s *Store) Files() fs.FS { return s.root.FS() }
