package files

import (
	"bytes"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"raftsim/internal/dev/fixedseed"
	"raftsim/internal/dev/testlevel"
	"raftsim/internal/engine/linux"
	"raftsim/internal/run/disk"
	"raftsim/sim"
)

// TestHolesAreZeros compares a file with plain copies of it, while writes fill holes that syncs under way span.
func TestHolesAreZeros(t *testing.T) {
	fixedseed.Check(t, testlevel.Size(200, 2000), func(t *rapid.T) {
		m := newMachine(t, Model(rapid.IntRange(0, 1).Draw(t, "model")))
		m.do("put f")
		f, view, durable := m.create("f"), new(memory), []byte(nil)
		offsets := rapid.Map(rapid.IntRange(0, 40), func(i int) int64 { return int64(i/3*BlockSize*2 + i%3*(BlockSize-1)) })
		t.Repeat(map[string]func(*rapid.T){
			"write": func(t *rapid.T) {
				off := offsets.Draw(t, "offset")
				p := bytes.Repeat([]byte{rapid.ByteRange(1, 255).Draw(t, "byte")}, rapid.SampledFrom([]int{1, 2, 4096, 20_000}).Draw(t, "length"))
				m.writeAt(f, string(p), off)
				view.Resize(max(int64(len(view.bytes)), off+int64(len(p))))
				view.Write(p, off)
			},
			"truncate": func(t *rapid.T) {
				size := offsets.Draw(t, "size")
				m.must(f.Truncate(size))
				view.Resize(size)
			},
			"begin a sync": func(*rapid.T) {
				then := slices.Clone(view.bytes)
				f.Sync(true, func(linux.Errno) { durable = then })
			},
			"wait": func(*rapid.T) { m.settle() },
			"lose power": func(*rapid.T) {
				m.disk.PowerLoss()
				f, view.bytes = m.create("f"), slices.Clone(durable)
			},
			"": func(t *rapid.T) {
				if m.readAt(f, len(view.bytes)+1, 0) != string(view.bytes) {
					t.Fatal("the file differs from its copy")
				}
			},
		})
	})
}

// TestNamesStayATree changes names at random, and cuts the power. Ext4 must then be in an earlier state. Both
// models must free exactly the files that have no name.
func TestNamesStayATree(t *testing.T) {
	fixedseed.Check(t, testlevel.Size(500, 20_000), func(t *rapid.T) {
		model := Model(rapid.IntRange(0, 1).Draw(t, "model"))
		names := rapid.SampledFrom([]sim.Value{disk.KeepHole(300), disk.KeepSurvivor(900), disk.KeepSectors(600),
			disk.KeepRandom(rapid.Uint64Range(1, 1000).Draw(t, "pattern"))}).Draw(t, "names")
		m := newMachine(t, model, fault(disk.Names, 0, names), fault(disk.Landed, 0, disk.KeepSectors(500)))
		path := rapid.SampledFrom([]string{"a", "b", "a/a", "a/b", "b/a", "c", "a/a/a", "."})
		states := []string{""}
		for range 40 {
			switch p := path.Draw(t, "path"); rapid.IntRange(0, 7).Draw(t, "call") {
			case 0:
				m.Mkdir(nil, p, 0o755)
			case 1, 2:
				m.Rename(nil, p, nil, path.Draw(t, "to"), 0)
			case 3:
				m.Open(nil, p, linux.O_CREAT, 0o644)
			case 4:
				m.Remove(nil, p, rapid.Bool().Draw(t, "directory"))
			case 5:
				m.Link(nil, p, nil, path.Draw(t, "to"), false)
			case 6:
				if f, errno := m.Open(nil, p, linux.O_RDONLY, 0); errno == 0 {
					f.Sync(false, nil)
				}
			case 7:
				_ = m.kernel.Run(m.kernel.Now().Add(600 * time.Microsecond))
			}
			states = append(states, m.tree())
		}
		m.disk.PowerLoss()
		if model == Ext4 && !slices.Contains(states, m.tree()) {
			t.Fatalf("the tree %q never existed", m.tree())
		}
		named := map[uint64]bool{m.root.number: true}
		keeper{m.FS}.List(func(path string, _ disk.Sparse) {
			s, _ := m.Stat(nil, path, false)
			if named[s.Inode] && s.Mode&linux.ModeType == linux.ModeDirectory {
				t.Fatalf("the directory %s has two names", path)
			}
			named[s.Inode] = true
		})
		if len(named) != m.disk.ViewFiles() {
			t.Fatalf("%d files have a name, and the disk has %d", len(named), m.disk.ViewFiles())
		}
	})
}
