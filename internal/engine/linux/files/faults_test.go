package files

import (
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/internal/engine/linux"
	"raftsim/internal/run/disk"
	"raftsim/sim"
)

func equal[T comparable](t *testing.T, got, want T) {
	t.Helper()
	if got != want {
		t.Fatalf("got %#v, want %#v", got, want)
	}
}

func TestAFailedSyncDropsItsBytes(t *testing.T) {
	m := newMachine(t, Ext4, fault(disk.SyncFails, 0, sim.Value{N: 1}))
	m.do("put f old; write f new")
	m.want(m.fsync(m.create("f"), false), linux.EIO)
	m.do("sync f")
	equal(t, m.tree(), "f=new")
	m.disk.PowerLoss()
	equal(t, m.tree(), "f=old")
}

func TestALaterWriteSavesItsPageAfterAFailedSync(t *testing.T) {
	m := newMachine(t, Ext4, fault(disk.SyncFails, 0, sim.Value{N: 1}))
	m.do("put f old")
	f := m.create("f")
	f.WriteAt([]byte("abcd"), 4094)
	m.want(m.fsync(f, false), linux.EIO)
	f.WriteAt([]byte("e"), 4098)
	m.must(m.fsync(f, false))
	m.disk.PowerLoss()
	equal(t, m.tree()[len("f=")+4094:], "\x00\x00cde")
}

func TestSyncfsReportsAFailureOnce(t *testing.T) {
	m := newMachine(t, Ext4, fault(disk.SyncFails, 0, sim.Value{N: 1}))
	m.do("put f old; write f new")
	m.want(m.wait(m.SyncAndReport), linux.EIO)
	m.must(m.wait(m.SyncAndReport))
}

func TestASynchronousWriteKeepsOnlyItsPages(t *testing.T) {
	m := newMachine(t, Ext4)
	m.do("put f " + strings.Repeat(".", 3*BlockSize))
	f := m.create("f")
	for page := range int64(3) {
		m.writeAt(f, "a", page*BlockSize)
	}
	m.writeAt(f, "b", 2*BlockSize-1)
	m.must(m.wait(func(done func(linux.Errno)) linux.Errno { return f.SyncWritten(true, done) }))
	m.disk.PowerLoss()
	equal(t, strings.ReplaceAll(m.tree(), ".", ""), "f=ab")
}

func TestTheNextSyncReportsAFailureThatNobodyWaitedFor(t *testing.T) {
	m := newMachine(t, Ext4, fault(disk.SyncFails, 0, sim.Value{N: 1}))
	m.do("put f old; write t new; mv t f")
	m.want(m.fsync(m.create("f"), false), linux.EIO)
	m.do("sync f")
}

func TestASlowSyncOutlivesItsProcess(t *testing.T) {
	m := newMachine(t, POSIX, fault(disk.SlowSync, 0, sim.Value{For: int64(1500 * time.Millisecond)}))
	m.do("write f; begin /")
	m.settle()
	m.do("kill")
	m.settle()
	m.disk.PowerLoss()
	equal(t, m.tree(), "f=")
}

func TestAFullDisk(t *testing.T) {
	for model, inside := range []linux.Errno{POSIX: linux.ENOSPC, Ext4: 0} {
		m := newMachine(t, Model(model))
		log, f := m.create("log"), m.create("f")
		m.must(log.Allocate(0, 0, 1<<20))
		m.disk.Fill(3, sim.Time(time.Hour), false)
		m.want(f.Allocate(0, 0, 4), linux.ENOSPC)
		n, errno := f.Write([]byte("hello"))
		m.must(errno)
		equal(t, n, 3)
		_, errno = f.Write([]byte("lo"))
		m.want(errno, linux.ENOSPC)
		m.want(m.Mkdir(nil, "d", 0o755), linux.ENOSPC)
		_, errno = log.Write([]byte("entry"))
		m.want(errno, inside)
		m.do("rm f")
		m.want(m.Mkdir(nil, "d", 0o755), linux.ENOSPC)
		f.Close() // only now its space is free
		m.do("mkdir d")
	}
}

