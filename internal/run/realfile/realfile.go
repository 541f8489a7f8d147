// Package realfile reads and writes files of the real machine.
package realfile

import (
	"cmp"
	"crypto/rand"
	"io"
	"os"
	"path/filepath"
)

// ReadUpTo returns at most so many bytes from the start of a file.
func ReadUpTo(path string, bytes int64) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(io.LimitReader(f, bytes))
}

// Publish lets write fill a temporary file beside path, and then lets name give it that path. So the file is never there in part.
// It refuses a path that would change a store.
func Publish(path string, write func(io.Writer) error, name func(draft, path string) error) error {
	if err := CheckOutsideStores(path); err != nil {
		return err
	}
	draft, err := os.OpenFile(filepath.Join(filepath.Dir(path), ".simrun-"+rand.Text()), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if err != nil {
		return err
	}
	defer os.Remove(draft.Name())
	if err := cmp.Or(write(draft), draft.Sync(), draft.Close()); err != nil {
		return err
	}
	return name(draft.Name(), path)
}

// Content returns a function for Publish that writes these bytes.
func Content(content []byte) func(io.Writer) error {
	return func(w io.Writer) error {
		_, err := w.Write(content)
		return err
	}
}

// Replace publishes a content by a rename.
func Replace(path string, content []byte) error { return Publish(path, Content(content), os.Rename) }
