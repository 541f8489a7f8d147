package native

// The calls preadv2 and pwritev2, and the requests of AIO, can give one transfer the effect of some flags of open(2).

import (
	"raftsim/internal/engine/linux"
	"raftsim/internal/engine/linux/files"
)

// These are the flags RWF_*. The bit 1 is RWF_HIPRI, which has no effect.
const rwfSyncData, rwfSync, rwfNoWait, rwfAppend, rwfKnown = 2, 4, 8, 16, 31

// flagsWith returns the flags of a description for a transfer.
func (o *open) flagsWith(transferFlags int) int {
	flags := o.flags
	for _, pair := range [...]struct{ transfer, open int }{
		{rwfSyncData, linux.O_DSYNC}, {rwfSync, linux.O_SYNC}, {rwfNoWait, linux.O_NONBLOCK}, {rwfAppend, linux.O_APPEND},
	} {
		if transferFlags&pair.transfer != 0 {
			flags |= pair.open
		}
	}
	return flags
}

func (o *open) setFlags(flags int) {
	o.flags = flags
	if h := o.holders; h != nil {
		for _, one := range h.all {
			one.open.flags = flags
		}
	}
	if o.file != nil {
		o.file.SetFlags(flags)
	}
}

// withTransferFlags joins the handlers of a transfer at the position of the description, and at an offset.
func withTransferFlags(atPosition, atOffset func(*Process, *call, *open) int64) func(*Process, *call, *open) int64 {
	return func(p *Process, c *call, o *open) int64 {
		offset, flags := c.Args[3], c.int(5)
		if flags&^rwfKnown != 0 {
			return failure(linux.EOPNOTSUPP)
		}
		defer o.setFlags(o.flags)
		o.setFlags(o.flagsWith(flags))
		if offset == -1 {
			return atPosition(p, c, o)
		}
		return atOffset(p, c, o)
	}
}

// writeWithFlags is pwritev2(2). ext4 cannot promise that a write to its cache does not wait.
func (p *Process) writeWithFlags(c *call, o *open) int64 {
	if o.file != nil && c.int(5)&rwfNoWait != 0 && o.flags&linux.O_DIRECT == 0 {
		return failure(linux.EOPNOTSUPP)
	}
	return withTransferFlags((*Process).write, (*Process).writeAt)(p, c, o)
}

// syncWritten begins the sync that ends a write with O_DSYNC or O_SYNC among its flags.
func (p *Process) syncWritten(f *files.File, flags int, done func(linux.Errno)) linux.Errno {
	dataOnly := flags&linux.O_SYNC != linux.O_SYNC
	return f.SyncWritten(dataOnly, done)
}
