package workplan

import "strings"

const (
	OwnModel   = "own" // leaves the history to the judge of the client program
	LockModel  = "lock"
	SetModel   = "set"
	QueueModel = "queue"
)

// Effect is what an operation means to a built-in model.
type Effect uint8

const (
	Unjudged Effect = iota
	Reads
	Writes
	Deletes
	Swaps
	Acquires
	Releases
	Appends
	ReadsLog
	Renews
	Enqueues
	Takes
	Acks
)

// verbsOf returns the operations of a built-in model, or nil. The first two are the final ones.
func verbsOf(model string) []Verb {
	switch model {
	case "register":
		return []Verb{judgedVerb("read", Reads), judgedVerb("write", Writes), judgedVerb("cas", Swaps)}
	case "kv":
		return []Verb{judgedVerb("get", Reads), judgedVerb("put", Writes), judgedVerb("delete", Deletes), judgedVerb("cas", Swaps)}
	case LockModel:
		return []Verb{judgedVerb("release", Releases), judgedVerb("acquire", Acquires)}
	case "log":
		return []Verb{judgedVerb("read", ReadsLog), judgedVerb("append", Appends)}
	case SetModel:
		return []Verb{{Name: "read", Does: ReadsLog, Weight: 1, Sorts: true}, judgedVerb("add", Appends)}
	case QueueModel:
		return []Verb{judgedVerb(Take, Takes), judgedVerb(Enqueue, Enqueues), judgedVerb(Ack, Acks)}
	}
	return nil
}

func judgedVerb(name string, does Effect) Verb { return Verb{Name: name, Does: does, Weight: 1} }

// The promises about reads. With each one, the other operations are linearizable, and a read returns a state that
// its key had before the answer.
const (
	Linearizable = "linearizable"
	Monotonic    = "monotonic"
	Stale        = "stale"
)

// Weak reports whether reads may be old.
func (p *Plan) Weak() bool { return p.Reads != Linearizable }

// Answer is what a model needs as the answer to an operation.
type Answer uint8

const (
	AnyAnswer Answer = iota
	ValueAnswer
	ListAnswer
	TruthAnswer // whether the operation took effect
	MessagesAnswer
)

// OperationsOf returns the operations of a built-in model with their answers.
func OperationsOf(model string) map[string]Answer {
	answers := map[Effect]Answer{
		Reads: ValueAnswer, ReadsLog: ListAnswer, Swaps: TruthAnswer, Acquires: TruthAnswer, Releases: TruthAnswer, Takes: MessagesAnswer, Acks: TruthAnswer,
	}
	all := make(map[string]Answer)
	for _, v := range verbsOf(strings.ToLower(strings.TrimSpace(model))) {
		all[v.Name] = answers[v.Does]
	}
	return all
}

// Needs reports whether each workload with a built-in model has an operation.
func Needs(model, operation string) bool {
	at := IndexOf(verbsOf(strings.ToLower(strings.TrimSpace(model))), operation)
	return at == 0 || at == 1
}

// KeepsWrites reports whether a key has all its writes, and not only the last one.
func (p *Plan) KeepsWrites() bool { return p.Verbs[p.FirstWrite()].Does == Appends }

// MayWrite reports whether an operation is not known to be a read.
func (p *Plan) MayWrite(operation string) bool {
	return !p.WritesValues() || operation != p.Verbs[p.Final[0]].Name
}

// WritesValues reports whether the model is a built-in one whose reads return the written values, and change nothing.
func (p *Plan) WritesValues() bool { return p.HasValues() && !p.IsQueue() }

// HasValues is WritesValues, but also true for a queue, whose take stands for a read.
func (p *Plan) HasValues() bool { return p.Model != OwnModel && p.Model != LockModel }

// FirstWrite returns the second final operation, or the only one.
func (p *Plan) FirstWrite() int { return p.Final[min(1, len(p.Final)-1)] }

// HasEndlessLocks reports whether the model says that a lock never expires. A real one often has a long session behind it.
func (p *Plan) HasEndlessLocks() bool { return p.Model == LockModel && p.TTL == 0 }
