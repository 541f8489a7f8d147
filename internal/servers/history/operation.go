package history

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"raftsim/checker"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/requests"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// Outcome says how an operation has ended.
type Outcome uint8

const (
	Unknown Outcome = iota // also while the operation is under way
	Answered
	Failed // without effect
)

// Operation is an operation in the history.
type Operation struct {
	messages.Op
	ClientID  uint64
	Verb      *workplan.Verb
	KeyNumber int
	Asked     sim.ProcID // the server that Server names
	Outcome   Outcome
	Line      sim.Key // that has chosen it, if any
	IsUnsent  bool    // it has failed, and its client has written to no server during it
	Invoked   uint64  // the number of its first event
	Details   string  // its options and requests in words, from its end on

	Began, Ended              sim.Time
	BeganStep, EndedStep      uint64
	FaultsAtCall, FaultsAtEnd uint64 // the number of faults that had struck by then
	Call, Return              int64  // positions among all beginnings and ends, from 1

	EndedAt  string          // the server that gave the answer or the error; after a redirect it is not Server
	Redirect string          // without an answer: the first response that has sent the built-in client on, with its Location
	Tried    json.RawMessage // see simclient.Partial
	Reason   string          // the error; with an answer, the error that a rule has turned into "missing"
	Advice   string          // see message.Advice
	Response string          // as the built-in client got it
	Answer   json.RawMessage
	Seen     string   // the answer of reads
	List     []string // of ReadsLog and Takes
	Did      bool     // of swaps, acquires, releases and acks

	transaction
	Whole    *Operation // the transaction that it is a part of, or nil
	MayBeOld bool       // it is such a read, and the level is not strict

	Inputs  requests.Inputs
	Results requests.Results // also without an answer
}

// Label names the operation by its client and its number: "c1#17".
func (o *Operation) Label() string { return fmt.Sprintf("%s#%d", o.Client, o.Number) }

// FromAnother names the server that has answered, if the client asked another one first.
func (o *Operation) FromAnother() string {
	if o.EndedAt == o.Server {
		return ""
	}
	return " from " + o.EndedAt
}

// What returns the operation in words: "put k0 c1-17".
func (o *Operation) What() string {
	if t := cmp.Or(o.Whole, o); t.Verb.IsTransaction() {
		return t.transactionText()
	}
	text := WithKey(o.Name, o.Key)
	switch o.Verb.Does {
	case workplan.Writes, workplan.Appends, workplan.Enqueues, workplan.Acks:
		return text + " " + show(o.Value)
	case workplan.Swaps:
		return fmt.Sprintf("%s from %s to %s", text, show(o.Old), show(o.Value))
	}
	return text
}

// WithKey names an operation and its key. Those of an operator use no key.
func WithKey(name, key string) string {
	switch name {
	case requests.ReplaceMember, requests.TransferLeader, requests.TakeSnapshot, requests.SettleMembers:
		return name
	}
	return name + " " + key
}

// TakeAnswer keeps an answer. If the model cannot use it, it returns what the model needs.
func (o *Operation) TakeAnswer(answer []byte) (needs string) {
	if o.Answer = answer; len(answer) == 0 {
		o.Answer = json.RawMessage("null")
	}
	switch o.Verb.Does {
	case workplan.Reads:
		if json.Unmarshal(o.Answer, &o.Seen) != nil {
			return "the value as a string, or nil if there is none"
		}
	case workplan.ReadsLog:
		if json.Unmarshal(o.Answer, &o.List) != nil {
			return "all values as a []string"
		} else if o.Verb.Sorts {
			slices.Sort(o.List)
		}
	case workplan.Takes:
		o.List = make([]string, 1)
		if json.Unmarshal(o.Answer, &o.List[0]) != nil && json.Unmarshal(o.Answer, &o.List) != nil {
			return "a message as a string, several as a []string, or nil if there is none"
		}
		o.List = slices.DeleteFunc(o.List, func(value string) bool { return value == "" })
	case workplan.Swaps, workplan.Acquires, workplan.Releases, workplan.Renews, workplan.Acks:
		if string(o.Answer) == "null" || json.Unmarshal(o.Answer, &o.Did) != nil {
			return "a bool that says whether it took effect"
		}
	}
	return ""
}

