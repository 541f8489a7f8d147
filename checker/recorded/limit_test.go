package recorded

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestLargeFileIsRefused(t *testing.T) {
	path := filepath.Join(t.TempDir(), "history")
	for _, model := range append(Models(), TransactionModels()...) {
		limit, words := largestFile(model)
		if err := errors.Join(os.WriteFile(path, nil, 0o600), os.Truncate(path, limit+1)); err != nil {
			t.Fatal(err)
		}
		var err error
		if model == Register || model == KV || model == Lock {
			_, err = Read(path, model)
		} else {
			_, err = Options{}.CheckTransactions(path, model, "snapshot", 0)
		}
		if !errors.Is(err, ErrTooLarge) || !strings.HasPrefix(err.Error(), path+": ") || !strings.Contains(err.Error(), words) {
			t.Errorf("%s: %v", model, err)
		}
	}
}

// endless is a pipe that repeats a line.
type endless string

func (line endless) Read(into []byte) (int, error) {
	return copy(into, strings.Repeat(string(line), max(1, len(into)/len(line)))), nil
}

func TestPipeIsRefusedAtTheLimit(t *testing.T) {
	for _, line := range []endless{" ", "\x00", "{:process :nemesis, :type :info}\n"} {
		pipe := func() io.Reader { return &limitedFile{io.NopCloser(line), 3 * blockSize, ErrTooLarge} }
		_, whole := io.ReadAll(pipe())
		streamed := (&txnBuilder{builder: newBuilder(Txn, nil)}).read(pipe())
		if whole != ErrTooLarge || streamed != ErrTooLarge {
			t.Errorf("%q: %v, %v", line, whole, streamed)
		}
	}
}
