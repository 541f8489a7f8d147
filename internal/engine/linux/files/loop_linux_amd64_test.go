package files

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

const imageSize = 16 << 20

// volume is a real ext4 with its default options, on a loop device. Its image is in memory. Only the goroutine that
// made it can use it, because its mounts are in a namespace of that thread.
type volume struct {
	t           *testing.T
	live, after string // where the image and its copy are mounted
	image, copy image
	inFlight    string // the file that counts the unfinished requests of the live device
}

type image struct {
	*os.File
	bytes []byte
}

func newVolume(t *testing.T) *volume {
	folder := t.TempDir()
	v := &volume{t: t, live: filepath.Join(folder, "live"), after: filepath.Join(folder, "after")}
	runtime.LockOSThread() // for good: the thread ends with the test
	v.need(unix.Unshare(unix.CLONE_NEWNS))
	v.need(unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""))
	v.need(unix.Mount("tmpfs", folder, "tmpfs", 0, ""))
	t.Cleanup(func() { v.need(unix.Unmount(folder, unix.MNT_DETACH)) })
	v.image, v.copy = v.newImage(v.live), v.newImage(v.after)
	format := exec.Command("mkfs.ext4", "-q", "-b", "4096", "-N", "256", "-E", "lazy_itable_init=0,lazy_journal_init=0", v.image.Name())
	if out, err := format.CombinedOutput(); err != nil {
		t.Fatalf("mkfs.ext4: %v: %s", err, out)
	}
	v.inFlight = "/sys/block/" + v.mount(v.image, v.live) + "/inflight"
	t.Cleanup(func() { v.need(unix.Unmount(v.live, 0)) })
	return v
}

func (v *volume) need(err error) {
	v.t.Helper()
	if err != nil {
		v.t.Fatal(err)
	}
}

func (v *volume) newImage(mountPoint string) image {
	v.need(os.Mkdir(mountPoint, 0o755))
	f, err := os.Create(mountPoint + ".image")
	v.need(err)
	v.need(f.Truncate(imageSize))
	mapped, err := unix.Mmap(int(f.Fd()), 0, imageSize, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
	v.need(err)
	v.t.Cleanup(func() { v.need(errors.Join(unix.Munmap(mapped), f.Close())) })
	return image{f, mapped}
}

// mount returns the name of the loop device. The kernel releases it when the mount ends.
func (v *volume) mount(i image, at string) string {
	control, err := os.Open("/dev/loop-control")
	v.need(err)
	defer control.Close()
	for {
		number, err := unix.IoctlRetInt(int(control.Fd()), unix.LOOP_CTL_GET_FREE)
		v.need(err)
		device, err := os.OpenFile(fmt.Sprint("/dev/loop", number), os.O_RDWR, 0)
		v.need(err)
		err = unix.IoctlLoopConfigure(int(device.Fd()), &unix.LoopConfig{Fd: uint32(i.Fd()), Info: unix.LoopInfo64{Flags: unix.LO_FLAGS_AUTOCLEAR}})
		if err == unix.EBUSY { // another process has taken it
			v.need(device.Close())
			continue
		}
		if err == nil {
			err = unix.Mount(device.Name(), at, "ext4", 0, "")
		}
		v.need(errors.Join(err, device.Close()))
		return filepath.Base(device.Name())
	}
}

// losePower returns what a power loss would leave of a folder now. The live file system goes on.
//
// A copy is not atomic. It counts only if the device is idle after it, and the image then still equals it.
func (v *volume) losePower(folder string) state {
	for settled := false; !settled; {
		copy(v.copy.bytes, v.image.bytes)
		requests, err := os.ReadFile(v.inFlight)
		v.need(err)
		settled = strings.Trim(string(requests), "0 \n") == "" && bytes.Equal(v.copy.bytes, v.image.bytes)
	}
	v.mount(v.copy, v.after)
	defer func() { v.need(unix.Unmount(v.after, 0)) }()
	top, found := filepath.Join(v.after, folder), make(state)
	v.need(filepath.WalkDir(top, func(path string, e os.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case e.IsDir():
			found[path[len(top):]+"/"] = ""
			return nil
		}
		content, err := os.ReadFile(path)
		found[path[len(top):]] = string(content)
		return err
	}))
	return found
}
