package system

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"io/fs"
	"net/netip"
	"path"
	"strings"
	"testing/fstest"
)

// These hold for each machine. It has one processor.
const (
	Memory         = 8 << 30 // half of it is free
	MaxDescriptors = 16384
	Release        = "6.1.0"
)

// Facts are what the system calls say about a machine and its process.
type Facts struct {
	Hostname       string
	Address        netip.Addr
	Booted, Uptime int64 // seconds since 1970, and since then
	Reboots        uint64

	PID          int64
	User         uint32
	Program, Dir string
	Args, Env    []string
	Limits       Limits
	Descriptors  []string // the targets of the links in /proc/self/fd; "" if the descriptor is not open

	// These are set once the machine has had several processes. The facts above are then those of any one.
	All                    []int64
	Self                   int64 // the process that asks
	Parent, Group, Session int64
	Started                int64    // in hundredths of a second since the boot
	Name, State            string   // as in /proc/self/status
	Sockets                []Socket // of TCP, in all processes
}

// Socket is a row of /proc/net/tcp. A listener has no Peer.
type Socket struct {
	Local, Peer netip.AddrPort
	Inode       uint64
}

// socketTable returns that file. It shows a socket of IPv6 with the address 0.0.0.0.
func (f Facts) socketTable() string {
	const established, listens = 1, 10
	inHex := func(a netip.AddrPort) string {
		var ip [4]byte
		if a.Addr().Unmap().Is4() {
			ip = a.Addr().As4()
		}
		return fmt.Sprintf("%08X:%04X", binary.LittleEndian.Uint32(ip[:]), a.Port())
	}
	text := "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode\n"
	for i, s := range f.Sockets {
		state := established
		if !s.Peer.IsValid() {
			state = listens
		}
		text += fmt.Sprintf("%4d: %s %s %02X 00000000:00000000 00:00000000 00000000 %5d        0 %d 1 0000000000000000 100 0 0 10 0\n",
			i, inHex(s.Local), inHex(s.Peer), state, f.User, s.Inode)
	}
	return text
}

// bootName differs between all boots of all machines.
func (f Facts) bootName() string {
	if f.Reboots == 0 {
		return "boot of " + f.Hostname
	}
	return fmt.Sprint("boot ", f.Reboots, " of ", f.Hostname)
}

// tree builds the files of the kernel.
type tree struct {
	files fstest.MapFS
	only  string // unless it is "", the last element in the paths of all plain files
}

func (t tree) wants(name string) bool { return t.only == "" || t.only == path.Base(name) }

func (t tree) file(name, format string, values ...any) {
	if t.wants(name) {
		t.files[name] = &fstest.MapFile{Data: fmt.Appendf(nil, format, values...)}
	}
}

func (t tree) link(name, target string) {
	t.files[name] = &fstest.MapFile{Data: []byte(target), Mode: fs.ModeSymlink}
}

// Kernel returns /proc and /sys, with names that do not begin with a slash. Counters of work and traffic are 0.
func Kernel(f Facts) fs.FS { return kernel(f, "") }

// KernelFor is Kernel for a look at one name. If that is a plain file, the result can lack all others.
func KernelFor(f Facts, name string) fs.FS {
	few := kernel(f, path.Base(name))
	if info, err := fs.Lstat(few, name); err == nil && info.Mode().IsRegular() {
		return few
	}
	return Kernel(f)
}

func kernel(f Facts, only string) fs.FS {
	t := tree{files: fstest.MapFS{}, only: only}
	t.addMachine(f)
	t.addSettings(f)
	t.addProcess(f, fmt.Sprint("proc/", f.PID, "/"))
	t.addNetwork(f, fmt.Sprint("proc/", f.PID, "/net/"))
	return t.files
}

func (t tree) addMachine(f Facts) {
	t.link("proc/self", fmt.Sprint(cmp.Or(f.Self, f.PID)))
	for _, id := range f.All {
		t.files[fmt.Sprint("proc/", id)] = &fstest.MapFile{Mode: fs.ModeDir}
	}
	t.link("proc/mounts", "self/mounts")
	t.link("proc/net", "self/net")
	t.file("proc/meminfo", "MemTotal: %d kB\nMemFree: %d kB\nMemAvailable: %[2]d kB\nBuffers: 0 kB\nCached: 0 kB\n", Memory>>10, Memory>>11)
	t.file("proc/cpuinfo", "processor\t: 0\nmodel name\t: simulated\ncpu MHz\t\t: 2000.000\ncpu cores\t: 1\n\n")
	t.file("proc/stat", "cpu  0 0 0 0 0 0 0 0 0 0\ncpu0 0 0 0 0 0 0 0 0 0 0\nbtime %d\n", f.Booted)
	t.file("proc/uptime", "%d.00 0.00\n", f.Uptime)
	t.file("proc/loadavg", "0.00 0.00 0.00 1/1 %d\n", f.PID)
	t.file("proc/version", "Linux version %s (simulated) #1\n", Release)
	t.file("proc/filesystems", "nodev\tsysfs\nnodev\tproc\nnodev\tcgroup2\n\text4\n")
	t.file("proc/diskstats", "   8       0 sda%s\n", strings.Repeat(" 0", 17))
	t.file("proc/vmstat", "pswpin 0\npswpout 0\n")
	t.file("proc/swaps", "Filename\tType\tSize\tUsed\tPriority\n")
	t.file("sys/class/dmi/id/product_uuid", "%s\n", uuid(f.Hostname))
	for name := range strings.FieldsSeq("online possible present cpu0/topology/core_id cpu0/topology/core_cpus_list") {
		t.file("sys/devices/system/cpu/"+name, "0\n")
	}
}

