package kind

// Runs of real servers have these.
const (
	// Signalled: a server gets a signal. Values: signal (SIGTERM or SIGKILL).
	Signalled = "signalled"
	// Operated: an operator acts on a server. Values: action, client.
	Operated = "operated"
	// Goroutine: a goroutine or thread begins to stand still. Values: place, position (file:line), for, times (the most passages that are delayed).
	Goroutine = "goroutine"
	// Held: a goroutine begins to wait in a gap. Released: it goes on. Values: place, position (file:line); for Held, when ("before it takes a lock").
	Held, Released = "held-goroutine", "released-goroutine"
	// SetupStep: a setup or a round takes a step. Its text has no subject if the event has a process.
	SetupStep = "setup-step"
	// BlockedWrite: a small send buffer does not take all of a write. Values: to, asked and moved (bytes).
	BlockedWrite = "blocked-write"
	// ShortRead: a read ends within a write, whose rest has not arrived. Values: from, moved (bytes).
	ShortRead = "short-read"
)

// Only a run for export --folder has these. They have no text.
const (
	// Command follows Started. Values: args, env and files (what cluster.toml sets), address, versions (a list),
	// delay and sync (the usual times of a packet and of a sync).
	Command = "command"
	// Setup: a step of cluster.toml prepares the server. Values: request and server, or else args and env.
	Setup = "setup"
	// Request follows Invoked. Values: number, name, server, request ("" for a user's client program).
	Request = "request"
	// Reported follows the end of an operation. Values: number, whole (the client's result as JSON).
	Reported = "reported"
	// Harmless ends the run. Values: finding (an identity), files (it also shows if no power loss changes these).
	Harmless = "harmless"
)
