// Package image collects the files of a binary: the program, its libraries, and the folders that the user names.
//
// It writes them into one archive, whose bytes depend only on their paths and contents. Runs read only that archive, so
// no path of a guest reaches the real machine. Each content begins at a page.
// A list of the nodes in JSON follows the contents, and the last eight bytes are the offset of that list.
package image

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path"

	"github.com/cespare/xxhash/v2"

	"raftsim/internal/engine/linux"
)

const (
	pageSize    = 4096
	trailerSize = 8
	modified    = 946684800 // the time of each file, in seconds: the start of 2000
)

var le = binary.LittleEndian

// Image is an open archive. It is safe for concurrent use.
type Image struct {
	Archive *os.File
	Nodes   map[string]*Node // by their paths
	list    []*Node          // in the order of the archive
}

// Node is a file, a folder or a symbolic link.
type Node struct {
	Path         string // absolute, and through no link
	Mode         uint32
	Target       string  `json:",omitempty"` // of a link
	Offset, Size int64   `json:",omitempty"` // of the content in the archive
	Children     []*Node `json:"-"`          // in the order of their names
}

// Type returns linux.ModeFile, linux.ModeDirectory or linux.ModeLink.
func (n *Node) Type() uint32 { return n.Mode & linux.ModeType }

// Stat is lstat(2). The inode does not depend on other files, and is above those of a disk.
func (n *Node) Stat() linux.Stat {
	return linux.Stat{
		Inode: 1<<62 | xxhash.Sum64String(n.Path)>>2, Mode: n.Mode, Links: 1,
		Size: n.Size + int64(len(n.Target)), Modified: modified * 1e9,
	}
}

// Open reads the list of an archive.
func Open(name string) (*Image, error) {
	archive, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	nodes, err := readList(archive)
	if err != nil {
		archive.Close()
		return nil, fmt.Errorf("%s is corrupted (%w): delete it", name, err)
	}
	m := &Image{Archive: archive, Nodes: make(map[string]*Node, len(nodes)), list: nodes}
	for _, n := range nodes {
		if parent := m.Nodes[path.Dir(n.Path)]; parent != nil {
			parent.Children = append(parent.Children, n)
		}
		m.Nodes[n.Path] = n
	}
	return m, nil
}

func readList(archive *os.File) (nodes []*Node, err error) {
	end, err := archive.Seek(-trailerSize, io.SeekEnd)
	if err != nil {
		return nil, err
	}
	var start int64
	if err := binary.Read(archive, le, &start); err != nil {
		return nil, err
	}
	err = json.NewDecoder(io.NewSectionReader(archive, start, end-start)).Decode(&nodes)
	return nodes, err
}

// Look is a Lookup.
func (m *Image) Look(name string) (kind uint32, target string) {
	if n := m.Nodes[name]; n != nil {
		return n.Type(), n.Target
	}
	return 0, ""
}
