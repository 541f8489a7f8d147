package image

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path"
	"strings"

	"raftsim/internal/engine/linux"
)

// WriteArchive writes the files. patch may change the content of each.
func (c *Collection) WriteArchive(w io.Writer, patch func(content []byte) error) error {
	var nodes []*Node
	var offset int64
	var zeros [pageSize]byte
	for _, f := range c.Files() {
		n := f.Node
		if n.Type() == linux.ModeFile {
			content, err := os.ReadFile(f.From)
			if err != nil {
				return err
			}
			if err := patch(content); err != nil {
				return fmt.Errorf("%s: %w", f.From, err)
			}
			c.redatePythonCache(f.Path, content)
			n.Offset, n.Size = offset, int64(len(content))
			for _, part := range [][]byte{content, zeros[:-n.Size&(pageSize-1)]} {
				if _, err := w.Write(part); err != nil {
					return err
				}
				offset += int64(len(part))
			}
		}
		nodes = append(nodes, &n)
	}
	_, err := w.Write(listOf(nodes, offset))
	return err
}

// listOf returns the end of an archive, which begins at an offset.
func listOf(nodes []*Node, offset int64) []byte {
	list, _ := json.Marshal(nodes) // the type allows no error
	return le.AppendUint64(list, uint64(offset))
}

// redatePythonCache replaces the time of the source in a .pyc file (PEP 552). A valid cache stays valid, so that a
// start compiles nothing. A stale one stays stale, or else the runs would test old code.
func (c *Collection) redatePythonCache(name string, content []byte) {
	const flagsAt, timeAt, headerSize = 4, 8, 16
	folder, base := path.Split(name)
	isCache := path.Base(folder) == "__pycache__" && path.Ext(base) == ".pyc" && len(content) >= headerSize
	if !isCache || le.Uint32(content[flagsAt:]) != 0 { // with flags, it has a hash in place of the time
		return
	}
	module, _, _ := strings.Cut(base, ".")
	var seconds uint32
	source := c.find(path.Join(folder, "..", module+".py"))
	if source != nil && uint32(source.Info.ModTime().Unix()) == le.Uint32(content[timeAt:]) {
		seconds = modified
	}
	le.PutUint32(content[timeAt:], seconds)
}
