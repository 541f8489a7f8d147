// Package history has what the client tells the judge: the requests that it has sent, and what etcd has answered.
// The types follow etcd's API, and are short in JSON. A long value appears as its beginning and its length.
package history

import "time"

// Report is the answer of every operation. An operation with an unknown outcome has it as its attempt.
type Report struct {
	Error       string       `json:",omitempty"` // of a later request of the operation
	Calls       []Call       `json:",omitempty"`
	Hashes      []Hash       `json:",omitempty"`
	Lists       []List       `json:",omitempty"`
	AuthChanges []AuthChange `json:",omitempty"`
	// The goroutines of the client have seen these since its last report.
	Watches    []Watch    `json:",omitempty"`
	Deliveries []Delivery `json:",omitempty"`
	Renewals   []Renewal  `json:",omitempty"`
}

// MaxWrites bounds the writes of one operation.
const MaxWrites = 2048

// Call is one request to one member. Without a response and a refusal, its outcome is unknown.
type Call struct {
	Server string
	User   string `json:",omitempty"` // "" is root
	Request
	Response *Response `json:",omitempty"`
	Refusal  Refusal   `json:",omitempty"`
}

// Refusal is an error that says something about the state of the cluster. The request had no effect.
type Refusal string

// The refusals.
const (
	Compacted      Refusal = "compacted"
	FutureRevision Refusal = "future revision"
	NoKey          Refusal = "key not found"
	NoLease        Refusal = "lease not found"
	Denied         Refusal = "permission denied"
)

// Request has exactly one of its fields.
type Request struct {
	Range      *Range   `json:",omitempty"`
	Put        *Put     `json:",omitempty"`
	Delete     *Delete  `json:",omitempty"`
	Txn        *Txn     `json:",omitempty"`
	Compact    *Compact `json:",omitempty"`
	Grant      *Grant   `json:",omitempty"`
	Revoke     int64    `json:",omitempty"` // a lease
	TimeToLive int64    `json:",omitempty"` // a lease
	Watch      *Span    `json:",omitempty"` // only its creation, at a member that is up to date
}

// Span is one key, or the keys from Key up to End. End is not one of them.
type Span struct {
	Key string
	End string `json:",omitempty"`
}

// Open is the End of a span that has no end. It is also the lowest Key.
const Open = "\x00"

// Everything returns the span of all keys.
func Everything() Span { return Span{Key: Open, End: Open} }

// Prefix returns the span of the keys that begin with a text.
func Prefix(text string) Span {
	end := []byte(text)
	end[len(end)-1]++
	return Span{Key: text, End: string(end)}
}

// Has reports whether a key is in the span.
func (s Span) Has(key string) bool {
	if s.End == "" {
		return key == s.Key
	}
	return key >= s.Key && (s.End == Open || key < s.End)
}

// Field is a part of a KV, by its name in etcd's API.
type Field string

// The fields.
const (
	Key     Field = "KEY"
	Value   Field = "VALUE"
	Version Field = "VERSION"
	Create  Field = "CREATE"
	Mod     Field = "MOD"
	Lease   Field = "LEASE"
)

// Range reads keys.
type Range struct {
	Span
	Revision, Limit                      int64 `json:",omitempty"`
	SortBy                               Field `json:",omitempty"`
	Descend                              bool  `json:",omitempty"`
	Serializable, KeysOnly, CountOnly    bool  `json:",omitempty"`
	MinMod, MaxMod, MinCreate, MaxCreate int64 `json:",omitempty"`
}

// Put writes a key.
type Put struct {
	Key                              string
	Value                            string `json:",omitempty"`
	Lease                            int64  `json:",omitempty"`
	PrevKV, IgnoreValue, IgnoreLease bool   `json:",omitempty"`
}

// Delete removes keys.
type Delete struct {
	Span
	PrevKV bool `json:",omitempty"`
}

// Txn carries out Then if all of If are true, and otherwise Else.
type Txn struct {
	If         []Compare `json:",omitempty"`
	Then, Else []Request `json:",omitempty"`
}

// Compare compares a field of all keys of a span with that field of With.
type Compare struct {
	Span
	Field Field
	Is    string // EQUAL, NOT_EQUAL, LESS or GREATER
	With  KV
}

// Compact removes the history before a revision.
type Compact struct {
	Revision int64
	Physical bool `json:",omitempty"`
}

// Grant makes a lease. No other grant of the run has its ID.
type Grant struct{ ID, TTL int64 }

// KV is a key with its value.
type KV struct {
	Key, Value                  string `json:",omitempty"`
	Create, Mod, Version, Lease int64  `json:",omitempty"`
}

// Response is the answer to a request.
type Response struct {
	Revision        int64      `json:",omitempty"` // of the member; 0 inside a transaction
	KVs             []KV       `json:",omitempty"` // those of a range or a lease, or the previous ones of a write
	Count           int64      `json:",omitempty"` // of the keys in the range, or of the deleted ones
	More, Succeeded bool       `json:",omitempty"`
	Responses       []Response `json:",omitempty"`
	TTL, Left       int64      `json:",omitempty"` // the seconds that a lease was granted, and that it has left
}

// Watch is a request for events. A watch that resumes another one has a new ID.
type Watch struct {
	ID     int64
	Server string
	Span
	Start                                     int64 `json:",omitempty"` // 0 is "from now on"
	PrevKV, NoPut, NoDelete, Fragment, Notify bool  `json:",omitempty"`
}

// Wants reports whether an event passes the filters of the watch.
func (w Watch) Wants(e Event) bool {
	return w.Has(e.Key) && !(e.Deleted && w.NoDelete) && !(!e.Deleted && w.NoPut)
}

// Delivery is a response to a watch, with all its fragments. It has one of Events, Created, Progress and Compacted.
type Delivery struct {
	Watch                        int64
	Events                       []Event       `json:",omitempty"`
	Created, Progress, Compacted int64         `json:",omitempty"` // revisions
	Ago                          time.Duration // from its arrival to the report
}

// Event is a change of a key. A deletion has only Key and Mod.
type Event struct {
	KV
	Deleted bool `json:",omitempty"`
	Prev    *KV  `json:",omitempty"`
}

// Renewal is a keep-alive that a member has confirmed.
type Renewal struct {
	Server     string
	Lease, TTL int64
	Ago        time.Duration // from its sending to the report
}

// Hash is the answer of a member to HashKV.
type Hash struct {
	Server              string
	Revision, Compacted int64
	Sum                 uint32
}

// List is what a member knows beside the keys: the members, leases, alarms, users or roles. All lists of a report
// with the same What were read while they did not change.
type List struct {
	Server, What string
	Items        []string
}

// AuthChange is a change of the users and roles. It makes facts true or false.
type AuthChange struct {
	Set, Clear []Fact `json:",omitempty"`
	Unknown    bool   `json:",omitempty"` // it may take effect later, or never
}

// Fact says that a user has a role, or that a role may read or write the keys with a prefix.
// The zero Fact says that authentication is enabled.
type Fact struct {
	User, Role, Prefix string `json:",omitempty"`
	Write              bool   `json:",omitempty"`
}
