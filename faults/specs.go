package faults

import "raftsim/sim"

// directions are the ways in which a process can be isolated. With "inbound" it no longer receives
// messages, with "outbound" its messages no longer arrive, with "both" neither. Only its links to
// servers are cut, unless the word ends with "clients".
var directions = [...]string{"both", "inbound", "outbound", "both-clients", "inbound-clients", "outbound-clients"}

// Positions in directions. withClients is added to one of the ways.
const (
	wayBoth     = 0
	wayInbound  = 1
	wayOutbound = 2
	withClients = 3
)

// roles are the roles that an aim can look for.
var roles = [...]string{"leader", "winner", "reader"}

const (
	roleLeader = 0 // the leader of the highest term
	roleWinner = 1 // a candidate that lacks one vote; after a while without one, the leader
	roleReader = 2 // a leader that has a read to answer; after a while without one, the leader
)

// The directions of a cut, as positions in the words of its value.
const (
	cutOneWay   = 0
	cutBothWays = 1
)

// Specs declares the purposes. moments are the names of the moments by number, at least one.
func Specs(moments []string) []sim.Spec {
	const (
		process = sim.FieldA | sim.FieldOrdinal
		link    = sim.FieldA | sim.FieldB | sim.FieldOrdinal
		hazard  = sim.FieldA | sim.FieldKind | sim.FieldEpoch | sim.FieldOrdinal
	)
	var specs []sim.Spec
	for p := range purposes {
		k := kindOf(p)
		s := sim.Spec{
			Purpose: p, Name: k.name, Doc: k.doc, Fields: sim.FieldOrdinal, Value: k.format(),
			Timed: k.timed(), Fault: true, Aim: k.aim(),
		}
		switch k.scope {
		case ofServer, ofProcess, ofDamaged, ofFront:
			s.Fields = process
		case ofPair:
			s.Fields = link
		case ofMoment:
			s.Fields, s.Kinds = hazard, moments
		case ofStart:
			s.Fields = sim.FieldA
		}
		specs = append(specs, s)
	}
	return specs
}

// Formats of values that several kinds have, or that are made of words of this package.

// spanFormat is a time and a length: "at 1.2s for 300ms".
func spanFormat() sim.ValueFormat { return sim.SpanFormat{} }

// lengthFormat is a length: "for 300ms".
func lengthFormat() sim.ValueFormat { return sim.SpanFormat{NoTime: true} }

// directionFormat ends with the way in which a process is isolated: "at 1.2s for 300ms both".
func directionFormat() sim.ValueFormat {
	words := directions
	return sim.SpanFormat{Choices: words[:]}
}

// roleFormat ends with a role: "at 1.2s for 300ms leader".
func roleFormat() sim.ValueFormat {
	words := roles
	return sim.SpanFormat{Choices: words[:]}
}

// roleAndDirectionFormat ends with both: "at 1.2s for 300ms leader-both".
func roleAndDirectionFormat() sim.ValueFormat {
	var words []string
	for _, role := range roles {
		for _, way := range directions {
			words = append(words, role+"-"+way)
		}
	}
	return sim.SpanFormat{Choices: words}
}

// changeFormat holds a change of the membership: "at 1.2s for 300ms replace 417 joint".
func changeFormat() sim.ValueFormat {
	words := changes
	return pickFormat{choices: words[:], joint: true}
}
