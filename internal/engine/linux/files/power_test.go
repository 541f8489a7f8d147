package files

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"raftsim/internal/engine/linux"
	"raftsim/internal/run/disk"
	"raftsim/sim"
)

// outcomes returns what power losses leave after a script, under all choices for names and many for bytes.
func outcomes(t *testing.T, model Model, script string, torn ...sim.Value) (all []string) {
	t.Helper()
	for _, landed := range []sim.Value{{}, disk.KeepAll()} {
		for _, names := range disk.Subsets(4) {
			for _, bytes := range append(torn, sim.Value{}, disk.KeepAll()) {
				faults := []sim.Disturbance{fault(disk.Landed, 0, landed), fault(disk.Names, 0, names), fault(disk.Torn, 0, bytes)}
				m := newMachine(t, model, slices.DeleteFunc(faults, func(d sim.Disturbance) bool { return d.Value.Calm() })...)
				m.do(script)
				m.disk.PowerLoss()
				m.settle()
				all = append(all, m.tree())
			}
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

func TestWhatAPowerLossLeavesOfNames(t *testing.T) {
	for _, c := range []struct{ name, script, posix, ext4 string }{
		{"nothing synced", "write f x", "|f=|f=x", ""},
		{"a sync of a new file", "write f x; sync f", "|f=x", "f=x"},
		{"fdatasync of a new file", "write f x; datasync f", "|f=x", "f=x"},
		{"a sync of the directory only", "write f x; sync /", "f=|f=x", ""},
		{"both syncs", "write f x; sync f; sync /", "f=x", ""},
		{"a sync under way", "put f; write f x; begin f", "f=|f=x", ""},
		{"O_SYNC", "put f; osync f x", "f=x", ""},
		{"O_DSYNC", "put f; odsync f x", "f=x", ""},
		{"O_SYNC and a new file", "osync f x", "|f=x", "f=x"},
		{"sync(2)", "mkdir a; write a/f x; syncall", "a/ a/f=x", ""},
		{"a kill makes nothing durable", "put f; write f x; kill", "f=|f=x", ""},
		{"a sync of another directory", "put a/; put b/; write a/f; write b/g; sync b", "a/ a/f= b/ b/g=|a/ b/ b/g=", "a/ a/f= b/ b/g="},
		{"a later change in another directory", "put a/; put b/; write b/g; write a/f; sync b", "a/ a/f= b/ b/g=|a/ b/ b/g=", ""},
		{"a new directory", "mkdir a; write a/f x; sync a/f; sync a", "|a/ a/f=x", "a/ a/f=x"},
		{"the order of names", "write f; write g", "|f=|f= g=|g=", "|f=|f= g="},
		{"a removal", "put f x; rm f", "|f=x", ""},
		{"one name twice", "put f x; rm f; symlink y f", "|f->y|f=x", ""},
		{"fsync after a rename", "put f x; mv f g; sync g", "f=x|g=x", "g=x"},
		{"fdatasync after a rename", "put f x; mv f g; write g y; datasync g", "f=y|g=y", ""},
		{"fdatasync after a rename and an append", "put f x; mv f g; append g y; datasync g", "f=xy|g=xy", "g=xy"},
		{"O_SYNC after a rename", "put f x; mv f g; osync g y", "f=y|g=y", "g=y"},
		{"O_DSYNC after a rename", "put f x; mv f g; odsync g y", "f=y|g=y", ""},
		{"a rename and its old directory", "put a/f x; put b/; mv a/f b/f; sync a", "a/ b/ b/f=x", ""},
		{"a rename and its new directory", "put a/f x; put b/; mv a/f b/f; sync b", "a/ b/ b/f=x", ""},
		{"replace by rename", "put f old; write t new; mv t f", "f=|f=new|f=old|f=old t=|f=old t=new", ""},
		{"replace by rename, and a sync of the directory", "put f old; write t new; mv t f; sync /", "f=|f=new", ""},
		{"replace by rename, and a sync of the file", "put f old; write t new; mv t f; sync f", "f=new|f=old|f=old t=new", "f=new"},
		{"a rename to a new name", "write t new; mv t f; sync /", "f=|f=new", ""},
		{"a hard link", "put f x; ln f g; rm f", "|f=x|f=x g=x|g=x", "f=x|f=x g=x|g=x"},
		{"a directory is emptied before it goes", "put a/d/f x; put b/; mv a/d/f b/f; rmdir a/d; sync a", "a/ b/ b/f=x", ""},
		{"directories never end up in each other", "put a/b/; mv a/b b; mv a b/a", "a/ a/b/|a/ b/|b/ b/a/", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.ext4 == "" {
				c.ext4 = c.posix
			}
			for model, want := range []string{POSIX: c.posix, Ext4: c.ext4} {
				if got := strings.Join(outcomes(t, Model(model), c.script), "|"); got != want {
					t.Errorf("model %d, %s:\n got %s\nwant %s", model, c.script, got, want)
				}
			}
		})
	}
}

func TestWhatAPowerLossLeavesOfBytes(t *testing.T) {
	a, b, zeros := strings.Repeat("a", 512), strings.Repeat("b", 512), strings.Repeat("\x00", 512)
	appended, overwritten := "put other "+b+"; put f; write f "+a+a, "put f "+a+a+"; write f "+b+b
	rewritten := "put f " + a + a + "; rewrite f " + b + b
	for _, c := range []struct {
		name, script string
		torn         sim.Value
		left         string
		posix, ext4  bool
	}{
		{"a later sector only", overwritten, disk.KeepSurvivor(999), a + b, true, true},
		{"a part of a sector", overwritten, disk.KeepBytes(250), b[:256] + a[:256] + a, true, false},
		{"the size without the data", appended, disk.WithSizeNew(sim.Value{}), zeros + zeros, true, true},
		{"bytes of another file", appended, disk.WithStale(disk.KeepSurvivor(999), 0), b + a, true, false},
		{"zeros in their place", appended, disk.WithStale(disk.KeepSurvivor(999), 0), zeros + a, false, true},
		{"a truncation without the writes after it", rewritten, disk.KeepSectors(1), "", true, true},
		{"new bytes among those that were cut off", rewritten, disk.WithSizeOld(disk.KeepSurvivor(1)), b + a, true, false},
		{"the same with the new size", rewritten, disk.WithSizeNew(disk.KeepSurvivor(1)), b + a, true, false},
	} {
		for model, want := range []bool{POSIX: c.posix, Ext4: c.ext4} {
			found := slices.ContainsFunc(outcomes(t, Model(model), c.script, c.torn), func(tree string) bool {
				return strings.Fields(tree)[0] == "f="+c.left
			})
			if found != want {
				t.Errorf("%s in model %d: possible is %v, want %v", c.name, model, found, want)
			}
		}
	}
}

func TestALossIsToldWithPathsAndOffsets(t *testing.T) {
	m := newMachine(t, POSIX)
	m.do("put /data/state old; put /data/linked x; put /data/wal; write /data/t newer; mv /data/t /data/state")
	m.do("mkdir /data/snap; write /data/snap/1 x; sync /data/snap; ln /data/linked /data/twice")
	wal := m.create("/data/wal")
	m.must(wal.Allocate(0, 0, 64_000_000))
	m.must(m.fsync(wal, true))
	m.writeAt(wal, "entry", 1_000_000)
	var got []string
	m.disk.PowerLossTold(nil, func(_, text string, had, has, damaged int) {
		got = append(got, fmt.Sprint(had, has, damaged, " ", text))
	})
	want := []string{
		"0 -1 0 loses /data/snap/: its directory was not synced after it got this name",
		"1 -1 0 loses /data/snap/1 (1 byte) together with its directory",
		"5 3 3 has an older /data/state again, of 3 bytes in place of 5: its directory was not synced after the file was replaced",
		"1 -1 0 loses /data/twice (1 byte): its directory was not synced after it got this name",
		"64000000 64000000 5 has zeros in 5 bytes of /data/wal, from offset 1000000 on, where a write was not synced; its size stays 64000000 bytes",
	}
	if !slices.Equal(got, want) {
		t.Errorf("told:\n%s\nwant:\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestASocketFileKeepsItsType(t *testing.T) {
	m := newMachine(t, POSIX)
	m.MakeSocket(nil, "synced", 0o777)
	m.do("sync /")
	m.MakeSocket(nil, "unsynced", 0o777)
	m.do("kill")
	afterKill := m.tree()
	m.disk.PowerLoss()
	if s, _ := m.Stat(nil, "synced", false); afterKill != "synced unsynced" || m.tree() != "synced" || s.Mode != linux.ModeSocket|0o755 {
		t.Errorf("after a kill: %q; after a power loss: %q, with the mode %o", afterKill, m.tree(), s.Mode)
	}
}
