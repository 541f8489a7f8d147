// Package system has the files and routes that a simulated machine has without any program: the first files of its
// disk, the standard folders, /proc and /sys.
package system

import (
	"fmt"
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"
)

// File is a file of the disk. The path of a folder ends with a slash.
type File struct {
	Path, Text string
	Mode       uint32
}

// First returns the files that the disk has before the run. hosts has the lines of /etc/hosts for the machines.
// Stored cases depend on this list and its order.
func First(hosts string) []File {
	return []File{
		{Path: "/data/", Mode: 0o700},
		{Path: "/root/", Mode: 0o700},
		{Path: "/tmp/", Mode: 0o1777},
		{Path: "/etc/hosts", Text: "127.0.0.1 localhost\n" + hosts, Mode: 0o644},
		{Path: "/etc/passwd", Text: rootAccount, Mode: 0o644},
		{Path: "/etc/group", Text: rootGroup, Mode: 0o644},
	}
}

const rootAccount, rootGroup = "root:x:0:0::/root:\n", "root:x:0:\n"

// Accounts returns the files that replace those of First on a machine with an ordinary user.
func Accounts(name string, user uint32) []File {
	return []File{
		{Path: "/etc/passwd", Text: rootAccount + fmt.Sprintf("%s:x:%d:%[2]d::/data:\n", name, user), Mode: 0o644},
		{Path: "/etc/group", Text: rootGroup + fmt.Sprintf("%s:x:%d:\n", name, user), Mode: 0o644},
	}
}

// Standard returns the other files that programs expect on the disk. An engine writes them only when a program first
// uses one. So they do not change the inode numbers or the digest of any other run.
//
// /etc/localtime, /etc/resolv.conf and /etc/nsswitch.conf are missing on purpose. Go looks for them in nearly each
// run, and does the right thing without them.
func Standard(hostname string) []File {
	const osRelease = "NAME=Linux\nID=linux\nVERSION_ID=1\nPRETTY_NAME=\"Simulated Linux\"\n"
	var all []File
	for folder := range strings.FieldsSeq(`/home/ /mnt/ /opt/ /srv/ /run/ /usr/local/bin/ /usr/share/
		/var/cache/ /var/lib/ /var/log/ /var/run/ /var/spool/`) {
		all = append(all, File{Path: folder, Mode: 0o755})
	}
	for folder := range strings.FieldsSeq("/dev/shm/ /run/lock/ /var/lock/ /var/tmp/") {
		all = append(all, File{Path: folder, Mode: 0o1777})
	}
	return append(all,
		File{Path: "/etc/hostname", Text: hostname + "\n", Mode: 0o644},
		File{Path: "/etc/machine-id", Text: identifier(hostname) + "\n", Mode: 0o444},
		File{Path: "/etc/os-release", Text: osRelease, Mode: 0o644},
		File{Path: "/usr/lib/os-release", Text: osRelease, Mode: 0o644},
	)
}

// HomeOf returns the first folder in the path of a file that is not one of root's standard folders, or else the file. The result
// ends with a slash.
func HomeOf(file string) string {
	const writableByAll = 0o002
	standard, home := slices.Concat(First(""), Standard("")), "/"
	for name := range strings.SplitSeq(file[1:], "/") {
		home += name + "/"
		isOfRoot := func(f File) bool {
			return strings.HasPrefix(f.Path, home) && (f.Path != home || f.Mode&writableByAll == 0)
		}
		if !slices.ContainsFunc(standard, isOfRoot) {
			break
		}
	}
	return home
}

// InMemory returns the standard folders that are in memory on Linux, so that a boot finds them empty.
func InMemory() []string { return []string{"/dev/shm", "/run", "/var/run", "/var/lock"} }

// identifier returns 32 hexadecimal digits for a name.
func identifier(name string) string {
	return fmt.Sprintf("%016x%016x", xxhash.Sum64String(name), xxhash.Sum64String(name+"."))
}

func uuid(name string) string {
	id := identifier(name)
	return strings.Join([]string{id[:8], id[8:12], id[12:16], id[16:20], id[20:]}, "-")
}
