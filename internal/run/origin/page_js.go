package origin

// A page can start no command and read no program. These functions keep the packages for that out of each page.

import (
	"errors"
	"io"
	"os"
)

// OfBinary knows only the versions of this program.
func OfBinary(_, dir string) Origin { return Of(dir) }

// CopyUnstamped copies the whole program.
func CopyUnstamped(w io.Writer, program *os.File) error {
	_, err := io.Copy(w, program)
	return err
}

func git(string, ...string) (string, error) { return "", errors.ErrUnsupported }
