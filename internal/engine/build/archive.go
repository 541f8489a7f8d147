package build

import (
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"raftsim/internal/engine/cache"
	"raftsim/internal/engine/cpuid"
	"raftsim/internal/engine/image"
	"raftsim/internal/engine/linux"
)

// archive is a file of package image in the cache.
type archive struct{ Path, Hash string }

// archiveOf writes the archive of a collection, unless no file has changed since the last one.
func archiveOf(c *image.Collection) (*archive, error) {
	const coarsestClock = 2 * time.Second // of a file system; a second edit within it may keep the time
	state, newest := sha256.New(), int64(0)
	for _, f := range c.Files() {
		fmt.Fprintf(state, "%#v", f.Node)
		if f.Type() == linux.ModeFile {
			inode, changed := lastChange(f.Info)
			fmt.Fprintln(state, f.From, inode, changed, f.Info.ModTime().UnixNano())
			newest = max(newest, changed)
		}
	}
	entry := cache.EntryOf[archive]("archive", state.Sum(nil))
	if last := entry.Load(); last != nil && hold(last.Path) {
		return last, nil
	}
	isSettled := time.Since(time.Unix(0, newest)) > coarsestClock
	a, err := writeArchive(c)
	if err == nil && isSettled {
		entry.Save(a)
	}
	return a, err
}

func writeArchive(c *image.Collection) (*archive, error) {
	defer limitCache()
	scratch, err := folder("build", rand.Text())
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(scratch)
	draft, err := os.Create(filepath.Join(scratch, "files"))
	if err != nil {
		return nil, err
	}
	sum := sha256.New()
	err = c.WriteArchive(io.MultiWriter(draft, sum), cpuid.HideIn)
	if err = errors.Join(err, draft.Close()); err != nil {
		return nil, err
	}
	hash := fmt.Sprintf("%x", sum.Sum(nil))
	kept, err := folder("program", hash)
	if err != nil {
		return nil, err
	}
	cache.Hold(kept)
	a := &archive{Path: filepath.Join(kept, "files"), Hash: hash}
	return a, os.Rename(draft.Name(), a.Path)
}
