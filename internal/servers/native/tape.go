package native

// A search for a smaller case makes many runs that begin alike. The host is not copied for that: it makes each run
// from the start, which costs little. The guests are spared as follows.
//
//   - A tape has the exchanges of the processes with one binary and start: all bytes that the host gave to the guest,
//     and the guest's answer. It is a tree, which branches where two runs gave different bytes.
//   - As long as a process gets the same bytes as one before, the tape answers, and no real process exists.
//   - At the first other bytes, the worker forks the last image on the way, and repeats the exchanges from there.
//     It leaves new images meanwhile, because two runs have come this way. Then the real process goes on.
//
// All this changes only the speed of a deterministic program. If a repeated exchange has another answer, the worker
// gives up its tapes for good.

import (
	"bytes"
	"container/list"
	"runtime"
	"slices"
	"time"
	"unsafe"

	"raftsim/internal/servers/native/abi"
)

// room limits what a worker keeps. Between runs it drops what it has not used for the longest time. During a run,
// tapes can take half as much again.
type room struct {
	tapes, mostImages     int
	tapeBytes, imageBytes int64
	// A process that repeats exchanges leaves an image after each spacing of them, and at the end if it has repeated
	// at least a sixteenth of that.
	spacing int
}

// usualRoom returns the room of a worker. Each tape takes a thread, a descriptor and a process, and each core may have
// a worker. So the workers of a large machine get fewer.
func usualRoom() room {
	tapes := min(max(768/runtime.GOMAXPROCS(0), 8), 48)
	return room{tapes: tapes, mostImages: 2 * tapes, tapeBytes: 64 << 20, imageBytes: 384 << 20, spacing: 1024}
}

// Savings counts the exchanges between the host and guests in the runs of FromImages.
type Savings struct {
	Taped    int   // a tape has answered
	Repeated int   // of those, a real process has made later after all
	Real     int   // only a real process has answered
	Resumed  int   // processes that went on from an image after their start
	Kept     int64 // bytes of the tapes and images now
}

// shelf has the tapes and images of a worker.
type shelf struct {
	room
	Savings
	open   bool // new processes use the tapes
	failed bool

	byStart   map[start]*tape
	used      []*stretch // in this run, in its order
	stretches list.List  // those of the last run are the first, in its order; so each one is before its branches
	images    list.List  // without origins; the one that was used last is the first
	tapeSize  int64
	imageSize int64
}

// start has all that a guest knows before its first turn.
type start struct {
	binary   Binary
	patience time.Duration
	header   string
}

// tape is the tree of exchanges after one start.
type tape struct {
	start  start
	guest  *guest // the memory that all images share; it has a process only while a player needs one
	origin *image // before the first exchange
	root   *stretch
	bells  [abi.SimBells]bool // that images have
	busy   bool               // it has a player
}

// stretch is a part of a tape without a gap. It is the unit that a shelf drops.
type stretch struct {
	tape      *tape
	parent    *stretch
	from      int        // how many exchanges of the parent come before it
	exchanges []exchange // they never move
	branches  []*stretch
	size      int64
	place     *list.Element
}

const stretchLength = 128

// exchange is one switch to a guest and back. player.go has the form of its bytes.
type exchange struct {
	given, answer []byte // packed
	image         *image // of the guest after its answer, or nil
}

// image is a process that sleeps until the host needs a copy of it.
type image struct {
	tape  *tape
	after *exchange
	pid   int
	bell  int32
	size  int64
	place *list.Element
}

// FromImages calls run, and closes the worker. The processes that run starts use the tapes and images of earlier
// calls, so they cannot show that a program is not deterministic. If FromImages returns false, the caller must
// forget what run has done, and make the run in the usual way. That happens if a program is seen not to be
// deterministic, or if an image is lost.
func (w *Worker) FromImages(run func()) bool {
	s := &w.shelf
	if s.failed {
		return false
	}
	defer func() {
		w.close()
		if s.open = false; s.failed {
			s.clear()
		}
		s.trim(s.tapes, s.tapeBytes)
	}()
	s.open = true
	run()
	return !s.failed
}

// Forget closes the worker, and frees its tapes and images.
func (w *Worker) Forget() { w.forget() }

func (c *crew) forget() {
	c.close()
	c.shelf.clear()
}

// Savings returns the sums of all runs.
func (w *Worker) Savings() Savings {
	s := w.shelf.Savings
	s.Kept = w.shelf.tapeSize + w.shelf.imageSize
	return s
}

