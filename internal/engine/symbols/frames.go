package symbols

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/engine/abi"
)

// Frame is a call in the source, whether the compiler has inlined it or not.
type Frame struct {
	Function, File string
	Line           int
	Offset         uint64 // in place of the line for C: that of the return address in its function

	address      uint64 // for C: the return address
	body, callee body   // callee has no name if the innermost call is indirect
}

// Frames returns the frames of some return addresses, from the innermost one on. Each list belongs to one address.
func (t *Table) Frames(addresses []uint64) (all [][]Frame) {
	var callee body
	for _, after := range addresses {
		i := t.find(after - 1)
		if i < 0 {
			if f, _, ok := t.FrameOfC(after); ok {
				all = append(all, []Frame{f})
			}
			continue
		}
		if all == nil {
			if f := t.target(after - t.code.callSize); f != nil {
				callee = f.whole
			}
		}
		var frames []Frame
		for f, pc := t.function(i), after-1; pc != 0; {
			b, outer := t.bodyAt(f, pc)
			frames = append(frames, Frame{Function: b.name, File: t.fileAt(f, pc), Line: int(f.lines.at(pc)), body: b, callee: callee})
			callee, pc = b, outer
		}
		all = append(all, frames)
	}
	return all
}

// LastCallBetween looks for a call between two return addresses of one function, in the order of the source. If from is not in
// that function, the search begins at its start. The result is an address in the callee and the return address, or nil.
func (t *Table) LastCallBetween(from, to uint64, callee string) (stack []uint64) {
	i := t.find(to - 1)
	if i < 0 {
		return nil
	}
	for _, c := range t.callsOf(t.function(i)) {
		if c.callee.name == callee && c.after != 0 && t.precedes(c.after, to) && (t.find(from-1) != i || t.precedes(from, c.after)) {
			from, stack = c.after, []uint64{c.callee.of.entry + t.code.callSize, c.after}
		}
	}
	return stack
}

// precedes compares two return addresses of one function by their lines there, and then by their values.
func (t *Table) precedes(a, b uint64) bool {
	line := func(address uint64) int {
		frames := t.Frames([]uint64{address})[0]
		return frames[len(frames)-1].Line
	}
	return cmp.Or(cmp.Compare(line(a), line(b)), cmp.Compare(a, b)) < 0
}

// NameAt returns the name of the function with an address, or "".
func (t *Table) NameAt(pc uint64) string {
	if i := t.find(pc); i >= 0 {
		return t.nameOf(i)
	}
	return ""
}

// Key names a call without its line: by its function, its callee, and the number of earlier lines there that call the same. So
// it outlasts comments, inlining, and new calls of other functions.
func (t *Table) Key(f Frame) string {
	if f.IsC() { // its key outlasts only edits of other functions
		return fmt.Sprintln(f.Function, f.Offset)
	}
	caller, callee := t.keyOf(f.body), t.calleeKey(f.body, call{line: int32(f.Line), callee: f.callee})
	var earlier []int32
	for _, b := range t.relatives(f.body) {
		if t.keyOf(b) != caller {
			continue
		}
		for _, c := range t.callsOf(b.of) {
			if c.from == b.number && int(c.line) < f.Line && stem(c.callee.name) == stem(f.callee.name) && t.calleeKey(b, c) == callee {
				earlier = append(earlier, c.line)
			}
		}
	}
	slices.Sort(earlier)
	return fmt.Sprintln(caller, callee, len(slices.Compact(earlier)))
}

// CallNumber returns 1 plus the number of the earlier lines that call the same callee, in the function of a frame or in its
// other closures. An indirect call in Go counts only the calls of the same slot in its own function.
func (t *Table) CallNumber(f Frame) (number int, isIndirect bool) {
	if f.IsC() {
		return 1 + t.EarlierCalls(f), false
	}
	callee := withoutTypes(stem(f.callee.name))
	var lines []int32
	for _, b := range t.relatives(f.body) {
		for _, c := range t.callsOf(b.of) {
			if c.from == b.number && withoutTypes(stem(c.callee.name)) == callee {
				lines = append(lines, c.line)
			}
		}
	}
	if isIndirect = !slices.Contains(lines, int32(f.Line)); isIndirect {
		lines = t.linesWithSlotOf(f)
	}
	slices.Sort(lines)
	return 1 + max(0, slices.Index(slices.Compact(lines), int32(f.Line))), isIndirect
}

// linesWithSlotOf returns the lines of a function whose indirect calls have the slot of one in the line of a frame.
func (t *Table) linesWithSlotOf(frame Frame) (all []int32) {
	f, bySlot := frame.body.of, map[int64][]int32{}
	var own []int64
	for _, c := range t.code.indirectCalls(t.text[f.entry-t.textAt : f.end-t.textAt]) {
		if pc := f.entry + c.offset; f.inner.at(pc) == frame.body.number {
			bySlot[c.slot] = append(bySlot[c.slot], f.lines.at(pc))
			if f.lines.at(pc) == int32(frame.Line) {
				own = append(own, c.slot)
			}
		}
	}
	for _, slot := range own {
		all = append(all, bySlot[slot]...)
	}
	return all
}