// AnswerText returns the answer in words.
func (o *Operation) AnswerText() string {
	if t := cmp.Or(o.Whole, o); t.Verb.IsTransaction() {
		return t.readsText()
	}
	switch does, list := o.Verb.Does, shortAll(o.List); {
	case does == workplan.Reads:
		return show(o.Seen)
	case len(list) > 6:
		return fmt.Sprintf("[%s ... %s] (%d values)", list[0], strings.Join(list[len(list)-4:], " "), len(list))
	case does == workplan.Takes && len(list) == 0:
		return "nothing"
	case does == workplan.ReadsLog, does == workplan.Takes:
		return fmt.Sprint(list)
	case o.Refused():
		return "refused"
	case o.Did || string(o.Answer) == "null":
		return "ok"
	}
	return briefAnswer(o.Answer)
}

// Refused reports whether the response says that the condition of the operation did not hold.
func (o *Operation) Refused() bool {
	hasCondition := o.Verb.Does == workplan.Swaps || o.asksForLease() || o.Verb.Does == workplan.Releases || o.Verb.Does == workplan.Acks
	return o.Outcome == Answered && !o.Did && hasCondition
}

// IsRead reports whether the operation is a read with an answer.
func (o *Operation) IsRead() bool {
	return o.Outcome == Answered && (o.Verb.Does == workplan.Reads || o.Verb.Does == workplan.ReadsLog)
}

// Written returns the value that the operation writes or appends if it takes effect, or "".
func (o *Operation) Written() string {
	if does := o.Verb.Does; does == workplan.Writes || does == workplan.Swaps || does == workplan.Appends || does == workplan.Enqueues {
		return o.Value
	}
	return ""
}

// Leaves returns the value that the key has after an answered operation, if the answer shows it.
func (o *Operation) Leaves() (value string, known bool) {
	switch o.Verb.Does {
	case workplan.Reads:
		return o.Seen, true
	case workplan.Writes, workplan.Swaps:
		return o.Value, !o.Refused()
	}
	return "", o.Verb.Does == workplan.Deletes
}

// content returns a value for the checker. No client writes "", so that is no value.
func content(value string) checker.Content { return checker.Content{Present: value != "", Text: value} }

// logContent returns the values of a log as one text, in which no value can pass for two.
func logContent(values ...string) checker.Content {
	var text []byte
	for _, v := range values {
		text = fmt.Appendf(text, "%q", v)
	}
	return content(string(text))
}

// Attempt returns the operation for the checker. A lock is a key whose value is its holder.
func (o *Operation) Attempt() checker.Attempt {
	a := checker.Attempt{Invoke: o.Call, Return: o.Return}
	switch o.Verb.Does {
	case workplan.Reads:
		a.Kind, a.Seen = checker.OpGet, content(o.Seen)
	case workplan.ReadsLog:
		a.Kind, a.Seen = checker.OpGet, logContent(o.List...)
	case workplan.Writes:
		a.Kind, a.Value = checker.OpPut, content(o.Value)
	case workplan.Deletes:
		a.Kind = checker.OpPut
	case workplan.Appends:
		a.Kind, a.Value = checker.OpAppend, logContent(o.Value)
	case workplan.Swaps:
		a.Kind, a.Expect, a.Value = checker.OpCAS, content(o.Old), content(o.Value)
	case workplan.Acquires:
		a.Kind, a.Value = checker.OpCAS, content(o.Client)
	case workplan.Releases:
		a.Kind, a.Expect = checker.OpCAS, content(o.Client)
	}
	if o.Refused() {
		a.Outcome = checker.OutcomeRefused
	} else if o.Outcome == Answered {
		a.Outcome = checker.OutcomeDone
	}
	return a
}

