package files

import (
	"fmt"
	"strings"
	"time"

	"raftsim/internal/engine/linux"
	"raftsim/internal/run/disk"
	"raftsim/sim"
)

type fataler interface {
	Helper()
	Fatalf(format string, args ...any)
}

// machine is a file system on a disk, with a kernel that delivers its syncs.
type machine struct {
	*FS
	t      fataler
	kernel sim.Kernel
	fates  sim.Fates
	disk   *disk.Disk
}

var vocabulary = func() *sim.Vocabulary {
	v, err := sim.NewVocabulary([]sim.ProcName{{Prefix: "n", First: 1, Last: 1}}, append(disk.Specs(), disk.WriteBackSpecs()...)...)
	if err != nil {
		panic(err)
	}
	return v
}()

func newMachine(t fataler, model Model, faults ...sim.Disturbance) *machine {
	t.Helper()
	m := &machine{t: t}
	if err := m.fates.Reset(sim.FatesConfig{Vocabulary: vocabulary, Overrides: faults}); err != nil {
		t.Fatalf("%v", err)
	}
	m.kernel.Reset(&m.fates, nil, sim.Bounds{}, nil)
	m.kernel.Host(1, m)
	m.disk = disk.New(&m.kernel, 1, disk.Options{SyncLatency: time.Millisecond})
	m.FS = New(Config{Disk: m.disk, Model: model, Now: func() int64 { return int64(m.kernel.Now()) }})
	return m
}

// fault returns a fault of the first power loss, or of a sync.
func fault(p sim.Purpose, ordinal uint32, v sim.Value) sim.Disturbance {
	s := sim.Subject{A: 1, Epoch: 1, Ordinal: ordinal}
	if p == disk.SyncFails || p == disk.SlowSync {
		s.Epoch = 0
	}
	return sim.Disturbance{Key: sim.MakeKey(p, s), Value: v}
}

func (m *machine) Deliver(ev sim.Event)                    { m.Completed(ev.Payload) }
func (m *machine) Fold(sim.Event, *sim.Digest)             {}
func (m *machine) Describe(_ sim.Event, dst []byte) []byte { return dst }

// settle lets a second pass.
func (m *machine) settle() {
	if err := m.kernel.Run(m.kernel.Now().Add(time.Second)); err != nil {
		m.t.Fatalf("%v", err)
	}
}

// wait returns the result of a call that may take time, or Later if it never returns.
func (m *machine) wait(call func(done func(linux.Errno)) linux.Errno) (errno linux.Errno) {
	if errno = call(func(e linux.Errno) { errno = e }); errno == linux.Later {
		m.settle()
	}
	return errno
}

func (m *machine) fsync(f *File, dataOnly bool) linux.Errno {
	return m.wait(func(done func(linux.Errno)) linux.Errno { return f.Sync(dataOnly, done) })
}

func (m *machine) must(errno linux.Errno) {
	m.t.Helper()
	m.want(errno, 0)
}

func (m *machine) want(got, want linux.Errno) {
	m.t.Helper()
	if got != want {
		m.t.Fatalf("got error %d, want %d", got, want)
	}
}

func (m *machine) open(path string, flags int) *File {
	m.t.Helper()
	f, errno := m.Open(nil, path, flags, 0o644)
	m.must(errno)
	return f
}

func (m *machine) create(path string) *File {
	m.t.Helper()
	return m.open(path, linux.O_RDWR|linux.O_CREAT)
}

func (m *machine) writeAt(f *File, text string, off int64) {
	m.t.Helper()
	if n, errno := f.WriteAt([]byte(text), off); n != len(text) {
		m.t.Fatalf("wrote %d of %d bytes, error %d", n, len(text), errno)
	}
}

func (m *machine) readAt(f *File, count int, off int64) string {
	m.t.Helper()
	p := make([]byte, count)
	n, errno := f.ReadAt(p, off)
	m.must(errno)
	return string(p[:n])
}

// do runs commands such as "write a/x text; sync a".
func (m *machine) do(script string) {
	m.t.Helper()
	flags := map[string]int{"append": linux.O_APPEND, "rewrite": linux.O_TRUNC, "osync": linux.O_SYNC, "odsync": linux.O_DSYNC}
	for command := range strings.SplitSeq(script, ";") {
		switch w := strings.Fields(command); w[0] {
		case "put":
			m.must(m.Put(w[1], []byte(strings.Join(w[2:], "")), 0o755))
		case "write", "append", "rewrite", "osync", "odsync":
			f := m.open(w[1], linux.O_WRONLY|linux.O_CREAT|flags[w[0]])
			m.writeAt(f, strings.Join(w[2:], ""), 0)
			if f.Synchronous() {
				m.must(m.wait(func(done func(linux.Errno)) linux.Errno { return f.SyncWritten(w[0] == "odsync", done) }))
			}
			f.Close()
		case "sync", "datasync":
			f := m.open(w[1], linux.O_RDONLY)
			m.must(m.fsync(f, w[0] == "datasync"))
			f.Close()
		case "begin": // a sync that does not end
			m.want(m.open(w[1], linux.O_RDONLY).Sync(false, func(linux.Errno) { m.t.Fatalf("the sync ended") }), linux.Later)
		case "syncall":
			m.must(m.wait(m.Sync))
		case "mkdir":
			m.must(m.Mkdir(nil, w[1], 0o755))
		case "rm", "rmdir":
			m.must(m.Remove(nil, w[1], w[0] == "rmdir"))
		case "mv":
			m.must(m.Rename(nil, w[1], nil, w[2], 0))
		case "ln":
			m.must(m.Link(nil, w[1], nil, w[2], false))
		case "symlink":
			m.must(m.Symlink(w[1], nil, w[2]))
		case "kill":
			m.disk.Crash()
			m.ProcessEnded()
		default:
			m.t.Fatalf("unknown command %q", command)
		}
	}
}

// tree returns all that a process finds, such as "a/ a/x=text l->a".
func (m *machine) tree() string {
	var all []string
	keeper{m.FS}.List(func(path string, _ disk.Sparse) {
		if target, errno := m.Readlink(nil, path); errno == 0 {
			path += "->" + target
		} else if s, _ := m.Stat(nil, path, false); s.Mode&linux.ModeType == linux.ModeFile {
			f := m.open(path, linux.O_RDONLY)
			path = fmt.Sprintf("%s=%s", path, m.readAt(f, int(f.Stat().Size), 0))
			f.Close()
		}
		all = append(all, path[1:])
	})
	return strings.Join(all, " ")
}

// memory is a Mirror.
type memory struct {
	bytes   []byte
	written int
}

func (m *memory) Resize(size int64) {
	m.bytes = append(m.bytes[:min(int(size), len(m.bytes))], make([]byte, max(int(size)-len(m.bytes), 0))...)
}

func (m *memory) Write(p []byte, off int64) { m.written += copy(m.bytes[off:int(off)+len(p)], p) }
