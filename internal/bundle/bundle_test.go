package bundle

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// sample is an intact bundle of another simrun, before a test changes it.
type sample struct {
	Manifest
	header  tar.Header
	content string
}

func archiveOf(change func(*sample)) []byte {
	h := hashOf([]byte("code"))
	s := sample{header: tar.Header{Name: commandName}, content: "code"}
	s.Manifest = Manifest{Format: formatVersion, Platform: thisPlatform, Command: h, Files: []File{{Hash: h, Size: 4}}}
	change(&s)
	if s.Checksum == "" {
		s.Checksum = s.checksum()
	}
	var out bytes.Buffer
	zipped := gzip.NewWriter(&out)
	archive := tar.NewWriter(zipped)
	add := func(header tar.Header, content []byte) {
		header.Size = int64(len(content))
		must(0, archive.WriteHeader(&header))
		must(archive.Write(content))
	}
	add(tar.Header{Name: manifestName}, must(json.Marshal(s.Manifest)))
	add(s.header, []byte(s.content))
	must(0, archive.Close())
	must(0, zipped.Close())
	return out.Bytes()
}

func isRefused(t *testing.T, path, want string) {
	t.Helper()
	f := Flag{Path: path}
	defer f.Close()
	if _, err := f.Open(); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "\n") {
		t.Errorf("got %v, want one line with %q", err, want)
	}
}

func TestWrongArchivesAreRefusedAndLeaveNoFile(t *testing.T) {
	folder, path := t.TempDir(), filepath.Join(t.TempDir(), "b")
	t.Setenv("TMPDIR", folder)
	link := func(kind byte) func(*sample) {
		return func(s *sample) { s.header.Typeflag, s.header.Linkname, s.content = kind, "../x", "" }
	}
	for _, c := range []struct {
		want   string
		change func(*sample)
	}{
		{"another simrun", func(*sample) {}},
		{"newer format 2", func(s *sample) { s.Format++ }},
		{"is for plan9/386", func(s *sample) { s.Platform = "plan9/386" }},
		{"bundle.json has a wrong checksum", func(s *sample) { s.Checksum = "0" }},
		{"wrong checksum", func(s *sample) { s.content = "edoc" }},
		{"does not match", func(s *sample) { s.content = "longer" }},
		{"does not match", func(s *sample) { s.header.Name = "../x" }},
		{"does not match", func(s *sample) { s.header.Name = filepath.Join(folder, "x") }},
		{"invalid entry", func(s *sample) { s.Files[0].Hash, s.header.Name = "../../x", "files/../../x" }},
		{"not a regular file", link(tar.TypeSymlink)},
		{"not a regular file", link(tar.TypeLink)},
		{"at most 16 GiB", func(s *sample) { s.Files[0].Size = mostBytes + 1 }},
		{"cut short", func(s *sample) { s.Files = append(s.Files, File{Hash: hashOf(nil)}) }},
	} {
		must(0, os.WriteFile(path, archiveOf(c.change), 0o644))
		isRefused(t, path, c.want)
	}
	whole := archiveOf(func(*sample) {})
	const gzipHeader = 10
	for size := gzipHeader; size < len(whole); size++ {
		must(0, os.WriteFile(path, whole[:size], 0o644))
		isRefused(t, path, "cut short")
	}
	if left := must(os.ReadDir(folder)); len(left) > 0 {
		t.Errorf("left: %v", left)
	}
}

func TestFilesComeBackAndFoldersAreChecked(t *testing.T) {
	f := Flag{Path: filepath.Join(t.TempDir(), "b")}
	w := must(NewWriter(f.Path))
	h := w.AddJSON("answer", 42)
	must(0, w.Write())
	b, answer := must(f.Open()), 0
	defer f.Close()
	if err := b.ReadJSON(h, &answer); answer != 42 {
		t.Fatal(answer, err)
	}
	must(NewWriter(f.Path))
	if _, err := NewWriter(b.Path(h)); err == nil {
		t.Error("a bundle may replace another file")
	}
	isRefused(t, b.folder, "not a bundle")
	must(0, os.WriteFile(filepath.Join(b.folder, manifestName), must(json.Marshal(b.Manifest)), 0o644))
	must(List(b.folder))
	must(0, os.WriteFile(b.Path(h), []byte("43"), 0o644))
	isRefused(t, b.folder, `"answer" has a wrong checksum`)
	must(0, os.Remove(b.Path(h)))
	isRefused(t, b.folder, `"answer" is missing`)
}
