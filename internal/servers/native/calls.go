package native

import (
	"encoding/binary"
	"slices"
	"strings"

	"raftsim/internal/servers/linux"
	"raftsim/internal/servers/linux/files"
	"raftsim/internal/servers/native/abi"
)

var le = binary.LittleEndian

// word returns a 64-bit field of a structure.
func word(b []byte, i int) int64 { return int64(le.Uint64(b[8*i:])) }

// These are the calls that code outside the table names.
const (
	sysWrite       = 1
	sysReadv       = 19
	sysSendto      = 44
	sysRecvfrom    = 45
	sysBind        = 49
	sysGetsockname = 51
	sysFdatasync   = 75
	sysExitGroup   = 231
	sysLinkat      = 265
	sysDup3        = 292
)

// handler makes a call, and returns its result or a negative error number.
type handler = func(*Process, *call) int64

// kindOf returns the kind of an argument for its letter in the table of calls.
func kindOf(letter byte) byte {
	switch letter {
	case 'i': // int
		return abi.SimSized + 4
	case 'e': // struct epoll_event
		return abi.SimSized + 12
	case 't': // struct timespec
		return abi.SimSized + 16
	case 'T': // two of them
		return abi.SimSized + 32
	case 'm': // struct msghdr
		return abi.SimSized + 56
	case 'f': // the callers of a place
		return abi.SimSized + 8*abi.SimFrames
	}
	return letter // abi.SimNumber, ...
}

