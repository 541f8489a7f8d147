// Package program describes a finished program. Package build makes one, and package native runs it.
package program

// Executable is a program for the simulator. It is plain data: a run needs only this value and the files that it names.
// The bytes of the program do not depend on the folder or the user that builds it.
type Executable struct {
	Path  string // after a build, it is in the user's cache, which keeps it for some days
	Hash  string // SHA-256 of the file, in hex
	Zones string // the path of the zoneinfo.zip of its Go toolchain
	C     CTools `json:",omitzero"` // zero for a program without C
	// TwoGodebugs says that the GODEBUG defaults of its source depend on build.Source.OuterGodebug.
	TwoGodebugs bool
	// Packages has each Go package outside the standard library. It says whether its source is in a local folder, and not in a release.
	Packages map[string]bool `json:",omitempty"`
	// Module is the module under test. In a local folder, its Version is "" unless the user has named one.
	Module, Version string
	// CoverFolders has the source folder of each package, by import path. It is nil without coverage counters.
	CoverFolders map[string]string
	// Assertions has the names of those assertions of the Antithesis SDK that some run must reach.
	Assertions []string
	// Binary is the path of a finished program in the archive Image. Path is then its loader, and Hash covers all three.
	Binary, Image string
	// IdleFork lets fork return a child that never runs. It needs Binary, and Hash covers it.
	IdleFork bool `json:",omitempty"`

	Raft []RaftLibrary `json:",omitempty"`
	// Hooked says that build.Source.RaftHooks has changed the program, if only in a library that it never starts.
	Hooked bool `json:",omitempty"`
	// ReportsStates says that the program has package raftstate, and the runtime for it.
	ReportsStates bool `json:",omitempty"`
}

// CTools names the versions of the C compiler and of the C library, for people.
type CTools struct{ Compiler, Libc string }

// HasC reports whether the program runs code that is not Go: it has cgo, or it loads a binary.
func (e *Executable) HasC() bool { return e.C != CTools{} }

// Scripts returns the files with the first commands for gdb and for Delve. Only a debug build has them.
func (e *Executable) Scripts() (gdb, delve string) { return e.Path + ".gdb", e.Path + ".dlv" }

// RaftLibrary is a known Raft library in a program.
type RaftLibrary struct {
	Path, Version string // of its package; a copy in another module has no version
	Reports       bool   // it reports the steps of its snapshots
	Frequent      bool   // it can take frequent snapshots
	Misfit        string // why this release lacks one of these two, although others have it; or ""
}
