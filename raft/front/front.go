// Package front is a process between clients and servers: a frontend, a load balancer, or a
// registry. It is driven by events and has no clock, I/O or goroutine: its host passes in the time
// and carries messages.
//
//   - A frontend finds the leader for its clients. It learns the leader from beacons and from hints
//     of servers, and gives up a leader that is silent. It keeps a request until it is answered,
//     follows redirects, and sends the request again when the leader changes. While it knows no
//     leader, it tries the servers in turn. Requests that these refuse wait for a beacon. Clients
//     see only delay.
//   - A balancer forwards each request once, and each reply back. It learns the leader from
//     beacons. Without a recent beacon it takes the next server in turn, and in mode [Any] it
//     always does. If a server refuses a request, the client has to try again.
//   - A registry forwards nothing. It answers the question who leads (client.KindWho). The other
//     two answer it too.
//
// Follower reads, stale reads and sequential reads go to the next server in turn. A server that
// left a request unanswered loses its turn for a while, unless all servers have.
//
// If all requests share one rotation, clients that retry in step with it can send an operation to
// the same server for ever. Set [Config.Spread] to give each operation a rotation of its own.
//
// A front keeps everything in memory. What it forgets becomes a missing answer, and the client does
// not know the outcome, as after any lost message. A front never makes an operation happen twice,
// because all copies of a request have the number that the client gave it. It does not pass on that
// an attempt was dropped for good (client.ReplyDropped), because it knows this of one copy only.
package front

import (
	"fmt"
	"math"
	"slices"
	"time"

	"raftsim/raft/client"
)

// Mode is the kind of a front.
type Mode uint8

const (
	Frontend Mode = iota
	Balancer      // sends to the leader, which it learns from beacons
	Any           // a balancer that sends to all servers in turn
	Registry
	modeEnd
)

func (m Mode) String() string {
	switch m {
	case Frontend:
		return "frontend"
	case Balancer:
		return "balancer"
	case Any:
		return "balancer-any"
	case Registry:
		return "registry"
	}
	return fmt.Sprintf("Mode(%d)", uint8(m))
}

// Config configures a front. Durations are in the time that the host passes in as `now`, in
// nanoseconds.
type Config struct {
	ID      uint64 // servers send their answers to this id (client.Request.Via); from 1
	Mode    Mode
	Servers []uint64 // in the order of rotation; at least one, without duplicates
	// Discover lets the front replace Servers by the members listed in beacons, and add servers
	// that hints name. Otherwise it uses Servers only.
	Discover bool
	// KeepAlive is how long after its last beacon or hint the front gives up a leader. Above 0.
	KeepAlive time.Duration
	// Patience is how long the front keeps a request. Above 0. A value above the clients'
	// AttemptTimeout has no benefit.
	Patience time.Duration
	// Queue is the highest number of requests that the front keeps while they wait for a leader or
	// an answer. It refuses further ones with client.ReplyBusy. 0: 256. At most 65536.
	Queue int
	// MaxRedirects is how often a frontend sends one attempt to another server after a refusal.
	// Then the request waits for a beacon. 0: the number of servers.
	MaxRedirects int
	// Spread is a random number that selects the first server of each operation. Each further attempt
	// goes to the next server. Give all fronts the same number, because a client's attempts go to
	// several of them. 0: all requests share one rotation.
	Spread uint64
}

// Env has the callbacks of a front. They must not call the front. Their arguments are valid only
// during the call.
type Env interface {
	SendRequest(server uint64, r *client.Request)
	// SendReply sends a reply to the client r.Client.
	SendReply(r *client.Reply)
}

// Counters count the events of a front since New or Reset.
type Counters struct {
	Requests  uint64 // requests received
	Sent      uint64 // requests sent to servers, copies included
	Answered  uint64 // replies sent to clients
	Held      uint64 // requests that waited for a leader
	Suspected uint64 // times that a server was skipped for a while because it did not answer
	Redirects uint64 // refusals after which a frontend tried another server
	Resent    uint64 // requests sent again because the leader changed
	Refused   uint64 // requests refused because the queue was full
	Displaced uint64 // requests removed to make room for an earlier one of their session
	Expired   uint64 // requests given up after Config.Patience
	Strays    uint64 // replies to requests that the front does not keep
	Told      uint64 // lookups of the leader answered
	Gone      uint64 // leaders given up because they were silent
	Learnt    uint64 // lists of members that differed from the previous one
}

// Front is one front. Create it with New; the zero value is not usable.
type Front struct {
	cfg      Config
	now      int64
	leader   uint64  // 0: unknown
	term     uint64  // the highest term in a beacon
	heard    int64   // when the leader was last heard of
	turn     int     // position in the rotation
	rest     []int64 // by position in the rotation: the server is skipped before this time
	members  []byte  // the list of members in the newest beacon (client.Members)
	rows     []row
	kept     int
	counters Counters
	request  client.Request // scratch
	reply    client.Reply   // scratch
}

// row is a request that the front keeps. The row owns the buffer of the command and reuses it.
type row struct {
	request client.Request // a Client of 0 marks a free row
	server  uint64         // the server asked last; 0: the request waits for a leader
	tries   int            // redirects followed
	end     int64
}

const defaultQueue, largestQueue = 256, 1 << 16

// New returns a front without any requests, or an error if the configuration is invalid.
func New(cfg Config) (*Front, error) {
	f := new(Front)
	if err := f.Reset(cfg); err != nil {
		return nil, err
	}
	return f, nil
}

