package native

import (
	"slices"
	"strings"

	"raftsim/internal/servers/linux"
)

// Support says how much of a system call the simulator has.
type Support string

// These are the levels of support.
const (
	Full    Support = "full"
	Partial Support = "partial"
	Fixed   Support = "fixed"   // the call succeeds with a fixed result, and has no effect
	Refused Support = "refused" // it fails, and programs usually go on without it
)

// CallSupport describes system calls with the same support.
type CallSupport struct {
	Names   []string `json:"names"`
	Support Support  `json:"support"`
	Note    string   `json:"note,omitempty"`
}

// supportRow has the calls that do not do all that Linux does.
type supportRow struct {
	names   string
	support Support
	note    string
	result  int64 // of those that have no row in systemCalls
}

var supportRows = []supportRow{
	{names: "openat", support: Partial, note: "no O_TMPFILE"},
	{names: "mmap", support: Partial, note: "stores reach the file only at a read, a sync, munmap or exit"},
	{names: "fallocate", support: Partial, note: "no modes that move bytes"},
	{names: "fcntl", support: Partial, note: "duplicates, flags and locks"},
	{names: "ioctl", support: Partial, note: "FIONBIO, and FIONREAD of sockets"},
	{names: "socket", support: Partial, note: "TCP and UDP over IPv4, Unix sockets, netlink for interfaces"},
	{names: "getsockopt setsockopt", support: Partial, note: "the common options"},
	{names: "sendmsg recvmsg", support: Partial, note: "no control messages"},
	{names: "kill tgkill", support: Partial, note: "the machine has no other process"},
	{names: "fchown fchownat", support: Fixed, note: "files have no owners"},
	{names: "getrlimit prlimit64 setrlimit", support: Fixed, note: "limits cannot be changed"},
	{names: "getrusage sched_getaffinity", support: Fixed, note: "one processor, and no use of it"},
	{names: "getuid geteuid getgid getegid getgroups", support: Fixed, note: "the process is root"},
	{names: "fadvise64 readahead mlock munlock mlockall munlockall setpriority sched_setaffinity setitimer", support: Fixed},
	{names: "sync_file_range", support: Fixed, note: "it makes nothing durable"},
	{names: "getppid", support: Fixed, result: 1},
	{names: "getpriority", support: Fixed, result: 20},
	{names: "getpgid getpgrp getsid", support: Fixed, result: pid},
	{
		names: `sendfile copy_file_range statx openat2 pidfd_open pidfd_send_signal inotify_init inotify_init1 io_uring_setup
			timer_create membarrier memfd_create mincore close_range`,
		support: Refused, note: "ENOSYS", result: failure(linux.ENOSYS),
	},
	{names: "prctl splice", support: Refused, note: "EINVAL", result: failure(linux.EINVAL)},
	{names: "wait4 waitid", support: Refused, note: "ECHILD", result: failure(linux.ECHILD)},
	{
		names:   "setxattr lsetxattr fsetxattr getxattr lgetxattr fgetxattr listxattr llistxattr flistxattr removexattr lremovexattr fremovexattr",
		support: Refused, note: "EOPNOTSUPP", result: failure(linux.EOPNOTSUPP),
	},
}

// answeredByGuest has the calls of the Go runtime that do not reach the host.
const answeredByGuest = "mprotect madvise rt_sigaction sigaltstack arch_prctl rt_sigprocmask sched_yield getpid gettid getrandom"

// startsProgram has the calls that end the process with the feature Exec.
const startsProgram = "clone clone3 fork vfork execve"

// Calls lists the system calls that a program may make. Each other one ends it with an *UnsupportedError.
func Calls() []CallSupport {
	all := []CallSupport{
		{Support: Full},
		{Names: strings.Fields(answeredByGuest), Support: Partial, Note: "as the Go runtime uses them"},
	}
	others := strings.Fields(startsProgram)
	for _, row := range supportRows {
		all = append(all, CallSupport{Names: strings.Fields(row.names), Support: row.support, Note: row.note})
		others = append(others, strings.Fields(row.names)...)
	}
	for name := range systemCalls {
		if !slices.Contains(others, name) {
			all[0].Names = append(all[0].Names, name)
		}
	}
	slices.Sort(all[0].Names)
	return all
}
