package store

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// Store is an open store. Several goroutines and processes may use one folder.
type Store struct {
	dir   string
	root  *os.Root                            // no name leads out of it
	write func(*os.File, []byte) (int, error) // tests fill the disk here
	sync  func(*os.File) error
}

// Open opens an existing store. An empty folder is an empty store.
func Open(dir string) (*Store, error) {
	if info, err := os.Stat(dir); err == nil && !info.IsDir() {
		return nil, fmt.Errorf("%s is a file: a store is a folder that campaign --store writes", dir)
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, fmt.Errorf("%s: %w: a store is a folder that campaign --store writes", dir, reason(err))
	}
	s := &Store{dir: dir, root: root, write: (*os.File).Write, sync: (*os.File).Sync}
	names, err := list(root, ".")
	if err != nil {
		s.Close()
		return nil, fmt.Errorf("%s: %w", dir, reason(err))
	}
	names = slices.DeleteFunc(names, func(name string) bool { return name == "lost+found" }) // of a new volume
	if len(names) > 0 && !slices.Contains(names, nightsFolder) && !slices.ContainsFunc(names, isMarker) {
		s.Close()
		return nil, fmt.Errorf("%s is not a store: it has %q, but no %s; name a folder of campaign --store, or an empty one", dir, slices.Min(names), marker)
	}
	return s, nil
}

func isMarker(name string) bool {
	return strings.HasPrefix(name, "simrun-store-") && strings.HasSuffix(name, ".txt")
}

// Create opens a store, and makes it if necessary.
func Create(dir string) (*Store, error) {
	if _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) {
		if err := os.MkdirAll(dir, 0o777); err != nil {
			return nil, fmt.Errorf("%s: %w", dir, reason(err))
		}
	}
	s, err := Open(dir)
	if err != nil {
		return nil, err
	}
	if _, err := s.put(marker, []byte("This folder is a store of simrun. The command simrun report reads it.\n")); err != nil {
		s.Close()
		return nil, err
	}
	return s, nil
}

// Close closes the folder.
func (s *Store) Close() error { return s.root.Close() }

// Path returns the path of a file of the store, such as Case.File.
func (s *Store) Path(name string) string { return filepath.Join(s.dir, filepath.FromSlash(name)) }

// ReadFile returns a file of the store, such as Case.File or Case.Page, and checks it.
func (s *Store) ReadFile(name string) ([]byte, error) {
	data, err := read(s.root, name, parseName(path.Base(name)), nil)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", s.Path(name), err)
	}
	return data, nil
}

// list returns the names in a folder, without hidden files and files that are being written.
func list(root *os.Root, folder string) ([]string, error) {
	d, err := root.Open(folder)
	if err != nil {
		return nil, err
	}
	defer d.Close()
	names, err := d.Readdirnames(-1)
	return slices.DeleteFunc(names, func(name string) bool {
		return strings.HasPrefix(name, ".") || strings.HasSuffix(name, partSuffix) ||
			strings.EqualFold(name, "Thumbs.db") || strings.EqualFold(name, "desktop.ini") // hidden on Windows
	}), err
}

// read returns the content of the file f at name, if it has the checksum of f. It may use buffer.
func read(root *os.Root, name string, f file, buffer []byte) ([]byte, error) {
	if f.sum == "" {
		return nil, errForeign
	}
	data, err := readPlain(root, name, limitOf(f.kind), buffer)
	if err == nil && checksum(data) != f.sum {
		return nil, errDamaged
	}
	return data, err
}

func limitOf(kind string) int {
	if kind == kindPage {
		return maxPage
	}
	return maxFile
}

// readPlain refuses links, pipes and large files before it opens them.
func readPlain(root *os.Root, name string, limit int, buffer []byte) ([]byte, error) {
	info, err := root.Lstat(name)
	switch {
	case err != nil:
		return nil, reason(err)
	case !info.Mode().IsRegular():
		return nil, errors.New("it is a link, a folder or a device, and not a file")
	case info.Size() > int64(limit):
		return nil, tooLarge(info.Size(), limit)
	}
	f, err := root.Open(name)
	if err != nil {
		return nil, reason(err)
	}
	defer f.Close()
	data := slices.Grow(buffer[:0], int(info.Size()))[:info.Size()]
	_, err = f.ReadAt(data, 0)
	return data, reason(err)
}

func tooLarge(size int64, limit int) error {
	return fmt.Errorf("it has %d bytes, and the limit is %d MiB", size, limit>>20)
}

// add writes a file into the folder of a night, and returns its path in the store.
func (s *Store) add(night string, f file, data []byte) (string, error) {
	name := folderOf(night) + "/" + f.named(data).name
	if limit := limitOf(f.kind); len(data) > limit {
		return "", fmt.Errorf("cannot write %s: %w", s.Path(name), tooLarge(int64(len(data)), limit))
	}
	_, err := s.put(name, data)
	return name, err
}

// put makes sure that a file is on the disk. It replaces a damaged copy, and reports whether it
// had to write. A reader sees the whole file, or no file.
func (s *Store) put(name string, data []byte) (wrote bool, err error) {
	there := func() bool {
		old, err := readPlain(s.root, name, len(data), nil)
		return err == nil && bytes.Equal(old, data)
	}
	if there() {
		return false, nil
	}
	// Windows cannot replace a file that another campaign has just written, and now reads.
	if err := s.replace(name, data); err != nil && !there() {
		return false, fmt.Errorf("cannot write %s: %w", s.Path(name), reason(err))
	}
	return true, nil
}

func (s *Store) replace(name string, data []byte) error {
	folder := path.Dir(name)
	if err := s.makeFolder(folder); err != nil {
		return err
	}
	// The number is random, because processes in containers share their process IDs.
	temporary := path.Join(folder, fmt.Sprintf("%016x%s", rand.Uint64(), partSuffix))
	f, err := s.root.OpenFile(temporary, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if err != nil {
		return err
	}
	if _, err = s.write(f, data); err == nil {
		err = s.sync(f)
	}
	if closed := f.Close(); err == nil {
		err = closed
	}
	if err == nil {
		err = s.root.Rename(temporary, name)
	}
	if err != nil {
		_ = s.root.Remove(temporary) // readers ignore it if it stays
		return err
	}
	s.syncFolder(folder)
	return nil
}

// makeFolder makes a folder and its parents. It refuses links, because readers skip them.
func (s *Store) makeFolder(folder string) error {
	if folder == "." {
		return nil
	}
	if err := s.makeFolder(path.Dir(folder)); err != nil {
		return err
	}
	err := s.root.Mkdir(folder, 0o777)
	if errors.Is(err, fs.ErrExist) {
		return s.checkFolder(folder)
	}
	s.syncFolder(path.Dir(folder))
	return err
}

func (s *Store) checkFolder(folder string) error {
	info, err := s.root.Lstat(folder)
	if err == nil && !info.IsDir() {
		return fmt.Errorf("%s is a link or a file, and not a folder", path.Base(folder))
	}
	return reason(err)
}

// syncFolder makes new names durable. It ignores errors, because Windows and some network file
// systems cannot sync a folder.
func (s *Store) syncFolder(folder string) {
	if d, err := s.root.Open(folder); err == nil {
		_ = s.sync(d)
		d.Close()
	}
}

// reason returns an error without its path, because the caller names the path.
func reason(err error) error {
	if e, ok := errors.AsType[*fs.PathError](err); ok {
		return e.Err
	}
	if e, ok := errors.AsType[*os.LinkError](err); ok {
		return e.Err
	}
	return err
}