// ByAnswer orders operations by their ends.
func ByAnswer(a, b *Operation) int { return cmp.Compare(a.Return, b.Return) }

// Values returns the values that a read shows.
func (o *Operation) Values() []string {
	if o.Seen != "" {
		return []string{o.Seen}
	}
	return o.List
}

// Shows reports whether a read has the value of a write, or has none after a delete.
func (o *Operation) Shows(write *Operation) bool {
	return slices.Contains(o.Values(), write.Value) || write.Verb.Does == workplan.Deletes && o.Seen == ""
}

// HasAnswerOf reports whether two reads show the same state.
func (o *Operation) HasAnswerOf(other *Operation) bool {
	return o.Seen == other.Seen && slices.Equal(o.List, other.List)
}

// Is reports whether o is the optional operation with a name.
func (o *Operation) Is(name string) bool { return o.Verb.Optional && o.Name == name }

// SetInput gives a placeholder its value.
func (o *Operation) SetInput(placeholder, value string) {
	if o.Inputs.Values == nil {
		o.Inputs.Values = map[string]string{}
	}
	o.Inputs.Values[placeholder] = value
}

// LatestEffect returns the time by which an operation has taken effect, if it ever does.
func (o *Operation) LatestEffect() int64 { return cmp.Or(o.Return, math.MaxInt64) }

// WrittenValues returns the values that the operation writes if it takes effect.
func (o *Operation) WrittenValues() []string {
	values := []string{o.Written()}
	for _, s := range o.LastWrites() {
		values = append(values, s.Value)
	}
	return Distinct(values)
}

// WrittenKeys returns the keys of a write. Those of a transaction belong to its WrittenValues.
func (o *Operation) WrittenKeys() (keys []string) {
	if !o.Verb.IsTransaction() {
		return []string{o.Key}
	}
	for _, s := range o.LastWrites() {
		if s.Value != "" {
			keys = append(keys, s.Key)
		}
	}
	return keys
}

// PositionText returns the words that follow the answer, if it has positions.
func (o *Operation) PositionText() (text string) {
	if p := o.Results.Position; p != nil {
		text = fmt.Sprint(", position ", *p)
	}
	if p := o.Results.CurrentPosition; p != nil {
		text += fmt.Sprint(", current position ", *p)
	}
	return text
}

// SentPosition returns the RecentPosition that an operation has used, or 0.
func (o *Operation) SentPosition() (sent uint64) {
	if o.Outcome != Failed && strings.Contains(o.Details, workplan.RecentPosition+"=") {
		sent, _ = strconv.ParseUint(o.Inputs.Values[workplan.RecentPosition], 10, 64)
	}
	return sent
}

func (o *Operation) asksForLease() bool {
	return o.Verb.Does == workplan.Acquires || o.Verb.Does == workplan.Renews
}

// GotLease reports whether an acquire or a renew has succeeded.
func (o *Operation) GotLease() bool { return o.Did && o.asksForLease() }

// Joined returns a list as a text that is short enough for a sentence.
func Joined(list []string, between string) string {
	const most = 240
	text := sim.Printable(strings.Join(list, between))
	if short := fmt.Sprintf("%.*s", most, text); short != text {
		return short + "..."
	}
	return text
}

// WithAdvice returns the sentence that follows an error, if any.
func WithAdvice(advice string) string {
	if advice == "" {
		return ""
	}
	return ". " + advice
}

// MayBeHiddenBy reports whether another operation may have changed the key after this write, and has left no value of its own.
func (o *Operation) MayBeHiddenBy(other *Operation) bool {
	mayFollow := other.Outcome == Unknown || other.Outcome == Answered && other.Return > o.Call
	removes := other.Verb.Does == workplan.Deletes || other.Verb.Does == workplan.Takes
	return mayFollow && (other.Verb.IsTransaction() || other.KeyNumber == o.KeyNumber && removes)
}
