// Package linux has what the parts of the simulated Linux share: error numbers, flags, and open
// descriptions. All numbers are those of linux/amd64, on every platform.
//
// Package files has the file system of a machine, and package sockets its TCP and UDP. Neither knows
// descriptors or the memory of a guest. An engine decodes the calls of its guests, and calls them.
package linux

// Description is an open file, directory, socket or pipe. Several descriptors can share one.
type Description interface {
	// Read and Write never wait: they return EAGAIN. (0, 0) from Read is the end of a file or a stream.
	Read(p []byte) (int, Errno)
	Write(p []byte) (int, Errno)
	Stat() Stat
	// Close is called once, when the last descriptor is closed.
	Close()
}

// Pollable is a description that epoll accepts.
type Pollable interface {
	Description
	// Ready reports whether a read, and whether a write, would not return EAGAIN.
	Ready() (read, write bool)
	// Watch sets the function that is called whenever a read or a write may have become possible. It
	// replaces the one before it, and may be nil.
	Watch(changed func())
}

// These are the events of poll(2) and epoll(7).
const (
	POLLIN     = 1
	POLLOUT    = 4
	POLLERR    = 8
	POLLHUP    = 0x10
	POLLRDNORM = 0x40
	POLLRDHUP  = 0x2000
)

// Stat describes a file, as struct stat does.
type Stat struct {
	Volume Volume
	Inode  uint64
	Mode   uint32 // one of the types ModeFile, ..., and the permissions
	Links  uint32
	Owner  User
	Size   int64
	// These are nanoseconds since 1970. As with the mount option noatime, a read does not set Accessed.
	Accessed, Modified, Changed int64
}

// Volume is a file system. Two files are the same if they have one volume and one inode.
type Volume uint8

// These are the volumes of a machine.
const (
	Disk Volume = iota
	Devices
	PipesAndSockets
	KernelFiles
)

// User is the id of a user, and that of the user's only group.
type User uint32

// These are the users of a machine.
const (
	Root         User = 0
	OrdinaryUser User = 1000
)

// These are the types in Stat.Mode.
const (
	ModeType      = 0o170000
	ModePipe      = 0o010000
	ModeDevice    = 0o020000
	ModeDirectory = 0o040000
	ModeFile      = 0o100000
	ModeLink      = 0o120000
	ModeSocket    = 0o140000
)

// These are the flags of open(2).
const (
	O_RDONLY    = 0
	O_WRONLY    = 1
	O_RDWR      = 2
	O_ACCMODE   = 3
	O_CREAT     = 0o100
	O_EXCL      = 0o200
	O_TRUNC     = 0o1000
	O_APPEND    = 0o2000
	O_NONBLOCK  = 0o4000
	O_DSYNC     = 0o10000
	O_DIRECT    = 0o40000
	O_DIRECTORY = 0o200000
	O_NOFOLLOW  = 0o400000
	O_CLOEXEC   = 0o2000000
	O_SYNC      = 0o4010000
	O_PATH      = 0o10000000
)
