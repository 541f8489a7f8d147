package network

import (
	"fmt"
	"math/bits"
	"time"

	"raftsim/sim"
)

// Checksum calculates the checksum of a packet.
type Checksum interface{ Of(bytes []byte) uint32 }

// Config has the properties of the network of one run.
type Config struct {
	Delay  time.Duration // undisturbed delay of the fastest link; must be above 0
	Spread time.Duration // every link is slower than Delay by less than this
	Sites  Sites         // a link between two sites is also slower by half of their round trip
	// FIFO makes links keep the order of sending: a late packet delays the packets that were sent
	// after it. The copy of a doubled packet arrives after the original and delays no other packet.
	FIFO bool
	// Hold is the number of packets that a cut link keeps, like the socket buffer of the sender.
	// The link sends them in their order when the cut ends. It drops packets beyond that number,
	// and all packets if Hold is 0. Packets that arrive during the cut are dropped in any case.
	Hold int
	// Bandwidth is the number of bytes that a link takes per second of virtual time; 0: unlimited.
	// Queue and Policy decide about packets that have to wait for the link.
	Bandwidth int64
	Queue     int // most packets that may wait for a link with PolicyFIFO; 0: unlimited
	Policy    Policy
	// Replaceable and Append are for PolicyReplace. Packets of kind Replaceable and higher kinds
	// can be replaced. Append is the kind of appends, whose epoch is a term.
	Replaceable, Append uint8
	// Overdue is the longest time that a packet may take. A slower one counts as lost in
	// ReliableSince; 0: unlimited.
	Overdue time.Duration
	// Checksum protects packets of kind Replaceable and higher kinds. If the bytes of such a packet
	// change on the way, its receiver refuses it unless the checksum stays the same. Changed packets
	// of other kinds are always refused. If Checksum is nil, that holds for all kinds.
	Checksum  Checksum
	Number    bool  // count ordinals even if no fate needs them: Describe then names every packet
	EventKind uint8 // kind of the events that announce an arrival

	Observer Observer // may be nil
}

// Validate returns an error that says what is wrong with c, or nil.
func (c *Config) Validate() error {
	if c.Delay <= 0 {
		return fmt.Errorf("network: the delay of a link (%v) must be above zero", c.Delay)
	}
	if c.Hold < 0 {
		return fmt.Errorf("network: a cut link cannot hold %d packets", c.Hold)
	}
	if c.Bandwidth < 0 || c.Queue < 0 || c.Policy >= policyEnd {
		return fmt.Errorf("network: bandwidth %d, queue %d, policy %d: the first two must not be negative, and the policy must exist", c.Bandwidth, c.Queue, c.Policy)
	}
	if c.Spread < 0 {
		return fmt.Errorf("network: the spread of delays (%v) must not be negative", c.Spread)
	}
	return nil
}

// Network is the links between the attached processes of one run. Call Reset before the first use.
// The network announces an arrival to the receiver by an event {Kind: Config.EventKind, Payload:
// handle}. The receiver must call Arrive and Release for it, or Discard. Its Fold and Describe must
// call those of the network.
type Network struct {
	kernel   *sim.Kernel
	config   Config
	ordinals sim.Ordinals
	asks     [questionsEnd]bool // by question: whether its answer can differ from calm
	counting bool

	ids    []sim.ProcID // by place
	places [sim.MaxKeyProc + 1]uint16
	stride int32
	links  []link // stride x stride, by the places of sender and receiver

	packets []*Packet // by handle; pointers, so that bytes in use are not moved
	free    []uint32
	open    uint32 // handle of the buffer that is being filled
	opened  bool
	voided  int           // packets under way that a newer packet replaced
	behind  time.Duration // see Behind
	stats   Stats
}

// link is the link from one process to another.
type link struct {
	delay time.Duration
	last  sim.Time // latest arrival announced so far, without copies
	sent  uint64
	heard uint64 // highest number that arrived
	cuts  uint32
	cutAt sim.Time // when the first of the cuts began
	lost  sim.Time // when a packet was last lost, see ReliableSince
	held  []uint32 // handles of the packets that the cut link keeps
	// Packets that are sent before heldUntil arrive at releasedAt or later, see Detain.
	heldUntil, releasedAt sim.Time
	wire                  wire
}

// Stats counts what happened to packets. Sent - Lost - CutAtSend - QueueDrops - Replaced + Doubled
// = Delivered + CutAtArrival + Refused + Unheard +
// packets under way.
type Stats struct {
	Sent         uint64
	Lost         uint64
	CutAtSend    uint64
	Held         uint64 // kept by a cut link: delivered later, or under way
	Doubled      uint64
	Late         uint64
	Delivered    uint64 // copies included
	CutAtArrival uint64
	Unheard      uint64 // arrived at a process that was down
	Refused      uint64 // arrived with changed bytes, and were refused
	Detained     uint64 // held back, and delivered much later, see Detain
	Reordered    uint64 // overtaken by a later packet of the same link; part of Delivered

	Queued       uint64 // had to wait for the link
	QueueDrops   uint64 // dropped because the queue was full
	Replaced     uint64 // waited, and were replaced by a newer packet
	LongestQueue int    // most packets that waited for one link at the same time
}

