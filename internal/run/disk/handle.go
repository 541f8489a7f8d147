package disk

import (
	"errors"
	"io/fs"

	"raftsim/raft/vfs"
)

// ErrDead is returned by a file system and its files after their process has died.
var ErrDead = errors.New("disk: the process that had this file open is dead")

// system is the vfs.FS of one incarnation of the owner.
type system struct {
	disk    *Disk
	life    uint64
	handles handles[file]
}

// fault returns why the process can do nothing, or nil.
func (s *system) fault() error {
	switch {
	case s.life != s.disk.life:
		return ErrDead
	case s.disk.trap.frozen:
		return ErrFrozen
	}
	return nil
}

// change counts a change of names, or refuses it.
func (s *system) change(op, name string) error {
	err := s.fault()
	if err == nil {
		err = s.disk.enter()
	}
	if err != nil {
		return vfs.PathError(op, name, err)
	}
	return nil
}

// Create implements vfs.FS.
func (s *system) Create(name string) (vfs.File, error) {
	if err := s.change("create", name); err != nil {
		return nil, err
	}
	if !vfs.ValidName(name) {
		return nil, vfs.PathError("create", name, fs.ErrInvalid)
	}
	d := s.disk
	if i, ok := d.view.find(name); ok {
		d.view[i].node.truncate(0)
		return s.open(name, d.view[i].node), nil
	}
	if err := d.noRoom(name); err != nil {
		return nil, err
	}
	n := d.newNode()
	d.changeNames(nameChange{to: name, node: n})
	return s.open(name, n), nil
}

// Open implements vfs.FS.
func (s *system) Open(name string) (vfs.File, error) {
	if err := s.fault(); err != nil {
		return nil, vfs.PathError("open", name, err)
	}
	if err := s.disk.readNames("open", name); err != nil {
		return nil, err
	}
	i, ok := s.disk.view.find(name)
	if !ok {
		return nil, vfs.PathError("open", name, fs.ErrNotExist)
	}
	return s.open(name, s.disk.view[i].node), nil
}

func (s *system) open(name string, n *node) *file {
	n.opened++
	f := s.handles.next()
	*f = file{system: s, name: name, node: n}
	return f
}

// Remove implements vfs.FS.
func (s *system) Remove(name string) error {
	if err := s.change("remove", name); err != nil {
		return err
	}
	d := s.disk
	i, ok := d.view.find(name)
	if !ok {
		return vfs.PathError("remove", name, fs.ErrNotExist)
	}
	d.giveBack(d.view[i].node)
	d.changeNames(nameChange{from: name, node: d.view[i].node})
	return nil
}

// Rename implements vfs.FS.
func (s *system) Rename(oldName, newName string) error {
	if err := s.change("rename", oldName); err != nil {
		return err
	}
	if !vfs.ValidName(newName) {
		return vfs.PathError("rename", newName, fs.ErrInvalid)
	}
	d := s.disk
	i, ok := d.view.find(oldName)
	if !ok {
		return vfs.PathError("rename", oldName, fs.ErrNotExist)
	}
	if oldName != newName {
		d.changeNames(nameChange{from: oldName, to: newName, node: d.view[i].node})
	}
	return nil
}

// List implements vfs.FS.
func (s *system) List() ([]string, error) {
	if err := s.fault(); err != nil {
		return nil, vfs.PathError("list", ".", err)
	}
	if err := s.disk.readNames("list", "."); err != nil {
		return nil, err
	}
	out := make([]string, len(s.disk.view))
	for i := range s.disk.view {
		out[i] = s.disk.view[i].name
	}
	return out, nil
}

// SyncDir implements vfs.FS. For a dead process it does nothing, because no process could receive
// the result.
func (s *system) SyncDir(t vfs.Ticket) {
	if s.life == s.disk.life {
		s.disk.submit(t, nil, s.change("sync", "."))
	}
}
