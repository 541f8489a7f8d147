package disk

import (
	"raftsim/raft/vfs"
	"raftsim/sim"
)

// CalledFS returns the file system for a process under test: while a call to the disk lasts, code
// says that the harness runs.
func (d *Disk) CalledFS(code *sim.Code) vfs.FS { return &calledSystem{fs: d.FS(), code: code} }

type calledSystem struct {
	fs      vfs.FS
	code    *sim.Code
	handles handles[calledFile]
}

// enter begins a call to the disk, and returns whose code made it.
func enter(code *sim.Code) (caller sim.Code) {
	caller, *code = *code, sim.HarnessCode
	return caller
}

// Create implements vfs.FS.
func (s *calledSystem) Create(name string) (vfs.File, error) {
	caller := enter(s.code)
	f, err := s.fs.Create(name)
	*s.code = caller
	return s.opened(f, err)
}

// Open implements vfs.FS.
func (s *calledSystem) Open(name string) (vfs.File, error) {
	caller := enter(s.code)
	f, err := s.fs.Open(name)
	*s.code = caller
	return s.opened(f, err)
}

func (s *calledSystem) opened(f vfs.File, err error) (vfs.File, error) {
	if err != nil {
		return nil, err
	}
	called := s.handles.next()
	*called = calledFile{file: f, code: s.code}
	return called, nil
}

// Remove implements vfs.FS.
func (s *calledSystem) Remove(name string) error {
	caller := enter(s.code)
	err := s.fs.Remove(name)
	*s.code = caller
	return err
}

// Rename implements vfs.FS.
func (s *calledSystem) Rename(oldName, newName string) error {
	caller := enter(s.code)
	err := s.fs.Rename(oldName, newName)
	*s.code = caller
	return err
}

// List implements vfs.FS.
func (s *calledSystem) List() ([]string, error) {
	caller := enter(s.code)
	names, err := s.fs.List()
	*s.code = caller
	return names, err
}

// SyncDir implements vfs.FS.
func (s *calledSystem) SyncDir(t vfs.Ticket) {
	caller := enter(s.code)
	s.fs.SyncDir(t)
	*s.code = caller
}

type calledFile struct {
	file vfs.File
	code *sim.Code
}

// ReadAt implements vfs.File.
func (f *calledFile) ReadAt(p []byte, off int64) (int, error) {
	caller := enter(f.code)
	n, err := f.file.ReadAt(p, off)
	*f.code = caller
	return n, err
}

// WriteAt implements vfs.File.
func (f *calledFile) WriteAt(p []byte, off int64) (int, error) {
	caller := enter(f.code)
	n, err := f.file.WriteAt(p, off)
	*f.code = caller
	return n, err
}

// Truncate implements vfs.File.
func (f *calledFile) Truncate(size int64) error {
	caller := enter(f.code)
	err := f.file.Truncate(size)
	*f.code = caller
	return err
}

// Size implements vfs.File.
func (f *calledFile) Size() (int64, error) {
	caller := enter(f.code)
	size, err := f.file.Size()
	*f.code = caller
	return size, err
}

// Sync implements vfs.File.
func (f *calledFile) Sync(t vfs.Ticket) {
	caller := enter(f.code)
	f.file.Sync(t)
	*f.code = caller
}

// Close implements vfs.File.
func (f *calledFile) Close() error {
	caller := enter(f.code)
	err := f.file.Close()
	*f.code = caller
	return err
}
