package hosted

import (
	"encoding/binary"
	"fmt"

	"raftsim/internal/run/stage"
	"raftsim/network"
	"raftsim/scenarios/hosted/wasi"
	"raftsim/sim"
)

// A request is a frame with its length, the client, the number of the request, and the command.
// A reply is a frame with its length, the client, the number, a status, and the result. guest/serve.go
// is the other side.
const frameHead = 4 + 8 + 8

// status says what a server answers.
type status uint8

const (
	statusDone    status = iota // the command took effect, and the result is its result
	statusRefused               // it did not and will not take effect: another server may do it
	statusUnknown               // it may take effect, and the result is the text of an error
)

// attemptBits is how many bits of the number in a frame count the requests for one operation. The other
// bits are the number of the operation.
const attemptBits = 16

func numberOf(operation, attempt uint64) uint64 {
	return operation<<attemptBits | attempt&(1<<attemptBits-1)
}

func operationNumber(number uint64) uint64 { return number >> attemptBits }

// operationIn returns the client and the number of the operation of a frame.
func operationIn(frame []byte) (client, number uint64) {
	return binary.LittleEndian.Uint64(frame[4:]), operationNumber(binary.LittleEndian.Uint64(frame[12:]))
}

func requestLabel(kind uint8, client, number uint64) network.Label {
	return network.Label{Kind: kind, Epoch: sim.PairedEpoch(client, number)}
}

func appendFrame(dst []byte, client, number uint64, parts ...[]byte) []byte {
	size := frameHead - 4
	for _, p := range parts {
		size += len(p)
	}
	dst = binary.LittleEndian.AppendUint32(dst, uint32(size))
	dst = binary.LittleEndian.AppendUint64(dst, client)
	dst = binary.LittleEndian.AppendUint64(dst, number)
	for _, p := range parts {
		dst = append(dst, p...)
	}
	return dst
}

// requests is the descriptor from which a program reads requests, and to which it writes replies.
type requests struct {
	process *process
	inbox
	partial []byte // of a reply that the program has not written in full
	open    int    // requests without a reply
}

// Info implements wasi.Descriptor.
func (r *requests) Info() wasi.Info { return wasi.Info{Kind: wasi.KindStream} }

// Write implements wasi.Descriptor.
func (r *requests) Write(p []byte) (int, wasi.Errno) {
	r.partial = append(r.partial, p...)
	for len(r.partial) >= 4 {
		size := int(binary.LittleEndian.Uint32(r.partial)) + 4
		if size <= frameHead {
			return 0, wasi.ErrInvalid
		}
		if len(r.partial) < size {
			break
		}
		client, number := operationIn(r.partial)
		w := r.process.node.world
		if client < 1 || client > uint64(w.config.Clients) {
			return 0, wasi.ErrInvalid
		}
		r.open--
		r.process.node.noteReply(r.partial[:size])
		w.stage.Network.Send(r.process.node.Proc, stage.ClientBase+sim.ProcID(client), requestLabel(packetReply, client, number),
			append(w.stage.Network.Buffer(), r.partial[:size]...))
		r.partial = r.partial[size:]
		r.process.moment(momentAnswered)
	}
	return len(p), 0
}

// Close implements wasi.Descriptor.
func (r *requests) Close() { r.process.requests = nil }

// mistake is the descriptor to which package guest writes how a program misuses it.
type mistake struct{ process *process }

// Info implements wasi.Descriptor.
func (mistake) Info() wasi.Info { return wasi.Info{Kind: wasi.KindStream} }

// Ready implements wasi.Descriptor.
func (mistake) Ready(write bool) bool { return write }

// Read implements wasi.Descriptor.
func (mistake) Read([]byte) (int, wasi.Errno) { return 0, wasi.ErrInvalid }

// Write implements wasi.Descriptor.
func (m mistake) Write(p []byte) (int, wasi.Errno) {
	m.process.misuses(string(p))
	return 0, 0
}

// misuses ends the program and the run, because the program uses package guest in a wrong way.
func (p *process) misuses(text string) {
	p.node.world.mistake = fmt.Errorf("the program is wrong: %s", text)
	p.node.world.stage.End()
	p.node.Death = stage.Crashed
	wasi.Exit()
}

// Close implements wasi.Descriptor.
func (mistake) Close() {}

// reports is the descriptor to which a program writes what the judges should know.
type reports struct{ process *process }

// reportSize is the size of a report: a kind, a term, an index, and a hash of the entry.
const reportSize = 1 + 8 + 8 + 8

const (
	reportElected  = 'E'
	reportApplied  = 'A'
	reportRestored = 'R'
)

// Info implements wasi.Descriptor.
func (reports) Info() wasi.Info { return wasi.Info{Kind: wasi.KindStream} }

// Ready implements wasi.Descriptor.
func (reports) Ready(write bool) bool { return write }

// Read implements wasi.Descriptor.
func (reports) Read([]byte) (int, wasi.Errno) { return 0, wasi.ErrInvalid }

// Write implements wasi.Descriptor.
func (r reports) Write(p []byte) (int, wasi.Errno) {
	if len(p) != reportSize {
		return 0, wasi.ErrInvalid
	}
	term, index, hash := binary.LittleEndian.Uint64(p[1:]), binary.LittleEndian.Uint64(p[9:]), binary.LittleEndian.Uint64(p[17:])
	n := r.process.node
	switch p[0] {
	case reportElected:
		n.world.judge.elected(n, term)
	case reportApplied:
		if index < 1 || index > maxIndex {
			r.process.misuses(fmt.Sprintf("guest.Applied: the index %d is not from 1 to %d: it must be the place of the entry in the log", index, maxIndex))
		}
		n.world.judge.applied(n, term, index, hash)
		r.process.moment(momentApplied)
	case reportRestored:
		n.world.judge.restored(n, index)
	default:
		panic(fmt.Sprintf("hosted: n%d sends a report of kind %d", n.Proc, p[0]))
	}
	return len(p), 0
}

// Close implements wasi.Descriptor.
func (reports) Close() {}

// inbox is the side of a descriptor from which a program reads.
type inbox struct{ arrived []byte }

// Ready implements wasi.Descriptor.
func (b *inbox) Ready(write bool) bool { return write || len(b.arrived) > 0 }

// Read implements wasi.Descriptor.
func (b *inbox) Read(p []byte) (int, wasi.Errno) {
	if len(b.arrived) == 0 {
		return 0, wasi.ErrAgain
	}
	n := copy(p, b.arrived)
	b.arrived = b.arrived[n:]
	return n, 0
}
