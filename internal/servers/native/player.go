package native

import (
	"bytes"
	"errors"
	"slices"
	"time"
	"unsafe"

	"raftsim/internal/servers/native/abi"
)

// player stands between a Process and its tape. The process has a header of its own, which no guest sees.
//
// What the host gives in an exchange is a list of changes to the shared memory: an offset, a length, and the bytes.
// A negative length erases. An answer has Queued, and then the queue or the fetched bytes.
type player struct {
	crew   *crew
	tape   *tape
	header *abi.SimHeader // of the process

	stretch *stretch
	at      int         // how many exchanges of the stretch are over
	played  []*exchange // from the tape, and not yet by a real process
	real    bool        // a real process answers
	left    bool        // nothing more is recorded

	given, answer []byte
	packer
}

// mostGiven is how many bytes of mapped files a tape takes in one exchange.
const mostGiven = 16 << 20

var errOtherAnswer = errors.New("the program is not deterministic")

func newPlayer(c *crew, t *tape, h *abi.SimHeader) *player {
	t.busy, c.shelf.used = true, append(c.shelf.used, t.root)
	return &player{crew: c, tape: t, header: h, stretch: t.root, real: t.guest.pid != 0}
}

// end ends the real process, if there is one, and says how it has ended.
func (p *player) end() string {
	g := p.tape.guest
	how := g.kill()
	if p.tape.busy = false; p.real {
		const inbox = int64(unsafe.Offsetof(g.header.Inbox))
		clear(g.header.Hints[:])
		if g.erase(inbox, sharedSize-inbox) != nil {
			p.crew.shelf.failed = true
		}
	}
	return how
}

// noteEvents notes that the host has written events. A nil player ignores it.
func (p *player) noteEvents(n int) {
	if p != nil {
		p.note(unsafe.Pointer(&p.header.Events), n*int(unsafe.Sizeof(abi.SimEvent{})))
	}
}

// noteHint is noteEvents for a hint and its inbox.
func (p *player) noteHint(fd int) {
	if p != nil {
		hint := &p.header.Hints[fd]
		p.note(unsafe.Pointer(hint), int(unsafe.Sizeof(*hint)))
		p.note(unsafe.Pointer(&p.header.Inbox[fd]), int(hint.To))
	}
}

// note takes bytes of the header.
func (p *player) note(at unsafe.Pointer, n int) {
	if n > 0 {
		p.change(int64(uintptr(at)-uintptr(unsafe.Pointer(p.header))), int64(n), unsafe.Slice((*byte)(at), n))
	}
}

func (p *player) change(off, length int64, b []byte) {
	p.given = append(le.AppendUint64(le.AppendUint64(p.given, uint64(off)), uint64(length)), b...)
}

func (p *player) writeAt(b []byte, off int64) error {
	p.change(off, int64(len(b)), b)
	if p.left || len(p.given) > mostGiven {
		return p.leave()
	}
	return nil
}

func (p *player) erase(off, length int64) error {
	p.change(off, -length, nil)
	return nil
}

func (p *player) readAt(b []byte, off int64) error {
	if err := p.leave(); err != nil {
		return err
	}
	return p.tape.guest.readAt(b, off)
}

// leave goes on with a real process, and without the tape. The shared memory is then up to date.
func (p *player) leave() error {
	if err := p.catchUp(); err != nil {
		return err
	}
	given := p.given
	p.left, p.given = true, p.given[:0]
	return p.give(given)
}

// exchange takes the place of a switch to the guest.
func (p *player) exchange(patience time.Duration) Limit {
	h, s := p.header, &p.crew.shelf
	p.note(unsafe.Pointer(&h.Now), len(between(&h.Now, &h.Events)))
	p.note(unsafe.Pointer(&h.Reply), int(h.Replied))
	given := p.given
	if p.given = given[:0]; !p.real {
		if e := p.find(p.pack(given)); e != nil {
			s.Taped++
			p.played = append(p.played, e)
			p.take(p.unpack(e.answer))
			return 0
		}
	}
	if p.catchUp() != nil || p.give(given) != nil {
		return Lost
	}
	if limit := p.crew.switchTo(p.tape.guest, patience); limit != 0 {
		p.left = true // a limit of real time does not repeat
		return limit
	}
	s.Real++
	p.take(p.hear())
	if p.left = p.left || s.tapeSize+int64(len(given)+len(p.answer)) > s.tapeBytes*3/2; !p.left {
		p.record(given, p.answer)
	}
	return 0
}

func (p *player) interrupt(patience time.Duration) Limit {
	p.tape.guest.interrupt()
	limit := p.tape.guest.await(patience)
	if limit == 0 {
		p.take(p.hear())
	}
	return limit
}

