package cluster

// One missing sync can hit many files, and the log names each in other words. So an exit right after the read of such a file is
// named by the calls of the exit, the kind of loss, and the calls that had opened the file for writing. Errors that come back to one
// log.Fatal have the same calls, so the words after the name of the file stay.

import (
	"bytes"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"

	"raftsim/internal/check/names"
	"raftsim/internal/crash/dump"
	"raftsim/internal/crash/logs"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/disk"
	"raftsim/internal/servers/workload"
	"raftsim/sim"
)

// hitFiles is what a server's machine remembers across its lives.
type hitFiles struct {
	writers    map[uint64]*native.Stack // by inode: the last open for writing
	firstOpens map[uint64]sim.Time      // by inode
	all        []hitFile                // the oldest first
}

// hitFile is a file that a power loss has broken.
type hitFile struct {
	name   string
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

func (n *node) opensToWrite(inode uint64, calls *native.Stack) {
	h := &n.hit
	if h.writers == nil {
		h.writers, h.firstOpens = map[uint64]*native.Stack{}, map[uint64]sim.Time{}
	}
	if _, isKnown := h.firstOpens[inode]; !isKnown {
		h.firstOpens[inode] = n.world.stage.Kernel.Now()
	}
	h.writers[inode] = calls
	n.seeSnapshotCode(calls)
}

// fileAtRisk is a file just before a power loss.
type fileAtRisk struct {
	hitFile               // its loss is "" if all its bytes are durable
	content, whole uint64 // the hashes of what it has, and of its last synced state
}

func (n *node) filesAtRisk() (all []fileAtRisk) {
	for _, s := range n.Disk.FileStates() {
		stat, _ := n.files.Stat(nil, s.Name, false) // the disk has just listed it
		f := fileAtRisk{hitFile: hitFile{name: s.Name, inode: stat.Inode, writer: n.hit.writers[stat.Inode]}}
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
func (n *node) notePowerLoss(before []fileAtRisk) (lost workload.DiskLoss) {
	now := n.Disk.FileStates()
	lost.OldestFile = sim.Never
	for _, f := range before {
		content, exists := contentOf(f.name, now)
		if !exists || f.loss == "" && xxhash.Sum64(content) != f.content {
			lost.OldestFile = min(lost.OldestFile, n.hit.firstOpens[f.inode])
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
			n.hit.all = append(n.hit.all, f.hitFile)
		}
	}
	return lost
}

func contentOf(name string, files []disk.FileState) (content []byte, exists bool) {
	at, exists := slices.BinarySearchFunc(files, name, func(s disk.FileState, name string) int { return strings.Compare(s.Name, name) })
	if !exists {
		return nil, false
	}
	return files[at].Content, true
}

// lastHitFile returns the file that the process has read last, if that was recent, and the file is still as a power loss left it.
func (n *node) lastHitFile() *hitFile {
	read := n.life.process.LastRead()
	if read.Ago > n.world.file.Timeout {
		return nil
	}
	for _, f := range slices.Backward(n.hit.all) {
		isName := func(missing string) bool { return strings.HasSuffix(f.name, path.Join("/", missing)) }
		if f.loss == lostFile && slices.ContainsFunc(read.Missing, isName) {
			return &f
		}
		if f.loss != lostFile && f.inode == read.Inode {
			if content, _ := contentOf(f.name, n.Disk.FileStates()); xxhash.Sum64(content) == f.left {
				return &f
			}
		}
	}
	return nil
}

// fileBehind returns the broken file that may have ended a server, or nil.
func (n *node) fileBehind(e ending) *hitFile {
	if e.panic != nil && e.panic.OfRuntime() {
		return nil
	}
	return n.lastHitFile()
}

// nameByLoss renames the exit of a server that has just read a broken file.
func (n *node) nameByLoss(e *ending) {
	if f := n.fileBehind(*e); f != nil {
		e.mark = n.markByLoss(*e)
		e.note += fmt.Sprintf("just before, the server read %s, which a power loss had hit\n", f.name)
	}
}

// markByLoss returns the mark for nameByLoss. Without the calls, it only takes out the name of the file.
func (n *node) markByLoss(e ending) string {
	f := n.fileBehind(e)
	if f == nil {
		return e.mark
	}
	mark := withoutFileName(e.mark, f.name)
	if writer := dump.Place(names.WithoutTypes(f.writer.Frames())); writer != "" && !n.life.process.HasC() {
		how, words, _ := strings.Cut(mark, ": ")
		if at := strings.LastIndex(words, anyFile); at >= 0 && !strings.HasSuffix(words, anyFile) && words[at+len(anyFile)] != ',' {
			mark = how + ": " + words[at:]
		}
		if place := dump.Place(names.WithoutTypes(n.life.process.ExitStack().Frames()), "github.com/rs/zerolog"); place != "" { // a panic has it already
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