// calls has the system calls by their numbers, each with a letter for each argument. Arguments without a letter
// are 0, and at most two send bytes. A call that is not here ends the process with an *UnsupportedError.
// The guest itself answers those for memory, signal handlers, getpid and getrandom.
var calls = [abi.SimCalls]struct {
	kinds string
	serve handler
}{
	abi.SimBoot:     {kinds: "n"},
	abi.SimFiltered: {kinds: "n"},
	abi.SimWait:     {"n", (*Process).wait},
	abi.SimPlace:    {"fnn", (*Process).atPlace},
	abi.SimNoMemory: {"", (*Process).noMemory},
	abi.SimKilled:   {"n", func(p *Process, c *call) int64 { return p.end(Exit{Signal: Signal(c.int(0))}) }},

	// Descriptors.
	0:        {"nnn", onOpen((*Process).read)},
	sysWrite: {"nbn", onOpen((*Process).write)},
	3:        {"n", onOpen((*Process).close)},
	5:        {"nn", onOpen(func(p *Process, c *call, o *open) int64 { return p.putStat(c.Args[1], o.Stat()) })},
	8:        {"nnn", onOpen((*Process).seek)},
	16:       {"nnn", onOpen((*Process).ioctl)},
	17:       {"nnnn", onOpen((*Process).readAt)},
	18:       {"nbnn", onOpen((*Process).writeAt)},
	sysReadv: {"nnn", onOpen((*Process).readVector)},
	20:       {"nvn", onOpen((*Process).write)},
	22:       {"n", (*Process).pipe},
	32:       {"n", onOpen(func(p *Process, _ *call, o *open) int64 { return p.install(o, 0, 0) })},
	33:       {"nn", onOpen((*Process).duplicateTo)},
	72:       {"nnn", onOpen((*Process).fcntl)},
	213:      {"", (*Process).epollCreate},
	232:      {"nnnn", onOpen((*Process).epollWait)},
	233:      {"nnne", (*Process).epollControl},
	281:      {"nnnn", onOpen((*Process).epollWait)},
	290:      {"nn", (*Process).eventfd},
	291:      {"n", (*Process).epollCreate},
	sysDup3:  {"nnn", onOpen((*Process).duplicateTo)},
	293:      {"nn", (*Process).pipe},
	295:      {"nnnn", onOpen((*Process).readVector)},
	296:      {"nvnn", onOpen((*Process).writeAt)},

	// Open files.
	9:            {"nnnnnn", (*Process).mapFile},
	11:           {"nn", (*Process).unmapFiles},
	26:           {"nnn", (*Process).syncMapping},
	73:           {"nn", onFile(linux.EINVAL, (*Process).flock)},
	74:           {"n", onFile(linux.EINVAL, (*Process).sync)},
	sysFdatasync: {"n", onFile(linux.EINVAL, (*Process).sync)},
	77:           {"nn", onFile(linux.EINVAL, func(_ *Process, c *call, f *files.File) int64 { return failure(f.Truncate(c.Args[1])) })},
	81:           {"n", onFile(linux.ENOTDIR, func(p *Process, c *call, f *files.File) int64 { return p.changeDirectory(c, place{f, "."}) })},
	91:           {"nn", onFile(0, func(_ *Process, c *call, f *files.File) int64 { return failure(f.Chmod(uint32(c.Args[1]))) })},
	93:           {"n", onOpen(func(*Process, *call, *open) int64 { return 0 })}, // fchown
	138:          {"nn", onOpen(func(p *Process, c *call, _ *open) int64 { return p.statfs(c) })},
	162:          {"", (*Process).syncAll},
	217:          {"nnn", onFile(linux.ENOTDIR, (*Process).readDirectory)},
	285: {"nnnn", onFile(linux.ESPIPE, func(_ *Process, c *call, f *files.File) int64 {
		return failure(f.Allocate(c.int(1), c.Args[2], c.Args[3]))
	})},
	306: {"n", (*Process).syncAll},

	// Paths.
	76:        {"sn", onPath((*Process).truncate)},
	79:        {"nn", (*Process).workingDirectory},
	80:        {"s", onPath((*Process).changeDirectory)},
	95:        {"n", func(p *Process, c *call) int64 { return int64(p.config.Files.Umask(uint32(c.Args[0]))) }},
	137:       {"sn", onPath((*Process).statfsAt)},
	257:       {"nsnn", onPathAt((*Process).openAt)},
	258:       {"nsn", onPathAt((*Process).mkdir)},
	260:       {"nsnnn", onPathAt((*Process).changeOwner)},
	262:       {"nsnn", (*Process).statAt},
	263:       {"nsn", onPathAt((*Process).unlink)},
	264:       {"nsns", onPathAt((*Process).renameOrLink)},
	sysLinkat: {"nsnsn", onPathAt((*Process).renameOrLink)},
	266:       {"sns", (*Process).symlink},
	267:       {"nsnn", onPathAt((*Process).readlink)},
	268:       {"nsn", onPathAt((*Process).chmod)},
	269:       {"ns", onPathAt((*Process).exists)}, // faccessat
	280:       {"nsTn", (*Process).setTimes},
	316:       {"nsnsn", onPathAt((*Process).renameOrLink)},
	439:       {"ns", onPathAt((*Process).exists)}, // faccessat2
	452:       {"nsnn", onPathAt((*Process).chmod)},

	// Sockets.
	41:             {"nnn", (*Process).socket},
	42:             {"nbn", onSocket((*Process).connect)},
	43:             {"nni", onSocket((*Process).accept)},
	sysSendto:      {"nbnnbn", onSocket((*Process).sendTo)},
	sysRecvfrom:    {"nnnnni", onSocket((*Process).receiveFrom)},
	46:             {"nmn", onSocket((*Process).sendMessage)},
	47:             {"nmn", onSocket((*Process).receiveMessage)},
	48:             {"nn", onSocket(func(_ *Process, c *call, o *open) int64 { return failure(o.socket.Shutdown(c.int(1))) })},
	sysBind:        {"nbn", onSocket((*Process).bind)},
	50:             {"nn", onSocket(func(_ *Process, c *call, o *open) int64 { return failure(o.socket.Listen(c.int(1))) })},
	sysGetsockname: {"nni", onSocket((*Process).localAddress)},
	52:             {"nni", onSocket((*Process).peerAddress)},
	53:             {"nnnn", (*Process).socketPair},
	54: {"nnnbn", onSocket(func(_ *Process, c *call, o *open) int64 {
		return failure(o.socket.SetOption(c.int(1), c.int(2), c.in[0]))
	})},
	55:  {"nnnni", onSocket((*Process).option)},
	288: {"nnin", onSocket((*Process).accept)},

	// Time, the process and the machine.
	35: {"t", func(p *Process, c *call) int64 { return p.sleep(c, c.in[0]) }},
	56: {"", (*Process).exec}, // clone
	57: {"", (*Process).exec}, // fork
	58: {"", (*Process).exec}, // vfork
	59: {"s", (*Process).exec},
	62: {"nn", (*Process).kill},
	63: {"n", (*Process).uname},
	96: {"n", func(p *Process, c *call) int64 {
		return p.putWords(c.Args[0], (p.now+p.wall)/1e9, (p.now+p.wall)%1e9/1e3)
	}},
	97: {"nn", func(p *Process, c *call) int64 { return p.limit(c.int(0), c.Args[1]) }},
	98: {"nn", func(p *Process, c *call) int64 { return p.putWords(c.Args[1], make([]int64, 18)...) }}, // getrusage
	99: {"n", func(p *Process, c *call) int64 {
		return p.putWords(c.Args[0], p.now/1e9, 0, 0, 0, totalMemory, totalMemory/2, 0, 0, 0, 0, 1, 0, 0, 1)
	}}, // sysinfo
	201:          {"n", func(p *Process, c *call) int64 { return p.putWords(c.Args[0], (p.now+p.wall)/1e9) + (p.now+p.wall)/1e9 }}, // time
	204:          {"nnn", func(p *Process, c *call) int64 { return p.putWords(c.Args[2], 1) + 8 }},                                 // sched_getaffinity
	228:          {"nn", (*Process).clock},
	229:          {"nn", func(p *Process, c *call) int64 { return p.putWords(c.Args[1], 0, 1) }}, // clock_getres
	230:          {"nnt", (*Process).clockSleep},
	sysExitGroup: {"n", func(p *Process, c *call) int64 { return p.end(Exit{Code: c.int(0) & 255}) }},
	234:          {"nnn", (*Process).killThread},
	302:          {"nnnn", func(p *Process, c *call) int64 { return p.limit(c.int(1), c.Args[3]) }},
	435:          {"", (*Process).exec}, // clone3
}

