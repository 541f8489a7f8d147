// Package simclient connects a client program with the simulator of simrun.
//
// A client is an ordinary Go program with the real client library of the system under test. It gives
// Run one function for each operation that cluster.toml names:
//
//	log.Fatal(simclient.Run(simclient.Client{Operations: map[string]simclient.Func{
//		"get": func(ctx context.Context, op simclient.Op) (any, error) { return store.Get(ctx, op.Server, op.Key) },
//		"put": func(ctx context.Context, op simclient.Op) (any, error) { return nil, store.Put(ctx, op.Server, op.Key, op.Value) },
//	}}))
//
// The simulator chooses the operations and the pauses between them. So a seed file lists them, and
// shrink removes those that a failure does not need. After the faults, it asks each client to read every
// key at every server, and then to write.
//
// # Outcomes
//
// An operation ends in one of three ways:
//
//   - Its function returns no error. It has taken effect, and the model judges its answer.
//   - Its function returns NoEffect(err). It has not taken effect, and never will.
//   - Its function returns any other error. It may have taken effect, may do so later, or never.
//
// If in doubt, return the error as it is. A function must not send a write again after such an error,
// and neither must the library below it: the write could then take effect twice.
//
// # Models
//
// The built-in models have these operations and answers. A []byte counts as a string.
//
//	register  read       the value as a string; "" or nil if there is none
//	          write      sets Value; any answer
//	          cas        sets Value if the value is Old; a bool that says whether it did
//	kv        get        like read, for Key
//	          put        like write, for Key
//	          delete     removes Key; any answer
//	          cas        like cas above, for Key
//	lock      acquire    takes the lock Key for Client if nobody holds it; a bool that says whether it did
//	          release    frees the lock Key if Client holds it; a bool that says whether it did
//	log       append     adds Value to the end of the log Key; any answer
//	          read       all values of the log Key, as a []string
//	set       add        adds Value to the set Key; any answer
//	          read       all elements of the set Key in any order, as a []string
//	queue     enqueue    adds the message Value to the queue Key; any answer
//	          take       the next message of the queue Key as a string, several as a []string, or nil
//	          ack        removes the message Value, which this client has taken; a bool that says whether it did
//
// For other operations and promises, set Client.Judge. Porcupine makes one from a porcupine.Model.
//
// A client may keep goroutines between its operations, such as watches. What they see reaches the judge as
// the answer of a later operation, and of a final one.
//
// # Changes of the membership
//
// An operation can do what an operator does to the machines: see Retire, Reinstate, Replace and Restart.
//
// # Outside the simulator
//
// Run returns an error. The other functions that need the simulator do nothing, or return nil. So Assert and
// Milestone can stay in a server.
package simclient

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sort"
	"time"
)

// Client is what a client program can do.
type Client struct {
	// Operations has a function for each operation that cluster.toml names.
	Operations map[string]Func
	// Judge gets the operations of all clients, in the order in which they began. The first client calls
	// it once, at the end of a run, also after a standstill. An error is a violation; see Broken and Undecided.
	// Judge may be nil with a built-in model, which judges the history in any case.
	Judge func(history []Record) error
}

// Func carries out an operation. It must return soon after ctx has ended. The answer may be anything that
// package json can encode.
type Func func(ctx context.Context, op Op) (answer any, err error)

// Op is an operation that the simulator has chosen. All its texts consist of letters, digits, '-' and '_'.
type Op struct {
	Client string // "c1"
	Number int    // from 1 for each client
	Name   string // "put"
	Server string // the host name of the server to ask first: "n2"
	Key    string // "k0"
	Value  string // what a write writes; no other write of the run has the same. For an ack, its message.
	Old    string // what a cas expects: the value of Key that this client saw or wrote last; "" for no value
	Final  bool   // all faults have ended
	// Draw has 24 random bits for Choose. A seed file has them, so shrink keeps them. They are 0 in the first
	// and the final operations, and in those of a calm base.
	Draw uint32
	// Only lists the words of the options that are not plain, like "lease, previous". With "", Draw decides all.
	Only string `json:",omitempty"`

	notes *notes // nil unless Run has begun the operation
}

// Run carries out the operations that the simulator chooses, one at a time. In the simulator it does not
// return. If the program misuses this package, the simulator ends the run and says what is wrong.
func Run(c Client) error {
	m := message{Is: "run", Judge: c.Judge != nil}
	for name, f := range c.Operations {
		if f != nil {
			m.Operations = append(m.Operations, name)
		}
	}
	sort.Strings(m.Operations)
	r, err := ask(m)
	askForWork := askerOfWork()
	for {
		switch {
		case err != nil:
			return err
		case r.Op != nil:
			r.Op.notes = &notes{recent: r.Positions}
			m = carryOut(c.Operations[r.Op.Name], *r.Op, r.Timeout)
			r.Op.notes.addTo(&m)
			r, err = ask(m)
		case r.Judge:
			r, err = ask(verdict(c.Judge(r.History)))
		default:
			time.Sleep(r.Wait)
			r, err = askForWork(message{Is: "next"})
		}
	}
}

// carryOut returns the report of an operation.
func carryOut(f Func, op Op, timeout time.Duration) message {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	answer, err := f(ctx, op)
	if errors.As(err, new(noEffect)) {
		return message{Is: "failed", Text: err.Error()}
	}
	m := message{Is: "ok"}
	if err != nil {
		var p partial
		if m = (message{Is: "unknown", Text: err.Error()}); !errors.As(err, &p) {
			return m
		}
		answer = p.attempt
	}
	if m.Answer, err = json.Marshal(withStrings(answer)); err != nil {
		return message{Is: "mistake", Text: fmt.Sprintf("answers %s with a value that package json cannot encode: %v", op.Name, err)}
	}
	return m
}

// withStrings turns bytes into strings, which package json would encode in base64.
func withStrings(answer any) any {
	switch a := answer.(type) {
	case []byte:
		return string(a)
	case [][]byte:
		list := make([]string, len(a))
		for i := range a {
			list[i] = string(a[i])
		}
		return list
	}
	return answer
}

// NoEffect marks the error of an operation that has not taken effect and never will, for example because
// the server has refused the connection. NoEffect(nil) is nil.
func NoEffect(err error) error {
	if err == nil {
		return nil
	}
	return noEffect{err}
}

type noEffect struct{ error }

func (e noEffect) Unwrap() error { return e.error }

// Partial adds to the error of an operation what the operation has tried, or how far it came. The outcome stays
// that of err. If it is unknown, the judge gets attempt as Record.Attempt. Partial(nil, attempt) is nil.
func Partial(err error, attempt any) error {
	if err == nil {
		return nil
	}
	return partial{err, attempt}
}

type partial struct {
	error
	attempt any
}

func (e partial) Unwrap() error { return e.error }

// Servers returns the host names of the servers: "n1", "n2", ...
func Servers() []string {
	r, _ := ask(message{Is: "servers"})
	return r.Servers
}

// Assert reports a violation unless ok is true. The program goes on. The name says what must be true,
// and must not contain values, because it tells one failure from another. The values go into details.
// Any goroutine of a client or a server may call Assert.
func Assert(ok bool, name string, details ...any) {
	if !ok {
		text := fmt.Sprintln(details...)
		_, _ = ask(message{Is: "assertion", Name: name, Text: text[:len(text)-1]})
	}
}

// Milestone reports that the program has reached a situation that a test should reach. The record of the
// run shows it. A campaign counts it, and does so by name if cluster.toml lists the name.
// Any goroutine of a client or a server may call Milestone.
func Milestone(name string) { _, _ = ask(message{Is: "milestone", Name: name}) }
