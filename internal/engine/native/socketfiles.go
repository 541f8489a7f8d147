package native

import (
	"cmp"

	"raftsim/internal/engine/linux"
)

// socketFiles implements sockets.Names. As on Linux, a socket file outlasts its process, and the path is taken until a
// program removes it.
type socketFiles struct{ p *Process }

func (s socketFiles) Create(path string, mode uint32) (uint64, linux.Errno) {
	s.p.unpack(place{s.p.directory, path})
	at, errno := s.p.resolve(place{s.p.directory, path}, false)
	if errno = cmp.Or(errno, s.p.refusesName(at)); errno != 0 {
		return 0, errno
	}
	return s.p.config.Files.MakeSocket(s.p.directory, at.path, mode)
}

func (s socketFiles) Find(path string) (uint64, linux.Errno) {
	const write = 2
	at, _ := s.p.resolve(place{s.p.directory, path}, true)
	path = at.path
	stat, errno := s.p.config.Files.Stat(s.p.directory, path, true)
	if errno == 0 {
		errno = s.p.config.Files.Access(s.p.directory, path, true, write)
	}
	return stat.Inode, errno
}
