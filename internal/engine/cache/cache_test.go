package cache

import (
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"
)

func age(t *testing.T, folder string, by time.Duration) {
	t.Helper()
	if err := os.MkdirAll(folder, 0o755); err != nil {
		t.Fatal(err)
	}
	then := time.Now().Add(-by)
	if err := os.Chtimes(folder, then, then); err != nil {
		t.Fatal(err)
	}
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

func TestUnusedFoldersAreDeleted(t *testing.T) {
	d := t.TempDir()
	unused, recent, other := filepath.Join(d, "code-1"), filepath.Join(d, "code-2"), filepath.Join(d, "else")
	age(t, unused, Unused+time.Hour)
	if err := os.WriteFile(filepath.Join(unused, "file"), nil, 0o644); err != nil {
		t.Fatal(err)
	}
	age(t, unused, Unused+time.Hour)
	age(t, recent, Unused-time.Hour)
	age(t, other, Unused+time.Hour)
	used, err := Use(d, "code-", "code-3")
	if err != nil {
		t.Fatal(err)
	}
	if exists(unused) || !exists(recent) || !exists(other) || !exists(used) {
		t.Errorf("there are: unused %v, recent %v, other %v, used %v", exists(unused), exists(recent), exists(other), exists(used))
	}
}

// A folder that a process begins to use stays, even if another process looks for unused folders at the
// same time.
func TestUseKeepsAFolder(t *testing.T) {
	d := t.TempDir()
	for range 50 {
		names := []string{"code-1", "code-2", "code-3", "code-4"}
		for _, name := range names {
			age(t, filepath.Join(d, name), Unused+time.Hour)
		}
		var all sync.WaitGroup
		for _, name := range names {
			all.Go(func() {
				folder, err := Use(d, "code-", name)
				if err != nil {
					t.Error(err)
				} else if err := os.WriteFile(filepath.Join(folder, "file"), nil, 0o644); err != nil {
					t.Error(err)
				}
			})
		}
		all.Wait()
		for _, name := range names {
			if !exists(filepath.Join(d, name, "file")) {
				t.Fatalf("%s was deleted", name)
			}
		}
	}
}
