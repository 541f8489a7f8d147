package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/nats-io/nats.go/jetstream"
)

var errNoDisk = errors.New("a power loss needs Linux, root and a loop device")

// newDisk puts the stores of all servers on one ext4 with default options. It first starts the program again with mounts of its own,
// so that none outlasts it.
func (c *cluster) newDisk() {
	if os.Getenv("OWN_MOUNTS") == "" {
		if exec.Command("unshare", "--mount", "losetup", "--find").Run() != nil {
			panic(errNoDisk)
		}
		c.close()
		args := append([]string{"unshare", "--mount", must(os.Executable())}, os.Args[1:]...)
		check(syscall.Exec(must(exec.LookPath("unshare")), args, append(os.Environ(), "OWN_MOUNTS=1")))
	}
	c.shell("mkdir disk && mkfs.ext4 -q -b 4096 -E lazy_itable_init=0 image 256M && mount -o loop image disk")
}

// losePower kills all servers, and starts them on a copy of the device. The copy lacks all that the kernel had only in memory.
func (c *cluster) losePower() {
	servers := c.running()
	c.stop(os.Kill, servers...)
	counters := filepath.Join("/sys/block", filepath.Base(c.shell("findmnt -no SOURCE disk")), "stat")
	before := string(must(os.ReadFile(counters)))
	c.shell("cp --sparse=always image copy")
	need(string(must(os.ReadFile(counters))) == before, "the kernel has used the device during the copy")
	c.shell("umount disk && mount -o loop copy disk")
	c.start(servers...)
}

func (c *cluster) shell(line string) string {
	command := exec.Command("sh", "-c", line)
	command.Dir, command.Stderr = c.dir, os.Stderr
	return strings.TrimSpace(string(must(command.Output())))
}

func purgeNotSynced(c *cluster) bool {
	c.newDisk()
	c.open(1)
	s := c.create(jetstream.StreamConfig{})
	c.publish(10)
	check(s.Purge(context.Background()))
	c.losePower()
	left := c.messages()[0]
	need(left > 0, "the purge was durable before the power loss")
	fmt.Println("messages after a confirmed purge and a power loss:", left)
	return true
}
