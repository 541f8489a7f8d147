package files

import (
	"fmt"
	"testing"

	"raftsim/internal/engine/linux"
)

// A process cannot tell the files of PutLazily from those of Put.
func TestPutLazily(t *testing.T) {
	seen := func(put func(*FS, string, []byte, uint32) linux.Errno) (text string) {
		m, content := newMachine(t, Ext4), []byte("content")
		names := []string{"/read", "/written", "/cut"}
		for _, name := range names {
			put(m.FS, name, content, 0o644)
		}
		stat, _ := m.Stat(nil, "/read", true)
		text = fmt.Sprint(stat, m.Statfs(), m.Truncate(nil, "/cut", 3))
		written, _ := m.FS.Open(nil, "/written", linux.O_WRONLY, 0)
		written.Write([]byte("in"))
		for _, name := range names {
			f, _ := m.FS.Open(nil, name, linux.O_RDONLY, 0)
			all := make([]byte, 2*len(content))
			count, _ := f.Read(all)
			text += fmt.Sprint(string(all[:count]), f.Stat())
		}
		return text + string(content)
	}
	if got, want := seen((*FS).PutLazily), seen((*FS).Put); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestPutAsOldHidesNoMissingSync(t *testing.T) {
	m := newMachine(t, Ext4)
	m.must(m.Put("/data/", nil, 0o755))
	m.create("/data/unsynced")
	m.must(m.PutAsOld("/etc/passwd", []byte("root"), 0o644))
	m.must(m.fsync(m.open("/", linux.O_RDONLY), false))
	keeper{m.FS}.PowerLost(make([]bool, len(m.journal)))
	m.open("/etc/passwd", linux.O_RDONLY)
	_, errno := m.Stat(nil, "/data/unsynced", false)
	m.want(errno, linux.ENOENT)
}
