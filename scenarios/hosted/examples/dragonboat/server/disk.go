package main

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/lni/dragonboat/v3/statemachine"
)

// onDisk implements statemachine.IOnDiskStateMachine. It keeps the state in one file, which it replaces as a whole.
type onDisk struct {
	*machine
	path  string
	eager bool // it syncs each update. Otherwise it syncs only when the library asks.
}

func (d onDisk) Open(stop <-chan struct{}) (uint64, error) {
	if stopped(stop) {
		return 0, statemachine.ErrOpenStopped
	}
	f, err := os.Open(d.path)
	if errors.Is(err, fs.ErrNotExist) {
		return 0, nil
	} else if err != nil {
		return 0, err
	}
	defer f.Close()
	// A process that was killed may have renamed the file, and not synced the folder.
	err = errors.Join(d.load(f, nil), d.syncFolder())
	return d.state.Index, err
}

func (d onDisk) Update(entries []statemachine.Entry) ([]statemachine.Entry, error) {
	entries, err := d.machine.Update(entries)
	if err == nil && d.eager {
		err = d.Sync()
	}
	return entries, err
}

func (d onDisk) Sync() error {
	image, err := d.PrepareSnapshot()
	if err != nil {
		return err
	}
	f, err := os.Create(d.path + ".new")
	if err != nil {
		return err
	}
	_, err = f.Write(image.([]byte))
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	if err := os.Rename(f.Name(), d.path); err != nil {
		return err
	}
	return d.syncFolder()
}

func (d onDisk) syncFolder() error {
	folder, err := os.Open(filepath.Dir(d.path))
	if err != nil {
		return err
	}
	return errors.Join(folder.Sync(), folder.Close())
}

func (d onDisk) SaveSnapshot(image any, to io.Writer, stop <-chan struct{}) error {
	return d.save(image, to, stop)
}

// RecoverFromSnapshot does not sync, as the library allows.
func (d onDisk) RecoverFromSnapshot(from io.Reader, stop <-chan struct{}) error {
	return d.load(from, stop)
}
