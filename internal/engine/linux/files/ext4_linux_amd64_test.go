package files

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

const (
	envLosses = "RAFTSIM_EXT4_LOSSES"
	envSeed   = "RAFTSIM_EXT4_SEED" // of the first sequence; the default is 1

	stepsOfASequence = 30
)

// TestAllowsWhatExt4Leaves draws sequences of steps, and makes them on a real ext4. After some steps it mounts a copy of
// the device. Both models must be able to leave what the copy has.
//
// A seed fixes the steps, but not how far the kernel's threads have come. A copy has each write that the device has
// completed, so the test does not show what a device can lose from its cache.
func TestAllowsWhatExt4Leaves(t *testing.T) {
	wanted, refusedByOldRule := lossesWanted(t), 0
	first, err := strconv.ParseUint(cmp.Or(os.Getenv(envSeed), "1"), 10, 64)
	if err != nil {
		t.Fatalf("%s: %v", envSeed, err)
	}
	v, losses, lossy, seed := newVolume(t), 0, 0, first
	for ; losses < wanted && !t.Failed(); seed++ {
		random, h := rand.New(rand.NewPCG(seed, 0)), history{t: t, model: Ext4}
		folder, live := v.begin(), h.replay(nil, false)
		for len(h.steps) < stepsOfASequence && losses < wanted && !t.Failed() {
			s := drawStep(random, byte('a'+len(h.steps)%26))
			if last := len(h.steps) - 1; last >= 0 && h.steps[last].does == "rename" && random.IntN(2) == 0 {
				s.does, s.path = "fsync", "." // as programs do
			}
			if live.make(s) != 0 {
				continue // TestAgreesWithLinux compares errors
			}
			v.make(folder, s)
			h.steps = append(h.steps, s)
			syncsFolder := s.does == "fsync" && s.path == "."
			if random.IntN(5) > 0 && !syncsFolder {
				continue
			}
			left := v.losePower(folder)
			losses++
			if !maps.Equal(left, live.state()) {
				lossy++
			}
			bothAllow(t, fmt.Sprint(envSeed, "=", seed), h.steps, left)
			// After a sync of a folder, each rename has survived. So only the promise about its bytes can refuse the state.
			if syncsFolder && !(history{t: t, model: Ext4, steps: h.steps, oldRename: true}).allows(left) {
				refusedByOldRule++
			}
		}
		v.need(os.RemoveAll(filepath.Join(v.live, folder)))
	}
	t.Logf("%d power losses in %d sequences from seed %d; %d lost something; a rename that keeps its bytes cannot explain %d",
		losses, seed-first, first, lossy, refusedByOldRule)
	if refusedByOldRule == 0 && !t.Failed() {
		t.Error("the check also passes if a rename keeps the bytes of its file: it needs more power losses, or Linux is older than 5.6")
	}
}

// TestAllowsWhatExt4LeavesOfTheExamples also logs how often this kernel shows the state of each example.
func TestAllowsWhatExt4LeavesOfTheExamples(t *testing.T) {
	const tries = 10
	lossesWanted(t)
	v := newVolume(t)
	for _, e := range seenOnExt4 {
		seen := 0
		for range tries {
			folder := v.begin()
			for _, s := range e.steps() {
				v.make(folder, s)
			}
			left := v.losePower(folder)
			bothAllow(t, e.name, e.steps(), left)
			if maps.Equal(left, e.state()) {
				seen++
			}
			v.need(os.RemoveAll(filepath.Join(v.live, folder)))
		}
		t.Logf("%s: %d of %d tries", e.name, seen, tries)
	}
}

func bothAllow(t *testing.T, name string, steps []step, left state) {
	t.Helper()
	for _, model := range []Model{Ext4, POSIX} {
		if !(history{t: t, model: model, steps: steps}).allows(left) {
			t.Errorf("%s: model %d cannot leave%v\nafter these steps:%s", name, model, left, describe(steps))
		}
	}
}

func lossesWanted(t *testing.T) int {
	text := os.Getenv(envLosses)
	if text == "" {
		t.Skipf("this test needs root and loop devices: .ci/nightly ext4 runs it, and so does %s=2000 go test", envLosses)
	}
	count, err := strconv.Atoi(text)
	if err != nil || count < 1 {
		t.Fatalf("%s is %q: it must be a number from 1", envLosses, text)
	}
	return count
}

