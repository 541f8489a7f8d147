// Package realfile reads and writes files of the real machine.
package realfile

import (
	"errors"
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

// Replace writes a file under a temporary name first, so that it is never there in part.
func Replace(path string, content []byte) error {
	f, err := os.CreateTemp(filepath.Dir(path), filepath.Base(path)+".*")
	if err != nil {
		return err
	}
	_, err = f.Write(content)
	if err = errors.Join(err, f.Close()); err == nil {
		err = os.Rename(f.Name(), path)
	}
	if err != nil {
		os.Remove(f.Name())
	}
	return err
}
