package abd

import (
	"fmt"

	"raftsim/raft/vfs"
)

// Moment is a moment between two effects of a replica, at which its process may crash.
type Moment uint8

const (
	MomentRestored Moment = iota // the replica has read its disk
	MomentReceived               // the replica is about to handle a message
	// MomentWritten: a version or a new file is written, but its sync is not submitted.
	MomentWritten
	MomentSubmitted // the sync of a version is submitted, but not complete
	MomentBegun     // the sync of a new file is submitted
	MomentSynced    // data has become durable, but no answer was sent
	MomentSent      // an answer was sent
	MomentRemoved   // older files were removed
	moments
)

// MomentNames returns the names of the moments, by number.
func MomentNames() []string {
	return []string{"restored", "received", "written", "submitted", "begun", "synced", "sent", "removed"}
}

// MomentDocs describes each moment, by number.
func MomentDocs() []string {
	return []string{
		"a replica has read what is on its disk", "a replica is about to handle a message",
		"a replica has written something and submitted no sync", "a replica has submitted the sync of a version",
		"a replica has submitted the sync of a new file", "data has become durable, but no response was sent",
		"a response was sent", "a replica has removed older files",
	}
}

// Host has the callbacks of a replica.
type Host interface {
	// Moment reports that the replica has reached m. If it returns false, the process has crashed,
	// and the replica must do nothing more.
	Moment(m Moment) bool
	// Send sends a message to its client. It must not keep m.
	Send(m *Message)
	// Halt reports that the replica cannot continue because of an error of its disk. After a
	// restart it reads its disk again.
	Halt(err error)
}

// Config configures a replica.
type Config struct {
	FileBytes int64 // bytes appended to a file before the next one begins, above 0
	// MaxWaiting: most answers that wait for the disk, above 0; further messages get no answer, so
	// clients retry them.
	MaxWaiting int
}

// Stats counts the events of a replica.
type Stats struct {
	Stores     uint64 // stores of a newer version
	Superseded uint64 // stores of an older version
	Repeats    uint64 // stores of the current version
	Ties       uint64 // stores of a version with the same counter, so that the writers' ids decided
	Files      uint64 // files begun
	Refused    uint64 // messages without an answer, because too many answers waited
}

// Replica stores versions. It is not safe for concurrent use. It must not be called after its
// process has crashed.
type Replica struct {
	config Config
	fs     vfs.FS
	host   Host

	cells   []cell     // by key
	done    vfs.Ticket // this sync and all earlier ones are complete
	last    vfs.Ticket // the last submitted sync
	waiting []waiting  // answers in the order of their creation

	file   vfs.File
	number uint64 // number of the file
	size   int64
	limit  int64      // size at which the next file begins
	old    []string   // files that the newest one replaces
	retire vfs.Ticket // sync after which they may be removed
	buffer []byte
	reply  Message
	stats  Stats
}

// cell has the version of a key, and the sync that makes it durable.
type cell struct {
	version Version
	ticket  vfs.Ticket
}

// waiting is an answer that waits until its version is durable.
type waiting struct {
	ticket  vfs.Ticket
	message Message
}

// Start starts a replica on its file system, which is empty the first time. The replica answers as
// soon as all its versions are durable again. Start returns an error if it cannot read the files.
// If the process crashes, or a write fails, the host learns this by its callbacks.
func Start(c Config, fs vfs.FS, host Host) (*Replica, error) {
	if c.FileBytes <= 0 || c.MaxWaiting <= 0 {
		return nil, fmt.Errorf("abd: a replica needs FileBytes and MaxWaiting above 0, not %d and %d", c.FileBytes, c.MaxWaiting)
	}
	r := &Replica{config: c, fs: fs, host: host}
	if err := r.restore(); err != nil {
		return nil, err
	}
	if host.Moment(MomentRestored) {
		r.begin()
		for key := range r.cells {
			r.cells[key].ticket = r.retire
		}
	}
	return r, nil
}

// Handle handles a message of a client.
func (r *Replica) Handle(m *Message) {
	if !r.host.Moment(MomentReceived) {
		return
	}
	if len(r.waiting) >= r.config.MaxWaiting {
		r.stats.Refused++
		return
	}
	reply := &r.reply
	*reply = Message{Kind: Answer, Client: m.Client, Operation: m.Operation, Key: m.Key}
	c := r.cell(m.Key)
	if m.Kind == Store {
		if !r.store(m.Key, m.Version) {
			return
		}
		reply.Kind, reply.Version = Stored, m.Version
	} else {
		reply.Version = c.version
	}
	// Answer only after the version is durable, because the client relies on it even after a power
	// loss.
	if c.ticket > r.done {
		r.waiting = append(r.waiting, waiting{c.ticket, *reply})
		return
	}
	r.host.Send(reply)
	r.host.Moment(MomentSent)
}

// store stores a version if it is newer. It returns false if the process has crashed.
func (r *Replica) store(key uint64, v Version) bool {
	c := &r.cells[key]
	if v.Counter == c.version.Counter && v.Writer != c.version.Writer {
		r.stats.Ties++
	}
	switch {
	case v.Timestamp == c.version.Timestamp:
		r.stats.Repeats++
		return true
	case v.Less(c.version.Timestamp):
		r.stats.Superseded++
		return true
	}
	r.stats.Stores++
	c.version = v
	if r.size < r.limit {
		return r.append(key, v)
	}
	alive := r.begin()
	c.ticket = r.retire
	return alive
}

// HandleSync handles the completion of a sync. Completions must come in the order of their tickets.
// After a failed sync the replica halts, because it does not know which data is durable. After a
// restart it makes all its data durable again.
func (r *Replica) HandleSync(t vfs.Ticket, err error) {
	if err != nil {
		r.halt(err)
		return
	}
	r.done = t
	if !r.host.Moment(MomentSynced) {
		return
	}
	kept := 0
	for i := range r.waiting {
		w := &r.waiting[i]
		if w.ticket > r.done {
			r.waiting[kept] = *w
			kept++
			continue
		}
		r.host.Send(&w.message)
		if !r.host.Moment(MomentSent) {
			return
		}
	}
	r.waiting = r.waiting[:kept]
	if r.retire != 0 && r.done >= r.retire {
		r.retire = 0
		r.removeOld()
	}
}

// Version returns the replica's version of a key, which may not be durable yet.
func (r *Replica) Version(key uint64) Version {
	if key >= uint64(len(r.cells)) {
		return Version{}
	}
	return r.cells[key].version
}

// Stats returns the counters.
func (r *Replica) Stats() Stats { return r.stats }

// cell returns the cell of a key, which must be below MaxKeys.
func (r *Replica) cell(key uint64) *cell {
	for key >= uint64(len(r.cells)) {
		r.cells = append(r.cells, cell{})
	}
	return &r.cells[key]
}

func (r *Replica) ticket() vfs.Ticket {
	r.last++
	return r.last
}

func (r *Replica) halt(err error) { r.host.Halt(err) }
