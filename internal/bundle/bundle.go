// Package bundle writes and reads the archive with which a machine makes runs without Go and without the source.
//
// A bundle is a tar.gz with the manifest bundle.json, the command simrun, and a folder files, in which each file has its
// SHA-256 as its name. The engines describe their programs in JSON files, which name further files by that hash. Only the
// simrun of a bundle reads those descriptions, so they can change without a new version of the format.
//
// The hashes detect corruption. They are not a signature.
package bundle

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"runtime"

	"raftsim/internal/run/origin"
)

const (
	formatVersion = 1
	thisPlatform  = runtime.GOOS + "/" + runtime.GOARCH

	manifestName = "bundle.json"
	commandName  = "simrun"
	filesFolder  = "files"

	mostBytes         = 16 << 30 // of all files, unpacked
	mostManifestBytes = 64 << 20
)

// Hash is the SHA-256 of a file, in hex.
type Hash string

var validHash = regexp.MustCompile(`^[0-9a-f]{64}$`)

// Manifest says what a bundle has, and where it comes from.
type Manifest struct {
	Format   int           `json:"format"`
	Platform string        `json:"platform"`
	Subject  string        `json:"subject"` // for people
	Origin   origin.Origin `json:"origin"`
	Command  Hash          `json:"command"`
	Servers  Hash          `json:"servers,omitempty"` // the description of a cluster
	Tests    Hash          `json:"tests,omitempty"`   // the description of Go tests
	Files    []File        `json:"files"`
	Checksum Hash          `json:"checksum"` // of the other fields
}

// File is a line in the list of the content. Files with the same bytes share one entry of the archive.
type File struct {
	Name       string `json:"name"` // for people
	Hash       Hash   `json:"sha256"`
	Size       int64  `json:"size"`
	Executable bool   `json:"executable,omitempty"`
}

func (m Manifest) checksum() Hash {
	m.Checksum = ""
	text, _ := json.Marshal(m) // the type allows no error
	return hashOf(text)
}

func (m *Manifest) entryName(h Hash) string {
	if h == m.Command {
		return commandName
	}
	return filesFolder + "/" + string(h)
}

// entries returns the files by their names in the archive.
func (m *Manifest) entries() map[string]File {
	all := map[string]File{}
	for _, f := range m.Files {
		if name := m.entryName(f.Hash); !all[name].Executable {
			all[name] = f
		}
	}
	return all
}

func (m *Manifest) checkFiles() error {
	room := int64(mostBytes)
	for name, f := range m.entries() {
		if !validHash.MatchString(string(f.Hash)) || f.Size < 0 {
			return damaged("%s has the invalid entry %q", manifestName, name)
		}
		if f.Size > room {
			return fmt.Errorf("a bundle can have at most %d GiB: make several, each with fewer packages", mostBytes>>30)
		}
		room -= f.Size
	}
	return nil
}

func (f File) mode() os.FileMode {
	if f.Executable {
		return 0o755
	}
	return 0o644
}

// Bundle is an unpacked bundle whose files are intact.
type Bundle struct {
	Manifest
	folder string // absolute
}

// Path returns the place of a file on this machine.
func (b *Bundle) Path(h Hash) string { return filepath.Join(b.folder, b.entryName(h)) }

// ReadJSON decodes a result of Writer.AddJSON.
func (b *Bundle) ReadJSON(h Hash, value any) error {
	text, err := os.ReadFile(b.Path(h))
	if err != nil {
		return err
	}
	return json.Unmarshal(text, value)
}

// ErrDebug names a build that no bundle has.
var ErrDebug = errors.New("--debug needs the source: run it without --bundle")

// Lacks returns the error for a flag that needs another build.
func Lacks(flag string) error {
	return fmt.Errorf("the bundle has no build for %s: give the same to the command bundle", flag)
}

func damaged(format string, values ...any) error {
	return fmt.Errorf("the bundle is corrupted (%s): copy it again, or make a new one", fmt.Sprintf(format, values...))
}

func hashOf(content []byte) Hash { return Hash(fmt.Sprintf("%x", sha256.Sum256(content))) }

func copyAndHash(to io.Writer, from io.Reader) (Hash, int64, error) {
	sum := sha256.New()
	size, err := io.Copy(io.MultiWriter(to, sum), from)
	return Hash(hex.EncodeToString(sum.Sum(nil))), size, err
}

func copyAndHashFile(to io.Writer, path string) (Hash, int64, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", 0, err
	}
	defer f.Close()
	return copyAndHash(to, f)
}
