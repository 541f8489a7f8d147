package faults

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"raftsim/sim"
)

const calmWord = "calm"

// valueReader reads the words of a value from left to right. After the first word that does not
// fit, it stays bad.
type valueReader struct {
	words []string
	bad   bool
}

func readValue(text string) *valueReader { return &valueReader{words: sim.ListWords(text)} }

// next returns the next word.
func (p *valueReader) next() string {
	if len(p.words) == 0 {
		p.bad = true
		return ""
	}
	w := p.words[0]
	p.words = p.words[1:]
	return w
}

// has reports whether the next word is the one given, and takes it if so.
func (p *valueReader) has(word string) bool {
	if len(p.words) == 0 || p.words[0] != word {
		return false
	}
	p.words = p.words[1:]
	return true
}

func (p *valueReader) want(word string) { p.bad = !p.has(word) || p.bad }

// at reads "at 1.2s".
func (p *valueReader) at() int64 {
	p.want("at")
	d, err := time.ParseDuration(p.next())
	p.bad = p.bad || err != nil || d < 0 || sim.Time(d) == sim.Never
	return int64(d)
}

// length reads "for 300ms".
func (p *valueReader) length() int64 { return p.measure("for") }

// measure reads a word and a duration above 0.
func (p *valueReader) measure(word string) int64 {
	p.want(word)
	d, err := time.ParseDuration(p.next())
	p.bad = p.bad || err != nil || d <= 0
	return int64(d)
}

// choice reads one of words and returns its position.
func (p *valueReader) choice(words []string) int64 {
	i := slices.Index(words, p.next())
	p.bad = p.bad || i < 0
	return int64(max(i, 0))
}

// number reads a decimal number up to most.
func (p *valueReader) number(most uint64) int64 {
	n, err := strconv.ParseUint(p.next(), 10, 64)
	p.bad = p.bad || err != nil || n > most
	return int64(n)
}

// servers reads a set of servers, at least one.
func (p *valueReader) servers() Side {
	s, err := ParseSide(p.next())
	p.bad = p.bad || err != nil || s == 0 || s&^serverBits != 0
	return s
}

// end returns v, or an error with the form of f if a word did not fit or is left over. Every format also accepts "calm".
func (p *valueReader) end(text string, f sim.ValueFormat, v sim.Value) (sim.Value, error) {
	if text == calmWord {
		return sim.Value{}, nil
	}
	if p.bad || len(p.words) > 0 {
		return sim.Value{}, fmt.Errorf("value %q: must be %s, or calm", text, f.Form())
	}
	return v, nil
}

func appendAt(dst []byte, v sim.Value) []byte {
	return append(append(dst, "at "...), sim.Time(v.At).String()...)
}

func appendFor(dst []byte, v sim.Value) []byte {
	return append(append(dst, " for "...), time.Duration(v.For).String()...)
}

// instantFormat is the value of a fault without a length: "at 1.2s". N is 1.
type instantFormat struct{}

// Form implements sim.ValueFormat.
func (instantFormat) Form() string { return "at 1.2s" }

// Append implements sim.ValueFormat.
func (instantFormat) Append(dst []byte, v sim.Value) []byte {
	if v.Calm() {
		return append(dst, calmWord...)
	}
	return appendAt(dst, v)
}

// Parse implements sim.ValueFormat.
func (f instantFormat) Parse(text string) (sim.Value, error) {
	p := readValue(text)
	return p.end(text, f, sim.Value{At: p.at(), N: 1})
}

// measureFormat is a time, a length, and another duration after a word: "at 1.2s for 300ms by 2ms".
type measureFormat struct{ word string }

// Form implements sim.ValueFormat.
func (f measureFormat) Form() string { return "at 1.2s for 300ms " + f.word + " 2ms" }

// Append implements sim.ValueFormat.
func (f measureFormat) Append(dst []byte, v sim.Value) []byte {
	if v.Calm() {
		return append(dst, calmWord...)
	}
	dst = append(append(appendFor(appendAt(dst, v), v), ' '), f.word...)
	return append(append(dst, ' '), time.Duration(v.N).String()...)
}

// Parse implements sim.ValueFormat.
func (f measureFormat) Parse(text string) (sim.Value, error) {
	p := readValue(text)
	return p.end(text, f, sim.Value{At: p.at(), For: p.length(), N: p.measure(f.word)})
}
