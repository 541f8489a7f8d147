package main

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

func init() {
	modes["proc"], modes["folders"], modes["names"], modes["routes"], modes["zones"] = useProc, useFolders, useNames, useRoutes, useZones
	modes["refusals"] = useRefusals
	modes["cat"] = func() {
		for _, name := range os.Args[2:] {
			content, err := os.ReadFile(name)
			fmt.Printf("%q %v\n", content, err)
		}
	}
}

func read(name string) string { return string(must(os.ReadFile(name))) }

// field returns the word after the first line of a file that begins with a name.
func field(file, name string) string {
	_, rest, _ := strings.Cut("\n"+read(file), "\n"+name)
	return strings.Fields(rest)[0]
}

// useProc prints whether /proc agrees with the system calls.
func useProc() {
	pid := fmt.Sprint(os.Getpid())
	var limit syscall.Rlimit

	var space syscall.Statfs_t
	check(errors.Join(syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit), syscall.Statfs("/proc", &space)))
	fmt.Println("pid", must(os.Readlink("/proc/self")) == pid, field("/proc/"+pid+"/status", "Pid:") == pid, field("/proc/self/stat", "") == pid)
	fmt.Println("limit", field("/proc/self/limits", "Max open files") == fmt.Sprint(limit.Cur))
	fmt.Println("host", read("/proc/sys/kernel/hostname") == must(os.Hostname())+"\n")
	fmt.Println("arguments", read("/proc/self/cmdline") == strings.Join(os.Args, "\x00")+"\x00")
	fmt.Println("folder", must(os.Readlink("/proc/self/cwd")) == must(filepath.EvalSymlinks(must(os.Getwd()))))
	fmt.Println("mounts", read("/proc/mounts") == read("/proc/self/mounts"), read("/proc/self/cgroup") != "", space.Type)
	for _, name := range []string{"/proc", "/proc/self", "/proc//./meminfo", "/proc/self/exe", "/proc/self/fd/", "/sys/devices"} {
		if s, err := os.Lstat(name); err == nil {
			fmt.Println(name, s.Mode().Type())
		} else {
			fmt.Println(err)
		}
	}
	for _, name := range []string{"/proc/self/exe", "/proc/" + pid + "/exe", must(os.Executable()), "/proc/self/cwd"} {
		mode := must(os.Stat(name)).Mode()
		fmt.Println("target", mode.Type(), mode&0o100 != 0)
	}
	fmt.Println("same folder", os.SameFile(must(os.Stat("/proc/self/cwd")), must(os.Stat("."))), len(must(os.ReadDir("/proc/self/cwd"))))
	for _, name := range []string{"/proc/self", "/proc/nothing", "/sys/nothing"} {
		_, err := os.ReadFile(name)
		fmt.Println(err)
	}
	folder := must(os.Open("/proc/self"))
	fmt.Println(syscall.Close(must(syscall.Openat(int(folder.Fd()), "status", 0, 0))))
	socket := must(syscall.Socket(syscall.AF_INET, syscall.SOCK_DGRAM, 0))
	link := fmt.Sprint("/proc/self/fd/", socket)
	fmt.Println(strings.HasPrefix(must(os.Readlink(link)), "socket:["), syscall.Close(socket))
	_, err := os.Readlink(link)
	fmt.Println(errors.Is(err, fs.ErrNotExist))
}

func useFolders() {
	check(os.Chdir(os.Args[2]))
	check(os.WriteFile("mine", nil, 0o644))
	for _, folder := range []string{"/var/run", "/run", "/var/log", "/var/tmp", "/var/lib", "/dev/shm", "/home"} {
		must(os.CreateTemp(folder, ""))
	}
	check(os.Remove("/mnt"))
	check(os.Mkdir("/mnt", 0o755))
	fmt.Println(must(os.Stat("/var/tmp")).Mode(), len(read("/etc/machine-id")), field("/etc/os-release", "ID="), field("/etc/hostname", ""))
}

