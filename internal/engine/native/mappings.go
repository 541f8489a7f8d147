package native

import (
	"slices"

	"raftsim/internal/engine/abi"
	"raftsim/internal/engine/linux"
	"raftsim/internal/engine/linux/files"
)

// mirrorSize is the room of one mapped file in the shared memory, which is sparse.
const mirrorSize = 1 << 40

// sharedSize is the size of that memory.
const sharedSize int64 = 1 << 62

// mirror is the copy of a file in the shared memory. All mappings of the file show it, also those of a binary's children.
// In a build with cgo it is a real file of the same size, so the real kernel raises SIGBUS past its end.
type mirror struct {
	p          *Process
	inode      uint64
	memory     memoryFile
	base, size int64
	feed       *files.Mapping // keeps it current
	users      int
}

func (p *Process) newMirror(f *files.File) (*mirror, linux.Errno) {
	p = p.first()
	p.touchFiles()
	p.mirrors++
	m := &mirror{p: p, inode: f.Stat().Inode, memory: p.guest.memory, base: p.mirrors * mirrorSize}
	if m.hasOwnFile() {
		own, err := p.guest.newFile()
		p.check(err)
		if err != nil {
			return nil, linux.ENOMEM
		}
		m.memory, m.base = own, 0
	}
	var errno linux.Errno
	if m.feed, errno = f.Map(m, false); errno != 0 {
		m.free()
	}
	return m, errno
}

func (m *mirror) hasOwnFile() bool { return m.p.guest.hasChannel }

func (m *mirror) free() {
	if m.hasOwnFile() {
		m.p.guest.closeFile(m.memory)
	} else {
		m.Resize(0)
	}
}

// newFile returns a file that lasts until closeFile, or the end of the guest.
func (g *guest) newFile() (memoryFile, error) {
	f, err := newMemoryFile()
	if err == nil {
		g.mirrors = append(g.mirrors, f)
	}
	return f, err
}

func (g *guest) closeFile(f memoryFile) {
	if i := slices.Index(g.mirrors, f); i >= 0 {
		g.mirrors = slices.Delete(g.mirrors, i, i+1)
		f.close()
	}
}

func (m *mirror) Resize(size int64) {
	switch {
	case !m.p.alive() || size == m.size:
	case m.hasOwnFile():
		m.p.check(m.memory.resize(size))
		m.p.check(m.memory.erase(m.size, files.BlockSize)) // stores past the old end are lost
	case size < m.size: // the last page must become a hole too
		m.p.check(m.memory.erase(m.base+size, wholePages(m.size)-size))
	}
	m.size = size
	m.p.watchEnds()
}

func (m *mirror) Write(b []byte, off int64) {
	// A guest puts a predicted write into the mirror itself.
	if p := m.p; p.alive() && (!p.serving || p.call.Predicted == 0) {
		p.check(m.memory.writeAt(b, m.base+off))
	}
}

// check ends the process if the real machine has refused something.
func (p *Process) check(err error) {
	if err != nil && p.state != ended {
		p.state, p.exit = ended, Exit{Err: &LimitError{Limit: Lost, Amount: err.Error()}}
	}
}

// mapping is a range of the guest's addresses that shows a file.
type mapping struct {
	at, size, offset int64
	mirror           *mirror
	handle           *files.Mapping
	shared, writable bool
	isCounted        bool // the host counts it for Config.Memory; a guest with C does that itself
	path             string
}

