package bundle

import (
	"archive/tar"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"

	"raftsim/internal/run/origin"
)

var errNoBundle = errors.New("it is not a bundle: name a file of the command bundle, or the folder in which it is unpacked")

// Flag is the flag --bundle of one command.
type Flag struct {
	Path string // an archive or a folder; "" without the flag

	opened    *Bundle
	temporary string
}

// Set implements pflag.Value. An empty path, as from a variable that is not set, must not select the built-in scenarios.
func (f *Flag) Set(path string) error {
	if path == "" {
		return errNoBundle
	}
	f.Path = path
	return nil
}

func (f *Flag) String() string { return f.Path }

// Type implements pflag.Value.
func (*Flag) Type() string { return "path" }

// Arguments returns the flag for the commands of reports.
func (f *Flag) Arguments() []string {
	if f.Path == "" {
		return nil
	}
	return []string{"--bundle", f.Path}
}

// Open checks that the bundle is intact, and is that of the running program. Without the flag it returns nil.
func (f *Flag) Open() (*Bundle, error) {
	if f.Path == "" || f.opened != nil {
		return f.opened, nil
	}
	m, err := read(f.Path, f.makeFolder)
	if err == nil {
		err = m.checkCommand()
	}
	folder, unknown := filepath.Abs(cmp.Or(f.temporary, f.Path))
	if err := cmp.Or(err, unknown); err != nil {
		return nil, fmt.Errorf("--bundle %s: %w", f.Path, err)
	}
	f.opened = &Bundle{Manifest: *m, folder: folder}
	origin.Bundled = &m.Origin
	return f.opened, nil
}

// makeFolder falls back to the current folder, which may be the only writable one.
func (f *Flag) makeFolder() (folder string, err error) {
	f.Close()
	for _, parent := range []string{os.TempDir(), "."} {
		if f.temporary, err = os.MkdirTemp(parent, ".simrun-bundle-"); err == nil {
			return f.temporary, os.Mkdir(filepath.Join(f.temporary, filesFolder), 0o755)
		}
	}
	return "", fmt.Errorf("%w: set TMPDIR to a writable folder", err)
}

// Close removes the files that Open has unpacked.
func (f *Flag) Close() {
	if f.opened != nil {
		origin.Bundled = nil
	}
	_ = os.RemoveAll(f.temporary)
}

// List returns the manifest of an intact bundle of any platform and program. It writes no file.
func List(path string) (*Manifest, error) { return read(path, nil) }

func (m *Manifest) checkCommand() error {
	if m.Platform != thisPlatform {
		return fmt.Errorf("the bundle is for %s, and this is %s: make it on a machine like this one", m.Platform, thisPlatform)
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	h, _, err := copyAndHashFile(io.Discard, self)
	if err == nil && h != m.Command {
		return errors.New("another simrun has made the bundle: unpack it with tar -xzf, and run the simrun in it")
	}
	return err
}

// read checks a folder or an archive. It unpacks an archive unless makeFolder is nil.
func read(path string, makeFolder func() (string, error)) (*Manifest, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, errors.Unwrap(err) // the caller names the path
	}
	defer f.Close()
	if info, err := f.Stat(); err == nil && info.IsDir() {
		return readFolder(path)
	}
	a, err := beginArchive(f)
	if err != nil {
		return nil, err
	}
	m, err := readManifest(a.entries)
	if err == nil && makeFolder != nil {
		a.folder, err = makeFolder()
	}
	if err != nil {
		return nil, err
	}
	return m, a.readFiles(m.entries())
}

func readManifest(from io.Reader) (*Manifest, error) {
	text, err := io.ReadAll(io.LimitReader(from, mostManifestBytes))
	if err != nil {
		return nil, readError(err)
	}
	m := new(Manifest)
	switch err := json.Unmarshal(text, m); {
	case m.Format > formatVersion: // its other fields may have other types
		return nil, fmt.Errorf("the bundle has the newer format %d, and this simrun reads %d: run the simrun in it", m.Format, formatVersion)
	case err != nil:
		return nil, damaged("%s: %v", manifestName, err)
	case m.Checksum != m.checksum():
		return nil, damaged("%s has a wrong checksum", manifestName)
	}
	return m, m.checkFiles()
}

