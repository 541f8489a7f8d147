package native

import (
	"fmt"
	"slices"

	"raftsim/internal/engine/linux"
	"raftsim/internal/engine/linux/files"
	"raftsim/internal/run/machinecopy"
	"raftsim/internal/run/stage"
)

// CopyFiles returns the files of a disk as its processes see them. It does not change the run.
func CopyFiles(disk *files.FS, processes ...*Process) []machinecopy.File {
	var all []*Process
	for _, p := range processes {
		all = slices.AppendSeq(all, p.All)
	}
	return copyFiles(disk, all, func(linux.Stat) bool { return true })
}

func copyFiles(disk *files.FS, processes []*Process, wanted func(linux.Stat) bool) (all []machinecopy.File) {
	disk.Peek(func(found files.Peeked) {
		if !wanted(found.Stat) {
			return
		}
		f := machinecopy.File{Path: found.Path, Mode: found.Mode &^ linux.ModeType, Inode: found.Inode, Size: found.Size, Target: found.Target}
		switch found.Mode & linux.ModeType {
		case linux.ModeDirectory:
			f.Type = machinecopy.TypeFolder
		case linux.ModeLink:
			f.Type = machinecopy.TypeLink
		case linux.ModeSocket:
			f.Type = machinecopy.TypeSocket
		default:
			readable := found.Blocks(f.SetBlock)
			if !readable {
				f.Note = "has unreadable sectors; the copy has the bytes that were written there"
			}
			for _, p := range processes {
				p.copyStores(&f)
			}
		}
		all = append(all, f)
	})
	return all
}

// copyStores adds what the process has stored in its mappings of a file. Unlike store, it leaves the disk alone.
func (p *Process) copyStores(f *machinecopy.File) {
	for _, m := range p.mappings {
		if !p.alive() || !m.writable || m.mirror.inode != f.Inode {
			continue
		}
		memory, base, buffer := m.mirror.memory, m.mirror.base, make([]byte, files.BlockSize)
		nextData := func(off int64) int64 { return memory.nextData(base+off) - base }
		for off := nextData(m.offset); off < min(m.offset+m.size, f.Size); off = nextData(off + files.BlockSize) {
			block := buffer[:min(files.BlockSize, f.Size-off)]
			if err := memory.readAt(block, base+off); err != nil {
				f.Note = fmt.Sprintf("lacks what the process has stored in its mapping: %v", err)
				return
			}
			f.SetBlock(block, off)
		}
	}
}

// CopyStacks is Stacks, with a sentence for those that are missing.
func (p *Process) CopyStacks() string {
	const cutHeader = 1 << 10 // more than listen removes from the start
	stacks := p.Stacks()
	switch {
	case !p.alive():
		return "The process has ended.\n"
	case stacks == "":
		return "The process is in the middle of a system call, and cannot show its stacks. Try another time.\n"
	case len(stacks) > mostStackBytes-cutHeader:
		return stacks + "\nFurther stacks are left out.\n"
	}
	return stacks
}

// copyState returns the machine with the files that the current start has written.
func (m *loneMachine) copyState(disk Remains) []machinecopy.Machine {
	state := machinecopy.Machine{Name: stage.NameOf(loneID), Status: "is down"}
	var processes []*Process
	for _, member := range m.family.members {
		if !member.alive() {
			continue
		}
		if member.child != nil {
			state.Goroutines += fmt.Sprintf("\nprocess %d (%s):\n\n", member.id, member.child.Program)
		}
		state.Status = "runs"
		state.Goroutines += member.CopyStacks()
		processes = append(processes, member.Process)
	}
	state.Files = copyFiles(disk.FS, processes, disk.IsWritten)
	return []machinecopy.Machine{state}
}
