package server_test

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"raftsim/raft/client"
	"raftsim/raft/statemachine"
	"raftsim/raft/vfs"
)

// Each release has written the disk of a single server. Client 1 has its session and its put in the snapshot,
// and client 2 has both in the log after it.
func TestAReleasedDiskKeepsItsWrites(t *testing.T) {
	for _, release := range []string{"6f751d4e", "2ea5a254"} {
		t.Run(release, func(t *testing.T) { readReleasedDisk(t, filepath.Join("testdata", release)) })
	}
}

func readReleasedDisk(t *testing.T, folder string) {
	c := new(cluster)
	m := c.start(1, func(disk vfs.FS) error { return copyFolder(disk, folder) })
	defer m.server.Close()
	var err error
	c.client, err = client.New(client.Config{Client: 3, Servers: []uint64{1}, AttemptTimeout: time.Second})
	check(err)
	for key, want := range map[uint64]string{1: "in the snapshot", 2: "in the log"} {
		got := c.do(client.ReadLog, statemachine.AppendGet(nil, key))
		if string(got.Cell.Value) != want {
			t.Errorf("key %d has %q, want %q", key, got.Cell.Value, want)
		}
	}
}

func copyFolder(disk vfs.FS, folder string) error {
	entries, err := os.ReadDir(folder)
	check(err)
	for _, entry := range entries {
		content, err := os.ReadFile(filepath.Join(folder, entry.Name()))
		check(err)
		file, err := disk.Create(entry.Name())
		check(err)
		_, err = file.WriteAt(content, 0)
		check(err)
		check(file.Close())
	}
	return nil
}
