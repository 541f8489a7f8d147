// Package messages has the lines that a client program and the simulator exchange through /dev/raftsim. It reads them strictly,
// because users can write them by hand.
package messages

import (
	"encoding/json"
	"fmt"
	"time"

	"raftsim/internal/servers/requests"
	"raftsim/sim"
)

// message, reply and op are specified in docs/reference/client-messages.md.
type Message struct {
	Version    int
	Is         string
	Name, Text string
	Options    []string
	Requests   []string
	Answer     json.RawMessage
	Operations []string
	Judge      bool
	Calls      []int64
	More       bool
	Args       []string
	Positions  []Involved
	Server     string // the last one that an operation has asked

	// Only the client of package requests sets this, in its first message: it does nothing during a Wait.
	OnlySleeps bool `json:",omitempty"`

	// Only the client of package requests sets these, at the end of an operation.
	Advice string // a sentence on the key of cluster.toml that would cover the answer; "" if one does

	Redirects []Redirect // those that it has followed
	// The type report of that package explains these.
	Response                       string
	OwnError, Undeclared, Operator bool
	Attempts                       []struct{ Request, Server, Result string }
}

// Redirect is that of package requests.
type Redirect struct{ Server, Answer, Location string }

// Reply is the line that follows a Message.
type Reply struct {
	Servers   []string         `json:",omitempty"`
	Faults    []string         `json:",omitempty"`
	Op        *Op              `json:",omitempty"`
	Timeout   time.Duration    `json:",omitempty"`
	Wait      time.Duration    `json:",omitempty"`
	Judge     bool             `json:",omitempty"`
	History   []Record         `json:",omitempty"`
	Positions []Involved       `json:",omitempty"`
	Inputs    *requests.Inputs `json:",omitempty"`
}

// Op is the operation that a client gets.
type Op struct {
	Client                        string
	Number                        uint64
	Name, Server, Key, Value, Old string
	Final                         bool
	Draw                          uint32 `json:",omitempty"`
	Only                          string `json:",omitempty"`
}

// Record is simclient.Record.
type Record struct {
	Op
	Call, Return int64
	Unknown      bool
	Answer       json.RawMessage
	Error        string          `json:",omitempty"`
	Attempt      json.RawMessage `json:",omitempty"`
	Began, Ended sim.Time
}

// Involved is a position of package simclient.
type Involved struct {
	Kind   string
	Number int64
	From   string `json:",omitempty"`
}

const (
	// RetryPause is the shortest time before a client repeats an operation of the first or the last phase.
	RetryPause = 100 * time.Millisecond
	// LongestSleep bounds the time until a client learns that a phase has ended.
	LongestSleep = 250 * time.Millisecond
)

// State is simclient.State.
type State struct {
	Part     string
	Position uint64
	Digest   string
}

// Place returns the position in words. Only states of one place are compared.
func (s State) Place() string {
	if s.Part == "" {
		return fmt.Sprint("position ", s.Position)
	}
	return fmt.Sprintf("position %d of %s", s.Position, s.Part)
}
