package native

// A request of io_submit(2) moves its bytes at once, as pread and pwrite do, except for those of aiodirect.go.
// If it syncs, its event waits for the disk.

import (
	"encoding/binary"
	"slices"

	"raftsim/internal/engine/abi"
	"raftsim/internal/engine/linux"
)

// These are the values of controlBlock.Command.
const aioRead, aioWrite, aioSync, aioSyncData, aioPoll, aioReadVector, aioWriteVector = 0, 1, 2, 3, 5, 7, 8

// controlBlock is a struct iocb.
type controlBlock struct {
	Data                             int64
	Key, TransferFlags               uint32
	Command, Priority                uint16
	Descriptor                       int32
	Buffer, Length, Offset, Reserved int64
	Flags, EventDescriptor           int32
}

type aioRequest struct {
	controlBlock
	at      int64 // the address of the block
	context *aioContext
	open    *open
	counter *counter // the eventfd that hears of its end, or nil
}

func (b *controlBlock) reads() bool  { return b.Command == aioRead || b.Command == aioReadVector }
func (b *controlBlock) writes() bool { return b.Command == aioWrite || b.Command == aioWriteVector }
func (b *controlBlock) syncs() bool  { return b.Command == aioSync || b.Command == aioSyncData }

// submitRequest starts the request at an address. It returns 0, later, or the error for io_submit.
func (p *Process) submitRequest(c *call, a *aioContext, at int64) int64 {
	r := &aioRequest{at: at, context: a}
	errno := p.fetchRequest(r)
	if errno != 0 {
		return failure(errno)
	}
	_, inImage := r.open.Description.(*imageFile)
	isForFile := r.open.file != nil || inImage && r.reads()
	if !isForFile || r.Command == aioPoll {
		return p.lackPart(c, "for more than reads, writes and syncs of files")
	}
	p.touch(r.open)
	if r.reads() {
		return r.read(p, c)
	}
	return p.serveOnStack(c, r.open, r.writes(), r.change)
}

// fetchRequest fills a request from the guest's memory, and checks it.
func (p *Process) fetchRequest(r *aioRequest) linux.Errno {
	const blockSize, hasEventDescriptor = 64, 1
	if r.at == 0 {
		return linux.EFAULT
	}
	_, _ = binary.Decode(p.fetch(r.at, blockSize), le, &r.controlBlock) // it has a fixed size
	r.open = p.open(int(r.Descriptor))
	switch {
	case r.Reserved != 0 || r.Length < 0:
		return linux.EINVAL
	case r.context.isFull():
		return linux.EAGAIN
	case r.open == nil || r.open.flags&linux.O_PATH != 0:
		return linux.EBADF
	}
	if r.Flags&hasEventDescriptor != 0 {
		o := p.open(int(r.EventDescriptor))
		if o == nil {
			return linux.EBADF
		}
		r.counter, _ = o.Description.(*counter)
		if r.counter == nil {
			return linux.EINVAL
		}
	}
	return r.checkCommand()
}

func (r *aioRequest) checkCommand() linux.Errno {
	access := r.open.flags & linux.O_ACCMODE
	hasBuffer := r.Buffer != 0 || r.Length != 0
	hasTransfer := hasBuffer || r.Offset != 0 || r.TransferFlags != 0
	switch {
	case r.Command == aioPoll, r.syncs() && !hasTransfer:
	case !r.reads() && !r.writes():
		return linux.EINVAL
	case r.TransferFlags&^rwfKnown != 0:
		return linux.EOPNOTSUPP
	case r.reads() && access == linux.O_WRONLY:
		return linux.EBADF
	case r.writes() && access == linux.O_RDONLY:
		return linux.EBADF
	case r.Offset < 0:
		return linux.EINVAL
	case r.Buffer == 0 && r.Length > 0:
		return linux.EFAULT
	}
	return 0
}

// parts is Process.vector for a read or a write.
func (r *aioRequest) parts(p *Process) (parts [][2]int64, buffer []byte) {
	if r.Command == aioReadVector || r.Command == aioWriteVector {
		return p.vector(r.Buffer, r.Length)
	}
	length := min(r.Length, abi.SimMaxIO)
	return [][2]int64{{r.Buffer, length}}, p.scratchOf(length)
}

func (r *aioRequest) read(p *Process, c *call) int64 {
	parts, b := r.parts(p)
	if p.guest.header.Replied+int64(len(b)) > abi.SimMaxIO { // earlier reads of this call have filled the reply
		return wouldBlock
	}
	p.noteReadOf(r.open)
	r.context.running++
	n := p.readInto(c, r.open, b, r.Offset)
	p.scatter(parts, b[:max(n, 0)])
	p.completeAIO(r, n)
	return 0
}

// change starts a write or a sync.
func (r *aioRequest) change(p *Process, c *call) int64 {
	r.context.running++
	if r.syncs() {
		r.sync(p)
		return 0
	}
	f := r.open.file
	b := p.gatherParts(r.parts(p))
	if p.state == ended {
		return 0
	}
	if r.TransferFlags&rwfAppend != 0 {
		r.Offset = f.Stat().Size
	}
	flags := r.open.flagsWith(int(r.TransferFlags))
	syncs := flags&linux.O_DSYNC != 0
	if !syncs && r.isDirect() {
		p.directWrites = append(p.directWrites, directWrite{request: r, bytes: slices.Clone(b)})
		return 0
	}
	n := outcome(f.WriteAt(b, r.Offset))
	p.noteWritten(c, r.open, b)
	if n > 0 && syncs {
		r.await(p, n, func(done func(linux.Errno)) linux.Errno { return p.syncWritten(f, flags, done) })
	} else {
		p.completeAIO(r, n)
	}
	return 0
}

func (r *aioRequest) sync(p *Process) {
	f := r.open.file
	p.store(f)
	r.await(p, 0, func(done func(linux.Errno)) linux.Errno { return f.Sync(r.Command == aioSyncData, done) })
}

// await starts a sync. If that succeeds, the request has the given result.
func (r *aioRequest) await(p *Process, result int64, start func(done func(linux.Errno)) linux.Errno) {
	if p.state == ended {
		return
	}
	done := func(errno linux.Errno) { p.completeAIO(r, outcome(result, errno)) }
	if errno := start(done); errno != linux.Later {
		done(errno)
	}
}
