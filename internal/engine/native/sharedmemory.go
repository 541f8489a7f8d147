package native

// The processes of a binary share memory in three ways. The real fork shares anonymous memory, all mappings of a file have one
// mirror, and a segment of System V is a real file in memory. The segments end with the first process, as in a container.

import (
	"slices"

	"raftsim/internal/engine/abi"
	"raftsim/internal/engine/linux"
)

type segment struct {
	id, size, creator int64
	key               int // 0 if it is private, or removed
	mode              int64
	isRemoved         bool // it ends with its last attachment
	memory            memoryFile
}

type attachment struct {
	*segment
	at int64
}

// getSegment is shmget(2).
func (m *member) getSegment(c *call) int64 {
	const create, exclusive, hugePages, mostSegments = 0o1000, 0o2000, 0o4000, 256
	f, key, size, flags := m.family, c.int(0), c.Args[1], c.Args[2]
	at := slices.IndexFunc(f.segments, func(s *segment) bool { return key != 0 && s.key == key })
	switch {
	case at >= 0 && flags&(create|exclusive) == create|exclusive:
		return failure(linux.EEXIST)
	case at >= 0 && size <= f.segments[at].size:
		return f.segments[at].id
	case at < 0 && key != 0 && flags&create == 0:
		return failure(linux.ENOENT)
	case at >= 0 || size <= 0:
		return failure(linux.EINVAL)
	case flags&hugePages != 0 || size > m.config.Memory:
		return failure(linux.ENOMEM)
	case len(f.segments) >= mostSegments:
		return failure(linux.ENOSPC)
	}
	memory, err := m.first().guest.newFile()
	if err == nil {
		err = memory.resize(wholePages(size))
	}
	m.check(err)
	f.lastSegment++
	f.segments = append(f.segments, &segment{id: f.lastSegment, key: key, size: size, creator: m.id, mode: flags & 0o777, memory: memory})
	return f.lastSegment
}

// onSegment makes the handler of a call whose first argument is the id of a segment.
func onSegment(serve func(*member, *call, *segment) int64) handler {
	return inBinary(func(m *member, c *call) int64 {
		if s := m.family.segmentWithID(int64(c.int(0))); s != nil {
			return serve(m, c, s)
		}
		return failure(linux.EINVAL)
	}, lacksCall)
}

func lacksCall(p *Process, c *call) int64 { return p.lack(SystemCall, nameOf(c.Number)) }

func (f *family) segmentWithID(id int64) *segment {
	if at := slices.IndexFunc(f.segments, func(s *segment) bool { return s.id == id }); at >= 0 {
		return f.segments[at]
	}
	return nil
}

// controlSegment is shmctl(2).
func (m *member) controlSegment(c *call, s *segment) int64 {
	const remove, stat, newLayout = 0, 2, 0x100
	switch user := int64(m.user()); c.int(1) &^ newLayout {
	case remove:
		s.key, s.isRemoved = 0, true
		m.detach(0, 0)
		return 0
	case stat: // struct shmid_ds
		return m.putWords(c.Args[2], int64(uint32(s.key))|user<<32, user|user<<32, user|s.mode<<32, 0, 0, 0,
			s.size, 0, 0, 0, s.creator, m.family.attachmentsOf(s), 0, 0)
	}
	return failure(linux.EINVAL)
}

func (f *family) attachmentsOf(s *segment) (count int64) {
	for _, m := range f.members {
		for _, a := range m.attachments {
			if a.segment == s {
				count++
			}
		}
	}
	return count
}

// attach is the mmap that the guest makes for shmat(2).
func (m *member) attach(c *call) int64 {
	s := m.family.segmentWithID(c.Args[4] - abi.SimFirstSegment)
	if s == nil {
		return failure(linux.EINVAL)
	}
	m.attachments = append(m.attachments, attachment{segment: s, at: c.Args[0]})
	m.check(m.guest.send(s.memory))
	return 0
}

// sizeOfAttachment is shmdt(2). The guest then unmaps so many bytes.
func (m *member) sizeOfAttachment(c *call) int64 {
	if i := slices.IndexFunc(m.attachments, func(a attachment) bool { return a.at == c.Args[0] }); i >= 0 {
		return m.attachments[i].size
	}
	return failure(linux.EINVAL)
}

// detach ends the attachments that begin in a range, and the removed segments without any.
func (p *Process) detach(from, to int64) {
	if p.isGoProgram() {
		return
	}
	f := p.config.member.family
	p.attachments = slices.DeleteFunc(p.attachments, func(a attachment) bool { return from <= a.at && a.at < to })
	f.segments = slices.DeleteFunc(f.segments, func(s *segment) bool {
		ends := s.isRemoved && f.attachmentsOf(s) == 0
		if ends {
			p.first().guest.closeFile(s.memory)
		}
		return ends
	})
}