// addSettings adds the settings of the kernel, and a cgroup without limits.
func (t tree) addSettings(f Facts) {
	t.file("proc/sys/kernel/hostname", "%s\n", f.Hostname)
	t.file("proc/sys/kernel/osrelease", "%s\n", Release)
	t.file("proc/sys/kernel/pid_max", "4194304\n")
	t.file("proc/sys/kernel/random/boot_id", "%s\n", uuid(f.bootName()))
	t.file("proc/sys/fs/file-max", "%d\n", MaxDescriptors)
	t.file("proc/sys/net/core/somaxconn", "4096\n")
	t.file("proc/sys/net/ipv4/ip_local_port_range", "32768\t60999\n")
	t.file("proc/sys/vm/max_map_count", "1048576\n")
	t.file("proc/sys/vm/overcommit_memory", "1\n")
	t.file("sys/fs/cgroup/cgroup.controllers", "cpuset cpu memory\n")
	t.file("sys/fs/cgroup/cpuset.cpus.effective", "0\n")
	t.file("sys/fs/cgroup/cpu.max", "max 100000\n")
	t.file("sys/fs/cgroup/cpu.stat", "usage_usec 0\nuser_usec 0\nsystem_usec 0\n")
	t.file("sys/fs/cgroup/memory.max", "max\n")
	t.file("sys/fs/cgroup/memory.current", "%d\n", resident)
	t.file("sys/fs/cgroup/memory.stat", "anon %d\nfile 0\nactive_file 0\ninactive_file 0\n", resident)
}

// The process always shows these sizes, because the real ones depend on the real machine.
const (
	virtual  = 64 << 20
	resident = 32 << 20
	page     = 4096
)

func (t tree) addProcess(f Facts, dir string) {
	state, parent := cmp.Or(f.State, "R (running)"), cmp.Or(f.Parent, 1)
	name, ids := cmp.Or(f.Name, path.Base(f.Program)), strings.Repeat(fmt.Sprint("\t", f.User), 4)
	t.link(dir+"exe", f.Program)
	t.link(dir+"cwd", f.Dir)
	t.link(fmt.Sprint(dir, "task/", f.PID), "..")
	for fd, target := range f.Descriptors {
		if target != "" && t.only == "" {
			t.link(fmt.Sprint(dir, "fd/", fd), target)
		}
	}
	t.file(dir+"comm", "%s\n", name)
	t.file(dir+"cmdline", "%s\x00", strings.Join(f.Args, "\x00"))
	t.file(dir+"environ", "%s\x00", strings.Join(f.Env, "\x00"))
	t.file(dir+"stat", "%d (%s) %.1s %d %d %d 0 -1 0 0 0 0 0 0 0 0 0 20 0 1 0 %d %d %d%s\n",
		f.PID, name, state, parent, cmp.Or(f.Group, f.PID), cmp.Or(f.Session, f.PID), f.Started, virtual, resident/page, strings.Repeat(" 0", 28))
	t.file(dir+"statm", "%d %d 0 0 0 0 0\n", virtual/page, resident/page)
	t.file(dir+"status", "Name:\t%s\nState:\t%[6]s\nTgid:\t%[2]d\nPid:\t%[2]d\nPPid:\t%[7]d\nTracerPid:\t0\nUid:%[5]s\nGid:%[5]s\n"+
		"VmPeak:\t%[3]d kB\nVmSize:\t%[3]d kB\nVmHWM:\t%[4]d kB\nVmRSS:\t%[4]d kB\nThreads:\t1\nCpus_allowed_list:\t0\n", name, f.PID, virtual>>10, resident>>10, ids, state, parent)
	t.file(dir+"io", "rchar: 0\nwchar: 0\nsyscr: 0\nsyscw: 0\nread_bytes: 0\nwrite_bytes: 0\ncancelled_write_bytes: 0\n")
	if t.wants("limits") {
		t.file(dir+"limits", "%s", f.Limits.table())
	}
	t.file(dir+"cgroup", "0::/\n")
	t.file(dir+"mounts", "/dev/sda / ext4 rw 0 0\nproc /proc proc rw 0 0\nsysfs /sys sysfs rw 0 0\ncgroup2 /sys/fs/cgroup cgroup2 rw 0 0\n")
	t.file(dir+"mountinfo", "1 1 0:1 / / rw - ext4 /dev/sda rw\n2 1 0:2 / /proc rw - proc proc rw\n"+
		"3 1 0:3 / /sys rw - sysfs sysfs rw\n4 3 0:4 / /sys/fs/cgroup rw - cgroup2 cgroup2 rw\n")
}

func (t tree) addNetwork(f Facts, dir string) {
	t.file(dir+"route", "%s", routeTable(f.Address))
	if f.All != nil {
		t.file(dir+"tcp", "%s", f.socketTable())
	}
	t.file(dir+"netstat", "IpExt: InOctets OutOctets\nIpExt: 0 0\n")
	t.file(dir+"dev", "Inter-|   Receive |  Transmit\n face |bytes packets errs drop fifo frame compressed multicast|"+
		"bytes packets errs drop fifo colls carrier compressed\n    lo:%s\n  eth0:%[1]s\n", strings.Repeat(" 0", 16))
}
