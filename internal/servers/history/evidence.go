package history

import (
	"bytes"
	"maps"
	"regexp"
	"slices"

	"raftsim/internal/run/stage"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// valueText matches the value of an operation.
var valueText = regexp.MustCompile(`^c\d+-\d+`)

// ReadBack counts the acknowledged operations whose value is in the answer to one that began after a later fault.
func (log *Log) ReadBack() (count uint64) {
	unread := make(map[string]*Operation)
	for _, o := range log.History {
		if o.Outcome != Answered {
			continue
		}
		for rest := []byte(o.Answer); o.FaultsAtCall > 0 && bytes.IndexByte(rest, 'c') >= 0; rest = rest[1:] {
			rest = rest[bytes.IndexByte(rest, 'c'):]
			if writer := unread[string(valueText.Find(rest))]; writer != nil && writer.FaultsAtEnd < o.FaultsAtCall {
				delete(unread, writer.Value)
				count++
			}
		}
		unread[o.Value] = o
	}
	return count
}

// HasChangedSince reports whether the acknowledged operations before the final ones leave another state than they had
// left at a time. With the model own, any final operation but the first one is a write.
func (log *Log) HasChangedSince(at sim.Time) bool {
	then, now := make(map[int]string), make(map[int]string)
	for _, o := range log.History {
		reads := o.Verb == &log.Plan.Verbs[log.Plan.Final[0]] && log.Plan.Model != workplan.LockModel && len(log.Plan.Final) > 1
		if o.Outcome != Answered || o.Final || o.Refused() || reads {
			continue
		}
		now[o.KeyNumber] = o.Value
		switch o.Verb.Does {
		case workplan.Acquires:
			now[o.KeyNumber] = o.Client
		case workplan.Releases:
			delete(now, o.KeyNumber)
		}
		if o.Began <= at {
			then = maps.Clone(now)
		}
	}
	return !maps.Equal(then, now)
}

// Outlived reports whether a value that was written after a time and before a step is in the answer to a later operation.
// It counts only the answers of some clients.
func (log *Log) Outlived(after sim.Time, step uint64, counts func(client sim.ProcID) bool) bool {
	var values []string
	for _, o := range log.History {
		switch {
		case o.Outcome != Answered:
		case o.Began > after && o.EndedStep < step && o.Written() != "":
			values = append(values, o.Written())
		case o.BeganStep > step && counts(stage.ClientBase+sim.ProcID(o.ClientID)):
			if slices.ContainsFunc(values, func(value string) bool { return o.Seen == value || slices.Contains(o.List, value) }) {
				return true
			}
		}
	}
	return false
}
