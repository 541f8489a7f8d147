package native

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"sync"
)

// zonesOfArchives has a function for the path of each archive in which a program has looked for a time zone.
var zonesOfArchives sync.Map

// zones returns the time zones of the toolchain that has built the program, so they depend only on the binary. If
// they cannot be read, it ends the process and returns nil.
func (p *Process) zones() fs.FS {
	path := p.binary.Zones
	read, _ := zonesOfArchives.LoadOrStore(path, sync.OnceValues(func() (fs.FS, error) { return readZones(path) }))
	zones, err := read.(func() (fs.FS, error))()
	if err != nil {
		p.end(Exit{Err: fmt.Errorf("the program needs a time zone, and those of its Go toolchain cannot be read: %w", err)})
		return nil
	}
	return zones
}

func readZones(path string) (fs.FS, error) {
	archive, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	return zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
}
