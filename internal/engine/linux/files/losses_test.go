package files

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"raftsim/internal/dev/fixedseed"
	"raftsim/internal/engine/linux"
	"raftsim/internal/run/disk"
	"raftsim/sim"
)

// watch returns the last loss of each name from now on.
func (m *machine) watch() map[string]disk.Loss {
	losses := map[string]disk.Loss{}
	m.disk.Watch(func(l disk.Loss) { losses[l.File] = l })
	return losses
}

type readFile struct {
	inode uint64
	text  string
}

func (m *machine) readFiles() map[string]readFile {
	all := map[string]readFile{}
	keeper{m.FS}.List(func(path string, data disk.Sparse) {
		f := m.open(path, linux.O_RDONLY)
		file := readFile{inode: f.Stat().Inode}
		if data.Size() > 0 {
			file.text = m.readAt(f, int(data.Size()), 0)
		}
		all[path] = file
		f.Close()
	})
	return all
}

// changeFiles makes random calls, of which some fail. Each write repeats one byte; it returns the times by that byte.
func (m *machine) changeFiles(r *rapid.T) map[byte]sim.Time {
	written := map[byte]sim.Time{}
	paths, offsets := rapid.SampledFrom([]string{"a", "b", "d/a", "e/a"}), rapid.SampledFrom([]int64{0, 300, 4000, 13000, 30000})
	for step := range byte(rapid.IntRange(5, 25).Draw(r, "steps")) {
		m.settle()
		path, off := paths.Draw(r, "path"), offsets.Draw(r, "offset")
		f, errno := m.Open(nil, path, linux.O_RDWR|linux.O_CREAT, 0o644)
		if errno != 0 {
			m.do("mkdir " + path[:1])
			continue
		}
		switch rapid.IntRange(0, 9).Draw(r, "call") {
		default:
			written[step+1] = m.kernel.Now()
			m.writeAt(f, strings.Repeat(string(rune(step+1)), 1200), off)
		case 3:
			m.fsync(f, false)
		case 4:
			m.wait(m.Sync)
		case 5:
			f.Truncate(off)
		case 6:
			m.Rename(nil, path, nil, paths.Draw(r, "to"), 0)
		case 7:
			m.Remove(nil, path, false)
		case 8:
			m.Rename(nil, "d", nil, "e", 0)
		}
		f.Close()
	}
	return written
}

// trueLoss compares two contents byte by byte.
func trueLoss(had, has string, written map[byte]sim.Time) (l disk.Loss) {
	l.FirstWrite, l.LastWrite = disk.Never, disk.Never
	for i := range len(had) {
		if i < len(has) && had[i] == has[i] {
			continue
		} else if i < len(has) {
			l.Damaged++
		}
		if l.Lost.To == 0 {
			l.Lost.From = int64(i)
		}
		l.Lost.To = int64(i + 1)
		if at, ok := written[had[i]]; ok {
			l.LastWrite = max(l.LastWrite, at)
			if l.FirstWrite == disk.Never || at < l.FirstWrite {
				l.FirstWrite = at
			}
		}
	}
	return l
}

func drawDiskFaults(r *rapid.T) (all []sim.Disturbance) {
	lines := []string{fmt.Sprintf("sync-fails n1 #%d = yes", rapid.IntRange(1, 12).Draw(r, "failed sync"))}
	torn := rapid.SampledFrom([]string{"calm", "hole 500", "bytes 500", "all"})
	for i := range 4 {
		lines = append(lines, fmt.Sprintf("torn n1 t1 #%d = %s", i, torn.Draw(r, "torn")),
			fmt.Sprintf("early-size n1 t%d #%d = 3", i+2, rapid.IntRange(0, 3).Draw(r, "early size")))
	}
	for _, line := range lines {
		d, err := vocabulary.ParseLine(line)
		if err != nil {
			r.Fatal(err)
		}
		all = append(all, d)
	}
	return all
}

