package wasi

// System is the operating system of one instance. The instance calls it while it runs. A method may
// end the instance by calling [Exit].
type System interface {
	// Now returns the time of the machine, in nanoseconds since the run began.
	Now() int64
	// Random fills p. With it, the instance chooses the order of map iterations, of select cases, and
	// of goroutines if Shuffled returns true. Otherwise goroutines run in the order in which they
	// became ready.
	Random(p []byte)
	Shuffled() bool
	// Output receives what the program writes to its standard output and error.
	Output(p []byte)

	// Paths are clean, relative to the root, and "." is the root.
	Open(path string, how Flags) (Descriptor, Errno)
	Stat(path string) (Info, Errno)
	Mkdir(path string) Errno
	Remove(path string, directory bool) Errno
	Rename(from, to string) Errno
}

// Flags say how a path is opened.
type Flags uint8

const (
	Create    Flags = 1 << iota // make the file if it does not exist
	Directory                   // fail if it is not a directory
	Exclusive                   // with Create: fail if it exists
	Truncate                    // make it empty
)

// Kind is the type of a descriptor, as in WASI.
type Kind uint8

const (
	KindDevice    Kind = 2
	KindDirectory Kind = 3
	KindFile      Kind = 4
	KindStream    Kind = 6
	KindLink      Kind = 7 // a symbolic one
)

// Info describes a file or directory. Modified is in nanoseconds since the run began.
type Info struct {
	Kind     Kind
	Inode    uint64
	Size     int64
	Modified int64
}

// Descriptor is an open file, directory or stream.
type Descriptor interface {
	Info() Info
	Read(p []byte) (int, Errno) // (0, 0) is the end of a stream
	Write(p []byte) (int, Errno)
	// Ready reports whether a read, or a write, can do something.
	Ready(write bool) bool
	Close()
}

// File is a Descriptor of kind KindFile.
type File interface {
	Descriptor
	ReadAt(p []byte, offset int64) (int, Errno) // (0, 0) is the end of the file
	WriteAt(p []byte, offset int64) (int, Errno)
	Truncate(size int64) Errno
	// Sync returns ErrAgain until the bytes are durable. Ready(true) then returns true.
	Sync() Errno
}

// DirectoryReader is a Descriptor of kind KindDirectory. Its Sync makes the names durable, and
// returns ErrAgain until then.
type DirectoryReader interface {
	Descriptor
	Entries() []Entry
	Sync() Errno
}

// Entry is a name in a directory.
type Entry struct {
	Name  string
	Kind  Kind
	Inode uint64
}

// controller is a Descriptor with further calls. A program makes them with sim_control, which is no part of WASI.
type controller interface {
	Control(call int, argument int64) (int64, Errno)
}

// Listener is a Descriptor that accepts streams.
type Listener interface {
	Descriptor
	Accept() (Descriptor, Errno)
}