// Reset has the effect of New and reuses the memory of f. After an error f is unchanged.
func (f *Front) Reset(cfg Config) error {
	switch {
	case cfg.ID == 0:
		return fmt.Errorf("front: Config.ID is 0")
	case cfg.Mode >= modeEnd:
		return fmt.Errorf("front: Config.Mode is %d, but must be one of the constants", cfg.Mode)
	case len(cfg.Servers) == 0 || slices.Contains(cfg.Servers, 0) || twice(cfg.Servers):
		return fmt.Errorf("front: Config.Servers is %v, but must be ids from 1, none twice", cfg.Servers)
	case cfg.KeepAlive <= 0 || cfg.Patience <= 0:
		return fmt.Errorf("front: Config.KeepAlive is %v and Patience %v, but must be above 0", cfg.KeepAlive, cfg.Patience)
	case cfg.Queue < 0 || cfg.Queue > largestQueue:
		return fmt.Errorf("front: Config.Queue is %d, but must be 0 to %d", cfg.Queue, largestQueue)
	case cfg.MaxRedirects < 0:
		return fmt.Errorf("front: Config.MaxRedirects is %d, but must be at least 0", cfg.MaxRedirects)
	}
	if cfg.Queue == 0 {
		cfg.Queue = defaultQueue
	}
	cfg.Servers = append(f.cfg.Servers[:0], cfg.Servers...)
	rows := f.rows
	for i := range rows {
		rows[i].request = client.Request{Command: rows[i].request.Command[:0]}
	}
	*f = Front{cfg: cfg, now: math.MinInt64, turn: int(cfg.ID % uint64(len(cfg.Servers))), rest: f.rest[:0], rows: rows, members: f.members[:0]}
	for range cfg.Servers {
		f.rest = append(f.rest, math.MinInt64)
	}
	return nil
}

// twice reports whether an id occurs more than once.
func twice(ids []uint64) bool {
	for i, id := range ids {
		if slices.Contains(ids[:i], id) {
			return true
		}
	}
	return false
}

// Leader returns the leader as far as the front knows (0: unknown), and the highest term in any
// beacon.
func (f *Front) Leader() (leader, term uint64) { return f.leader, f.term }

// SetServers replaces Config.Servers, for a host that has read a newer list. An empty list, or one
// with a 0, is ignored. Duplicates count once.
func (f *Front) SetServers(ids []uint64) {
	if len(ids) == 0 || slices.Contains(ids, 0) || slices.Equal(ids, f.cfg.Servers) {
		return
	}
	f.cfg.Servers, f.rest = f.cfg.Servers[:0], f.rest[:0]
	for _, id := range ids {
		if !slices.Contains(f.cfg.Servers, id) {
			f.cfg.Servers, f.rest = append(f.cfg.Servers, id), append(f.rest, math.MinInt64)
		}
	}
	f.turn %= len(f.cfg.Servers)
}

// learn handles a list of members that is newer than the front's.
func (f *Front) learn(m client.Members) {
	if !f.cfg.Discover || m.Len() == 0 || m.Index() <= client.Members(f.members).Index() {
		return
	}
	f.members = append(f.members[:0], m...)
	if !m.Same(f.cfg.Servers) {
		f.counters.Learnt++
		f.SetServers(m.AppendTo(nil))
	}
}

// known reports whether the front may send requests to a server. With Config.Discover it first adds
// the server.
func (f *Front) known(server uint64) bool {
	if f.cfg.Discover && server != 0 && !slices.Contains(f.cfg.Servers, server) {
		f.cfg.Servers, f.rest = append(f.cfg.Servers, server), append(f.rest, math.MinInt64)
	}
	return slices.Contains(f.cfg.Servers, server)
}

// redirects returns how many refusals in a row a frontend follows.
func (f *Front) redirects() int {
	if f.cfg.MaxRedirects > 0 {
		return f.cfg.MaxRedirects
	}
	return len(f.cfg.Servers)
}

// Kept returns the number of requests that the front keeps.
func (f *Front) Kept() int { return f.kept }

// Counters returns the counters.
func (f *Front) Counters() Counters { return f.counters }

// Deadline returns when the front next needs a Tick, or MaxInt64 for never. Cost: O(Config.Queue).
func (f *Front) Deadline() int64 {
	at := int64(math.MaxInt64)
	if f.leader != 0 {
		at = later(f.heard, f.cfg.KeepAlive)
	}
	for i := range f.rows {
		if r := &f.rows[i]; r.request.Client != 0 {
			at = min(at, r.end)
		}
	}
	return at
}

// Tick does all work that is due at now.
func (f *Front) Tick(now int64) { f.enter(now) }

// enter advances the time. It gives up a silent leader, and requests whose Patience has passed.
func (f *Front) enter(now int64) {
	f.now = max(f.now, now)
	if f.leader != 0 && f.now >= later(f.heard, f.cfg.KeepAlive) {
		f.leader = 0
		f.counters.Gone++
	}
	for i := range f.rows {
		if r := &f.rows[i]; r.request.Client != 0 && f.now >= r.end {
			f.suspect(r)
			f.free(r)
			f.counters.Expired++
		}
	}
}

func later(t int64, d time.Duration) int64 {
	if t > math.MaxInt64-int64(d) {
		return math.MaxInt64
	}
	return t + int64(d)
}
