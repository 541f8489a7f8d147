package campaign

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"raftsim/internal/run/realfile"
	"raftsim/internal/run/savedtext"
	"raftsim/scenarios"
)

// ErrDiffers reports that a file exists with different content.
var ErrDiffers = errors.New("it exists and has different content")

// WriteFile writes a seed file. It writes to a temporary name first and then renames the file to
// path. It leaves an existing file unchanged if that has the same case and recorded result, even if
// the text for people differs. Otherwise it returns ErrDiffers, or replaces the file if force is
// set. A symbolic link stays, and its target gets the content. A device or a pipe gets the content
// whether force is set or not.
func WriteFile(path string, data []byte, force bool) error {
	if force {
		return ReplaceFile(path, realfile.Content(data))
	}
	return writeFile(path, realfile.Content(data), func(draft, path string) error { return addUnlessDiffers(draft, path, data) })
}

// ReplaceFile is WriteFile with force, for a content that is too large to keep in memory.
func ReplaceFile(path string, write func(io.Writer) error) error {
	return writeFile(path, write, os.Rename)
}

func writeFile(path string, write func(io.Writer) error, name func(draft, path string) error) error {
	var err error
	if info, there := os.Stat(path); there == nil && !info.Mode().IsRegular() && !info.IsDir() {
		err = writeDevice(path, write)
	} else if target, unlinked := filepath.EvalSymlinks(path); unlinked == nil {
		err = realfile.Publish(target, write, name)
	} else {
		err = realfile.Publish(path, write, name)
	}
	if errno := syscall.Errno(0); errors.As(err, &errno) {
		return &fs.PathError{Op: "write", Path: path, Err: errno} // without the temporary name
	}
	return err
}

func writeDevice(path string, write func(io.Writer) error) error {
	device, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	return cmp.Or(write(device), device.Close())
}

func addUnlessDiffers(draft, path string, data []byte) error {
	err := os.Link(draft, path) // never replaces an existing file, unlike a rename
	if err == nil {
		return nil
	}
	old, readErr := os.ReadFile(path)
	switch {
	case readErr == nil && bytes.Equal(machinePart(old), machinePart(data)):
		return nil
	case readErr == nil, errors.Is(err, fs.ErrExist):
		return fmt.Errorf("%s: %w", path, ErrDiffers)
	}
	// The file does not exist, and the file system does not support links.
	return os.Rename(draft, path)
}

// WriteNew writes a seed file to dir, which it creates if necessary. It uses the first of the names
// STEM.seed, STEM-2.seed, STEM-3.seed ... that is free or has the same content. data returns the
// content for a path.
func WriteNew(dir, stem string, data func(path string) ([]byte, error)) (path string, err error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", err
	}
	for n := 1; n <= 1000; n++ {
		name := stem + ".seed"
		if n > 1 {
			name = fmt.Sprintf("%s-%d.seed", stem, n)
		}
		path := filepath.Join(dir, name)
		text, err := data(path)
		if err != nil {
			return "", err
		}
		switch err := WriteFile(path, text, false); {
		case err == nil:
			return path, nil
		case !errors.Is(err, ErrDiffers):
			return "", err
		}
	}
	return "", fmt.Errorf("%s: a thousand different files are called %s-N.seed", dir, stem)
}

// machinePart returns the sections after the text for people. It ignores changes that editors make
// at the ends of lines and of the file, and the notes about other runs.
func machinePart(data []byte) []byte {
	var all, part []byte
	data = scenarios.LogNotes{}.Into([]byte(savedtext.Decode(data)))
	for line := range bytes.Lines(data) {
		line = bytes.TrimRight(line, " \t\r\n")
		all = append(append(all, line...), '\n')
		if len(part) > 0 || bytes.HasPrefix(line, []byte("-- ")) && bytes.HasSuffix(line, []byte(" --")) {
			part = append(append(part, line...), '\n')
		}
	}
	if len(part) == 0 {
		part = all
	}
	return bytes.TrimRight(part, "\n")
}