func useNames() {
	begin := time.Now()
	_, host := net.LookupHost("peer.invalid")
	_, _, service := net.LookupSRV("raft", "tcp", "n1")
	_, dial := net.Dial("tcp", "n9:80")
	for _, err := range []error{host, service, dial} {
		e, _ := errors.AsType[*net.DNSError](err)
		fmt.Println(e.Err, e.IsNotFound, e.IsTemporary)
	}
	fmt.Println(must(net.LookupHost("n2")), time.Since(begin).Truncate(time.Second))
}

func useRoutes() {
	c := must(net.Dial("udp", "192.0.2.9:53"))
	_, err := c.Write([]byte("?"))
	fmt.Println(c.LocalAddr().(*net.UDPAddr).IP, errors.Is(err, syscall.ENETUNREACH))
	show := func(answer []byte) {
		for _, m := range must(syscall.ParseNetlinkMessage(answer)) {
			if m.Header.Type != syscall.RTM_NEWROUTE {
				continue
			}
			values := make(map[uint16][]byte)
			for _, a := range must(syscall.ParseNetlinkRouteAttr(&m)) {
				values[a.Attr.Type] = a.Value
			}
			fmt.Println(values[syscall.RTA_DST], m.Data[1], values[syscall.RTA_GATEWAY], values[syscall.RTA_PREFSRC], values[syscall.RTA_OIF][0])
		}
	}
	show(must(syscall.NetlinkRIB(syscall.RTM_GETROUTE, syscall.AF_UNSPEC)))
	s, answer := must(syscall.Socket(syscall.AF_NETLINK, syscall.SOCK_RAW, 0)), make([]byte, 4096)
	for _, to := range [][]byte{{192, 0, 2, 9}, {10, 0, 0, 2}, {127, 0, 0, 1}} {
		request := []byte{36, 4: syscall.RTM_GETROUTE, 6: syscall.NLM_F_REQUEST, 16: syscall.AF_INET, 32, 28: 8, 0, syscall.RTA_DST, 0}
		check(syscall.Sendto(s, append(request, to...), 0, &syscall.SockaddrNetlink{}))
		n, _, err := syscall.Recvfrom(s, answer, 0)
		show(answer[:must(n, err)])
	}
	fmt.Println(strings.Fields(read("/proc/net/route"))[11:])
}

func useZones() {
	berlin := must(time.LoadLocation("Europe/Berlin"))
	_, err := time.LoadLocation("Europe/Nowhere")
	fmt.Println(time.Now().In(berlin).Format("15:04 MST"), time.Now().AddDate(0, 6, 0).In(berlin).Format("MST"), time.Now().Format("15:04 MST"), err)
}

// useRefusals prints the results of calls that Linux refuses.
func useRefusals() {
	full, file := must(os.OpenFile("/dev/full", os.O_RDWR, 0)), must(os.Create("file"))
	fmt.Println(full.Write([]byte("x")))
	fmt.Println(full.Read(make([]byte, 3)))
	pipe, _, err := os.Pipe()
	check(err)
	const closed = 99
	for _, fd := range []uintptr{file.Fd(), pipe.Fd(), closed} {
		_, _, advice := syscall.Syscall6(syscall.SYS_FADVISE64, fd, 0, 0, 0, 0, 0)
		fmt.Println(syscall.SyncFileRange(int(fd), 0, 0, 0), advice)
	}
	var limit syscall.Rlimit
	fmt.Println(syscall.Getrlimit(99, &limit), syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: 31, Max: 30}))
	fmt.Println(syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: 20, Max: 30}), syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit))
	fmt.Println(limit, field("/proc/self/limits", "Max open files"), duplicate(1, 20))
	last := 0
	for fd := 0; err == nil; fd, err = syscall.Dup(1) {
		last = fd
	}
	fmt.Println(last, err)
}
