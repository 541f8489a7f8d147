// Package losses remembers which files of a server a power loss has broken, and names an exit by such a file.
//
// One missing sync can hit many files, and the log names each in other words. So an exit right after the read of such a file is
// named by the calls of the exit, the kind of loss, and the calls that had opened the file for writing. Errors that come back to one
// log.Fatal have the same calls, so the words after the name of the file stay.
package losses

import (
	"bytes"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/cespare/xxhash/v2"

	"raftsim/internal/check/names"
	"raftsim/internal/crash/dump"
	"raftsim/internal/crash/logs"
	"raftsim/internal/engine/linux/files"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/disk"
	"raftsim/internal/run/stage"
	"raftsim/internal/run/variables"
	"raftsim/internal/servers/history"
	"raftsim/sim"
)

// Tracker is what a server's machine remembers across its lives.
type Tracker struct {
	machine    *stage.Machine
	files      *files.FS
	mask       *variables.Mask
	writers    map[uint64]*native.Stack // by inode: the last open for writing
	firstOpens map[uint64]sim.Time      // by inode
	all        []File                   // the oldest first
}

// File is a file that a power loss has broken.
type File struct {
	name   string
	shown  string // the name as a masked log has it
	inode  uint64
	loss   fileLoss
	left   uint64 // the hash of its content after that
	writer *native.Stack
}

// fileLoss is a kind of loss, in the words of a mark.
type fileLoss string

const (
	lostFile      fileLoss = "a power loss removed a file"
	lostNewFile   fileLoss = "a power loss broke a file that was never synced"
	lostEnd       fileLoss = "a power loss tore a file"
	lostForgotten fileLoss = "a failed sync and a power loss broke a file"
)

// New returns the tracker of a machine.
func New(m *stage.Machine, fs *files.FS, mask *variables.Mask) *Tracker {
	return &Tracker{machine: m, files: fs, mask: mask, writers: map[uint64]*native.Stack{}, firstOpens: map[uint64]sim.Time{}}
}

// OpensToWrite is a native.Config.OpensToWrite.
func (t *Tracker) OpensToWrite(inode uint64, calls *native.Stack) {
	if _, isKnown := t.firstOpens[inode]; !isKnown {
		t.firstOpens[inode] = t.machine.Run.Kernel.Now()
	}
	t.writers[inode] = calls
}

// Follow calls losePower, and returns what the disk has lost by that.
func (t *Tracker) Follow(losePower func()) history.DiskLoss {
	before := t.filesAtRisk()
	losePower()
	return t.notePowerLoss(before)
}

// fileAtRisk is a file just before a power loss.
type fileAtRisk struct {
	File                  // its loss is "" if all its bytes are durable
	content, whole uint64 // the hashes of what it has, and of its last synced state
}

func (t *Tracker) filesAtRisk() (all []fileAtRisk) {
	for _, s := range t.machine.Disk.FileStates() {
		stat, _ := t.files.Stat(nil, s.Name, false) // the disk has just listed it
		f := fileAtRisk{File: File{name: s.Name, shown: t.mask.Path(s.Name), inode: stat.Inode, writer: t.writers[stat.Inode]}}
		switch {
		case bytes.Equal(s.Content, s.Durable):
		case len(s.Durable) == 0:
			f.loss = lostNewFile
		default:
			f.loss, f.whole = lostEnd, xxhash.Sum64(s.Durable)
		}
		if s.Forgotten {
			f.loss, f.whole = lostForgotten, 0
		}
		f.content = xxhash.Sum64(s.Content)
		all = append(all, f)
	}
	return all
}

// notePowerLoss compares the files with those before the power loss. A file that is back at its last synced state is not broken.
func (t *Tracker) notePowerLoss(before []fileAtRisk) (lost history.DiskLoss) {
	now := t.machine.Disk.FileStates()
	lost.OldestFile = sim.Never
	for _, f := range before {
		content, exists := contentOf(f.name, now)
		if !exists || f.loss == "" && xxhash.Sum64(content) != f.content {
			lost.OldestFile = min(lost.OldestFile, t.firstOpens[f.inode])
		}
		switch {
		case !exists:
			f.loss = lostFile
		case f.loss == "":
			continue
		default:
			f.left = xxhash.Sum64(content)
		}
		if exists && f.left == f.content {
			continue
		}
		lost.Data, lost.Forgotten = true, lost.Forgotten || f.loss == lostForgotten
		if !exists || f.left != f.whole {
			t.all = append(t.all, f.File)
		}
	}
	return lost
}

func contentOf(name string, all []disk.FileState) (content []byte, exists bool) {
	at, exists := slices.BinarySearchFunc(all, name, func(s disk.FileState, name string) int { return strings.Compare(s.Name, name) })
	if !exists {
		return nil, false
	}
	return all[at].Content, true
}

// LastRead returns the file that a process has read last, if that was within a timeout, and the file is still as a power loss left it.
func (t *Tracker) LastRead(p *native.Process, timeout time.Duration) *File {
	read := p.LastRead()
	if read.Ago > timeout {
		return nil
	}
	for _, f := range slices.Backward(t.all) {
		isName := func(missing string) bool { return strings.HasSuffix(f.name, path.Join("/", missing)) }
		if f.loss == lostFile && slices.ContainsFunc(read.Missing, isName) {
			return &f
		}
		if f.loss != lostFile && f.inode == read.Inode {
			if content, _ := contentOf(f.name, t.machine.Disk.FileStates()); xxhash.Sum64(content) == f.left {
				return &f
			}
		}
	}
	return nil
}

// Name returns the path of the file.
func (f *File) Name() string { return f.shown }

// Rename returns the mark of an exit that has followed a read of the file. Without the calls, it only takes out the name of the file.
func (f *File) Rename(mark string, p *native.Process) string {
	mark = withoutFileName(mark, f.shown)
	if writer := dump.Place(names.WithoutTypes(f.writer.Frames())); writer != "" && !p.HasC() {
		how, words, _ := strings.Cut(mark, ": ")
		if at := strings.LastIndex(words, anyFile); at >= 0 && !strings.HasSuffix(words, anyFile) && words[at+len(anyFile)] != ',' {
			mark = how + ": " + words[at:]
		}
		if place := dump.Place(names.WithoutTypes(p.ExitStack().Frames()), "github.com/rs/zerolog"); place != "" { // a panic has it already
			mark += ", " + place
		}
		mark += fmt.Sprintf(", after %s, opened %s", f.loss, writer)
	}
	return mark
}

const anyFile = "FILE"

func withoutFileName(mark, name string) string {
	base, words := logs.Words(path.Base(name)), strings.Split(mark, " ")
	for i, word := range words {
		if bare := strings.TrimRight(word, ":,"); base != "" && path.Base(bare) == base {
			words[i] = anyFile + word[len(bare):]
		}
	}
	return strings.Join(words, " ")
}
