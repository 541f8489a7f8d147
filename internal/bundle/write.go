package bundle

import (
	"archive/tar"
	"bufio"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"raftsim/internal/run/origin"
	"raftsim/internal/run/realfile"
	"raftsim/internal/run/variables"
	"raftsim/sim"
)

// Writer collects the files of a bundle. Write reports the first error of the methods that add one.
type Writer struct {
	Manifest
	Path    string           // of the archive
	Ignored origin.Ignored   // the engines leave out these files
	Paths   *variables.Paths // of the command; no name has their values

	listed   map[File]bool
	paths    map[Hash]string
	contents map[Hash][]byte
	err      error
}

// NewWriter returns a bundle that has the running program. It replaces no file other than a bundle.
func NewWriter(path string) (*Writer, error) {
	if info, err := os.Stat(filepath.Dir(path)); err != nil || !info.IsDir() {
		return nil, fmt.Errorf("the folder %s does not exist", filepath.Dir(path))
	}
	if !mayReplace(path) {
		return nil, errors.New("it exists, and is not a bundle: name a new file, like bundle.tar.gz")
	}
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	w := &Writer{Path: path, listed: map[File]bool{}, paths: map[Hash]string{}, contents: map[Hash][]byte{}}
	w.Format, w.Platform = formatVersion, thisPlatform
	w.Command = w.addFile(File{Name: commandName, Executable: true}, self)
	return w, w.err
}

func mayReplace(path string) bool {
	info, err := os.Stat(path)
	if err != nil {
		return true
	}
	if !info.Mode().IsRegular() {
		return false
	}
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer f.Close()
	_, err = beginArchive(f)
	return err == nil || info.Size() == 0
}

// Add adds a file. Its content must not change before Write.
func (w *Writer) Add(name string, content []byte) Hash {
	h := hashOf(content)
	w.contents[h] = content
	w.list(File{Name: name, Hash: h, Size: int64(len(content))})
	return h
}

// AddJSON adds a description.
func (w *Writer) AddJSON(name string, value any) Hash {
	text, err := json.Marshal(value)
	w.err = cmp.Or(w.err, err)
	return w.Add(name, text)
}

func (w *Writer) addFile(f File, path string) Hash {
	var err error
	f.Hash, f.Size, err = copyAndHashFile(io.Discard, path)
	w.err = cmp.Or(w.err, err)
	w.paths[f.Hash] = path
	w.list(f)
	return f.Hash
}

func (w *Writer) list(f File) {
	f.Name = sim.Printable(w.Paths.Path(f.Name))
	if !w.listed[f] {
		w.listed[f] = true
		w.Files = append(w.Files, f)
	}
}

// Write makes the archive in one step. The same content gives the same bytes.
func (w *Writer) Write() error {
	if err := cmp.Or(w.err, w.checkFiles()); err != nil {
		return err
	}
	return realfile.Publish(w.Path, w.writeArchive, os.Rename)
}

func (w *Writer) writeArchive(to io.Writer) error {
	buffered := bufio.NewWriter(to)
	zipped, _ := gzip.NewWriterLevel(buffered, gzip.BestSpeed) // the level is valid
	archive := tar.NewWriter(zipped)
	w.Subject = sim.Printable(w.Subject)
	w.Checksum = w.checksum()
	manifest, _ := json.MarshalIndent(w.Manifest, "", "\t") // the type allows no error
	first := File{Hash: hashOf(manifest), Size: int64(len(manifest))}
	w.contents[first.Hash] = manifest
	if err := w.writeEntry(archive, manifestName, first); err != nil {
		return err
	}
	entries := w.entries()
	for _, name := range slices.Sorted(maps.Keys(entries)) {
		if err := w.writeEntry(archive, name, entries[name]); err != nil {
			return err
		}
	}
	return cmp.Or(archive.Close(), zipped.Close(), buffered.Flush())
}

func (w *Writer) writeEntry(archive *tar.Writer, name string, f File) error {
	if err := archive.WriteHeader(&tar.Header{Name: name, Size: f.Size, Mode: int64(f.mode())}); err != nil {
		return err
	}
	if content, ok := w.contents[f.Hash]; ok {
		_, err := archive.Write(content)
		return err
	}
	h, _, err := copyAndHashFile(archive, w.paths[f.Hash])
	if err == nil && h != f.Hash {
		return fmt.Errorf("%s has changed during the command: run it again", w.paths[f.Hash])
	}
	return err
}