func describe(steps []step) string {
	var text strings.Builder
	for _, s := range steps {
		fmt.Fprintf(&text, "\n%-9s %-3s %-3s offset %d, length %d, byte %c, mode %d", s.does, s.path, s.to, s.off, s.length, s.fill, s.mode)
	}
	return text.String()
}

func oneOf[T any](random *rand.Rand, values ...T) T { return values[random.IntN(len(values))] }

// drawStep draws a step, which may be impossible.
func drawStep(random *rand.Rand, fill byte) step {
	paths := []string{"a", "a", "a", "b", "b", "c", "d/a", "e/a"}
	s := step{
		does: oneOf(random, "write", "write", "write", "append", "append", "rewrite", "truncate", "truncate", "fallocate", "fallocate",
			"rename", "rename", "rename", "rename", "link", "unlink", "fsync", "fdatasync", "commit", "commit", "writeback", "folder", "folder", "other"),
		path: oneOf(random, paths...), to: oneOf(random, paths...), fill: fill,
		off:    oneOf[int64](random, 0, 0, 100, 4000, BlockSize, 5000, 2*BlockSize, 13_000),
		length: oneOf[int64](random, 10, 700, BlockSize, 6000, 9000),
	}
	switch s.does {
	case "truncate":
		s.length = oneOf(random, s.off, s.length)
	case "fallocate":
		s.mode = oneOf(random, 0, 0, keepSize, keepSize|punchHole, zeroRange, keepSize|zeroRange)
	case "folder":
		s.does, s.path = oneOf(random, "fsync", "fsync", "fdatasync"), oneOf(random, ".", ".", "d", "e")
	case "other":
		s.does, s.path, s.to = oneOf(random, "mkdir", "mkdir", "mkdir", "rmdir", "rename", "pause"), oneOf(random, "d", "e"), oneOf(random, "d", "e")
	}
	return s
}

// begin makes the durable folder in which a sequence starts, and returns its name.
func (v *volume) begin() string {
	const folder = "sequence"
	v.need(os.Mkdir(filepath.Join(v.live, folder), 0o755))
	v.make(folder, firstFile)
	top, err := os.Open(v.live)
	v.need(err)
	defer top.Close()
	v.need(unix.Syncfs(int(top.Fd())))
	return folder
}

func (v *volume) make(folder string, s step) {
	path, to := filepath.Join(v.live, folder, s.path), filepath.Join(v.live, folder, s.to)
	switch s.does {
	case "commit": // another program syncs a file of its own
		v.make("", step{does: "rewrite", path: "other", length: 1, fill: s.fill})
		v.make("", step{does: "fsync", path: "other"})
	case "pause":
		time.Sleep(pause)
	case "mkdir":
		v.need(unix.Mkdir(path, 0o755))
	case "unlink":
		v.need(unix.Unlink(path))
	case "rmdir":
		v.need(unix.Rmdir(path))
	case "link":
		v.need(unix.Link(path, to))
	case "truncate":
		v.need(unix.Truncate(path, s.length))
	case "rename":
		v.need(unix.Rename(path, to))
	default:
		v.need(makeInFile(path, s))
	}
}

func makeInFile(path string, s step) error {
	fd, err := unix.Open(path, s.flags(), 0o644)
	if err == unix.ENOENT && s.does == "writeback" {
		return nil
	} else if err != nil {
		return err
	}
	defer unix.Close(fd)
	switch s.does {
	case "writeback": // as the kernel does with old pages, or when memory is short
		return unix.SyncFileRange(fd, s.off, s.length, unix.SYNC_FILE_RANGE_WRITE_AND_WAIT)
	case "fsync":
		return unix.Fsync(fd)
	case "fdatasync":
		return unix.Fdatasync(fd)
	case "fallocate":
		return unix.Fallocate(fd, uint32(s.mode), s.off, s.length)
	}
	_, err = unix.Pwrite(fd, []byte(s.bytes()), s.off)
	return err
}