// mapFile is mmap(2) for a file. The guest has chosen the address. The result is the offset in the real file.
func (p *Process) mapFile(c *call) int64 {
	const shared, write, fixed, low, noReplace = 1, 2, 0x10, 0x40, 0x100000
	const validate, synchronous = 3, 0x80000
	o := p.open(c.int(4))
	m := &mapping{at: c.Args[0], size: c.Args[1], offset: c.Args[5], writable: c.Args[2]&write != 0 && c.Args[3]&shared != 0}
	m.shared = c.Args[3]&shared != 0
	switch {
	case c.Args[3]&noReplace != 0 && p.hasC(): // the guest serves the addresses that it can
		p.addRefusal("mmap (MAP_FIXED_NOREPLACE at an address that the simulator reserves)")
		return failure(linux.ENOMEM)
	case c.Args[3]&(low|fixed) == low && arch == &amd64:
		return p.lackPart(c, "with MAP_32BIT")
	case c.Args[3]&(validate|synchronous) == validate|synchronous: // only persistent memory has it
		return failure(linux.EOPNOTSUPP)
	case c.Args[4] > abi.SimFirstSegment && !p.isGoProgram():
		return p.config.member.attach(c)
	case o == nil:
		return failure(linux.EBADF)
	case o.file == nil:
		if f, ok := o.Description.(*imageFile); ok {
			p.noteCode(c, f.Node)
			return f.mapAt(m)
		}
		if o.Stat().Mode&linux.ModeType == linux.ModeDevice {
			return p.refuse(c, linux.ENODEV)
		}
		return failure(linux.ENODEV)
	case m.offset < 0 || m.offset%4096 != 0:
		return failure(linux.EINVAL)
	case m.offset > mirrorSize-m.size:
		return failure(linux.ENOMEM)
	}
	var errno linux.Errno
	if m.handle, errno = o.file.Map(nil, m.writable); errno != 0 {
		return failure(errno)
	}
	if m.mirror = p.mirrorOf(o.Stat().Inode); m.mirror == nil {
		if m.mirror, errno = p.newMirror(o.file); errno != 0 {
			m.handle.Close()
			return failure(errno)
		}
	}
	m.mirror.users++
	m.path = o.path
	if !m.mirror.hasOwnFile() {
		m.isCounted = !m.shared && c.Args[2]&write != 0
		mayBecomeWritable := m.shared && m.handle.MayStore() && p.binary.memoryUse().mayProtect
		m.writable = m.writable || mayBecomeWritable // the guest does not tell of mprotect
		p.unmapRange(m.at, m.at+m.size)
	}
	p.mappings = append(p.mappings, m)
	p.mappingsChanged()
	if m.mirror.hasOwnFile() {
		p.check(p.guest.send(m.mirror.memory))
	}
	return m.mirror.base + m.offset
}

// mirrorOf returns the mirror of a file, or nil.
func (p *Process) mirrorOf(inode uint64) *mirror {
	for other := range p.All {
		for _, m := range other.mappings {
			if m.mirror.inode == inode {
				return m.mirror
			}
		}
	}
	return nil
}

// unmapFiles is munmap(2) for files.
func (p *Process) unmapFiles(c *call) int64 {
	if c.Args[0]%pageSize != 0 || c.Args[1] <= 0 {
		return failure(linux.EINVAL)
	}
	p.unmapRange(c.Args[0], c.Args[0]+wholePages(c.Args[1]))
	p.mappingsChanged()
	return 0
}

func (p *Process) unmapRange(from, to int64) {
	p.detach(from, to)
	for _, m := range slices.Clone(p.mappings) {
		if m.at < to && from < m.at+m.size {
			p.checkProtection(m)
			p.storeMapping(m)
			p.cut(m, from, to)
		}
	}
}

// cut removes a range from a mapping.
func (p *Process) cut(m *mapping, from, to int64) {
	for _, rest := range [...]struct{ from, to int64 }{{from: m.at, to: from}, {from: to, to: m.at + m.size}} {
		if rest.from >= rest.to {
			continue
		}
		p.mappings = slices.Insert(p.mappings, slices.Index(p.mappings, m), m.part(rest.from, rest.to-rest.from))
	}
	p.unmap(m)
}

// part returns a new mapping that begins within m.
func (m *mapping) part(at, size int64) *mapping {
	part := *m
	part.at, part.size, part.offset, part.handle = at, size, m.offset+at-m.at, m.handle.Copy()
	m.mirror.users++
	return &part
}

