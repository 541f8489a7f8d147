package server_test

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/raft/statemachine"
	"raftsim/raft/vfs/osfs"
)

// A recovery refuses the folders of running servers, and a new folder that is in use. Then it
// creates no files.
func TestRecoverClusterRefusesFoldersInUse(t *testing.T) {
	dir := t.TempDir()
	left, next := filepath.Join(dir, "3"), filepath.Join(dir, "4")
	leaveBehind(left)
	running, err := osfs.Open(left)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := recoverCluster(map[uint64]string{3: left}, next, 4); !errors.Is(err, osfs.ErrLocked) {
		t.Errorf("the server runs: %v", err)
	}
	if _, err := os.Stat(next); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the new folder: %v", err)
	}
	if err := running.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := recoverCluster(map[uint64]string{3: left}, left, 4); !errors.Is(err, osfs.ErrLocked) {
		t.Errorf("to its own folder: %v", err)
	}
	done, err := recoverCluster(map[uint64]string{3: left}, next, 4)
	if err != nil || done.From.ID != 3 {
		t.Errorf("after it has stopped: %v, %v", done, err)
	}
}

// operating.md: the last snapshot file of a running server is a backup.
func TestCopiedSnapshotIsABackup(t *testing.T) {
	dir := t.TempDir()
	home, backup := filepath.Join(dir, "1"), filepath.Join(dir, "backup")
	disk, err := osfs.Open(home)
	check(err)
	defer disk.Close()
	check(server.Bootstrap(disk, 1, raft.ConfState{Voters: []uint64{1}}))
	cfg := server.Config{Raft: raft.ProfileFast().Config}
	cfg.Raft.ID = 1
	s, err := server.Restart(cfg, disk, &process{wires: &wires{}}, nil, statemachine.NewKV())
	check(err)
	defer s.Close()
	sync := func() {
		for disk.Pending() > 0 {
			for _, done := range disk.Poll(-1) {
				s.HandleSync(0, done.Ticket, done.Err)
			}
		}
	}
	s.Campaign(0)
	sync()
	check(s.ForceSnapshot(0))
	sync()

	snapshots, err := filepath.Glob(filepath.Join(home, "*.snap"))
	if err != nil || len(snapshots) != 1 {
		t.Fatalf("snapshots %v, %v", snapshots, err)
	}
	bytes, err := os.ReadFile(snapshots[0])
	check(err)
	check(os.Mkdir(backup, 0o700))
	check(os.WriteFile(filepath.Join(backup, filepath.Base(snapshots[0])), bytes, 0o600))
	done, err := recoverCluster(map[uint64]string{1: backup}, filepath.Join(dir, "2"), 2)
	if applied, _ := s.Applied(); err != nil || done.From.Last.Index != applied || applied == 0 {
		t.Errorf("%v, %v; the server has applied entry %d", done, err, applied)
	}
}
