package disk

import (
	"errors"
	"io"
	"testing"

	"raftsim/raft/vfs"
)

// While reads fail, the process learns that they do. Afterwards every byte is there.
func TestFailReads(t *testing.T) {
	b := newBench(t, Options{SectorSize: 16})
	f := b.create("log", "sixteen bytes 01sixteen bytes 02")
	b.create("other", "other")
	for _, file := range []string{"log", "other"} {
		g, err := b.disk.FS().Open(file)
		if err != nil {
			t.Fatal(err)
		}
		g.Sync(1)
	}
	b.disk.FS().SyncDir(2)
	b.run(1)
	read := func(name string, off int64) (int, error) {
		g, err := b.disk.FS().Open(name)
		if err != nil {
			return 0, err
		}
		return g.ReadAt(make([]byte, 32), off)
	}
	if !b.disk.FailReadsAt(0, 600, 10) {
		t.Fatal("there is no such sector")
	}
	if n, err := read("log", 0); n != 16 || !errors.Is(err, ErrReadFailed) || errors.Is(err, vfs.ErrLost) {
		t.Errorf("of a sector that cannot be read: %d bytes, %v", n, err)
	}
	if n, err := read("other", 0); n != 5 || err != io.EOF {
		t.Errorf("of another file: %d bytes, %v", n, err)
	}
	b.write(f, "new", 16) // waits for a sync, in memory
	if n, err := read("log", 16); n != 3 || !errors.Is(err, ErrReadFailed) {
		t.Errorf("of what was just written: %d bytes, %v", n, err)
	}
	if b.disk.Damaged() {
		t.Error("counts as damage")
	}
	b.run(9) // to 10
	if n, err := read("log", 0); n != 32 || err != nil {
		t.Errorf("after that: %d bytes, %v", n, err)
	}

	b.disk.FailReads(20)
	b.disk.Crash()
	if _, err := b.disk.FS().List(); !errors.Is(err, ErrReadFailed) {
		t.Errorf("the names can be read: %v", err)
	}
	if _, err := read("other", 0); !errors.Is(err, ErrReadFailed) {
		t.Errorf("a file can be opened: %v", err)
	}
	b.run(10) // to 20
	b.wantView("log", "sixteen bytes 01newteen bytes 02")
	if n, err := read("other", 0); n != 5 || err != io.EOF {
		t.Errorf("after that: %d bytes, %v", n, err)
	}
	if n := b.disk.Stats().ReadErrors; n != 4 {
		t.Errorf("%d reads failed, want 4", n)
	}
}

// A file that does not fit shows this with the write or with the sync. Once it is removed there is
// space for small ones.
func TestFill(t *testing.T) {
	for _, late := range []bool{false, true} {
		b := newBench(t, Options{})
		f := b.create("log", "1")
		if !b.disk.Fill(10, 100, late) || b.disk.Fill(99, 100, late) {
			t.Fatal("a disk is filled once, and only once")
		}
		g := b.create("snapshot", "")
		n, err := g.WriteAt([]byte("twelve bytes"), 0)
		if late && (n != 12 || err != nil) || !late && (n != 10 || !errors.Is(err, ErrNoSpace)) {
			t.Errorf("late %v: wrote %d bytes, %v", late, n, err)
		}
		g.Sync(7)
		if done := b.settleUntil(50); len(done) != 1 || late != errors.Is(done[0].Err, vfs.ErrNoSpace) {
			t.Errorf("late %v: the sync ends with %v", late, done)
		}
		if n, err := f.WriteAt([]byte("2"), 1); !late && (n != 0 || !errors.Is(err, ErrNoSpace)) {
			t.Errorf("late %v: wrote %d bytes to a full disk, %v", late, n, err)
		}
		if err := b.disk.FS().Remove("snapshot"); err != nil {
			t.Fatal(err)
		}
		b.write(f, "23456789", 1)
		f.Sync(8)
		if done := b.settleUntil(60); late {
			if len(done) != 1 || !errors.Is(done[0].Err, ErrNoSpace) { // the "2" did not fit
				t.Errorf("the sync of the log ends with %v", done)
			}
		} else if len(done) != 1 || done[0].Err != nil {
			t.Errorf("the sync of the log ends with %v", done)
		}
		b.run(100)
		b.write(f, "there is space again", 0)
	}
}