// init adds the calls that always have the same result.
func init() {
	for _, same := range []struct {
		result int64
		names  string
	}{
		// Advice, and settings without an effect here. sync_file_range makes nothing durable.
		{0, `getuid geteuid getgid getegid getgroups fadvise64 readahead sync_file_range mlock munlock mlockall munlockall
			setrlimit setpriority sched_setaffinity setitimer`},
		{1, "getppid"},
		{20, "getpriority"},
		{pid, "getpgid getpgrp getsid"},
		// Go and common libraries try these, and go on without them.
		{failure(linux.ENOSYS), `sendfile copy_file_range statx openat2 pidfd_open pidfd_send_signal inotify_init
			inotify_init1 io_uring_setup timer_create membarrier memfd_create mincore close_range`},
		{failure(linux.EINVAL), "prctl splice"},
		{failure(linux.ECHILD), "wait4 waitid"},
		{failure(linux.EOPNOTSUPP), `setxattr lsetxattr fsetxattr getxattr lgetxattr fgetxattr listxattr llistxattr flistxattr
			removexattr lremovexattr fremovexattr`},
	} {
		for name := range strings.FieldsSeq(same.names) {
			calls[slices.Index(names, name)].serve = func(*Process, *call) int64 { return same.result }
		}
	}
}

// onOpen makes a handler for a call whose first argument is a descriptor.
func onOpen(serve func(*Process, *call, *open) int64) handler {
	return func(p *Process, c *call) int64 {
		o := p.open(c.int(0))
		if o == nil {
			return failure(linux.EBADF)
		}
		p.touch(o)
		return serve(p, c, o)
	}
}

// onFile is onOpen for files. Devices accept the call without an effect, and all others refuse it.
func onFile(refusal linux.Errno, serve func(*Process, *call, *files.File) int64) handler {
	return onOpen(func(p *Process, c *call, o *open) int64 {
		switch {
		case o.file != nil:
			return serve(p, c, o.file)
		case refusal != linux.ENOTDIR && o.Stat().Mode&linux.ModeType == linux.ModeDevice:
			return 0
		}
		return failure(refusal)
	})
}

func onSocket(serve func(*Process, *call, *open) int64) handler {
	return onOpen(func(p *Process, c *call, o *open) int64 {
		if r, ok := o.Description.(*routes); ok {
			return p.routesCall(c, r)
		}
		if o.socket == nil {
			return failure(linux.ENOTSOCK)
		}
		return serve(p, c, o)
	})
}

// onPathAt makes a handler for a call that begins with a directory and a path.
func onPathAt(serve func(*Process, *call, place) int64) handler {
	return func(p *Process, c *call) int64 {
		at, errno := p.place(c.int(0), c.in[0])
		if errno != 0 {
			return failure(errno)
		}
		return serve(p, c, at)
	}
}

// onPath makes a handler for a call that begins with a path.
func onPath(serve func(*Process, *call, place) int64) handler {
	return func(p *Process, c *call) int64 { return serve(p, c, place{p.directory, string(c.in[0])}) }
}