// mappingsChanged leaves to a guest without C the memory that its private copies of files cannot take.
func (p *Process) mappingsChanged() {
	if p.guest.hasChannel {
		return
	}
	p.watchEnds()
	h := p.guest.header
	h.Memory = p.config.Memory
	for _, m := range p.mappings {
		if m.isCounted {
			h.Memory -= m.size
		}
	}
	if h.Memory < 0 {
		p.end(Exit{Err: p.memoryError()})
	}
}

// protectFiles is mprotect(2) with PROT_WRITE, for files. Only guests with C ask.
func (p *Process) protectFiles(c *call) int64 {
	for from, to := c.Args[0], c.Args[0]+c.Args[1]; from < to; {
		m, end := p.firstPart(from, to)
		if m != nil && m.shared {
			if !m.handle.MayStore() {
				return failure(linux.EACCES)
			}
			m.writable = true
		}
		from = end
	}
	return 0
}

// remapFile is mremap(2) for files. The guest has already moved the range, and names its new address.
func (p *Process) remapFile(c *call) int64 {
	from, oldSize, size, to := c.Args[0], c.Args[1], c.Args[2], c.Args[3]
	m := p.mappingAt(from)
	if p.hasC() { // it can use an address again
		m, _ = p.firstPart(from, from+oldSize)
	}
	if m == nil {
		return 0
	}
	if size < oldSize {
		p.storeMapping(m)
	}
	moved := m.part(from, size)
	moved.at = to
	p.mappings = append(p.mappings, moved)
	p.cut(m, from, from+oldSize)
	p.mappingsChanged()
	return 0
}

func (p *Process) unmap(m *mapping) {
	p.mappings = slices.DeleteFunc(p.mappings, func(other *mapping) bool { return other == m })
	m.handle.Close()
	if m.mirror.users--; m.mirror.users == 0 {
		p.touchFiles()
		m.mirror.feed.Close()
		m.mirror.free()
	}
}

func (p *Process) mappingAt(at int64) *mapping {
	for _, m := range p.mappings {
		if m.at <= at && at < m.at+m.size {
			return m
		}
	}
	return nil
}

// residentPages is mincore(2). grep and diff search for the ends of their stack with it. Stored cases, which have no children, never got an error.
func (p *Process) residentPages(c *call) int64 {
	if p.HasForked() {
		if mapped, _ := p.realBytes(c.Args[0], c.Args[0]+c.Args[1]); mapped < c.Args[1] {
			return failure(linux.ENOMEM)
		}
	}
	b := p.buffer((c.Args[1] + 4095) / 4096)
	for i := range b {
		b[i] = 1
	}
	p.put(c.Args[2], b)
	return 0
}

// store writes to a file what the guest has stored in its mappings. The host does not see stores when they happen.
// It looks for them before a read or a sync of the file, and when a mapping or the process ends.
func (p *Process) store(f *files.File) {
	for other := range p.All {
		for _, m := range other.mappings {
			if m.writable && m.mirror.inode == f.Stat().Inode {
				p.storeMapping(m)
			}
		}
	}
}

// storeAll is store for all files.
func (p *Process) storeAll() {
	for other := range p.All {
		p.storeMappings(other.mappings)
	}
}

func (p *Process) storeMappings(all []*mapping) {
	for _, m := range all {
		p.storeMapping(m)
	}
}

func (p *Process) storeMapping(m *mapping) linux.Errno {
	const piece = 1 << 20
	if !m.writable || p.guest.header == nil {
		return 0
	}
	state, end := p.state, min(m.offset+m.size, m.mirror.size)
	buffer := make([]byte, min(piece, max(end-m.offset, 0)))
	for at := m.offset; p.state == state; {
		// A hole of the mirror is a hole of the file. Databases map gigabytes of them.
		if at = m.mirror.memory.nextData(m.mirror.base+at) - m.mirror.base; at >= end {
			break
		}
		b := buffer[:min(piece, end-at)]
		if err := m.mirror.memory.readAt(b, m.mirror.base+at); err != nil {
			p.check(err)
			return linux.EIO
		}
		if errno := m.handle.Store(b, at); errno != 0 {
			return errno
		}
		at += piece
	}
	return 0
}
