// Package requests is the client program for a [[client]] of cluster.toml that has requests in place of a package. It speaks
// HTTP, the Redis protocol and gRPC, and runs in the simulator as any other client does.
//
// Each request has a connection of its own, so no library can repeat it. The client sends an operation to a further server
// only after an answer that says that it had no effect.
//
// The simulator builds the program from the files that Source returns, so they import only the standard library.
package requests

// TablePath is the file on the machine of a client that has its Table as JSON.
const TablePath = "/etc/requests.json"

// Table is what a client knows: its table of cluster.toml, and the servers of the run.
type Table struct {
	Redis      bool
	TLS        bool // it accepts any certificate
	Operations map[string]Request
	// Create replaces the operation cas if that expects no value. It may be nil.
	Create *Request
	// Setup is sent until it succeeds: with HTTP before the first operation, and with Redis on each connection.
	Setup    []Request
	Servers  []Server
	Settings map[string]string

	GRPC       bool `json:",omitempty"`
	StaleReads bool `json:",omitempty"` // reads are not linearizable
	// Values has the further placeholders of the requests, without their braces: "captured token".
	Values map[string]string `json:",omitempty"`
	// Certificate and PrivateKey are PEM, for servers that ask for them.
	Certificate, PrivateKey string    `json:",omitempty"`
	Step                    *Step     `json:",omitempty"`
	Operator                *Operator `json:",omitempty"`
	Extended                bool      `json:"-"` // see extras.go
}

// Server is a server of the run.
type Server struct {
	Name, Address, Port string
	Asked               bool // it is of the kind that the client asks
	// Values is Table.Values for the requests of an operator about this server.
	Values map[string]string `json:",omitempty"`
}

// Request is how a client asks for one operation, and reads the answer. Its texts have placeholders.
type Request struct {
	Words   []string // a method and a path, a command of Redis with its arguments, or a method of gRPC
	Headers map[string]string
	Body    string
	Result  Result
	Field   string // where the JSON of the answer has the result: "kvs.0.value", or "." for all of it; "" if it is not JSON
	Base64  bool   // the result is encoded
	Rules   []Rule // of two that fit equally, the first one counts
	Version string `json:",omitempty"` // like Field, for the version of the value
	// Enums has each rule for a code of gRPC again, with the spelling of the file as its Part. A reply can have it as a value.
	Enums  []Rule `json:",omitempty"`
	Extras Extras `json:"-"`

	mayEndLater bool // see asPreparation
}

// Result is what an operation must return to the model.
type Result uint8

// These are the results.
const (
	Nothing Result = iota
	Removal        // nothing, and a missing key is a success
	Value
	List
	Truth    // whether it took effect
	Messages // of a queue
)

// Rule gives a meaning to the answers with a status of HTTP or gRPC, or with a part of text.
type Rule struct {
	Means  Meaning
	Status int
	Part   string
}

// Meaning is what an answer says about its operation. It is the key of cluster.toml.
type Meaning string

// These are the meanings.
const (
	Failure  Meaning = "error"    // the outcome is unknown
	Redirect Meaning = "redirect" // it had no effect, and another server may take it
	NoEffect Meaning = "no_effect"
	Missing  Meaning = "missing" // the key has no value
	Refused  Meaning = "refused" // the condition of the operation does not hold
	Success  Meaning = "ok"
)

// Meanings returns all meanings, in the order in which their rules count.
func Meanings() []Meaning { return []Meaning{Redirect, NoEffect, Failure, Missing, Refused, Success} }
