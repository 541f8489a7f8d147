package files

import (
	"fmt"
	"io"
	"runtime"
	"strings"
	"testing"

	"raftsim/internal/engine/linux"
	"raftsim/internal/run/disk"
	"raftsim/sim"
)

func TestWaitingLocks(t *testing.T) {
	for name, lock := range map[string]func(f *File, done func(linux.Errno)) linux.Errno{
		"flock": func(f *File, done func(linux.Errno)) linux.Errno { return f.Flock(flockExclusive, done) },
		"fcntl": func(f *File, done func(linux.Errno)) linux.Errno {
			return f.SetLock(Lock{Type: writeLock, Description: true}, done)
		},
	} {
		t.Run(name, func(t *testing.T) {
			m, got := newMachine(t, POSIX), ""
			ask := func(who string, want linux.Errno) *File {
				f := m.create("f")
				m.want(lock(f, func(errno linux.Errno) { m.must(errno); got += who }), want)
				return f
			}
			a, b, c, _ := ask("a", 0), ask("b", linux.Later), ask("c", linux.Later), ask("d", linux.Later)
			a.Close()
			equal(t, got, "b")
			mapping, errno := b.Map(nil, false)
			m.must(errno)
			b.Close()
			equal(t, got, "b")
			mapping.Close()
			equal(t, got, "bc")
			m.do("kill")
			c.Close() // of the dead process
			ask("e", 0).Close()
			equal(t, got, "bc")
		})
	}
}

func TestReadDirWhileNamesGo(t *testing.T) {
	m := newMachine(t, POSIX)
	m.do("put d/a; put d/b; put d/c/; put d/e")
	dir, got := m.open("d", linux.O_RDONLY), ""
	read := func(count int) {
		m.must(dir.ReadDir(func(e Entry) bool {
			if count--; count >= 0 {
				got += fmt.Sprintf("%s:%o ", e.Name, e.Type>>12)
			}
			return count >= 0
		}))
	}
	read(4)
	m.do("rm d/a; rm d/b")
	read(9)
	dir.SeekTo(0, io.SeekStart)
	read(9)
	equal(t, got, ".:4 ..:4 a:10 b:10 c:4 e:10 .:4 ..:4 c:4 e:10 ")
}

func TestAnOpenDirectoryFollowsItsRename(t *testing.T) {
	m := newMachine(t, POSIX)
	m.do("put data/wal.tmp/")
	dir := m.open("data/wal.tmp", linux.O_PATH)
	m.do("mv data/wal.tmp data/wal")
	path, _ := dir.Path()
	equal(t, path, "/data/wal")
	m.do("rmdir data/wal")
	_, errno := dir.Path()
	m.want(errno, linux.ENOENT)
	m.want(m.Mkdir(dir, "x", 0o755), linux.ENOENT)
}

func TestTimesUmaskAndSpace(t *testing.T) {
	m := newMachine(t, POSIX)
	equal(t, m.Umask(0o077), 0o022)
	f, free := m.create("f"), m.Statfs().Free
	equal(t, f.Stat().Mode, linux.ModeFile|0o600)
	m.must(f.SetTimes(Times{Accessed: 5, Modified: 7}))
	equal(t, f.Stat().Modified, 7)
	m.settle()
	m.writeAt(f, strings.Repeat("x", 2*BlockSize), 0)
	equal(t, f.Stat().Modified, int64(m.kernel.Now()))
	equal(t, f.Stat().Changed, int64(m.kernel.Now()))
	equal(t, f.Stat().Accessed, 5)
	equal(t, m.Statfs().Free, free-2)
	m.do("kill")
	equal(t, m.Umask(0), 0o022)
}

func TestStoresOfAMappingAreDurableAfterItsSync(t *testing.T) {
	m := newMachine(t, POSIX)
	m.do("put f old")
	f, shown := m.open("f", linux.O_RDWR|linux.O_APPEND), new(memory)
	mapping, errno := f.Map(shown, true)
	m.must(errno)
	f.Close()
	m.must(mapping.Store([]byte("new and beyond the end"), 0))
	m.must(m.wait(func(done func(linux.Errno)) linux.Errno { return mapping.Sync(nil, done) }))
	m.must(mapping.Store([]byte("N"), 0))
	m.disk.PowerLoss()
	equal(t, m.tree(), "f=new")
}

// counter is a Mirror that keeps nothing.
type counter struct{ size, written int64 }

func (c *counter) Resize(size int64)       { c.size = size }
func (c *counter) Write(p []byte, _ int64) { c.written += int64(len(p)) }

func TestHolesCostNothing(t *testing.T) {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	m := newMachine(t, POSIX, fault(disk.Torn, 0, disk.KeepAll()))
	m.do("put f")
	f, shown := m.create("f"), new(counter)
	m.must(f.Allocate(0, 0, 10<<30))
	m.writeAt(f, "head", 0)
	m.must(m.fsync(f, true))
	m.writeAt(f, "middle", 5<<30)
	m.must(f.Allocate(zeroRange, 1, 1<<30))
	_, errno := f.Map(shown, false)
	m.must(errno)
	equal(t, *shown, counter{10 << 30, 3 * BlockSize})
	m.disk.PowerLossTold(nil, func(_, text string, _, _, _ int) { t.Error(text) })
	m.disk.Fold(new(sim.Digest))
	f = m.create("f")
	equal(t, m.readAt(f, 2, 0)+m.readAt(f, 7, 5<<30-1), "h\x00\x00middle")
	m.want(f.Truncate(maxSize+1), linux.EFBIG)
	if runtime.ReadMemStats(&after); after.TotalAlloc-before.TotalAlloc > 1<<20 {
		t.Errorf("a file of 10 GiB took %d bytes", after.TotalAlloc-before.TotalAlloc)
	}
}

// writeAndSync returns a step of a log that goes round in the first MiB of a preallocated file.
func writeAndSync(t fataler, length int, mirror Mirror) func() {
	m := newMachine(t, Ext4)
	f, p, off := m.create("f"), make([]byte, length), int64(0)
	m.must(f.Allocate(0, 0, 16<<20))
	_, errno := f.Map(mirror, false)
	m.must(errno)
	done := func(errno linux.Errno) {
		if errno != 0 {
			t.Fatalf("the sync failed with error %d", errno)
		}
	}
	step := func() {
		f.WriteAt(p, off)
		f.Sync(true, done)
		m.settle()
		off = (off + int64(length)) % (1 << 20)
	}
	for step(); off != 0; {
		step()
	}
	return step
}

func TestWriteAndSyncAllocateNothing(t *testing.T) {
	equal(t, testing.AllocsPerRun(100, writeAndSync(t, BlockSize, new(counter))), 0)
}

func BenchmarkWriteAndSync(b *testing.B) {
	for step := writeAndSync(b, 128, nil); b.Loop(); {
		step()
	}
}

func BenchmarkMappedWriteAndSync(b *testing.B) {
	for step := writeAndSync(b, BlockSize, new(memory)); b.Loop(); {
		step()
	}
}