// play gives a player to a guest whose header is filled, unless there is no room.
func (c *crew) play(g *guest, b *Binary, patience time.Duration) (err error) {
	s, h := &c.shelf, g.header
	key := start{*b, patience, string(between(&h.Seed, &h.FilterLength)) + string(bytes.TrimRight(h.Strings[:], "\x00"))}
	t := s.byStart[key]
	if t == nil && len(s.byStart) < s.tapes*3/2 {
		t, err = c.newTape(key, h)
	}
	if t != nil && !t.busy {
		g.player = newPlayer(c, t, h)
	}
	return err
}

// newTape starts a real process, and keeps only an image of it.
func (c *crew) newTape(key start, h *abi.SimHeader) (*tape, error) {
	g, err := newGuest()
	if err != nil {
		return nil, err
	}
	s, t := &c.shelf, &tape{start: key, guest: g}
	copy(g.mapped, between(&h.Magic, &h.Inbox))
	if err = c.boot(g, &key.binary, key.patience, filter, true); err == nil {
		t.origin, err = t.fork()
	}
	if err != nil {
		s.failed = true // a start without images says what is wrong, if it fails too
		g.end()
		return nil, err
	}
	if s.byStart == nil {
		s.byStart = make(map[start]*tape)
	}
	t.root, s.byStart[key] = s.newStretch(t, nil, 0), t
	return t, nil
}

// between returns the bytes of a header from one field on, and before another.
func between[A, B any](from *A, to *B) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(from)), uintptr(unsafe.Pointer(to))-uintptr(unsafe.Pointer(from)))
}

// fork makes an image of the process that the tape has.
func (t *tape) fork() (*image, error) {
	bell := int32(1 + slices.Index(t.bells[1:], false))
	pid, err := t.guest.fork(bell, t.start.patience)
	if err != nil {
		return nil, err
	}
	t.bells[bell] = true
	return &image{tape: t, pid: pid, bell: bell}, nil
}

func (s *shelf) newStretch(t *tape, parent *stretch, from int) *stretch {
	n := &stretch{tape: t, parent: parent, from: from, exchanges: make([]exchange, 0, stretchLength)}
	n.place = s.stretches.PushBack(n)
	if s.grow(n, stretchLength*int(unsafe.Sizeof(exchange{}))); parent != nil {
		parent.branches = append(parent.branches, n)
	}
	return n
}

func (s *shelf) grow(n *stretch, bytes int) {
	n.size += int64(bytes)
	s.tapeSize += int64(bytes)
}

// keepImage makes an image after an exchange, if the process is small enough.
func (s *shelf) keepImage(t *tape, after *exchange) error {
	const pageTables = 1 << 20
	size := ownMemory(t.guest.pid)
	if size < 0 || size > s.imageBytes/4 {
		return nil
	}
	size += pageTables
	for s.images.Len() > 0 && (s.imageSize+size > s.imageBytes || s.images.Len() >= s.mostImages) {
		s.dropImage(s.images.Back().Value.(*image))
	}
	i, err := t.fork()
	if err == nil {
		i.after, i.size, i.place = after, size, s.images.PushFront(i)
		after.image, s.imageSize = i, s.imageSize+size
	}
	return err
}

func (s *shelf) dropImage(i *image) {
	i.tape.guest.discard(i.pid, i.bell)
	i.tape.bells[i.bell], i.after.image = false, nil
	s.imageSize -= i.size
	s.images.Remove(i.place)
}

func (s *shelf) clear() { s.trim(0, 0) }

// trim drops stretches until the rest fits. No tape may have a player.
func (s *shelf) trim(tapes int, bytes int64) {
	for _, n := range slices.Backward(s.used) {
		s.stretches.MoveToFront(n.place)
	}
	s.used = nil
	for len(s.byStart) > tapes || s.tapeSize > bytes {
		n := s.stretches.Remove(s.stretches.Back()).(*stretch)
		s.tapeSize -= n.size
		for i := range n.exchanges {
			if image := n.exchanges[i].image; image != nil {
				s.dropImage(image)
			}
		}
		if t := n.tape; n.parent != nil {
			n.parent.branches = slices.DeleteFunc(n.parent.branches, func(other *stretch) bool { return other == n })
		} else {
			t.guest.discard(t.origin.pid, t.origin.bell)
			t.guest.end()
			delete(s.byStart, t.start)
		}
	}
}
