package recorded

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
)

// ErrTooLarge says that a file is above the limit of its model.
var ErrTooLarge = errors.New("the file is too large")

// largestFile returns the number of bytes that a file may have. At either limit, a check needs some GB of memory.
func largestFile(model Model) (bytes int64, words string) {
	if slices.Contains(TransactionModels(), model) {
		return 1 << 30, "1 GiB"
	}
	return 256 << 20, "256 MiB"
}

// limitedFile is a file whose reads fail as soon as they pass a limit, because a pipe has no size.
type limitedFile struct {
	io.ReadCloser
	left     int64
	tooLarge error
}

func openLimited(path string, model Model) (*limitedFile, error) {
	limit, words := largestFile(model)
	tooLarge := fmt.Errorf("%w: the model %s reads at most %s; record a shorter history", ErrTooLarge, model, words)
	if info, err := os.Stat(path); err == nil && info.Size() > limit {
		return nil, tooLarge
	}
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	return &limitedFile{ReadCloser: file, left: limit, tooLarge: tooLarge}, nil
}

func (f *limitedFile) Read(into []byte) (int, error) {
	n, err := f.ReadCloser.Read(into)
	if f.left -= int64(n); f.left < 0 {
		return 0, f.tooLarge
	}
	return n, err
}

func readAll(path string, model Model) ([]byte, error) {
	file, err := openLimited(path, model)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return io.ReadAll(file)
}
