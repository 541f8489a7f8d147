// Package rewrite makes WebAssembly code of the Go compiler fast, and counts its loops.
//
// A goroutine can go on in the middle of a function. So the compiler divides a function into segments,
// and begins it with a table of them. It also uses this table for every jump: for an `if` as well as
// for a loop. That costs most of the time of a program.
//
// [Program] makes two functions out of one. The first begins at the first segment, and has blocks and
// loops instead of the table. All ordinary calls use it. The second one has the table. It is used when
// a goroutine goes on in the middle. Both calculate fewer addresses: see address.go.
package rewrite

import (
	"encoding/binary"
	"errors"
)

// errCode is the error of code that does not have the format of WebAssembly.
var errCode = errors.New("the WebAssembly code is corrupted")

// The sections of a module that Program reads or changes.
const (
	customSection   = 0
	typeSection     = 1
	importSection   = 2
	functionSection = 3
	globalSection   = 6
	exportSection   = 7
	codeSection     = 10
	dataSection     = 11
)

// section is a part of a module.
type section struct {
	id   byte
	body []byte
}

// Program returns the code of a program with fast jumps and a counter: a global variable of 64 bits
// that begins at limit, and that the program decreases in each round of a loop. At 0 the program ends
// with a trap. The variable is exported as counter.
func Program(code []byte, counter string, limit int64) ([]byte, error) {
	const header = 8
	if len(code) < header {
		return nil, errCode
	}
	var sections []section
	for in := (reader{rest: code[header:]}); len(in.rest) > 0; {
		s := section{id: in.rest[0]}
		in.rest = in.rest[1:]
		s.body = in.take(in.number())
		if in.bad {
			return nil, errCode
		}
		sections = append(sections, s)
	}
	m := module{sections: sections}
	if !m.readTypes() {
		return nil, errCode
	}
	result := append(make([]byte, 0, 2*len(code)), code[:header]...)
	// The code comes after the section that says which functions there are, but decides about them.
	for i := range sections {
		if s := &sections[i]; s.id == codeSection {
			if s.body = m.rewriteFunctions(s.body); s.body == nil {
				return nil, errCode
			}
		}
	}
	for _, s := range sections {
		in := reader{rest: s.body}
		body := s.body
		switch s.id {
		case functionSection:
			count := in.number()
			body = append(binary.AppendUvarint(nil, count+uint64(len(m.second))), in.rest...)
			for range m.second {
				body = binary.AppendUvarint(body, m.goType)
			}
		case globalSection:
			count := in.number()
			body = append(binary.AppendUvarint(nil, count+1), in.rest...)
			body = append(body, 0x7e, 1, opConst64) // a variable of 64 bits with a constant
			body = append(appendSigned(body, limit), opEnd)
		case exportSection:
			count := in.number()
			body = append(binary.AppendUvarint(nil, count+1), in.rest...)
			body = append(append(body, byte(len(counter))), counter...)
			body = binary.AppendUvarint(append(body, 3), m.counter)
		case dataSection:
			body = mergeData(body)
		case customSection:
			body = m.nameFunctions(body)
		}
		if in.bad {
			return nil, errCode
		}
		result = append(binary.AppendUvarint(append(result, s.id), uint64(len(body))), body...)
	}
	return result, nil
}

// module is what the functions need to know.
type module struct {
	sections []section
	goType   uint64   // the type of ordinary Go functions
	types    []uint64 // of the functions with code
	imported uint64   // functions without code, which have the lowest numbers
	counter  uint64   // the number of the variable that counts
	second   []uint64 // the functions that have a second one, by number
}

// readTypes reads the sections before the code.
func (m *module) readTypes() bool {
	for _, s := range m.sections {
		in := reader{rest: s.body}
		switch s.id {
		case typeSection:
			for n := range in.number() {
				in.take(1) // a function
				parameters := string(in.take(in.number()))
				if results := string(in.take(in.number())); parameters == "\x7f" && results == "\x7f" {
					m.goType = n
				}
			}
		case importSection:
			for range in.number() {
				in.take(in.number())
				in.take(in.number())
				if kind := in.take(1); len(kind) == 0 || kind[0] != 0 { // Go imports functions only
					return false
				}
				in.number()
				m.imported++
			}
		case functionSection:
			for range in.number() {
				m.types = append(m.types, in.number())
			}
		case globalSection:
			m.counter = in.number()
		}
		if in.bad {
			return false
		}
	}
	return true
}

