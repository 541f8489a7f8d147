package cache

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

func TestLimitKeepsFoldersInUse(t *testing.T) {
	d := t.TempDir()
	ages := map[string]time.Duration{"a-recent": 0, "a-newer": 2 * recent, "a-older": 3 * recent, "a-held": 2 * Unused, "b": Unused}
	for name, by := range ages {
		folder := filepath.Join(d, name)
		age(t, folder, 0)
		if err := os.WriteFile(filepath.Join(folder, "file"), make([]byte, 10), 0o644); err != nil {
			t.Fatal(err)
		}
		if name == "a-held" {
			Hold(folder)
		}
		age(t, folder, by)
	}
	if _, err := Use(d, "a-", "a-recent"); err != nil {
		t.Fatal(err)
	}
	for _, size := range []int64{20, 0} {
		Limit(d, "a-", size)
		for name := range ages {
			if goes := name == "a-older" || name == "a-newer" && size == 0; goes == exists(filepath.Join(d, name)) {
				t.Errorf("%d bytes: %s exists: %v", size, name, goes)
			}
		}
	}
}

func TestEntryBelongsToKeyAndProgram(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	entry := EntryOf[string]("kind", 1)
	entry.Save(new("value"))
	if got := EntryOf[string]("kind", 1).Load(); got == nil || *got != "value" || EntryOf[string]("kind", 2).Load() != nil {
		t.Fatal("the keys have wrong values")
	}

	original := ownHash
	defer func() { ownHash = original }()
	ownHash = func() (uint64, error) { return 1, nil }
	if EntryOf[string]("kind", 1).Load() != nil {
		t.Error("a program with another overlay gets the value")
	}

	data, _ := os.ReadFile(entry.file)
	data[6] ^= 1 // a letter of the value
	if err := os.WriteFile(entry.file, data, 0o644); err != nil || entry.Load() != nil {
		t.Errorf("a corrupt value loads (%v)", err)
	}
}
