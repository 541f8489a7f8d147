package faults

import (
	"fmt"
	"strconv"
	"strings"

	"raftsim/sim"
)

// N of the value of an aim that picks a server: a choice, bit 8 for joint, and the pick from bit 16
// on.
const (
	pickShift = 16
	pickJoint = 1 << 8
	picksMax  = 1000 // exclusive bound
)

func encodePick(choice int64, pick uint64, joint bool) int64 {
	n := choice | int64(pick)<<pickShift
	if joint {
		n |= pickJoint
	}
	return n
}

func decodePick(n int64) (choice int64, pick uint64, joint bool) {
	return n & 0xff, uint64(n) >> pickShift, n&pickJoint != 0
}

// pickFormat is the value of an aim that picks a server: "at 1.2s for 300ms replace 417". "joint"
// may follow if the format allows it.
type pickFormat struct {
	choices []string
	joint   bool
}

// Form implements sim.ValueFormat.
func (f pickFormat) Form() string {
	form := fmt.Sprintf("at 1.2s for 300ms %s 417 (%s; then a number below %d, which selects the server)", f.choices[0], strings.Join(f.choices, ", "), picksMax)
	if f.joint {
		form += ", optionally followed by \"" + jointWord + "\""
	}
	return form
}

// Append implements sim.ValueFormat.
func (f pickFormat) Append(dst []byte, v sim.Value) []byte {
	if v.Calm() {
		return append(dst, calmWord...)
	}
	choice, pick, joint := decodePick(v.N)
	word := "unknown"
	if int(choice) < len(f.choices) {
		word = f.choices[choice]
	}
	dst = append(append(appendFor(appendAt(dst, v), v), ' '), word...)
	return appendJoint(strconv.AppendUint(append(dst, ' '), pick, 10), joint)
}

// Parse implements sim.ValueFormat.
func (f pickFormat) Parse(text string) (sim.Value, error) {
	p := readValue(text)
	v := sim.Value{At: p.at(), For: p.length()}
	choice, pick := p.choice(f.choices), p.number(picksMax-1)
	v.N = encodePick(choice, uint64(pick), f.joint && p.has(jointWord))
	return p.end(text, f, v)
}
