package cache

import (
	"bytes"
	"crypto/sha256"
	"encoding/gob"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"

	"github.com/cespare/xxhash/v2"

	"raftsim/internal/run/realfile"
)

// Entry is a value in the user's cache. It only saves time, so it has no errors. The zero value keeps nothing.
type Entry[T any] struct{ file, kind string }

// EntryOf returns the entry for a key, which must not contain pointers. Each build of the running program has its own
// entries, because other code, such as another overlay or checker, may compute another value.
func EntryOf[T any](kind string, key ...any) Entry[T] {
	root, err := os.UserCacheDir()
	if err != nil {
		return Entry[T]{}
	}
	self, err := ownHash()
	if err != nil {
		return Entry[T]{}
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%x %#v", self, key))
	folder, err := Use(filepath.Join(root, "raftsim", "entries"), "", fmt.Sprintf("%s-%x", kind, sum[:16]))
	if err != nil {
		return Entry[T]{}
	}
	return Entry[T]{file: filepath.Join(folder, "value"), kind: kind}
}

// ownHash reads the running program, even if a newer one has replaced its file. It fails outside Linux.
var ownHash = sync.OnceValues(func() (uint64, error) {
	f, err := os.Open("/proc/self/exe")
	if err != nil {
		return 0, err
	}
	defer f.Close()
	hash := xxhash.New()
	_, err = io.Copy(hash, f)
	return hash.Sum64(), err
})

// Load returns the value, or nil if it is missing or corrupt.
func (e Entry[T]) Load() *T {
	data, err := os.ReadFile(e.file)
	end := len(data) - sha256.Size
	if err != nil || end < 0 || sha256.Sum256(data[:end]) != [sha256.Size]byte(data[end:]) {
		return nil
	}
	value := new(T)
	if gob.NewDecoder(bytes.NewReader(data)).Decode(value) != nil {
		return nil
	}
	return value
}

// Save replaces the value in one step. It keeps only exported fields.
func (e Entry[T]) Save(value *T) {
	var data bytes.Buffer
	if e.file == "" || gob.NewEncoder(&data).Encode(value) != nil {
		return
	}
	sum := sha256.Sum256(data.Bytes())
	_ = realfile.Replace(e.file, append(data.Bytes(), sum[:]...)) // without it, the next command only takes longer
}

// LimitKind is Limit for all entries of the same kind.
func (e Entry[T]) LimitKind(size int64) {
	if e.file != "" {
		Limit(filepath.Dir(filepath.Dir(e.file)), e.kind+"-", size)
	}
}
