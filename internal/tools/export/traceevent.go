package export

import (
	"encoding/json/jsontext"
	"strconv"

	"raftsim/sim"
)

// traceEvent is an event of the trace format of Chrome, which Perfetto reads too.
type traceEvent struct {
	Name, Category, Phase string
	Time, Duration        sim.Time // only a slice has a duration
	Process, Thread       int
	ID                    string
	Scope                 string // of an instant: g for the whole trace, t for a thread
	Bind                  string // e: an arrow ends at the step around it
	Arguments             arguments
}

// Phases of events.
const (
	phaseMetadata = "M"
	phaseSlice    = "X"
	phaseInstant  = "i"
	phaseSend     = "s"
	phaseReceive  = "f"
	phaseBegin    = "b" // of a disturbance: several may overlap
	phaseEnd      = "e"
)

type arguments []argument

// argument is a named text or number.
type argument struct{ name, text, number string }

func textual(name, text string) argument { return argument{name: name, text: text} }

func numeric(name string, n uint64) argument {
	return argument{name: name, number: strconv.FormatUint(n, 10)}
}

// appendTo appends the event as JSON. A trace has millions of events, so it needs no reflection.
func (e *traceEvent) appendTo(b []byte) []byte {
	b = appendText(append(b, `{"name":`...), e.Name)
	b = appendUnlessEmpty(b, `,"cat":`, e.Category)
	b = appendUnlessEmpty(b, `,"ph":`, e.Phase)
	b = appendMicros(append(b, `,"ts":`...), e.Time)
	if e.Phase == phaseSlice {
		b = appendMicros(append(b, `,"dur":`...), e.Duration)
	}
	b = strconv.AppendInt(append(b, `,"pid":`...), int64(e.Process), 10)
	b = strconv.AppendInt(append(b, `,"tid":`...), int64(e.Thread), 10)
	b = appendUnlessEmpty(b, `,"id":`, e.ID)
	b = appendUnlessEmpty(b, `,"s":`, e.Scope)
	b = appendUnlessEmpty(b, `,"bp":`, e.Bind)
	if len(e.Arguments) > 0 {
		b = e.Arguments.appendTo(append(b, `,"args":`...))
	}
	return append(b, '}')
}

func (list arguments) appendTo(b []byte) []byte {
	before := byte('{')
	for _, a := range list {
		b = append(appendText(append(b, before), a.name), ':')
		if a.number != "" {
			b = append(b, a.number...)
		} else {
			b = appendText(b, a.text)
		}
		before = ','
	}
	return append(b, '}')
}

func appendUnlessEmpty(b []byte, field, text string) []byte {
	if text == "" {
		return b
	}
	return appendText(append(b, field...), text)
}

func appendText(b []byte, text string) []byte {
	b, _ = jsontext.AppendQuote(b, text) // a byte that is not UTF-8 becomes U+FFFD
	return b
}

// appendMicros appends a time in microseconds, with three decimals.
func appendMicros(b []byte, at sim.Time) []byte {
	if at < 0 {
		b, at = append(b, '-'), -at
	}
	b = strconv.AppendInt(b, int64(at/1000), 10)
	return append(b, '.', byte('0'+at/100%10), byte('0'+at/10%10), byte('0'+at%10))
}
