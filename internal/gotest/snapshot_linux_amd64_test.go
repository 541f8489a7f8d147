package gotest

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"raftsim/internal/dev/testlevel"
	snapshots "raftsim/internal/run/machinecopy"
	"raftsim/scenarios"
	"raftsim/sim"
)

const storesInAMapping = `package mine

import (
	"os"
	"syscall"
	"testing"
	"time"
)

func TestStores(t *testing.T) {
	f, _ := os.Create("/data/db")
	f.Truncate(1 << 36)
	f.WriteAt([]byte("old"), 1<<35)
	os.Link("/data/db", "/data/hard")
	os.Symlink("/data/hard", "/data/link")
	view, _ := syscall.Mmap(int(f.Fd()), 1<<35, 1<<20, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
	for _, text := range []string{"new", "\x00\x00\x00", "end"} {
		time.Sleep(time.Minute)
		copy(view, text)
	}
}
`

func TestSnapshotsOfAHugeMappedFile(t *testing.T) {
	testlevel.Costly(t, "builds tests")
	folder, out := t.TempDir(), t.TempDir()
	for name, text := range map[string]string{"go.mod": "module mine\n\ngo 1.26\n", "a_test.go": storesInAMapping} {
		check(t, os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600))
	}
	system := &System{Package: Package{Name: "mine", Path: folder, Root: folder}}
	check(t, system.Compile(t.Context(), io.Discard))
	cat, err := scenarios.NewCatalogue(system.Scenario())
	check(t, err)
	c, err := cat.Case("mine", 1)
	check(t, err)
	plain, err := scenarios.NewRunner(cat).Run(c, scenarios.RunOptions{})
	check(t, err)
	collector := snapshots.NewCollector([]snapshots.Moment{{At: 30e9}, {At: 90e9}, {At: 150e9}, {At: sim.Never}}...)
	rec, _, err := scenarios.NewRunner(cat).Record(c, collector.Events, nil)
	check(t, err)
	if rec.Digest != plain.Digest {
		t.Error("the snapshots change the run")
	}
	folders, err := collector.Write(out, rec)
	check(t, err)
	for i, want := range []string{"old", "new", "\x00\x00\x00", "end"} {
		f, err := os.Open(folders[i].Path + "/n1/files/data/link")
		check(t, err)
		defer f.Close()
		got, info := make([]byte, len(want)), new(syscall.Stat_t)
		_, err = f.ReadAt(got, 1<<35)
		check(t, err)
		check(t, syscall.Stat(f.Name(), info))
		if string(got) != want || info.Size != 1<<36 || info.Blocks > 1<<12 {
			t.Errorf("%s has %q, and %d bytes in %d blocks", f.Name(), got, info.Size, info.Blocks)
		}
	}
	if stacks := folders[0].Machines[0].Goroutines; !strings.Contains(stacks, "mine.TestStores") {
		t.Error(stacks)
	}
	if _, err := os.Stat(out + "/end/n1/files/src"); err == nil {
		t.Error("the folder has the source of the tests")
	}
}