// Add adds the counts of o to s. LongestQueue becomes the larger one of the two.
func (s *Stats) Add(o *Stats) {
	s.Sent += o.Sent
	s.Lost += o.Lost
	s.CutAtSend += o.CutAtSend
	s.Held += o.Held
	s.Doubled += o.Doubled
	s.Late += o.Late
	s.Delivered += o.Delivered
	s.CutAtArrival += o.CutAtArrival
	s.Unheard += o.Unheard
	s.Refused += o.Refused
	s.Detained += o.Detained
	s.Reordered += o.Reordered
	s.Queued += o.Queued
	s.QueueDrops += o.QueueDrops
	s.Replaced += o.Replaced
	s.LongestQueue = max(s.LongestQueue, o.LongestQueue)
}

// ordinalSpace is the only space: each packet is counted once, for all purposes together.
const ordinalSpace = 1

// Reset makes n an empty network for a new run on k, and reuses the memory of n. Reset k first.
func (n *Network) Reset(k *sim.Kernel, c Config) {
	n.kernel, n.config, n.stats = k, c, Stats{}
	n.ordinals.Reset()
	n.counting = c.Number
	for i := range n.asks {
		n.asks[i] = k.Fates().Active(PurposeLost + sim.Purpose(i))
		n.counting = n.counting || n.asks[i]
	}
	for _, id := range n.ids {
		n.places[id] = 0
	}
	n.ids = n.ids[:0]
	for i := range n.links {
		l := &n.links[i]
		l.wire.reset()
		*l = link{held: l.held[:0], wire: l.wire}
	}
	n.opened, n.voided, n.behind = false, 0, 0
	n.free = n.free[:0]
	for i := len(n.packets) - 1; i >= 0; i-- {
		n.packets[i].refs, n.packets[i].void = 0, false
		n.free = append(n.free, uint32(i))
	}
}

// Attach adds the process id and its links. It panics if the process is already attached, or if its
// id does not fit into a key.
func (n *Network) Attach(id sim.ProcID) {
	if int(id) >= len(n.places) || n.places[id] != 0 {
		panic(fmt.Sprintf("network: process %d is attached twice, or its id is above %d", id, sim.MaxKeyProc))
	}
	n.ids = append(n.ids, id)
	n.places[id] = uint16(len(n.ids))
	if int32(len(n.ids)) > n.stride {
		n.widen()
	}
	for _, other := range n.ids {
		n.link(id, other).delay = n.CalmDelay(id, other)
		n.link(other, id).delay = n.CalmDelay(other, id)
	}
}

// CalmDelay returns the delay of an undisturbed packet. It depends only on the configuration and
// the two ids.
func (n *Network) CalmDelay(from, to sim.ProcID) time.Duration {
	// This is the finaliser of a common 64-bit hash, so that neighbouring ids do not get
	// neighbouring delays.
	x := uint64(from)<<16 | uint64(to)
	x = (x ^ x>>31 ^ 0x9e3779b97f4a7c15) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	more, _ := bits.Mul64(x^x>>31, uint64(n.config.Spread))
	return n.config.Delay + time.Duration(more) + n.config.Sites.delay(from, to)
}

// Buffer returns an empty buffer for the bytes of the next Send.
func (n *Network) Buffer() []byte {
	if !n.opened {
		n.open, n.opened = n.take(), true
	}
	return n.packets[n.open].Bytes[:0]
}

