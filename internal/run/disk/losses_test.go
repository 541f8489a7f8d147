package disk

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"raftsim/raft/vfs"
	"raftsim/sim"
)

// A power loss says what it has changed, and changes the same as one that says nothing.
func TestPowerLossTold(t *testing.T) {
	grow := func(b *bench, log vfs.File) error { b.write(log, strings.Repeat("b", 40), 24); return nil }
	for _, tt := range []struct {
		name, torn string
		change     func(b *bench, log vfs.File) error
		want       []string
	}{
		{"nothing unsynced", "calm", func(*bench, vfs.File) error { return nil }, nil},
		{"all survives", "all", grow, nil},
		{"tail", "calm", grow, []string{"/log 64 24 0: loses the last 40 bytes of /log, which were written but not synced"}},
		{"hole", "hole 500", grow, []string{"/log 64 64 16: has zeros in 16 bytes of /log, from offset 32 on, where a write was not synced; its size stays 64 bytes"}},
		{"overwrite", "calm", func(b *bench, log vfs.File) error { b.write(log, "bbbbbb", 20); return nil },
			[]string{"/log 26 24 4: has old data or garbage in 4 bytes of /log, from offset 20 on, where a write was not synced; its size goes from 26 to 24 bytes"}},
		{"truncation", "calm", func(_ *bench, log vfs.File) error { return log.Truncate(10) },
			[]string{"/log 10 24 0: has the last 14 bytes of /log again: the truncation to 10 bytes was not synced"}},
		{"new file", "calm", func(b *bench, _ vfs.File) error { b.create("new", "abc"); return nil },
			[]string{"/new 3 -1 0: loses /new (3 bytes): its directory was not synced after it got this name"}},
		{"removal", "calm", func(b *bench, _ vfs.File) error { return b.disk.FS().Remove("log") },
			[]string{"/log -1 24 0: has /log (24 bytes) again: its removal is undone, because its directory was not synced"}},
		{"rename", "calm", func(b *bench, _ vfs.File) error { return b.disk.FS().Rename("log", "old") }, []string{
			"/log -1 24 0: has /log (24 bytes) again: the rename to /old is undone, because its directory was not synced",
			"/old 24 -1 0: loses the name /old: the rename from /log is undone, because its directory was not synced",
		}},
		{"replacement", "calm", func(b *bench, _ vfs.File) error { b.create("new", "abc"); return b.disk.FS().Rename("new", "log") },
			[]string{"/log 3 24 2: has an older /log again, of 24 bytes in place of 3: its directory was not synced after the file was replaced"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			var got []string
			var digests [2]sim.Digest
			for i, lose := range []func(*Disk){(*Disk).PowerLoss, func(d *Disk) {
				d.PowerLossTold(func(name string) string { return "/" + name }, func(file, text string, had, has, damaged int) {
					got = append(got, fmt.Sprintf("%s %d %d %d: %s", file, had, has, damaged, text))
				})
			}} {
				b := newBench(t, Options{SectorSize: 16}, "torn n1 t1 #0 = "+tt.torn)
				if err := tt.change(b, b.durable("log", strings.Repeat("a", 24))); err != nil {
					t.Fatal(err)
				}
				lose(b.disk)
				b.disk.Fold(&digests[i])
			}
			if !slices.Equal(got, tt.want) {
				t.Errorf("told\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(tt.want, "\n"))
			}
			if digests[0].Sum() != digests[1].Sum() {
				t.Error("the disk differs from one that has told nothing")
			}
		})
	}
}

func TestWatchTellsARevertedFileFromATornOne(t *testing.T) {
	for torn, want := range map[string]bool{"calm": true, "hole 500": false} {
		b := newBench(t, Options{SectorSize: 16}, "torn n1 t1 #0 = "+torn)
		var got Loss
		b.disk.Watch(func(l Loss) { got = l })
		b.write(b.durable("log", strings.Repeat("a", 24)), strings.Repeat("b", 44), 20)
		b.disk.PowerLoss()
		if got.Damaged == 0 || got.Reverted != want {
			t.Errorf("%s: %+v", torn, got)
		}
	}
}