// find moves on to the next exchange of the tape that has these packed bytes of the host. It returns nil if there is none.
func (p *player) find(given []byte) *exchange {
	n := p.stretch
	if p.at == len(n.exchanges) || !bytes.Equal(n.exchanges[p.at].given, given) {
		i := slices.IndexFunc(n.branches, func(b *stretch) bool { return b.from == p.at && bytes.Equal(b.exchanges[0].given, given) })
		if i < 0 {
			return nil
		}
		p.enter(n.branches[i])
	}
	p.at++
	return &p.stretch.exchanges[p.at-1]
}

func (p *player) enter(n *stretch) {
	p.stretch, p.at, p.crew.shelf.used = n, 0, append(p.crew.shelf.used, n)
}

func (p *player) record(given, answer []byte) {
	s := &p.crew.shelf
	if p.at < len(p.stretch.exchanges) || p.at == stretchLength {
		p.enter(s.newStretch(p.tape, p.stretch, p.at))
	}
	e := exchange{given: bytes.Clone(p.pack(given))}
	e.answer = bytes.Clone(p.pack(answer))
	p.stretch.exchanges = append(p.stretch.exchanges, e)
	p.at++
	s.grow(p.stretch, cap(e.given)+cap(e.answer))
}

// catchUp makes a real process that has had all exchanges so far, unless there is one.
func (p *player) catchUp() error {
	if p.real && p.tape.guest.pid == 0 {
		return errOtherAnswer
	} else if p.real {
		return nil
	}
	p.real = true
	err := p.repeat()
	if p.played = nil; err != nil {
		p.crew.shelf.failed, p.left = true, true
		p.tape.guest.kill()
	}
	return err
}

func (p *player) repeat() error {
	s, t := &p.crew.shelf, p.tape
	from, known := t.origin, 0
	for i, e := range slices.Backward(p.played) {
		if e.image != nil {
			from, known = e.image, i+1
			s.images.MoveToFront(from.place)
			s.Resumed++
			break
		}
	}
	// An image has no copy of the shared memory. Only the host changes the mirrors, and it renews each hint that the
	// guest has used.
	for _, e := range p.played[:known] {
		if err := p.give(p.unpack(e.given)); err != nil {
			return err
		}
	}
	if err := t.guest.resume(from.pid, from.bell, t.start.patience); err != nil {
		return err
	}
	rest, since := p.played[known:], 0
	for i, e := range rest {
		if err := p.give(p.unpack(e.given)); err != nil {
			return err
		}
		if p.crew.switchTo(t.guest, t.start.patience) != 0 || !bytes.Equal(p.pack(p.hear()), e.answer) {
			return errOtherAnswer
		}
		s.Repeated++
		if since++; since == s.spacing || i == len(rest)-1 && since >= s.spacing/16 {
			if err := s.keepImage(t, e); err != nil {
				return err
			}
			since = 0
		}
	}
	return nil
}

// give makes changes to the real shared memory.
func (p *player) give(changes []byte) (err error) {
	for g := p.tape.guest; len(changes) > 0 && err == nil; {
		off, length := word(changes, 0), word(changes, 1)
		b := changes[16:][:max(length, 0)]
		switch changes = changes[16+len(b):]; {
		case length < 0:
			err = g.erase(off, -length)
		case off >= mirrorSize:
			err = g.writeAt(b, off)
		default:
			copy(g.mapped[off:], b)
		}
	}
	return err
}

// hear returns the answer of the real process. It is valid until the next call.
func (p *player) hear() []byte {
	h := p.tape.guest.header
	p.answer = le.AppendUint64(p.answer[:0], uint64(h.Queued))
	if h.Fetch[1] != 0 {
		p.answer = append(p.answer, h.Fetched[:min(uint64(h.Fetch[1]), abi.SimMaxIO)]...)
		return p.answer
	}
	var c call
	for at := int64(0); at >= 0 && at < h.Queued; {
		if at = c.read(h, at); at >= 0 {
			clearPadding(c.in[0])
			clearPadding(c.in[1])
		}
	}
	p.answer = append(p.answer, h.Queue[:min(uint64(h.Queued), uint64(len(h.Queue)))]...)
	return p.answer
}

// clearPadding clears the bytes between an input and the next one. They are left over from other calls.
func clearPadding(input []byte) { clear(input[len(input) : (len(input)+7)&^7]) }

// take writes an answer to the header of the process.
func (p *player) take(answer []byte) {
	h := p.header
	if h.Queued = word(answer, 0); h.Fetch[1] != 0 {
		copy(h.Fetched[:], answer[8:])
	} else {
		copy(h.Queue[:], answer[8:])
	}
}