// Send sends a packet from one attached process to another. It takes ownership of bytes, which
// should have come from Buffer. It schedules one event per arrival, and allocates nothing once the
// buffers have grown.
func (n *Network) Send(from, to sim.ProcID, label Label, bytes []byte) {
	n.stats.Sent++
	// The packet gets its name first, so that a cut of the link does not rename later packets.
	subject := sim.Subject{A: from, B: to, Kind: label.Kind, Epoch: label.Epoch}
	var key sim.Key
	if n.counting {
		key = n.ordinals.Next(ordinalSpace, subject)
	} else {
		key = sim.MakeKey(ordinalSpace, subject)
	}
	place := n.index(from, to)
	l := &n.links[place]
	if l.cuts > 0 && len(l.held) >= n.config.Hold {
		n.stats.CutAtSend++
		n.observe(key, WayCut, 0, sim.Never)
		n.keep(bytes)
		return
	}
	if n.asks[lost] && !n.ask(lost, key, label).Calm() {
		n.stats.Lost++
		l.lost = n.kernel.Now()
		n.observe(key, WayLost, 0, sim.Never)
		n.keep(bytes)
		return
	}
	now := n.kernel.Now().Add(n.behind)
	if n.config.Bandwidth > 0 && l.cuts == 0 && !n.admit(l, label, now) {
		l.lost = n.kernel.Now()
		n.observe(key, WayDropped, 0, sim.Never)
		n.keep(bytes)
		return
	}
	var again, later int64
	if n.asks[doubled] && (!label.Once || n.kernel.Fates().HasOverride(key.WithPurpose(PurposeDoubled))) {
		again = n.askDelay(doubled, key, label)
	}
	if n.asks[late] {
		later = n.askDelay(late, key, label)
	}

	sum, changed := uint32(0), false
	if n.asks[corrupt] && len(bytes) > 0 {
		if v := n.ask(corrupt, key, label); !v.Calm() {
			if n.config.Checksum != nil {
				sum = n.config.Checksum.Of(bytes)
			}
			bit := uint64(v.N-1) % uint64(8*len(bytes))
			bytes[bit/8] ^= 1 << (bit % 8)
			changed, l.lost = true, n.kernel.Now()
		}
	}

	handle := n.fill(bytes)
	l.sent++
	p := n.packets[handle]
	p.From, p.To, p.Label, p.Bytes, p.Sent = from, to, label, bytes, n.kernel.Now()
	p.subject, p.number, p.link, p.refs = key, l.sent, place, 1
	p.changed, p.sum = changed, sum
	if l.cuts > 0 {
		n.stats.Held++
		p.arrives = 0 // the memory has the time of an earlier packet, perhaps of an earlier run
		l.held = append(l.held, handle)
		if again > 0 {
			n.stats.Doubled++
			p.refs++
			l.held = append(l.held, handle)
		}
		return
	}
	if n.config.Bandwidth > 0 {
		now = n.put(l, now, handle)
	}
	calm := now.Add(l.delay)
	arrival := calm
	if later > 0 {
		n.stats.Late++
		arrival = calm.Add(time.Duration(later))
	}
	if now < l.heldUntil {
		n.stats.Detained++
		arrival = max(arrival, l.releasedAt)
	} else if n.config.FIFO {
		arrival = max(arrival, l.last.Add(1))
		l.last = arrival
	}
	if n.config.Overdue > 0 && arrival > n.kernel.Now().Add(n.config.Overdue) {
		l.lost = max(l.lost, arrival)
	}
	p.arrives = arrival
	n.announce(arrival, to, handle)
	if again > 0 {
		n.stats.Doubled++
		p.refs++
		second := calm.Add(time.Duration(again))
		if n.config.FIFO {
			second = max(second, arrival.Add(1))
		}
		n.announce(second, to, handle)
	}
}

// Behind delays all later sends by d, to model processing time. Send still checks at once whether
// the link is cut.
func (n *Network) Behind(d time.Duration) { n.behind = d }

// Stats returns the counts so far.
func (n *Network) Stats() Stats { return n.stats }

// UnderWay returns the number of packets that were sent and are not released yet. A doubled packet
// counts once. Replaced packets do not count.
func (n *Network) UnderWay() int {
	under := len(n.packets) - len(n.free) - n.voided
	if n.opened {
		under--
	}
	return under
}

func (n *Network) announce(at sim.Time, to sim.ProcID, handle uint32) {
	n.observe(n.packets[handle].subject, WayOpen, handle, at)
	n.kernel.Schedule(sim.Event{At: at, To: to, Kind: n.config.EventKind, Payload: handle})
}

// fill returns the handle of the packet that gets the bytes: the one that Buffer took, if any.
func (n *Network) fill(bytes []byte) uint32 {
	if n.opened {
		n.opened = false
		return n.open
	}
	return n.take()
}

// keep returns the bytes of a dropped packet to the buffer of the next send.
func (n *Network) keep(bytes []byte) {
	if n.opened {
		n.packets[n.open].Bytes = bytes
	}
}

func (n *Network) ask(q question, key sim.Key, label Label) sim.Value {
	return n.kernel.Fates().Ask(key.WithPurpose(PurposeLost+sim.Purpose(q)), n.kernel.Now(), label.Alias)
}

// askDelay is ask for a question whose answer is a length of time. It saves two copies of the answer.
func (n *Network) askDelay(q question, key sim.Key, label Label) int64 {
	return n.kernel.Fates().Ask(key.WithPurpose(PurposeLost+sim.Purpose(q)), n.kernel.Now(), label.Alias).For
}

// Attached reports whether a process is attached.
func (n *Network) Attached(id sim.ProcID) bool { return n.place(id) != 0 }

func (n *Network) link(from, to sim.ProcID) *link { return &n.links[n.index(from, to)] }

func (n *Network) index(from, to sim.ProcID) int32 {
	a, b := int32(n.place(from))-1, int32(n.place(to))-1
	if a < 0 || b < 0 {
		panic(fmt.Sprintf("network: process %d or %d is not attached, so there is no link", from, to))
	}
	return a*n.stride + b
}

func (n *Network) place(id sim.ProcID) uint16 {
	if int(id) >= len(n.places) {
		return 0
	}
	return n.places[id]
}

// widen doubles the side of the matrix of links. Links keep their state. Only Attach calls it.
func (n *Network) widen() {
	old, side := n.links, n.stride
	n.stride = max(8, 2*side)
	n.links = make([]link, n.stride*n.stride)
	for i := range side {
		copy(n.links[i*n.stride:], old[i*side:(i+1)*side])
	}
}
