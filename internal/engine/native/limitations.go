package native

// This file tells Config.Limited of calls that fail only in the simulator. Packages files and sockets tell of their own.

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"raftsim/internal/engine/linux"
	"raftsim/internal/engine/linux/sockets"
)

// noteFailure follows a call that has failed.
func (p *Process) noteFailure(row *callRow, c *call, errno linux.Errno) {
	limited := p.config.Limited
	switch {
	case row.level.hasFallback, c.Number == sysPrctl && c.Args[0] == nameMemory:
	case row.level.support == Refused, errno == linux.ENOSYS && isLaterCall(c), c.Number == sysPrctl:
		limited.Note(linux.RefusedCall, nameOf(c.Number))
	case row.level.support == Partial && errno == linux.EOPNOTSUPP:
		limited.Note(linux.RefusedCall, fmt.Sprintf("%s (%s)", nameOf(c.Number), row.level.note))
	case c.Number == sysSocket && (errno == linux.EAFNOSUPPORT || errno == linux.ESOCKTNOSUPPORT):
		limited.Note(linux.RefusedSocket, fmt.Sprintf("family %d with type %d", c.int(0), c.int(1)&^(linux.O_NONBLOCK|linux.O_CLOEXEC)))
	case errno != linux.ENOENT || c.Caller == 0: // the runtime looks for many files
	case c.Number == sysConnect:
		if a, _ := sockets.ParseAddress(c.in[0]); withinAny(a.Path, "/dev", "/run", "/var/run") {
			limited.Note(linux.NoService, a.Path)
		}
	case strings.Contains(row.kinds, "s"):
		p.noteMissing(path.Clean(string(c.in[0])))
	}
}

// noteMissing takes the path of a file that does not exist.
func (p *Process) noteMissing(name string) {
	const rootCertificates = "/etc/ssl/certs"
	isOwn := func(own Program) bool { return own.Name == path.Base(name) }
	switch m := p.config.member; {
	case name == rootCertificates, withinAny(name, "/dev", "/proc", "/sys") && !within(name, "/dev/shm"):
		p.config.Limited.Note(linux.NoFile, name)
	case m != nil && slices.ContainsFunc(m.family.programs, isOwn): // it starts without a file
	case withinAny(path.Dir(name), "/bin", "/sbin", "/usr/bin", "/usr/sbin", "/usr/local/bin"):
		p.config.Limited.Note(linux.NoProgram, path.Base(name))
	}
}

func withinAny(name string, folders ...string) bool {
	return slices.ContainsFunc(folders, func(folder string) bool { return within(name, folder) })
}
