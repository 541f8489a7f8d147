package client

import (
	"fmt"
	"slices"
	"time"
)

// Config configures a client. All durations are in the time that the host passes in as `now`, in
// nanoseconds.
type Config struct {
	// Client is the client's id, from 1. Clients that run at the same time need different ids. A
	// client may restart with its old id.
	Client uint64
	// LastSeq is the number after which the client numbers its operations. Servers do not see it.
	LastSeq uint64
	// FirstNumber is the number in the first request. 0: a random one, which tells this start from
	// earlier ones. Set it only in tests and simulations that must repeat exactly. The lower 32 bits
	// of the numbers must then differ from those of all earlier starts with this id. Only the first
	// start may begin below GenerationSize.
	FirstNumber uint64
	// Servers are the ids of the servers, from 1, in the order of rotation: at least one, without
	// duplicates. A client begins with server number Client modulo len(Servers), so that clients
	// begin with different ones.
	Servers []uint64
	// Refresh is how often the client asks for the list of members. It then sends to the members
	// that it learned from lists and hints, and returns to Servers if these do not help. 0: the
	// client uses Servers only. Use 0 if Servers are front ends.
	Refresh time.Duration
	// AttemptTimeout is how long to wait for a reply before trying another server. It must be set.
	// It must be longer than a commit through a forwarding server, which only the caller can
	// estimate.
	AttemptTimeout time.Duration
	// OperationTimeout is how long after Begin the client abandons an operation. 0: never.
	// Otherwise at least AttemptTimeout.
	OperationTimeout time.Duration
	// RetryDelay is the pause after a refusal without a hint to a better server. 0: an eighth of
	// AttemptTimeout, at least 1 ns.
	RetryDelay time.Duration
	// MaxRedirects is how many redirects in a row the client follows without a pause. 0: the number
	// of servers.
	MaxRedirects int
	// Window is the range of sequence numbers that outstanding operations may span, and thereby the
	// highest number of concurrent operations. 0: 1, a closed loop. At most MaxWindow.
	Window int
	// Locate is how the client finds the leader. Registries are the servers that LocateRegistry
	// asks in turn, with ids from 1.
	Locate     Locate
	Registries []uint64
	// Ways makes each operation begin at the next server in turn, so that concurrent operations
	// take different routes. It does not apply to follower and stale reads, and has no effect
	// unless Locate is LocateHints.
	Ways bool
	// Sticky makes each operation begin at the server that answered last, even if that server has
	// to forward it to the leader. This avoids the wait until another server has caught up.
	// Otherwise an operation begins at the last known leader.
	Sticky bool
	// Monotonic makes stale reads carry the highest log index of all answers so far, as sequential
	// reads always do. The client then never reads an older state than it has seen. A server that
	// is behind delays the read.
	Monotonic bool
	// Spread makes each follower read and stale read begin at the next server in turn. Otherwise
	// they stay with one server while it answers.
	Spread bool
	// GiveUpDropped makes the client abandon a command whose first attempt was dropped, instead of
	// retrying it. The command then certainly has no effect.
	GiveUpDropped bool
}

// MaxWindow is the upper limit of Config.Window. With a larger window, the sessions on the servers
// would refuse commands that arrive too early.
const MaxWindow = 64

// validate returns c with its defaults filled in.
func (c Config) validate() (Config, error) {
	if c.Client == 0 {
		return c, fmt.Errorf("client: Config.Client is 0")
	}
	if len(c.Servers) == 0 {
		return c, fmt.Errorf("client: Config.Servers is empty")
	}
	for i, id := range c.Servers {
		if id == 0 {
			return c, fmt.Errorf("client: Config.Servers[%d] is 0", i)
		}
		for _, other := range c.Servers[:i] {
			if other == id {
				return c, fmt.Errorf("client: Config.Servers names %d twice", id)
			}
		}
	}
	if c.AttemptTimeout <= 0 {
		return c, fmt.Errorf("client: Config.AttemptTimeout is %v, but must be above 0", c.AttemptTimeout)
	}
	if c.OperationTimeout < 0 || c.OperationTimeout > 0 && c.OperationTimeout < c.AttemptTimeout {
		return c, fmt.Errorf("client: Config.OperationTimeout is %v, but must be 0 or at least AttemptTimeout, %v",
			c.OperationTimeout, c.AttemptTimeout)
	}
	if c.RetryDelay < 0 {
		return c, fmt.Errorf("client: Config.RetryDelay is %v, but must be at least 0", c.RetryDelay)
	}
	if c.RetryDelay == 0 {
		c.RetryDelay = max(c.AttemptTimeout/8, 1)
	}
	if c.Window < 0 || c.Window > MaxWindow {
		return c, fmt.Errorf("client: Config.Window is %d, but must be at most %d", c.Window, MaxWindow)
	}
	c.Window = max(c.Window, 1)
	if c.Locate > LocateRegistry {
		return c, fmt.Errorf("client: Config.Locate is %d, but must be one of the constants", c.Locate)
	}
	if c.Locate == LocateRegistry && (len(c.Registries) == 0 || slices.Contains(c.Registries, 0)) {
		return c, fmt.Errorf("client: Config.Registries is %v, but must be ids from 1 where Locate is LocateRegistry", c.Registries)
	}
	if c.MaxRedirects < 0 {
		return c, fmt.Errorf("client: Config.MaxRedirects is %d, but must be at least 0", c.MaxRedirects)
	}
	if c.Refresh < 0 {
		return c, fmt.Errorf("client: Config.Refresh is %v, but must be at least 0", c.Refresh)
	}
	return c, nil
}

// redirects returns how many redirects the client follows in a row.
func (c *Config) redirects() int {
	if c.MaxRedirects > 0 {
		return c.MaxRedirects
	}
	return len(c.Servers)
}