func TestDamageStaysInItsPlaceAndSparesGivenFiles(t *testing.T) {
	m := newMachine(t, POSIX)
	m.do("put /etc/hosts 10.0.0.1")
	equal(t, m.disk.Rot(0, 0, 1), false)
	f := m.create("f")
	m.writeAt(f, "b", 1<<20)
	m.must(m.fsync(f, false))
	equal(t, m.disk.Rot(0, 0, 1), true)
	m.writeAt(f, "a", 0) // fills a hole before the damage
	equal(t, m.readAt(f, 1, 0)+m.readAt(f, 1, 1<<20), "ac")
	m.must(m.fsync(f, false))
	m.disk.Unreadable(0, 0)
	_, errno := f.ReadAt(make([]byte, 1), 0)
	m.want(errno, linux.EIO)
	_, errno = f.Map(new(memory), false)
	m.want(errno, linux.EIO)
	m.disk.Wipe()
	equal(t, m.tree(), "etc/ etc/hosts=10.0.0.1")
}

func TestATemporaryReadErrorFailsNoMapping(t *testing.T) {
	m := newMachine(t, Ext4)
	f := m.create("f")
	m.writeAt(f, "a", 0)
	m.must(m.fsync(f, false))
	m.disk.FailReads(sim.Never)
	_, errno := f.ReadAt(make([]byte, 1), 0)
	m.want(errno, linux.EIO)
	_, errno = f.Map(new(memory), false)
	m.must(errno)
}

func TestABadSectorSpoilsItsPage(t *testing.T) {
	m := newMachine(t, Ext4)
	f := m.create("f")
	m.writeAt(f, string(make([]byte, 2*BlockSize)), 0)
	m.must(m.fsync(f, false))
	m.disk.Unreadable(0, 900)
	count, errno := f.ReadAt(make([]byte, 2*BlockSize), 0)
	m.must(errno)
	equal(t, count, BlockSize)
	_, errno = f.ReadAt(make([]byte, BlockSize), BlockSize)
	m.want(errno, linux.EIO)
}

func TestAFaultCanStrikeAtEachChange(t *testing.T) {
	const script = "mkdir d; write d/f x; ln d/f g; symlink g l; rewrite g; mv g h; rm l"
	want := []Op{OpCreate, OpCreate, OpWrite, OpCreate, OpCreate, OpResize, OpRename, OpRemove, OpSync, OpSynced}
	m := newMachine(t, POSIX)
	var got []Op
	m.config.Moment = func(op Op) bool { got = append(got, op); return true }
	m.do(script + "; sync h")
	if !slices.Equal(got, want) {
		t.Fatalf("moments %v, want %v", got, want)
	}
	f, before := m.create("h"), m.tree()
	m.config.Moment = func(Op) bool { return false }
	_, opened := m.Open(nil, "new", linux.O_CREAT, 0o644)
	_, wrote := f.Write([]byte("x"))
	for _, errno := range []linux.Errno{opened, wrote, m.Mkdir(nil, "e", 0), m.Link(nil, "h", nil, "i", false), m.Symlink("h", nil, "i"),
		f.Truncate(1), f.Allocate(0, 0, 1), m.Rename(nil, "h", nil, "i", 0), m.Remove(nil, "h", false), m.fsync(f, false), m.wait(m.Sync)} {
		m.want(errno, linux.EIO)
	}
	equal(t, m.tree(), before)

	m.config.Moment = func(op Op) bool { return op != OpSynced }
	m.want(m.fsync(m.open("/", linux.O_RDONLY), false), linux.Later) // durable, and never heard of
	m.disk.PowerLoss()
	equal(t, m.tree(), "d/ h=")
}

func TestTheDigestSeesNamesBytesAndPlaces(t *testing.T) {
	sum := func(name, text string, off int64) uint64 {
		m := newMachine(t, POSIX)
		m.writeAt(m.create(name), text, off)
		var d sim.Digest
		m.disk.Fold(&d)
		return d.Sum()
	}
	first := sum("f", "x", 0)
	equal(t, sum("f", "x", 0), first)
	if slices.Contains([]uint64{sum("g", "x", 0), sum("f", "y", 0), sum("f", "x", 1<<20)}, first) {
		t.Error("different disks have one digest")
	}
}

func TestPut(t *testing.T) {
	m := newMachine(t, POSIX)
	m.do("put /a/b/f old; put a/b/f new; put /a/c/; put /")
	m.want(m.Put("/a", nil, 0o644), linux.EISDIR)
	m.want(m.Put("/a/b/f/g", nil, 0o644), linux.ENOTDIR)
	m.disk.PowerLoss()
	equal(t, m.tree(), "a/ a/b/ a/b/f=new a/c/")
	equal(t, m.disk.ViewFiles(), 5) // with the root, without the replaced file
}