// rewriteFunctions returns the section with the code, or nil if it is damaged.
func (m *module) rewriteFunctions(section []byte) []byte {
	in := reader{rest: section}
	count := in.number()
	if count != uint64(len(m.types)) {
		return nil
	}
	first, second := make([]byte, 0, 2*len(section)), make([]byte, 0, len(section))
	a := addresses{used: make(map[base]*access), locals: make(map[base]uint64)}
	var f function
	for n := range count {
		body := in.take(in.number())
		if in.bad {
			return nil
		}
		var t texts
		if m.types[n] == m.goType {
			body, t = a.keep(body)
		}
		if !f.read(body, t, m.counter) {
			first = append(binary.AppendUvarint(first, uint64(len(body))), body...)
			continue
		}
		if !f.arrange() { // jumps into loops: only the table can do that
			first = appendBody(first, f.withTable())
			continue
		}
		next := m.imported + count + uint64(len(m.second))
		if f.resumed() {
			m.second = append(m.second, m.imported+n)
			second = appendBody(second, f.withTable())
		}
		first = appendBody(first, f.withBlocks(next))
	}
	result := binary.AppendUvarint(make([]byte, 0, len(first)+len(second)+8), count+uint64(len(m.second)))
	return append(append(result, first...), second...)
}

func appendBody(dst, body []byte) []byte {
	return append(binary.AppendUvarint(dst, uint64(len(body))), body...)
}

// nameFunctions gives the second functions the names of the first ones, which stack traces show.
func (m *module) nameFunctions(custom []byte) []byte {
	in := reader{rest: custom}
	const names = "name"
	if string(in.take(in.number())) != names {
		return custom
	}
	result := append([]byte{byte(len(names))}, names...)
	for len(in.rest) > 0 && !in.bad {
		id := in.take(1)[0]
		part := in.take(in.number())
		if id == 1 { // names of functions
			part = m.withSecondNames(part)
		}
		result = append(binary.AppendUvarint(append(result, id), uint64(len(part))), part...)
	}
	if in.bad {
		return custom
	}
	return result
}

func (m *module) withSecondNames(part []byte) []byte {
	in := reader{rest: part}
	count := in.number()
	entries := in.rest
	named := make(map[uint64][]byte, count)
	for range count {
		number := in.number()
		named[number] = in.take(in.number())
	}
	added := uint64(0)
	all := append([]byte(nil), entries...)
	for i, original := range m.second {
		if name := named[original]; name != nil {
			all = binary.AppendUvarint(all, m.imported+uint64(len(m.types)+i))
			all = append(binary.AppendUvarint(all, uint64(len(name))), name...)
			added++
		}
	}
	if in.bad {
		return part
	}
	return append(binary.AppendUvarint(nil, count+added), all...)
}

// reader reads the parts of a section. After an error, all parts are empty.
type reader struct {
	rest []byte
	bad  bool
}

func (r *reader) number() uint64 {
	n, size := binary.Uvarint(r.rest)
	if size <= 0 {
		r.rest, r.bad = nil, true
		return 0
	}
	r.rest = r.rest[size:]
	return n
}

// signed reads a signed number that is not negative.
func (r *reader) signed() uint64 {
	before := len(r.rest)
	n := r.number()
	if size := before - len(r.rest); !r.bad && n>>(7*size-1) != 0 {
		r.rest, r.bad = nil, true
	}
	return n
}

func (r *reader) take(n uint64) []byte {
	if n > uint64(len(r.rest)) {
		r.rest, r.bad = nil, true
		return nil
	}
	p := r.rest[:n:n]
	r.rest = r.rest[n:]
	return p
}

// appendSigned appends a number in the signed format of WebAssembly.
func appendSigned(b []byte, n int64) []byte {
	for ; n > 63 || n < -64; n >>= 7 {
		b = append(b, byte(n)|0x80)
	}
	return append(b, byte(n)&0x7f)
}
