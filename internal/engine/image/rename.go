package image

import (
	"bytes"
	"os"
	"strings"
)

// Rename returns an archive with other names for its files, or nil if no name changes. choose gets all paths and targets of
// links, and the contents of all files.
func Rename(name string, choose func(names []string, contents []byte) *strings.Replacer) ([]byte, error) {
	m, err := Open(name)
	if err != nil {
		return nil, err
	}
	defer m.Archive.Close()
	archive, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	var names []string
	for _, n := range m.list {
		names = append(names, n.Path, n.Target)
	}
	start := int64(le.Uint64(archive[len(archive)-trailerSize:]))
	replacer := choose(names, archive[:start])
	for _, n := range m.list {
		n.Path, n.Target = replacer.Replace(n.Path), replacer.Replace(n.Target)
	}
	list := listOf(m.list, start)
	if bytes.Equal(list, archive[start:]) {
		return nil, nil
	}
	return append(archive[:start], list...), nil
}