func readFolder(folder string) (*Manifest, error) {
	f, err := os.Open(filepath.Join(folder, manifestName))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, errNoBundle
	} else if err != nil {
		return nil, err
	}
	defer f.Close()
	m, err := readManifest(f)
	if err != nil {
		return nil, err
	}
	entries := m.entries()
	for _, name := range slices.Sorted(maps.Keys(entries)) {
		if err := entries[name].checkAt(filepath.Join(folder, name)); err != nil {
			return nil, err
		}
	}
	return m, nil
}

func (f File) checkAt(path string) error {
	switch info, err := os.Lstat(path); {
	case errors.Is(err, fs.ErrNotExist):
		return damaged("%q is missing", f.Name)
	case err != nil:
		return err
	case !info.Mode().IsRegular():
		return damaged("%q is not a regular file", f.Name)
	case f.Executable && info.Mode()&0o111 == 0 && runtime.GOOS != "windows":
		return fmt.Errorf("%q is not executable: unpack the bundle with tar -xzf, which keeps permissions", f.Name)
	}
	return f.check(copyAndHashFile(io.Discard, path))
}

// check takes the results of copyAndHash.
func (f File) check(h Hash, _ int64, err error) error {
	if err == nil && h != f.Hash {
		return damaged("%q has a wrong checksum", f.Name)
	}
	return readError(err)
}

// readError keeps an error of this machine, such as a full disk, apart from a damaged archive.
func readError(err error) error {
	switch {
	case err == nil, errors.As(err, new(*fs.PathError)):
		return err
	case errors.Is(err, io.ErrUnexpectedEOF):
		return damaged("it is cut short")
	}
	return damaged("%v", err)
}

type archiveReader struct {
	unzipped io.Reader
	entries  *tar.Reader
	folder   string // gets the files, unless it is ""
}

// beginArchive returns a reader that is at the manifest.
func beginArchive(from io.Reader) (*archiveReader, error) {
	unzipped, err := gzip.NewReader(from)
	if err != nil {
		return nil, errNoBundle
	}
	a := &archiveReader{unzipped: unzipped, entries: tar.NewReader(unzipped)}
	first, err := a.entries.Next()
	if err != nil {
		return nil, readError(err)
	}
	if first.Name != manifestName {
		return nil, errNoBundle
	}
	return a, nil
}

// readFiles accepts only the names and sizes of the manifest. So no entry leaves the folder, or exceeds the size limit.
func (a *archiveReader) readFiles(wanted map[string]File) error {
	for {
		header, err := a.entries.Next()
		if err == io.EOF {
			break
		} else if err != nil {
			return readError(err)
		}
		f, isWanted := wanted[header.Name]
		if header.Typeflag != tar.TypeReg {
			return damaged("%q is not a regular file", header.Name)
		} else if !isWanted || header.Size != f.Size {
			return damaged("%q does not match %s", header.Name, manifestName)
		}
		delete(wanted, header.Name)
		if err := a.readFile(header.Name, f); err != nil {
			return err
		}
	}
	if len(wanted) > 0 {
		return damaged("it is cut short")
	}
	const mostPadding = 1 << 20
	_, err := io.Copy(io.Discard, io.LimitReader(a.unzipped, mostPadding)) // gzip has its checksum at the end
	return readError(err)
}

func (a *archiveReader) readFile(name string, f File) error {
	if a.folder == "" {
		return f.check(copyAndHash(io.Discard, a.entries))
	}
	to, err := os.OpenFile(filepath.Join(a.folder, name), os.O_WRONLY|os.O_CREATE|os.O_EXCL, f.mode())
	if err != nil {
		return err
	}
	return cmp.Or(f.check(copyAndHash(to, a.entries)), to.Close())
}

// AroundProgram returns the folder of the unpacked bundle that has this program, or "".
func AroundProgram() string {
	program, _ := os.Executable() // without it, the name does not fit
	folder := filepath.Dir(program)
	if _, err := os.Stat(filepath.Join(folder, manifestName)); err != nil || filepath.Base(program) != commandName {
		return ""
	}
	return folder
}
