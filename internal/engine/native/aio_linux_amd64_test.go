package native

import (
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/internal/engine/linux/files"
)

// diskErrorCounter is a ThreadWatcher.
type diskErrorCounter struct{ count int }

func (*diskErrorCounter) UsesSocket()           {}
func (*diskErrorCounter) Ends()                 {}
func (*diskErrorCounter) Aborts()               {}
func (d *diskErrorCounter) GetsDiskError(int64) { d.count++ }

// checkFaultsOfAIO takes the program of testdata/calls.
func checkFaultsOfAIO(t *testing.T, b *Binary) {
	newMachine := func(t *testing.T) *machine {
		w := newWorld(t, 1)
		w.binary = b
		return w.n1
	}
	expect := func(t *testing.T, m *machine, want string) {
		got := m.start("aioBatch").finish(Exit{})
		if !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	t.Run("each request can pause, and runs once", func(t *testing.T) {
		m := newMachine(t)
		var writes []bool
		var isPaused bool
		m.config.AtPlace = func(*Place) (time.Duration, int64) { return 0, never }
		m.config.AtFile = func(at *Place, _ string) time.Duration {
			if isPaused || !strings.Contains(at.Name, "submitAll") {
				isPaused = false
				return 0
			}
			isPaused = true
			writes = append(writes, at.Writes)
			return time.Second
		}
		expect(t, m, "1 1 1 0 abc\n")
		if !slices.Equal(writes, []bool{true, true, true, false}) {
			t.Errorf("the places write: %v", writes)
		}
	})
	t.Run("errors reach the events and the watcher", func(t *testing.T) {
		m, errors := newMachine(t), new(diskErrorCounter)
		m.config.Threads = errors
		m.moment = func(op files.Op) bool { return op != files.OpSync }
		expect(t, m, "1 -5 -5 -5 abc\n")
		if errors.count != 3 {
			t.Errorf("%d errors", errors.count)
		}
	})
	t.Run("a sync covers a direct write only after its event", func(t *testing.T) {
		for part, isUnsynced := range map[string]bool{"aioSyncsEarly": true, "aioSyncsAfterEvent": false} {
			m := newMachine(t)
			m.start(part).finish(Exit{})
			if m.disk.HasUnsyncedBytes() != isUnsynced {
				t.Errorf("%s: want unsynced bytes: %t", part, isUnsynced)
			}
		}
	})
	t.Run("a synchronous write keeps only its page", func(t *testing.T) {
		for _, part := range []string{"syncsByOpen", "syncsByFlag", "syncsByAIO"} {
			m := newMachine(t)
			m.start(part).finish(Exit{})
			var kept string
			for _, file := range m.disk.FileStates() {
				if file.Name == "/data/file" {
					kept = strings.ReplaceAll(string(file.Durable), "\x00", "")
				}
			}
			if kept != "b" {
				t.Errorf("%s: the disk keeps %q", part, kept)
			}
		}
	})
	t.Run("a crash drops the later requests", func(t *testing.T) {
		m := newMachine(t)
		m.moment = func(op files.Op) bool {
			if op == files.OpSync {
				m.process.Kill()
			}
			return m.process.alive()
		}
		m.start("aioBatch").finish(Exit{Signal: SIGKILL})
		if file, _ := m.config.Files.Stat(nil, "/data/file", true); file.Size != 2 {
			t.Errorf("the file has %d bytes", file.Size)
		}
	})
}
