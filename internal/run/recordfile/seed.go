package recordfile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"raftsim/internal/run/realfile"
	"raftsim/internal/run/savedtext"
	"raftsim/scenarios"
)

// maxSeedBytes is the largest size of a seed file. It is enough for a million disturbances.
const maxSeedBytes = 64 << 20

// ReadSeedFile returns the bytes of a seed file, and refuses a record. It reads the file once, so it may be a pipe.
func ReadSeedFile(path string) ([]byte, error) {
	data, err := realfile.ReadUpTo(path, maxSeedBytes+1)
	info, _ := os.Stat(path)
	reason, _ := errors.AsType[*fs.PathError](err)
	text := []byte(savedtext.Decode(data))
	var problem string
	switch {
	case Begins(text):
		problem = "it is a record, which only explain, view and export read: name the seed file of the run"
	case info != nil && info.IsDir():
		problem = "it is a folder: name a seed file"
	case reason != nil:
		problem = reason.Err.Error()
	case len(data) > maxSeedBytes:
		problem = fmt.Sprintf("not a seed file: it has more than %d bytes", maxSeedBytes)
	default:
		return text, err
	}
	return nil, &scenarios.FileError{File: path, Problem: problem}
}