// CallNumberAt is CallNumber for a frame of a traceback. A function that is only inlined has at most one call of any weight.
func (t *Table) CallNumberAt(function string, line int, callee string) (number int, isIndirect bool) {
	f := t.functionNamed(function)
	if f == nil {
		return 1, false
	}
	return t.CallNumber(Frame{Function: function, Line: line, body: f.whole, callee: body{name: callee}})
}

// withoutTypes drops the arguments of a generic function, which a traceback does not have.
func withoutTypes(name string) string {
	if open, end := strings.IndexByte(name, '['), strings.LastIndexByte(name, ']'); open >= 0 && open < end {
		return name[:open] + name[end+1:]
	}
	return name
}

// keyOf names a function. The closures of one function differ only in the ways in which they wait.
func (t *Table) keyOf(b body) string {
	if !IsClosure(b.name) {
		return b.name
	}
	waits := 0
	for _, c := range t.callsOf(b.of) {
		if i := slices.Index(abi.SimWaits[:], c.callee.name); i >= 0 && c.from == b.number {
			waits |= 1 << i
		}
	}
	return fmt.Sprint(stem(b.name), waits)
}

// calleeKey is keyOf, but names a go statement by the function that it starts.
func (t *Table) calleeKey(from body, c call) string {
	if c.callee.name != "runtime.newproc" {
		return t.keyOf(c.callee)
	}
	started := ""
	for _, b := range t.closuresBeside(from) {
		if b.firstLine != c.line {
			continue
		}
		if started = t.keyOf(b); !IsGoWrapper(b.name) {
			continue
		}
		for _, inner := range t.callsOf(b.of) {
			if inner.from == b.number && !strings.HasPrefix(inner.callee.name, "runtime.") {
				return "go " + t.keyOf(inner.callee)
			}
		}
	}
	return "go " + started
}

// relatives returns a body, and for a closure the others of its function.
func (t *Table) relatives(b body) []body {
	if IsClosure(b.name) {
		return append(t.closuresBeside(b), b)
	}
	return []body{b}
}

// closuresBeside returns the closures of the function that a body is or is in.
func (t *Table) closuresBeside(b body) (all []body) {
	if t.closures == nil {
		t.closures = map[string][]int{}
		for i := range t.count {
			if name := t.nameOf(i); IsClosure(name) {
				t.closures[around(name)] = append(t.closures[around(name)], i)
			}
		}
	}
	file := t.fileOf(b)
	for _, i := range t.closures[around(b.name)] {
		if other := t.function(i).whole; t.fileOf(other) == file {
			all = append(all, other)
		}
	}
	return all
}

func (t *Table) fileOf(b body) string {
	if b.number < 0 {
		return t.fileAt(b.of, b.of.entry)
	}
	for _, s := range b.of.inner {
		if s.value == b.number {
			return t.fileAt(b.of, s.end-1)
		}
	}
	return ""
}

// IsClosure reports whether the compiler has numbered a function.
func IsClosure(name string) bool {
	return name != "" && name[len(name)-1]-'0' <= 9 && WithoutNumbers(name) != name
}

// IsGoWrapper reports whether the compiler has made a function for a go statement.
func IsGoWrapper(name string) bool {
	return strings.HasSuffix(strings.TrimRight(name, "0123456789"), ".gowrap")
}

// IsDeferWrapper is the same for a defer statement.
func IsDeferWrapper(name string) bool {
	return strings.HasSuffix(strings.TrimRight(name, "0123456789"), ".deferwrap")
}

// WithoutNumbers returns the name of a function, or of the function around a closure.
func WithoutNumbers(name string) string {
	at := strings.LastIndexAny(name, ".-")
	last := name[at+1:]
	word := strings.TrimRight(last, "0123456789")
	if at < 0 || word == last || !slices.Contains([]string{"func", "gowrap", "deferwrap", "range", ""}, word) {
		return name
	}
	return WithoutNumbers(name[:at])
}

// around returns the last word of WithoutNumbers. The words before it say where that function was inlined.
func around(name string) string {
	name = WithoutNumbers(name)
	if strings.HasSuffix(name, "]") {
		name = name[:strings.IndexByte(name, '[')]
	}
	return name[strings.LastIndexByte(name, '.')+1:]
}

func stem(name string) string {
	if IsClosure(name) {
		return around(name) + ".func"
	}
	return name
}

// PackageOf returns the import path in the name of a function, or "" for one that the compiler has made for a type.
func PackageOf(function string) string {
	if strings.HasPrefix(function, "go:") || strings.HasPrefix(function, "type:") {
		return ""
	}
	function, _, _ = strings.Cut(function, "[")
	last := strings.LastIndexByte(function, '/') + 1
	if end := strings.IndexByte(function[last:], '.'); end >= 0 {
		return function[:last+end]
	}
	return ""
}

// ShortName returns the name of a function without the folders of its package, and without type arguments.
func ShortName(function string) string {
	name := function[strings.LastIndexByte(PackageOf(function), '/')+1:]
	if before, _, generic := strings.Cut(name, "["); generic {
		name = before + "[...]" + name[strings.LastIndexByte(name, ']')+1:]
	}
	return name
}
