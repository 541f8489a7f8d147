//go:build amd64 || arm64

package files

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
	"pgregory.net/rapid"

	"raftsim/internal/dev/fixedseed"
	"raftsim/internal/dev/testlevel"
	"raftsim/internal/engine/linux"
)

const allEvents = inModify | inAttrib | inCloseWrite | inMovedFrom | inMovedTo | inCreate | inDelete | inDeleteSelf | inMoveSelf

// watcher is a real instance of inotify and its simulated twin.
type watcher struct {
	*oracle
	fd       int
	notifier *Notifier
}

// TestNotifiesAsLinuxDoes makes the calls of TestAgreesWithLinux, and compares the events of inotify. A sequence
// ends where the package comment says that Linux differs.
func TestNotifiesAsLinuxDoes(t *testing.T) {
	defer unix.Umask(unix.Umask(usualUmask))
	base, seen := t.TempDir(), make(map[string]int)
	changing := slices.DeleteFunc(slices.Clone(calls), func(c call) bool {
		return !strings.Contains("open rename write mkdir symlink remove link truncate close allocate chmod times", c.name)
	})
	fd, err := unix.InotifyInit1(unix.IN_NONBLOCK) // one for all sequences, because Linux takes long to close it
	if err != nil {
		t.Fatal(err)
	}
	defer unix.Close(fd)
	last := int32(0)
	fixedseed.Check(t, testlevel.Size(300, 10_000), func(t *rapid.T) {
		o := newOracle(t, base, seen, linux.Root)
		w := watcher{o, fd, o.NewNotifier()}
		w.notifier.last = last
		defer func() {
			o.end()
			for count := 1; count > 0; {
				count, _ = unix.Read(fd, make([]byte, 4096))
			}
			last = w.notifier.last
		}()
		for _, path := range []string{".", "d", "a"} {
			w.add(path, allEvents)
		}
		for range 40 {
			switch rapid.IntRange(0, 9).Draw(t, "kind") {
			case 9:
				w.change()
			case 8:
				w.compare(pick(o, "room", 4096, 16, 40))
			default:
				call := rapid.SampledFrom(changing).Draw(t, "call")
				o.call = call.name
				call.make(o)
			}
			if w.mayDiffer() {
				return
			}
		}
		for w.compare(4096) {
		}
	})
	for _, result := range []string{"watch 0", "watch 2", "watch 17", "watch 20", "watch 22", "unwatch 0", "unwatch 22", "events 11", "events 22"} {
		if seen[result] == 0 {
			t.Errorf("no call had the result %q", result)
		}
	}
	for bit := uint32(1); bit != 0; bit <<= 1 {
		if bit&(allEvents|inIgnored|inDirectory) != 0 && seen[fmt.Sprint("bit ", bit)] == 0 {
			t.Errorf("no event had the bit %#x", bit)
		}
	}
}

// mayDiffer reports whether a removed name is open, whose file has another name or whose directory is removed.
func (w watcher) mayDiffer() bool {
	return slices.ContainsFunc(w.files, func(f pair) bool {
		return f.slot.dir.names.find(f.slot.name) != f.inode && (f.inode.links > 0 || f.slot.dir.links == 0)
	})
}

func (w watcher) add(path string, mask uint32) {
	w.call = "watch"
	want, err := unix.InotifyAddWatch(w.fd, w.folder+"/"+path, mask)
	if got, errno := w.notifier.Add(nil, "/"+path, mask); w.agree(err, errno) {
		same(w.oracle, want, got)
	}
}

// change adds, changes or removes a watch.
func (w watcher) change() {
	if rapid.IntRange(0, 3).Draw(w.t, "remove") < 3 {
		flags := pick[uint32](w.oracle, "flags", 0, 0, inAdd, inOnlyNew, inAdd|inOnlyNew, inOnlyDirectory, inNoFollow, inOnce)
		w.add(pick(w.oracle, "path", paths...), flags|pick[uint32](w.oracle, "events", allEvents, inModify, inCreate|inDelete))
		return
	}
	w.call = "unwatch"
	number := int(w.notifier.last) + 1 - rapid.IntRange(0, 3).Draw(w.t, "number")
	_, err := unix.InotifyRmWatch(w.fd, uint32(number))
	w.agree(err, w.notifier.Remove(number))
}

// compare reads from both, and reports whether there were events. Only the equality of cookies is compared.
func (w watcher) compare(room int) bool {
	w.call = "events"
	real, own := make([]byte, room), make([]byte, room)
	want, err := unix.Read(w.fd, real)
	got, errno := w.notifier.Read(own)
	same(w.oracle, w.decode(real[:max(want, 0)]), w.decode(own[:got]))
	return w.agree(err, errno)
}

func (w watcher) decode(p []byte) (text string) {
	le, cookies := binary.LittleEndian, []uint32{0}
	for len(p) > 0 {
		mask, cookie, end := le.Uint32(p[4:]), le.Uint32(p[8:]), 16+le.Uint32(p[12:])
		if !slices.Contains(cookies, cookie) {
			cookies = append(cookies, cookie)
		}
		for bit := uint32(1); bit != 0; bit <<= 1 {
			w.seen[fmt.Sprint("bit ", mask&bit)]++
		}
		text += fmt.Sprintf("%d:%x:%d:%.3s:%d ", int32(le.Uint32(p)), mask, slices.Index(cookies, cookie), unix.ByteSliceToString(p[16:end]), end)
		p = p[end:]
	}
	return text
}

func TestFullQueueOfEvents(t *testing.T) {
	m := newMachine(t, Ext4)
	r, f := m.NewNotifier(), m.open("a", linux.O_CREAT|linux.O_RDWR)
	if _, errno := r.Add(nil, "a", allEvents); errno != 0 {
		t.Fatal(errno)
	}
	for range maxNotices {
		f.Chmod(0o600)
		f.Truncate(0)
	}
	if len(r.queue) != maxNotices+1 || r.queue[maxNotices] != (notice{watch: -1, mask: inOverflow}) {
		t.Errorf("%d events, and the last one is %+v", len(r.queue), r.queue[len(r.queue)-1])
	}
}