func TestLossesAreTheTrueDifference(t *testing.T) {
	var texts strings.Builder
	sizeOf := func(f readFile) int {
		if f.inode == 0 {
			return -1
		}
		return len(f.text)
	}
	facts := func(l disk.Loss) string {
		return fmt.Sprint(l.Had, l.Has, l.Damaged, l.Lost, l.FirstWrite, l.LastWrite)
	}
	fixedseed.Check(t, 300, func(r *rapid.T) {
		m := newMachine(r, rapid.SampledFrom([]Model{POSIX, Ext4}).Draw(r, "model"), drawDiskFaults(r)...)
		losses := m.watch()
		written := m.changeFiles(r)
		before := m.readFiles()
		m.disk.PowerLoss()
		after, both := m.readFiles(), maps.Clone(before)
		maps.Copy(both, after)
		for path := range both {
			had, has := before[path], after[path]
			survivor := has
			for _, f := range after {
				if f.inode == had.inode {
					survivor = f
				}
			}
			want := trueLoss(had.text, survivor.text, written)
			want.Had, want.Has, want.Damaged = sizeOf(had), sizeOf(has), trueLoss(had.text, has.text, nil).Damaged
			got, told := losses[path]
			if told != (had != has) || told && facts(got) != facts(want) {
				r.Fatalf("%s: %q with %s, want %s", path, got.Text, facts(got), facts(want))
			}
			texts.WriteString(got.Text)
		}
	})
	for _, way := range []string{"loses the last", "loses all", "has zeros", "old data", "truncation", "its removal",
		"rename from", "an older", "with its directory", "got this name", "it also"} {
		if !strings.Contains(texts.String(), way) {
			t.Errorf("no loss has %q", way)
		}
	}
}

func TestLossesSayHowTheBytesWereWritten(t *testing.T) {
	const second, never = sim.Time(1e9), disk.Never
	synced := disk.Times{SyncFailed: never}
	later := disk.Times{FirstWrite: second, LastWrite: second, Synced: second, SyncFailed: never}
	for name, c := range map[string]struct {
		change func(*machine)
		text   string
		times  disk.Times
	}{
		"sync under way": {func(m *machine) { m.do("append a x; begin a") }, "the last byte",
			disk.Times{FirstWrite: second, LastWrite: second, SyncFailed: never, Syncing: true}},
		"failed sync": {func(m *machine) { m.do("sync a; write a x"); m.fsync(m.create("a"), false); m.do("sync a") }, "old data",
			disk.Times{FirstWrite: 2 * second, LastWrite: 2 * second, SyncFailed: 2 * second, Synced: 3 * second}},
		"mapping": {func(m *machine) { mapping, _ := m.create("a").Map(nil, true); mapping.Store([]byte("new"), 0) }, "old data",
			disk.Times{FirstWrite: never, LastWrite: never, SyncFailed: never, Mapped: true}},
		"rot":            {func(m *machine) { m.disk.Rot(0, 500, 1) }, "1 byte of /a corrupted, from offset 1 of 3", synced},
		"rot after loss": {func(m *machine) { m.do("write a new"); m.disk.PowerLoss(); m.disk.Rot(0, 0, 1) }, "flipped", synced},
		"unreadable":     {func(m *machine) { m.disk.Unreadable(0, 0) }, "reads fail", synced},
		"lost write":     {func(m *machine) { m.disk.LoseWrite(0); m.do("write a x; sync a") }, "without writing", later},
		"misdirected": {func(m *machine) { m.disk.Misdirect(0, 999); m.do("osync a " + strings.Repeat("x", 999)) },
			"another sector", later},
		"wipe": {func(m *machine) { m.do("put given x; mkdir d"); m.disk.Wipe() }, "wiped: it loses 1 file (3 bytes)", disk.Times{}},
	} {
		m := newMachine(t, Ext4, fault(disk.SyncFails, 2, sim.Value{N: 1}))
		var last disk.Loss
		m.disk.Watch(func(l disk.Loss) { last = l })
		m.do("write a old; sync a")
		c.change(m)
		m.disk.PowerLoss()
		if !strings.Contains(last.Text, c.text) || last.Times != c.times {
			t.Errorf("%s: %q with %+v, want %q with %+v", name, last.Text, last.Times, c.text, c.times)
		}
	}
}

func TestALossNamesThePathOfItsWrite(t *testing.T) {
	for _, c := range []struct{ script, file, writtenAs string }{
		{"append d/a x; mv d/a d/b; mv d/b d/c; sync d", "/d/c", "/d/a"},
		{"append d/a x; mv d e; sync .", "/e/a", "/d/a"},
		{"mv d/a d/b; sync d; append d/b x", "/d/b", ""},
		{"append d/a x; mv other d/b; sync d; sync .", "/d/a", ""},
	} {
		m := newMachine(t, POSIX)
		losses := m.watch()
		m.do("mkdir d; write d/a old; write other old; syncall")
		m.do(c.script)
		m.disk.PowerLoss()
		if l := losses[c.file]; l.Lost.To == 0 || l.WrittenAs != c.writtenAs {
			t.Errorf("%s: %q was written as %q, want %q", c.script, l.Text, l.WrittenAs, c.writtenAs)
		}
	}
}
