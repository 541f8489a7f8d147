package gotest

import (
	"bufio"
	"errors"
	"io"
	"os"
	"path/filepath"
	"time"

	"raftsim/internal/engine/linux"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/variables"
	"raftsim/scenarios"
)

// Kept is what a failing run has left.
type Kept struct {
	Excerpt string // the end of the log at the failure
	Log     string // the file with the whole log
	Folder  string // has the files that the tests wrote, below their paths on the simulated machine
	Files   int

	identity string
	mask     *variables.Mask
	found    bool // the run has come to the failure
	copied   bool
	log      *bufio.Writer
	err      error
}

// hangLog is the log of a costly hang, from the start of its test. A run for a whole log would repeat all hangs of the seed.
type hangLog struct {
	seed          uint64
	excerpt, text string
}

// Keep runs a case again. It writes the log and the files of that run beside its seed file, whose path without the
// extension is stem. The run ends after the real time hang, unless that is 0.
func (s *System) Keep(c *scenarios.Case, identity, stem string, hang time.Duration) (*Kept, error) {
	k := &Kept{Log: stem + ".log", Folder: stem + "-files", identity: identity, mask: s.mask}
	first, _ := s.hangs.LoadAndDelete(identity)
	if log, isNoted := first.(hangLog); isNoted && log.seed == c.Seed {
		k.Excerpt = log.excerpt
		return k, os.WriteFile(k.Log, []byte(log.text), 0o644)
	}
	file, err := os.Create(k.Log)
	if err != nil {
		return k, err
	}
	k.log = bufio.NewWriter(file)
	cat, err := (&world{system: s, kept: k}).catalogue()
	var options scenarios.RunOptions
	if hang > 0 {
		options.Stop = deadline(time.Now().Add(hang))
	}
	if err == nil {
		_, err = scenarios.NewRunner(cat).Run(c, options)
	}
	return k, errors.Join(err, k.err, k.log.Flush(), file.Close())
}

// deadline implements sim.Stopper.
type deadline time.Time

func (d deadline) Stopped() bool { return time.Now().After(time.Time(d)) }

// catalogue returns one whose runs use this world.
func (w *world) catalogue() (*scenarios.Catalogue, error) {
	scenario := w.system.Scenario()
	scenario.Protocol = inWorld{System: w.system, world: w}
	return scenarios.NewCatalogue(scenario)
}

// inWorld is a system with a given world.
type inWorld struct {
	*System
	world *world
}

func (s inWorld) NewWorld() scenarios.World { return s.world }

// copyFiles copies the plain files that the tests have made or changed, after the start that has the failure. Links are left
// out, so all copies stay in the folder.
func (k *Kept) copyFiles(disk native.Remains) {
	if !k.found || k.copied {
		return
	}
	k.copied = true
	for name, info := range disk.All {
		if info.Mode&linux.ModeType == linux.ModeFile && disk.IsWritten(info) && k.err == nil {
			k.err = k.copyFile(disk, name)
		}
	}
}

// mostKept bounds the bytes of one kept file.
const mostKept = 64 << 20

func (k *Kept) copyFile(disk native.Remains, name string) error {
	content, errno := disk.Content(name, mostKept)
	if errno != 0 {
		return io.ErrUnexpectedEOF
	}
	k.Files++
	to := filepath.Join(k.Folder, filepath.FromSlash(k.mask.Text(name)))
	k.mask.Blank(content)
	return errors.Join(os.MkdirAll(filepath.Dir(to), 0o755), os.WriteFile(to, content, 0o644))
}
